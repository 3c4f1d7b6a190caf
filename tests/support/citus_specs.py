"""Build the Citus Spec from plain variables, through the same code as a run."""

import local_role
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.spec import NodeDrift
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.plugin_utils.citus import inventory, spec
from ansible_collections.cistern.core.plugins.plugin_utils.citus.observation import Observation
from ansible_collections.cistern.core.plugins.plugin_utils.citus.result import CitusCheck
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus import SPECS

NAMES = {"citus_database": "chat", "citus_user": "chat_app"}
VARIABLES = {**NAMES, "citus_password": "long enough for all", "citus_client_networks": ["192.0.2.0/24"]}


def build_inventory(hosts, coordinators=None, etcd=(), registers=None, **common):
    """Return the Inventory of a cluster. `hosts` is {name: variables}, and `common` applies to all of them.

    The first host is the coordinator unless `coordinators` is given. `etcd` lists the hosts of the group citus_etcd,
    which need not be nodes. The value ... leaves a variable unset.
    """
    merged = {name: {**VARIABLES, **common, **(own or {})} for name, own in hosts.items()}
    variables = {name: {key: value for key, value in own.items() if value is not ...} for name, own in merged.items()}
    variables |= {name: {} for name in [*etcd, *([] if hosts else ["localhost"])] if name not in hosts}
    coordinators = list(hosts)[:1] if coordinators is None else list(coordinators)
    groups = {"citus": list(hosts), "citus_coordinator": coordinators, "citus_etcd": list(etcd)}
    return local_role.resolve_host_variables("", next(iter(variables)), variables, groups, registers).inventory


def build_cluster(hosts, coordinators=None, etcd=(), **common):
    """Return a spec.Cluster. See build_inventory()."""
    return spec.read_cluster(build_inventory(hosts, coordinators, etcd, **common))


def build_node(host="a", **variables):
    """Return the spec.Node of a coordinator."""
    return build_cluster({host: variables}).nodes[0]


def build_member(host, is_coordinator=False, group=None, state="present", address=None, port=5432):
    return spec.Member(host, address or host, port, state, is_coordinator, group)


def dump_check(nodes, **fields):
    """Return the registered result of citus_check for a list of spec.Member, without validating anything."""
    has_ha = nodes[0].group is not None
    return records.dump(CitusCheck("chat", "chat_app", ["chat_app", "chat_app_b"], has_ha, nodes, nodes[0], **fields))


def dump_observation(node=None, facts=None, **fields):
    """Return the registered result of the action observe. `node` has the fields of NodeDrift."""
    report = None if node is None else NodeDrift(**{"differs": False, **node})
    return records.dump(Observation(facts or Facts(), node=report, **fields))


def derive(part, variables):
    """Return a part of the Citus model as a task receives it."""
    return records.dump(SPECS[part](variables))


def render(variables, files, suffix=""):
    """Return the content of the only file in a model's `files` whose path ends with `suffix`."""
    [file] = [file for file in files if file["path"].endswith(suffix)]
    return local_role.render_file("citus", variables, file)["content"]


def list_errors(cluster):
    return [finding for finding in inventory.validate_inventory(cluster) if finding.is_critical]
