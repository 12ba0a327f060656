# SPDX-License-Identifier: GPL-2.0-or-later
"""CloudFormation, as far as xml/cloudformation/cluster.yaml uses it.

moto's CloudFormation is not used: it ignores the constraints and rules of parameters, and lacks
Fn::Cidr, wait conditions and several types of resources. The resources themselves are moto's.
"""
