# SPDX-License-Identifier: GPL-2.0-or-later
"""Faults of the cluster. The resources and constraints are restored after each draw."""

from lab.state import until

from truth.fault import ALL, Fault, Scene
from truth.node_faults import WEB

# $top is the group or clone of the service, and $vip its route-table-vip.
_IDS = """
id_of() { cibadmin --query --xpath "$1" | sed -n '1s/.* id="\\([^"]*\\)".*/\\1/p'; }
top=$(id_of "//resources/*[primitive[@type='generic-service' or @type='nginx' or @type='pgsql' or @type='postgresql']]")
vip=$(id_of "//primitive[@type='route-table-vip']")
"""


def _fault(name: str, script: str, undo: str = "", kinds: tuple[str, ...] = ALL) -> Fault:
    def apply(scene: Scene) -> None:
        scene.in_cluster.append(undo)
        scene.run(scene.active, _IDS + script)

    return Fault(f"cluster-{name}", kinds, apply)


def _stop_on_standby(scene: Scene) -> None:
    scene.site.lab.stop_cluster(scene.standby)


def _stop_instance(scene: Scene) -> None:
    lab = scene.site.lab
    lab.stop_cluster(scene.standby)
    scene.site.ec2("StopInstances", InstanceIds=[lab.topology.member(scene.standby).instance])
    until(lambda: lab.instance_state(scene.standby) == "stopped", 60, "the instance to stop", 1)


def _forget_two_node(scene: Scene) -> None:
    file = "/etc/corosync/corosync.conf"
    for node in (scene.active, scene.standby):
        scene.run(node, f"sed -i 's/two_node: 1/two_node: 0/' {file}")
        scene.on_node[node] = f"sed -i 's/two_node: 0/two_node: 1/' {file}"
    scene.in_cluster.append("corosync-cfgtool -R")
    scene.run(scene.active, "corosync-cfgtool -R")


FAULTS = (
    _fault("node-in-standby", "pcs node standby $standby", "pcs node unstandby --all"),
    _fault("node-in-maintenance", "pcs node maintenance $standby", "pcs node unmaintenance --all"),
    _fault(
        "maintenance-mode",
        "pcs property set maintenance-mode=true",
        "crm_attribute --name maintenance-mode --delete",
    ),
    _fault(
        "fencing-off",
        "pcs property set stonith-enabled=false",
        "crm_attribute --name stonith-enabled --update true",
    ),
    _fault(
        "node-marked-red",
        "attrd_updater --node $standby --name '#health-disk' --update red",
        "attrd_updater --node $standby --name '#health-disk' --delete",
    ),
    _fault("unmanaged", "pcs resource unmanage $top"),
    _fault("address-unmanaged", "pcs resource unmanage $vip"),
    _fault("disabled", "pcs resource disable $top", kinds=WEB),
    _fault("ban-left", "crm_resource --ban --resource $top --node $standby"),
    _fault("address-banned", "crm_resource --ban --resource $vip --node $standby"),
    _fault("pinned", "pcs constraint location $top prefers $active", kinds=WEB),
    _fault(
        "rule-excludes-standby",
        """
        crm_attribute --node $active --name licensed --update yes
        pcs constraint location $top rule score=-INFINITY not_defined licensed
        """,
        "crm_attribute --node $active --name licensed --delete",
    ),
    _fault(
        "tied-to-pinned-job",
        """
        pcs resource create job ocf:pacemaker:Dummy --disabled
        pcs constraint location job avoids $standby
        pcs resource enable job --wait
        pcs constraint colocation add $top with job
        """,
        kinds=WEB,
    ),
    _fault(
        "standby-too-small",
        """
        pcs node utilization $active memory=8
        pcs node utilization $standby memory=2
        pcs resource utilization $vip memory=4
        pcs property set placement-strategy=utilization
        """,
        "crm_attribute --name placement-strategy --delete",
    ),
    _fault("parameter-mistyped", "pcs resource update $vip route_tables=rtb-0123456789abcdef0"),
    _fault("health-disabled", "pcs resource disable health-clone"),
    _fault("fence-device-deleted", "pcs stonith delete fence"),
    _fault("fence-device-disabled", "pcs stonith disable fence"),
    _fault("fence-device-banned", "pcs constraint location fence avoids $standby"),
    _fault("fence-list-lacks-node", "pcs stonith update fence pcmk_host_list=$standby"),
    _fault(
        "fence-map-outdated",
        "pcs stonith update fence pcmk_host_map=$active:i-0123456789abcdef0",
    ),
    _fault(
        "fence-level-without-device",
        "pcs stonith level add 1 $active old-fence --force",
        "pcs stonith level clear",
    ),
    Fault("cluster-stopped-on-standby", ALL, _stop_on_standby),
    Fault("cluster-standby-instance-stopped", ALL, _stop_instance),
    Fault("cluster-two-node-off", ALL, _forget_two_node),
)
