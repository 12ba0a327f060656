# SPDX-License-Identifier: GPL-2.0-or-later
# crmsh before 4.6 does not know this attribute and would warn, so cluster.crm lacks it.
[ "$form" != crm ] || crm_resource --resource health-clone --meta --set-parameter allow-unhealthy-nodes --parameter-value true
