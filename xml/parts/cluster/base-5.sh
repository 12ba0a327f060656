# SPDX-License-Identifier: GPL-2.0-or-later
echo "the cluster has $name; now run: ocf-aws check"
