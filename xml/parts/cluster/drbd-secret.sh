# SPDX-License-Identifier: GPL-2.0-or-later
if is_removing && cib_has "/crm_config//nvpair[@name='$name-secret-hash']"; then
    change "- property $name-secret-hash" crm_attribute --type crm_config --name "$name-secret-hash" --delete
fi
