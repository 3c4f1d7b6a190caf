"""Derive the health problems of an instance and of its deployment from the observed state. Does no I/O."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping

from ...host.findings import Finding
from .. import replica_sync, topology
from ..health import DELETED_MEMBER_REMEDY, explain_retirement
from ..info import Info
from ..topology import Deployment
from .results import InstanceHealth
from .spec import InstanceSpec
from .state import InstanceState

# The fields of INFO persistence that report the result of the last write to disk.
PERSISTENCE_STATUS_FIELDS = ("rdb_last_bgsave_status", "aof_last_bgrewrite_status", "aof_last_write_status")


def check_instance(spec: InstanceSpec, state: InstanceState) -> InstanceHealth:
    own = []
    if state.version and state.running is None:
        own.append(Finding("UNIT_NOT_RUNNING", f"{spec.unit} is not running", values={"unit": spec.unit}).as_warning())
    own += find_persistence_problems(state.persistence_errors) + find_open_addresses_problems(state.open_addresses)
    if state.following and not state.following.is_link_up:
        problem = f"the link to the external primary {state.following.source} is down, so the data is becoming stale"
        own.append(Finding("REDIS_SOURCE_LINK_DOWN", problem, "See the logs of both servers").as_warning())
    if state.following and state.source and state.source.problem:
        own.append(state.source.problem.as_warning())
    if state.following and state.source and state.source.is_retired:
        blocked = Finding(
            "REDIS_SOURCE_RETIRED",
            f"the external primary {state.following.source} has the write block of a promotion, and this deployment "
            "still follows it, so neither accepts writes",
            "If a promotion was interrupted, complete it with cistern.core.redis_promote -e "
            f"cistern_target={spec.deployment_name}. If another site was promoted, follow that one",
        )
        own.append(blocked.as_warning())
    if state.is_retired and state.online_replicas is not None and not spec.source:
        own.append(explain_retirement(spec.deployment_name).as_warning())
    shared = _check_deployment(spec.deployment, state) if spec.deployment else []
    return InstanceHealth(instance=own, deployment=shared, following=state.following)


def select_persistence_errors(info: Info) -> dict[str, str]:
    """Return the status fields of INFO persistence that report a failure."""
    return {name: value for name in PERSISTENCE_STATUS_FIELDS if (value := info.get_text(name, "ok")) != "ok"}


def find_persistence_problems(errors: Mapping[str, str]) -> list[Finding]:
    return [
        Finding(
            "REDIS_PERSISTENCE_FAILED",
            f"the server could not write its data to disk ({name} is {value}); see its log",
            values={"field": name, "status": value},
        ).as_warning()
        for name, value in errors.items()
    ]


def find_open_addresses_problems(addresses: Iterable[str]) -> list[Finding]:
    return [
        Finding(
            "REDIS_AUTH_DISABLED",
            f"the server accepts commands at {address} without a password",
            values={"address": address},
        ).as_warning()
        for address in addresses
    ]


def _check_deployment(deployment: Deployment, state: InstanceState) -> list[Finding]:
    if state.cluster_node:
        # Import lazily: other hosts would compile these files for nothing.
        from ..cluster.gate import find_health_problems
        from ..cluster.state import ClusterState

        seen_here = ClusterState({str(deployment.me): state.cluster_node})
        return find_health_problems(seen_here, deployment.hosts, deployment.replicas)
    if not state.decision or state.view is None or state.running is None:
        return []
    if not state.decision.settled or state.decision.primary is None:
        return [state.decision.finding]
    # Temporary replication lag is not a problem.
    problems = replica_sync.find_replication_problems(deployment, state.view, state.decision.primary, behind=math.inf)
    return problems + _find_unknown_replicas(deployment, state.view.nodes.get(state.decision.primary))


def _find_unknown_replicas(deployment: Deployment, primary: topology.NodeState | None) -> list[Finding]:
    """Warn of surplus replicas, such as a removed machine that has returned. A backup job announces port 0."""
    ignored = (" 0", f" {topology.FOLLOWER_PORT}")
    listening = [endpoint for endpoint in primary.replicas if not endpoint.endswith(ignored)] if primary else []
    return [
        Finding(
            "REDIS_REPLICA_NOT_IN_INVENTORY",
            f"the primary has a replica at {endpoint.replace(' ', ' port ')}, which is not in the inventory",
            f"{DELETED_MEMBER_REMEDY} If it is a replaced machine, stop it: see docs/recovery/replace-machine.md",
        ).as_warning()
        for endpoint in listening
        if endpoint not in deployment.hosts
    ]
