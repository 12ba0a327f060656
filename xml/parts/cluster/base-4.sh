# SPDX-License-Identifier: GPL-2.0-or-later
crm_resource --wait --timeout=15min || fail "the cluster has $name, but is still starting it; see: ocf-aws status"
