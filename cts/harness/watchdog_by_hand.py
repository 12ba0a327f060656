# SPDX-License-Identifier: GPL-2.0-or-later
"""The commands that set up a watchdog from the templates of 0.4.0, without `ocf-aws apply`.

They run in a directory that has FILES.
"""

from lab.state import EXAMPLES, TEMPLATES

FILES = (
    EXAMPLES / "watchdog-corosync.conf",
    TEMPLATES / "watchdog.xml",
    TEMPLATES / "watchdog-ec2.xml",
)

WEB_SERVER = """\
systemctl disable --now nginx
cat >/srv/nginx.conf <<'EOF'
pid /run/nginx.pid;
error_log /var/log/nginx/error.log;
events { }
http { server { listen 80; return 200 $hostname; } }
EOF
"""
SETTINGS = """\
settings="token=3000 nodes=2 next_level_after=0"
/usr/libexec/ocf-aws/watchdog values $settings
eval "$(/usr/libexec/ocf-aws/watchdog values $settings)"
"""
TWO_NODES = """\
pcs host auth -u hacluster n1 addr=10.0.2.10 n2 addr=10.0.4.10 10.0.6.10
pcs cluster setup web n1 n2 totem token=$token --enable
pcs quorum device add timeout=$device_timeout_ms sync_timeout=$device_timeout_ms \\
    model net host=10.0.6.10 algorithm=ffsplit \\
    heuristics mode=sync exec_active="/usr/bin/test -e /run/active-node"
"""
THREE_NODES = """\
pcs host auth -u hacluster n1 addr=10.0.2.10 n2 addr=10.0.4.10 n3 addr=10.0.6.10
pcs cluster setup web n1 n2 n3 totem token=$token --enable
"""
COROSYNC_WITHOUT_PCS = """\
systemctl stop corosync
cp watchdog-corosync.conf /etc/corosync/corosync.conf
"""
INSTALL = "/usr/libexec/ocf-aws/watchdog install $settings\n"
START_WITH_PCS = "pcs cluster start --all --request-timeout=$((start_delay + 60))\n"
START_WITHOUT_PCS = "systemctl start corosync corosync-qdevice pacemaker\n"
VALIDATE = "OCF_CHECK_LEVEL=10 crm_resource -r probe --validate\n"
_LOAD = """\
sed -e "/no-quorum-policy/s/value=.[a-z]*./value='$no_quorum_policy'/" \\
    -e "/stonith-watchdog-timeout/s/value=.[0-9]*./value='$stonith_watchdog_timeout'/" \\
    -e "/stonith-timeout/s/value=.[0-9]*./value='$stonith_timeout'/" {} |
    cibadmin --modify --allow-create --scope configuration --xml-pipe
"""
WATCHDOG_ALONE = _LOAD.format("watchdog.xml")
EC2_FIRST = _LOAD.format("watchdog-ec2.xml")
