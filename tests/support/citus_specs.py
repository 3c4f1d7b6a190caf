"""Build the Citus Spec from plain variables, through the same code as a run."""

import local_role
from ansible_collections.cistern.core.plugins.plugin_utils.citus import spec

VARIABLES = {"citus_password": "long enough for all", "citus_client_networks": ["192.0.2.0/24"]}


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
