# SPDX-License-Identifier: GPL-2.0-or-later
case $form in
pcs) sh cluster.pcs ;;
crm) crm configure load update cluster.crm ;;
xml) cibadmin --modify --allow-create --scope configuration --xml-file cluster.xml ;;
esac
