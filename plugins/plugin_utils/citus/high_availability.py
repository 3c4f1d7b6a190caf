"""Validate the variables of a Citus cluster that sets citus_ha, and its version of Patroni. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ...module_utils.citus.server.settings import PATRONI_PARAMETERS
from ...module_utils.host import versions
from ...module_utils.host.endpoint import is_loopback
from ...module_utils.host.findings import Finding
from .spec import Cluster, Node, Patroni

# Earlier releases lack citus.local_hostname (3.2.0) and idempotent creation of the extension (3.2.2).
MINIMUM_PATRONI = (3, 2, 2)
MINIMUM_ETCD_MEMBERS = 3
MANAGED_BY_PATRONI = re.compile(r"cluster_name|hot_standby|synchronous_standby_names|primary_.*|recovery_target.*")


def check_patroni_version(host: str, version: str) -> Finding | None:
    """Return an error if the Patroni package `version`, such as 3.0.2-1, is too old for Citus."""
    if versions.parse(version) >= MINIMUM_PATRONI:
        return None
    return Finding(
        "CITUS_PATRONI_TOO_OLD",
        f"needs Patroni {versions.to_text(MINIMUM_PATRONI)} or later, but {host} has, or would get from its package "
        f"repository, version {version}",
        "Use postgresql_package_source: pgdg, or upgrade the patroni package",
        "citus_ha",
    )


def validate_cluster(cluster: Cluster) -> Iterator[tuple[Finding, list[str]]]:
    """Yield (error, affected hosts)."""
    groups: dict[int | None, list[Node]] = {}
    for node in cluster.nodes:
        errors = _validate_member(node, node.patroni) if node.patroni else ()
        yield from ((error, [node.host]) for error in errors)
        groups.setdefault(node.group, []).append(node)
    for number, members in groups.items():
        present, hosts = [node for node in members if node.is_present], [node.host for node in members]
        if len({node.machine for node in present}) == 1:
            problem = f"group {number} would not survive the loss of its only machine"
            remedy = f"Add a host on another machine with citus_group: {number}"
            yield Finding("CITUS_GROUP_ON_ONE_MACHINE", problem, remedy, "citus_group"), hosts
        for name in PATRONI_PARAMETERS:
            if len({str(node.settings.get(name)) for node in present}) > 1:
                problem = "must be the same on a primary and its standbys"
                remedy = "Set it in citus_config or citus_group_config"
                yield Finding("CITUS_SETTING_DIFFERS_IN_GROUP", problem, remedy, name), hosts
    patroni = cluster.nodes[0].patroni
    endpoints = patroni.etcd_endpoints if patroni else []
    if endpoints and cluster.etcd_members:
        problem = "is set, but the group citus_etcd also has hosts"
        yield Finding("CITUS_ETCD_AMBIGUOUS", problem, "Use only one of the two", "citus_etcd_endpoints"), []
    elif len({*endpoints} or cluster.etcd_members) < MINIMUM_ETCD_MEMBERS:
        problem = f"needs at least {MINIMUM_ETCD_MEMBERS} etcd members"
        remedy = (
            "Put three hosts in the group citus_etcd, or list the members of an existing cluster in "
            "citus_etcd_endpoints"
        )
        yield Finding("CITUS_ETCD_TOO_FEW", problem, remedy, "citus_ha"), []


def _validate_member(node: Node, patroni: Patroni) -> Iterator[Finding]:
    locate = node.declared.locate
    if node.group is None or not 0 <= node.group < 2**31 or (node.group == 0) != node.is_coordinator:
        yield Finding(
            "CITUS_GROUP_INVALID",
            "must be 0 or unset on a coordinator, and a positive number on a worker. A primary and its standbys have "
            "the same number",
            subject=locate("citus_group"),
        )
    bind = node.bind or [node.address]
    # Patroni would connect to localhost, which is not in the node's certificate.
    if bind[0] != node.address or any(is_loopback(each) or each in ("*", "0.0.0.0") for each in bind):
        yield Finding(
            "CITUS_HA_BIND_INVALID",
            "when citus_ha is true, the first address in this list must be citus_address, and the list must contain "
            "no loopback or wildcard address",
            subject=locate("citus_bind"),
        )
    for name, value in node.settings.items():
        if MANAGED_BY_PATRONI.fullmatch(name):
            problem = "Patroni manages this setting when citus_ha is true"
            yield Finding("CITUS_SETTING_MANAGED", problem, "Remove it", name)
        elif name in PATRONI_PARAMETERS and (value is None or (name.startswith("max_") and not str(value).isdigit())):
            problem = "Patroni requires a value for this setting; a max_* setting must be an integer"
            yield Finding("CITUS_SETTING_VALUE_INVALID", problem, subject=name)
    for endpoint in patroni.etcd_endpoints:
        if not re.fullmatch(r"([A-Za-z0-9._-]+|\[[0-9A-Fa-f:]+\]):\d{1,5}", endpoint):
            problem = f"{endpoint} must have the form host:port"
            yield Finding("VAR_INVALID_FORMAT", problem, subject=locate("citus_etcd_endpoints"))
    ttl, loop_wait, retry = patroni.settings.ttl, patroni.settings.loop_wait, patroni.settings.retry_timeout
    # Patroni would replace values outside these limits (Config._validate_and_adjust_timeouts).
    if ttl < 20 or loop_wait < 1 or retry < 3 or loop_wait + 2 * retry > ttl:
        problem = "needs ttl >= 20, loop_wait >= 1, retry_timeout >= 3 and loop_wait + 2 * retry_timeout <= ttl"
        yield Finding("VAR_OUT_OF_RANGE", problem, subject=locate("citus_patroni_config"))
