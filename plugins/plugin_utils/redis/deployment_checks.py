"""Validate each deployment as a whole: consistency between its instances, its Sentinels and its risks."""

import ipaddress
import itertools
import re

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.endpoint import convert_to_connect_address, is_loopback
from ...module_utils.redis import modes
from ..common.validation import format_variable_with_location, parse_integer_or_default
from . import cluster_checks, replication_checks, tls, users
from .deployments import group_by_deployment, select_replicated_deployments

# These variables must be equal on all hosts of a deployment.
DEPLOYMENT_VARIABLES = (
    *("redis_mode", "redis_password", "redis_initial_primary", "redis_sentinel_quorum", "redis_sentinel_config"),
    *("redis_cluster_replicas", "redis_cluster_rebalance", "redis_users", "redis_users_policy"),
    *("redis_tls", "redis_tls_clients", "redis_ca_dir", "redis_default_user", "redis_sentinel_master_name"),
    *("redis_ca_certificate", "redis_ca_key"),
)
MISMATCH_MESSAGE = (
    "[VAR_DIFFERS_BETWEEN_HOSTS] {} differs between its hosts. Set it once, in the deployment's group_vars"
)
SENTINEL_SETTINGS = ("down-after-milliseconds", "failover-timeout", "parallel-syncs", "master-reboot-down-after-period")


def validate_deployments(instances, sentinel_hosts, deployments, options):
    """Validate each deployment as a whole, and yield (is_error, message, hosts) for each problem."""
    by_name = {each.name: each for each in [*instances, *sentinel_hosts]}
    for name, members in group_by_deployment(instances).items():
        deployment, hosts = deployments[name], [each.name for each in members]
        mode = modes.get_deployment_mode(deployment)
        if not mode.linked:
            # An invalid redis_mode is reported separately.
            if any(each.is_in_replicated_or_cluster_mode() for each in members) and not any(
                "redis_mode" in each.broken for each in members
            ):
                yield True, add_context_to_message(f"deployment {name}", MISMATCH_MESSAGE.format("redis_mode")), hosts
            continue
        for text in [
            *_find_variables_differing_between_members(members, options),
            *_validate_members(deployment, members, options),
            *replication_checks.validate_replication(members, deployment["mode"]),
        ]:
            yield True, add_context_to_message(f"deployment {name}", text), hosts
        if mode.has_slots:
            for is_error, text in cluster_checks.validate_cluster(deployment, members, options):
                yield is_error, add_context_to_message(f"deployment {name}", text), hosts
            continue
        for text in [
            *_find_availability_and_data_loss_risks(deployment, members),
            *replication_checks.find_replication_risks(members, deployment["mode"]),
        ]:
            yield False, add_context_to_message(f"deployment {name}", text), hosts
        if mode.has_sentinels:
            for is_error, text in _validate_sentinels(deployment, members, by_name):
                yield is_error, add_context_to_message(f"deployment {name}", text), hosts
    yield from tls.validate_tls_across_deployments(group_by_deployment(instances), deployments)
    yield from cluster_checks.find_cluster_variables_on_non_cluster_hosts(instances)
    yield from _find_duplicate_endpoints(deployments)
    yield from _find_duplicate_sentinel_monitor_names(deployments)
    for each in sentinel_hosts:
        for name in each.values.get("redis_sentinel_deployments") or []:
            if name not in deployments or not modes.get_deployment_mode(deployments[name]).has_sentinels:
                where = format_variable_with_location(each, "redis_sentinel_deployments")
                yield (
                    True,
                    f"[SENTINEL_DEPLOYMENT_UNKNOWN] {where}: {name} is not a deployment with redis_mode: sentinel",
                    [each.name],
                )


def _find_variables_differing_between_members(members, options):
    for variable in DEPLOYMENT_VARIABLES:
        values = {str(each.get(variable, options)) for each in members if variable not in each.broken}
        if variable == "redis_ca_dir" and len(values) == 1:
            # The default depends on the inventory source of the host.
            values = {each.authority for each in members if each.get_tls_setting() != tls.OFF}
        if len(values) > 1:
            yield MISMATCH_MESSAGE.format(variable)


def _validate_members(deployment, members, options):
    if deployment["initial"] is None:
        where = format_variable_with_location(members[0], "redis_initial_primary")
        yield (
            f"[REDIS_INITIAL_PRIMARY_UNKNOWN] {where}: {deployment['initial_primary']} is not a host of this "
            "deployment. Use the inventory name of one of its hosts"
        )
    for each in members:
        if is_loopback(convert_to_connect_address(each.get_address())):
            yield (
                f"[REDIS_ADDRESS_LOOPBACK] {each.name} has the address {each.get_address()}, which other hosts cannot "
                "reach. Set its redis_address"
            )
        elif all(is_loopback(address.lstrip("-")) for address in each.list_bind_addresses()):
            yield (
                f"[REDIS_BIND_LOOPBACK_ONLY] {format_variable_with_location(each, 'redis_bind')}: {each.name} listens "
                f"only on loopback. Add {each.get_address()} to this list"
            )
        elif (
            "redis_bind" not in each.values
            and not _is_ip(each.get_address())
            and not modes.get_mode_by_name(each.get_redis_mode()).has_slots
        ):
            yield (
                f"[REDIS_BIND_REQUIRED] {each.name} uses the host name {each.get_address()}. Set redis_bind to "
                "the IP addresses to listen on"
            )
    limits = {each.name: each.get_maxmemory_bytes() for each in members}
    biggest = max(limits, key=lambda host: limits[host] or float("inf"))
    for host, limit in limits.items():
        if limit and (limits[biggest] == 0 or limit < limits[biggest]):
            yield (
                f"[REDIS_MAXMEMORY_MISMATCH] maxmemory on {host} is {limit >> 20} MiB, but on {biggest} it is "
                f"{limits[biggest] >> 20 or 'unlimited'}, so {host} may be unable to hold a full copy of the data. "
                "Use the same value for both"
            )
    min_replicas = max(
        parse_integer_or_default(each.get_merged_directives().get("min-replicas-to-write"), 0) for each in members
    )
    if min_replicas > len(members) - 1 and not modes.get_deployment_mode(deployment).has_slots:
        yield (
            f"[REDIS_MIN_REPLICAS_UNSATISFIABLE] min-replicas-to-write is {min_replicas}, "
            f"but there are {len(members) - 1} replicas, so all writes would be rejected"
        )


def _find_availability_and_data_loss_risks(deployment, members):
    if len(members) == 1:
        yield "[REDIS_SINGLE_INSTANCE] has only one instance, so no failover is possible. Add a host to its group"
    if (
        len(members) == 2
        and parse_integer_or_default(members[0].get_merged_directives().get("min-replicas-to-write"), 0) == 1
    ):
        yield (
            "[REDIS_MIN_REPLICAS_NO_SPARE] has one replica and min-replicas-to-write is 1, "
            "so writes are rejected whenever that replica is down. "
            "Add a third host, or set min-replicas-to-write: 0 in redis_group_config"
        )
    settings = members[0].get_merged_directives()
    if not settings.get("save") and settings.get("appendonly") not in (True, "yes"):
        yield (
            "[REDIS_PERSISTENCE_DISABLED] persistence is disabled (no save, no appendonly). A primary that restarts "
            "within down-after-milliseconds comes back empty, and its replicas then lose their data too. Keep at "
            "least one `save` rule"
        )


def _validate_sentinels(deployment, members, by_name):
    """Yield (is_error, message) for problems with a deployment's Sentinels: quorum, placement, passwords, settings."""
    hosts = [by_name[each["host"]] for each in deployment["sentinels"]]
    count, quorum = len(hosts), deployment["quorum"]
    where = format_variable_with_location(members[0], "redis_sentinel_quorum")
    if not 1 <= quorum <= count:
        yield (
            True,
            f"[SENTINEL_QUORUM_INVALID] {where}: a quorum of {quorum} is not possible with {count} Sentinels. Use 1 "
            f"to {count}, or remove the variable to use a majority of the Sentinels",
        )
    elif quorum == 1 < count:
        yield (
            False,
            f"[SENTINEL_QUORUM_ONE] {where}: with a quorum of 1, a single Sentinel that cannot reach the primary "
            "starts a failover",
        )
    machines = {each.machine for each in hosts}
    if len(machines) < len(hosts):
        yield (
            True,
            "[SENTINEL_DUPLICATE_ON_MACHINE] two of its Sentinels are on the same machine. "
            "List only one host per machine in the group redis_sentinel",
        )
    elif len(machines) == 1:
        yield (
            True,
            (
                f"[SENTINEL_SINGLE_MACHINE] has a Sentinel on only one machine ({hosts[0].machine[0]}), "
                "so no failover is possible if that machine fails. "
                "Add hosts on three machines to the group redis_sentinel"
            ),
        )
    elif count == 2:
        yield (
            False,
            "[SENTINEL_COUNT_TOO_LOW] has 2 Sentinels. If one fails, "
            "the other has no majority and cannot fail over. Use 3",
        )
    elif count % 2 == 0:
        yield (
            False,
            f"[SENTINEL_COUNT_EVEN] {count} Sentinels tolerate no more failures than {count - 1} Sentinels do. Use an "
            "odd number",
        )
    logins = {
        "redis_sentinel_password": [each.get_sentinel_auth_password() for each in hosts],
        "redis_sentinel_admin_password": [each.values.get("redis_sentinel_admin_password") or "" for each in hosts],
    }
    for variable, values in logins.items():
        if len({*map(str, values)}) > 1:
            name = "redis_sentinel_anonymous_discovery" if "" in values and "admin" not in variable else variable
            yield (
                True,
                f"[VAR_DIFFERS_BETWEEN_HOSTS] {name} differs between its Sentinels. Set it once, in group_vars/all",
            )
    secrets = {"redis_password": members[0].values.get("redis_password")}
    secrets |= {variable: next(iter(values), None) for variable, values in logins.items()}
    others = [secrets["redis_password"], secrets["redis_sentinel_password"], *users.list_passwords(members[0])]
    if secrets["redis_sentinel_admin_password"] and secrets["redis_sentinel_admin_password"] in others:
        yield (
            True,
            "[SENTINEL_ADMIN_PASSWORD_SHARED] redis_sentinel_admin_password equals redis_password, "
            "redis_sentinel_password or a password in redis_users, so a client could reconfigure the Sentinels. Use a "
            "separate password, or remove the variable",
        )
    for variable, secret in secrets.items():
        if re.search(r"[\s\"']", str(secret)):
            yield (
                True,
                (
                    f"[SENTINEL_PASSWORD_INVALID_CHARACTER] {format_variable_with_location(members[0], variable)}: "
                    "contains a space or a "
                    "quote. Sentinel saves passwords unquoted and could not read its configuration file again. "
                    "Use a password without these characters"
                ),
            )
    is_default_disabled = not boolean(members[0].values.get("redis_default_user", True), strict=False)
    if (
        is_default_disabled
        and secrets["redis_password"]
        and secrets["redis_password"] == secrets["redis_sentinel_password"]
    ):
        yield (
            False,
            (
                "[SENTINEL_ADMIN_PASSWORD_REUSED] its Sentinels use redis_password, "
                "so every Sentinel client could log in as cistern-admin with all permissions. "
                "Set a separate redis_sentinel_password"
            ),
        )
    for each in hosts:
        if "redis_sentinel_bind" not in each.values and not _is_ip(each.get_address()):
            yield (
                True,
                f"[SENTINEL_BIND_REQUIRED] {each.name} uses the host name {each.get_address()}. "
                "Set redis_sentinel_bind to the IP addresses to listen on",
            )
    if any(each.get_sentinel_auth_password() is None for each in hosts):
        yield True, "[VAR_MISSING] one of its Sentinels has no redis_sentinel_password. Set it in group_vars/all"
    for key, value in (members[0].values.get("redis_sentinel_config") or {}).items():
        origin = format_variable_with_location(members[0], "redis_sentinel_config")
        if key not in SENTINEL_SETTINGS:
            yield (
                True,
                f"[VAR_UNKNOWN_KEY] {origin}: {key} is not a supported Sentinel setting for a monitored primary. Use "
                f"{', '.join(SENTINEL_SETTINGS)}",
            )
        elif parse_integer_or_default(value, 0) < 1 or isinstance(value, bool):
            yield True, f"[VAR_OUT_OF_RANGE] {origin}: {key} must be an integer of at least 1, not {value!r}"
        elif key == "down-after-milliseconds":
            for text in cluster_checks.check_failure_timeout(parse_integer_or_default(value, 0)):
                yield False, add_context_to_message(f"{origin}: {key}", text)


def _find_duplicate_sentinel_monitor_names(deployments):
    by_name: dict = {}
    for deployment in deployments.values():
        for name in dict.fromkeys([deployment["name"], deployment["monitor"]]):
            by_name.setdefault(name, []).append(deployment["name"])
    for pair in dict.fromkeys(pair for names in by_name.values() for pair in itertools.combinations(names, 2)):
        one, other = (deployments[name] for name in pair)
        shared = sorted({each["host"] for each in one["sentinels"]} & {each["host"] for each in other["sentinels"]})
        if shared:
            yield (
                True,
                f"[SENTINEL_MONITOR_NAME_DUPLICATE] redis_sentinel_master_name: {one['name']} ({one['monitor']}) and "
                f"{other['name']} ({other['monitor']}) share a Sentinel, so they need different master names",
                shared,
            )


def _find_duplicate_endpoints(deployments):
    by_endpoint: dict = {}
    for deployment in select_replicated_deployments(deployments).values():
        for node in deployment["nodes"]:
            by_endpoint.setdefault(node["endpoint"], []).append(node["host"])
    for where, hosts in by_endpoint.items():
        if len(hosts) > 1:
            yield (
                True,
                f"[REDIS_ENDPOINT_DUPLICATE] redis_address: {' and '.join(hosts)} have the same endpoint, {where}. "
                "Give each a different address or port",
                hosts,
            )


def _is_ip(address):
    try:
        return bool(ipaddress.ip_address(address))
    except ValueError:
        return False
