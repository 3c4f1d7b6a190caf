"""The groups of a Citus cluster with high availability: validation, and which member is each group's primary. Pure.

A group is one primary with its standbys, and appears as one node in pg_dist_node. Without citus_ha, each node is a
group of its own. `nodes` is [{host, address, port, state, is_coordinator, group}], with the coordinators first, and
`reports` is {host: the `node` part of the observe module's result}.
"""

import re

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.citus.cluster import format_endpoint
from ...module_utils.citus.server.settings import PATRONI_PARAMETERS
from ...module_utils.host.endpoint import is_loopback
from ..common.validation import format_variable_with_location, parse_integer_or_default
from .node import LAYERS

# Earlier releases lack citus.local_hostname (3.2.0) and idempotent creation of the extension (3.2.2).
MINIMUM_PATRONI = (3, 2, 2)
MINIMUM_ETCD_MEMBERS = 3
DEFAULT_PATRONI_CONFIG = {
    "ttl": 30,
    "loop_wait": 5,
    "retry_timeout": 5,
    "synchronous_mode": True,
    "synchronous_mode_strict": False,
    "failsafe_mode": True,
}
MANAGED_BY_PATRONI = re.compile(r"cluster_name|hot_standby|synchronous_standby_names|primary_.*|recovery_target.*")


def split_into_groups(nodes):
    """Split the nodes into Citus groups (a primary and its standbys). Return a list of lists, coordinator first."""
    groups: dict = {}
    for node in nodes:
        groups.setdefault(node["host"] if node.get("group") is None else node["group"], []).append(node)
    return list(groups.values())


def select_primaries(nodes, reports):
    """Return the primary of each Citus group (a primary and its standbys), with the coordinator first.

    Each result's `state` is "absent" only if the whole group is being removed. If no inspected node of a group runs as
    a primary, the first of these is returned instead: a node of a Patroni-managed group that --limit excludes, the node
    that holds the data, or the group's first node.
    """

    def get_patroni_member_state(node):
        return reports.get(node["host"], {}).get("member") or {}

    managed_groups = {node["group"] for node in nodes if get_patroni_member_state(node).get("is_managed")}

    def rank_as_primary_candidate(node):
        member = get_patroni_member_state(node)
        is_managed, has_data = bool(member.get("is_managed")), bool(member.get("has_databases"))
        return (
            is_managed and member["role"] == "primary",
            not member and node["state"] == "present" and node.get("group") in managed_groups,
            is_managed and has_data,
            has_data and not member["has_standby_signal"],
            bool(member.get("system_id")),
            node["state"] == "present",
        )

    return [
        {
            **max(members, key=rank_as_primary_candidate),
            "state": "present" if _list_nodes_not_being_removed(members) else "absent",
        }
        for members in split_into_groups(nodes)
    ]


def _list_nodes_not_being_removed(members):
    return [node for node in members if node["state"] == "present"]


def select_registered_endpoints(nodes, reports):
    """Return each Citus group's primary, with the address and port that pg_dist_node lists for the group.

    Shortly after a failover, pg_dist_node may still list the previous primary's address.
    """
    primaries = select_primaries(nodes, reports)
    registered = _read_registered_groups(primaries, reports)
    for primary, members in zip(primaries, split_into_groups(nodes)):
        known = next((node for node in members if format_endpoint(node) in registered), primary)
        primary.update(address=known["address"], port=known["port"])
    return primaries


def _read_registered_groups(primaries, reports):
    """Return {node endpoint: Citus group number} from the coordinator's pg_dist_node."""
    metadata = reports.get(primaries[0]["host"], {}).get("metadata") or {"nodes": []}
    return {format_endpoint(node): node["group"] for node in metadata["nodes"]}


def find_member_errors(nodes, reports, may_restart):
    """Return the reasons why the inspected hosts cannot become the primaries and standbys that the inventory lists.

    `may_restart` is whether citus_restart_policy allows the restart that puts a running server under Patroni.
    """
    primaries = select_primaries(nodes, reports)
    registered = _read_registered_groups(primaries, reports)
    errors = [
        f"[CITUS_GROUP_MISMATCH] citus_group: is {node['group']} for {node['host']}, but the cluster has that node in "
        f"group {number}. Set citus_group: {number} for it and its standbys"
        for node in nodes
        if (number := registered.get(format_endpoint(node), node["group"])) != node["group"]
    ]
    for primary, members in zip(primaries, split_into_groups(nodes)):
        found = {node["host"]: reports[node["host"]]["member"] for node in members if node["host"] in reports}
        excluded = [node["host"] for node in members if node["host"] not in found]
        is_in_use = found or any(format_endpoint(node) in registered for node in members)
        has_primary = any(member["role"] == "primary" for member in found.values())
        if primary["state"] == "absent" and is_in_use and excluded and not has_primary:
            errors.append(
                f"[CITUS_PRIMARY_UNKNOWN] Cannot remove group {primary['group']}: {', '.join(excluded)} is not in "
                "this run and may be the group's primary. Patroni would then register the group in Citus again. Do "
                "not exclude any host of the group with --limit"
            )
        if found and primary["state"] == "present":
            errors += _check_group(primary["host"], members, found)
            is_managed = any(member["is_managed"] for member in found.values())
            if format_endpoint(primary) in registered and not is_managed and not may_restart:
                errors.append(
                    "[CITUS_HA_NEEDS_RESTART] citus_restart_policy: is `report`, which forbids restarts, but each "
                    "server must restart once when Patroni takes it over. Rerun with -e citus_restart_policy=rolling"
                )
    return errors


def _check_group(primary, members, found):
    present = [node["host"] for node in _list_nodes_not_being_removed(members)]
    is_known = found.get(primary, {}).get("role") == "primary"
    missing = [host for host in present if host not in found]
    if missing and not is_known and not all(member["is_managed"] for member in found.values()):
        yield (
            f"[CITUS_PRIMARY_UNKNOWN] None of {', '.join(found)} is a running primary. The data of their Citus node "
            f"group may be on {', '.join(missing)}, which this run did not inspect. Do not exclude the group's "
            "primary with --limit"
        )
        return
    if primary not in present:
        yield (
            f"[CITUS_PRIMARY_NOT_REMOVABLE] {primary} is the primary of its group. Run playbooks/citus_switchover.yml "
            f"-e cistern_target={primary} first, or remove all members of the group"
        )
    leaving = [host for host, member in found.items() if host not in present and member["is_managed"]]
    if leaving and primary in present and not is_known:
        yield (
            f"[CITUS_PRIMARY_UNKNOWN] {', '.join(leaving)} cannot be removed: it may have the newest data of its "
            f"Citus node group, because none of {', '.join(found)} is a running primary. Start the group's servers, "
            "and do not exclude its primary with --limit"
        )
    if primary not in found:
        return
    system_id = found[primary]["system_id"]
    for host, member in found.items():
        if host == primary or host not in present or not member["has_files"]:
            continue
        is_copy = bool(system_id) and member["system_id"] == system_id
        if member["is_managed"]:
            # An interrupted copy has no system identifier yet. Patroni rewinds a former primary.
            can_join = is_copy or not member["system_id"]
        else:
            can_join = is_copy and member["has_standby_signal"]
        if not can_join:
            yield (
                f"[CITUS_STANDBY_HAS_OTHER_DATA] {host} should be a standby of {primary}, but its data directory "
                "contains data that is not a replica of that primary. Correct citus_group, or stop that server and "
                "move the directory away"
            )


def check_patroni_version(host, version):
    """Return an error if the Patroni package `version`, such as 3.0.2-1, is too old for Citus, or else ""."""
    if tuple(int(part) for part in re.findall(r"\d+", version.partition("-")[0])[:3]) >= MINIMUM_PATRONI:
        return ""
    return (
        f"[CITUS_PATRONI_TOO_OLD] citus_ha: needs Patroni {'.'.join(map(str, MINIMUM_PATRONI))} or later, but {host} "
        f"has, or would get from its package repository, version {version}. Use postgresql_package_source: pgdg, or "
        "upgrade the patroni package"
    )


def validate_high_availability(nodes, options, etcd_hosts):
    """Validate the inventory of a Citus cluster that sets citus_ha, and yield (error, affected hosts).

    `nodes` are node.Node objects.
    """
    groups: dict = {}
    for node in nodes:
        yield from ((text, [node.name]) for text in _validate_member(node, options))
        groups.setdefault(node.get_group(options), []).append(node)
    for number, members in groups.items():
        present = [node for node in members if node.get("citus_node_state", options) == "present"]
        names = [node.name for node in members]
        if number is not None and len({node.machine for node in present}) == 1:
            yield (
                f"[CITUS_GROUP_ON_ONE_MACHINE] citus_group: group {number} would not survive the loss of its only "
                f"machine. Add a host on another machine with citus_group: {number}",
                names,
            )
        for name in PATRONI_PARAMETERS:
            if len({str(_merge_postgresql_config_variables(node).get(name)) for node in present}) > 1:
                yield (
                    f"[CITUS_SETTING_DIFFERS_IN_GROUP] {name}: must be the same on a primary and its standbys. "
                    "Set it in citus_config or citus_group_config",
                    names,
                )
    endpoints = nodes[0].get("citus_etcd_endpoints", options)
    if endpoints and etcd_hosts:
        yield (
            "[CITUS_ETCD_AMBIGUOUS] citus_etcd_endpoints: is set, but the group citus_etcd also has hosts. Use only "
            "one of the two",
            [],
        )
    elif len({*map(str, endpoints or etcd_hosts)}) < MINIMUM_ETCD_MEMBERS:
        yield (
            f"[CITUS_ETCD_TOO_FEW] citus_ha: needs at least {MINIMUM_ETCD_MEMBERS} etcd members. Put three hosts in "
            "the group citus_etcd, or list the members of an existing cluster in citus_etcd_endpoints",
            [],
        )


def _merge_postgresql_config_variables(node):
    layers = (node.values.get(layer) for layer in LAYERS)
    return {name: value for layer in layers if isinstance(layer, dict) for name, value in layer.items()}


def _validate_member(node, options):
    def label(variable):
        return format_variable_with_location(node, variable)

    number = node.get_group(options)
    if number is None or not 0 <= number < 2**31 or (number == 0) != node.coordinates:
        yield (
            f"[CITUS_GROUP_INVALID] {label('citus_group')}: must be 0 or unset on a coordinator, and a positive number "
            "on a worker. A primary and its standbys have the same number"
        )
    bind = [str(each) for each in node.values.get("citus_bind") or [node.get_address()]]
    # Patroni would connect to localhost, which is not in the node's certificate.
    if bind[0] != node.get_address() or any(is_loopback(each) or each in ("*", "0.0.0.0") for each in bind):
        yield (
            f"[CITUS_HA_BIND_INVALID] {label('citus_bind')}: when citus_ha is true, the first address in this list "
            "must be citus_address, and the list must contain no loopback or wildcard address"
        )
    for name, value in _merge_postgresql_config_variables(node).items():
        if MANAGED_BY_PATRONI.fullmatch(str(name)):
            yield f"[CITUS_SETTING_MANAGED] {name}: Patroni manages this setting when citus_ha is true; remove it"
        elif name in PATRONI_PARAMETERS and (value is None or (name.startswith("max_") and not str(value).isdigit())):
            yield (
                f"[CITUS_SETTING_VALUE_INVALID] {name}: Patroni requires a value for this setting; a max_* setting "
                "must be an integer"
            )
    for endpoint in node.get("citus_etcd_endpoints", options):
        if not re.fullmatch(r"([A-Za-z0-9._-]+|\[[0-9A-Fa-f:]+\]):\d{1,5}", str(endpoint)):
            yield f"[VAR_INVALID_FORMAT] {label('citus_etcd_endpoints')}: {endpoint} must have the form host:port"
    config = merge_patroni_config(node.get("citus_patroni_config", options))
    ttl, loop_wait, retry = config["ttl"], config["loop_wait"], config["retry_timeout"]
    # Patroni would replace values outside these limits (Config._validate_and_adjust_timeouts).
    if ttl < 20 or loop_wait < 1 or retry < 3 or loop_wait + 2 * retry > ttl:
        yield (
            f"[VAR_OUT_OF_RANGE] {label('citus_patroni_config')}: needs ttl >= 20, loop_wait >= 1, retry_timeout >= 3 "
            "and loop_wait + 2 * retry_timeout <= ttl"
        )


def merge_patroni_config(config):
    """Return citus_patroni_config with its defaults, and with strings converted to numbers and booleans."""
    merged = dict(DEFAULT_PATRONI_CONFIG)
    for key, value in (config or {}).items():
        if key in merged and isinstance(merged[key], bool):
            merged[key] = boolean(value, strict=False)
        elif key in merged:
            merged[key] = parse_integer_or_default(value, merged[key])
    return merged
