"""Find changes to replicated deployments that a run could start but not finish.

A run changes the instances, restarts them, and only then changes the Sentinels. A switchover therefore depends on
the Sentinels as they were observed.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator

from ...module_utils.host.findings import Finding
from ...module_utils.redis.health import DELETED_MEMBER_REMEDY
from ...module_utils.redis.instance.results import RolloutState
from ...module_utils.redis.topology import Node, normalize_endpoint
from ..common.validation import parse_integer_or_default
from . import packages, start_risks
from .deployments import Deployment, Deployments
from .spec import Spec
from .tls import Observed, get_instance_report

# The health problems whose value `host` is an instance that is down.
DOWN_CODES = ("REDIS_REPLICA_UNREACHABLE", "REDIS_PRIMARY_UNAVAILABLE", "CLUSTER_NODE_MARKED_FAILED")
START_OR_REMOVE = "Start it, or replace it as described in docs/recovery/replace-machine.md."


def find_unsafe_changes(
    spec: Spec,
    deployments: Deployments,
    observed: Observed,
    left_out: Collection[str] = (),
    restarted: str = "",
    proxied: Collection[str] = (),
) -> Iterator[Finding]:
    """Yield the Sentinels' errors, and one for each address change or primary restart that cannot complete safely.

    `left_out` lists the hosts that --limit excludes. `restarted` is the deployment that the operator asked to restart.
    `proxied` names the deployments that have a proxy.
    """
    for host, result in observed.items():
        if result and result.sentinel:
            # An unsafe path can affect both servers of a host, and the instance's errors are reported already.
            reported = result.instance.errors if result.instance else []
            yield from (error.about(host) for error in result.sentinel.errors if error not in reported)
    for name, deployment in deployments.items():
        found: list[Finding] = []
        if deployment.traits.replicated:
            rollout = _Rollout(deployment, observed)
            found = [*rollout.check_sentinel_primary_and_tls_port(spec)] or [
                *rollout.check_tls_primary_keeps_its_endpoint(spec),
                *rollout.check_endpoint_changes_reach_all_members(left_out),
                *(rollout.check_proxies_keep_their_primary() if name in proxied else ()),
                *rollout.check_switchover_before_primary_restart(spec, restarted),
            ]
        found = found or [*_check_no_member_is_down_for_restart(spec, deployment, observed, restarted)]
        found += _check_password_change_reaches_all_members(deployment, observed, left_out)
        yield from (error.about(f"deployment {name}") for error in found)


def _check_password_change_reaches_all_members(
    deployment: Deployment, observed: Observed, left_out: Collection[str]
) -> Iterator[Finding]:
    reports = filter(None, (get_instance_report(observed, host) for host in deployment.instance_hosts))
    if missing := sorted({host for each in reports for host in each.outdated_members}.intersection(left_out)):
        yield Finding(
            "REDIS_ROTATION_PARTIAL",
            f"redis_password differs from the running password, but --limit excludes {', '.join(missing)}, which would "
            "keep logging in with the old one",
            "Remove --limit, or include these hosts",
        )


def _check_no_member_is_down_for_restart(
    spec: Spec, deployment: Deployment, observed: Observed, restarted: str
) -> Iterator[Finding]:
    """Yield an error if a rolling restart would wait in vain for a member that this run cannot start."""
    reports = {host: report for host in deployment.instance_hosts if (report := get_instance_report(observed, host))}
    is_pending = not restarted and any(
        report.needs_restart and spec.instances[host].restart_policy == "rolling" for host, report in reports.items()
    )
    problems = [each for report in reports.values() if report.health for each in report.health.deployment]
    down = {each.values.get("host") for each in problems if each.code in DOWN_CODES}
    lost = [host for host in deployment.instance_hosts if host in down and host not in reports]
    if lost and (is_pending or restarted == deployment.name):
        postpone = " To apply the other changes first, run with -e redis_restart_policy=report." if is_pending else ""
        yield Finding(
            "REDIS_RESTART_MEMBER_DOWN",
            f"a rolling restart needs all members, but {', '.join(lost)} does not respond",
            f"{START_OR_REMOVE}{postpone}",
        )


def find_primaries_with_changed_endpoint(deployments: Deployments, observed: Observed) -> dict[str, str]:
    """Return {deployment: host} for the primaries that must be reconfigured before their replicas.

    These are primaries whose address or port changes in this run, and primaries with data that their peers cannot reach
    yet. If the peers were reconfigured first, they would elect another primary.
    """
    found = {}
    for name, deployment in deployments.items():
        rollout = _Rollout(deployment, observed)
        moved = rollout.primary if rollout.primary in rollout.moved else ""
        if host := start_risks.select_primary_to_start_first(deployment, observed) or moved:
            found[name] = host
    return found


def _list_endpoints(*members: Node) -> set[str]:
    return {endpoint for member in members for endpoint in (member.endpoint, member.other) if endpoint}


def _has_changed_endpoint(member: Node, announced: tuple[str | None, str | None]) -> bool:
    address, port = announced[0], parse_integer_or_default(announced[1], 0)
    return bool(address and port and normalize_endpoint(address, port) not in _list_endpoints(member))


class _Rollout:
    """Checks one deployment's pending changes against the observed state of its instances and Sentinels."""

    def __init__(self, deployment: Deployment, observed: Observed) -> None:
        self.deployment, self.name, self.observed = deployment, deployment.name, observed
        self.nodes = {node.host: node for node in deployment.nodes}
        self.peers = {each.host: each for each in deployment.sentinels}
        self.endpoints = _list_endpoints(*deployment.nodes)
        self.reports = {host: report for host in self.nodes if (report := get_instance_report(observed, host))}
        self.instances = {host: report.rollout for host, report in self.reports.items() if report.rollout}
        self.sentinels = {
            host: result.sentinel.summary
            for host in self.peers
            if (result := observed.get(host)) and result.sentinel and result.sentinel.summary
        }
        self.moved = [
            host for host, state in self.instances.items() if _has_changed_endpoint(self.nodes[host], state.announced)
        ]
        stopped = [report.stopped for report in self.reports.values() if report.stopped]
        has_stopped_data = any(each.data.has_data and not each.confirmed for each in stopped)
        primaries = {
            host: (len(state.replicas), state.running)
            for host, state in self.instances.items()
            if state.is_primary
            # A newly installed server reports the primary role, but does not replace a stopped member with data.
            and not (has_stopped_data and state.is_unused and not state.elected)
            and not self.endpoints.intersection(state.elected) - _list_endpoints(self.nodes[host])
        }
        self.primary = max(primaries, key=lambda host: primaries[host], default="")

    def check_sentinel_primary_and_tls_port(self, spec: Spec) -> Iterator[Finding]:
        """Yield an error if Sentinel reports a primary that is not in the inventory.

        Also yield an error if this run would change the TLS port of a running Sentinel.
        """
        monitoring = [state for state in self.sentinels.values() if self.name in state.monitors]
        elected = {state.monitors[self.name].primary for state in monitoring if state.running}
        elected |= {endpoint for state in self.instances.values() for endpoint in state.elected}
        elected = elected or {state.monitors[self.name].primary for state in monitoring}
        unknown = set() if elected & self.endpoints else elected - {""}
        if moved := next((host for host in self.reports if self._get_installed_endpoint(host) in unknown), ""):
            problem, remedy = self._explain_moved_primary(spec, moved)
            problem += f" that the Sentinels monitor at {self._get_installed_endpoint(moved)}"
            yield Finding("SENTINEL_PRIMARY_NOT_IN_INVENTORY", problem, remedy)
        elif elected and not elected & self.endpoints:
            monitor = self.deployment.monitor
            yield Finding(
                "SENTINEL_PRIMARY_NOT_IN_INVENTORY",
                f"the Sentinels report that the primary of {monitor} is {min(elected)}, which is not in the inventory",
                f"{DELETED_MEMBER_REMEDY} "
                "If you changed the primary's address or port, undo that change, run cistern.core.redis_switchover -e "
                f"cistern_target={self.name}, and repeat the change once the host is a replica. If the Sentinels use "
                "this master name for unrelated Redis servers, set another redis_sentinel_master_name. If those "
                f"servers no longer exist, run `SENTINEL REMOVE {monitor}` on every Sentinel.",
            )
        for host, state in self.sentinels.items():
            ports = {endpoint.split()[1] for endpoint in _list_endpoints(self.peers[host])}
            # The run would remove the current port from the list of TLS endpoints (module_utils/redis/tls.py).
            if state.running and state.uses_tls and state.tls_port not in ports:
                yield Finding(
                    "SENTINEL_TLS_PORT_CHANGED",
                    f"redis_sentinel_tls_port cannot change from {state.tls_port} to {spec.sentinels[host].tls_port} "
                    f"while the Sentinel on {host} is running. Its default depends on redis_sentinel_port",
                    f"Set `redis_sentinel_tls_port: {state.tls_port}`. To change the port, do so for one host at a "
                    f"time: run `systemctl stop {spec.sentinels[host].unit}` there, then rerun the playbook.",
                )

    def check_tls_primary_keeps_its_endpoint(self, spec: Spec) -> Iterator[Finding]:
        """A replica uses TLS only for the endpoints in its current list, so it could not inspect a moved primary."""
        if self.deployment.has_tls_between_servers and len(self.nodes) > 1 and self.primary in self.moved:
            problem, remedy = self._explain_moved_primary(spec, self.primary)
            yield Finding("TLS_PRIMARY_ENDPOINT_CHANGED", f"{problem} of replicas that use TLS", remedy)

    def _get_installed_endpoint(self, host: str) -> str:
        old = self.reports[host].installed
        return normalize_endpoint(old.announced_address, old.announced_port) if old and old.announced_port else ""

    def _explain_moved_primary(self, spec: Spec, host: str) -> tuple[str, str]:
        """Return the problem and the remedy for a primary that must keep its endpoint, with the changed variables."""
        node, variables = self.nodes[host], {}
        if old := self.reports[host].installed:
            port_variable = "redis_tls_port" if self.deployment.has_tls_between_servers else "redis_port"
            if spec.instances[host].announce_port or old.announced_port not in old.ports:
                port_variable = "redis_announce_port"
            variables = {
                "redis_address": (old.announced_address, node.address),
                port_variable: (str(old.announced_port), str(node.port)),
            }
        changed = {name: pair for name, pair in variables.items() if pair[0] != pair[1]}
        changes = " and ".join(f"{name} from {before} to {after}" for name, (before, after) in changed.items())
        kept = " and ".join(f"`{name}: {before}`" for name, (before, _after) in changed.items())
        return (
            f"{host} cannot change {changes or 'its address or port'} while it is the primary",
            f"Set {kept or 'the previous values'} for {host} and rerun. Then run cistern.core.redis_switchover "
            f"-e cistern_target={host}, and change that host while it is a replica.",
        )

    def check_endpoint_changes_reach_all_members(self, left_out: Collection[str]) -> Iterator[Finding]:
        """Yield an error if an instance's address or port changes but this run cannot reconfigure all of its peers."""
        for host in self.moved:
            affected = {*self.peers, *(self.nodes if host == self.primary else ())}
            if missing := sorted(affected.intersection(left_out)):
                yield Finding(
                    "REDIS_ADDRESS_CHANGE_PARTIAL",
                    f"the address or port of {host} changes, but --limit excludes {', '.join(missing)}, which would "
                    "keep connecting to the previous address and port",
                    "Include these hosts.",
                )
            others_restart = any(state.restarts for other, state in self.instances.items() if other != host)
            is_followed = host == self.primary and len(self.nodes) > 1
            if self.instances[host].listens_after_restart and (is_followed or others_restart):
                yield Finding(
                    "REDIS_ADDRESS_CHANGE_NEEDS_RESTART",
                    f"this Redis version must restart to change the address or port of {host}",
                    "Change the address or port of only one replica per run, while no other restart is pending. If "
                    "the host is the primary, first make it a replica with cistern.core.redis_switchover "
                    f"-e cistern_target={self.name}.",
                )

    def check_proxies_keep_their_primary(self) -> Iterator[Finding]:
        """Yield an error if new ports would cut off the proxies, which are updated only at the end of the run."""
        ports = {
            host: f"{host} from {state.announced[1]} to {self.nodes[host].port}"
            for host, state in self.instances.items()
            if host in self.moved and state.running and state.announced[0] == self.nodes[host].address
        }
        # Without the Sentinels' majority, a proxy needs every replica at its known endpoint.
        moving = [
            host for host, each in self.sentinels.items() if _has_changed_endpoint(self.peers[host], each.announced)
        ]
        if self.primary in ports and len(self.nodes) > 1:
            remedy = (
                f"Keep the previous port for {self.primary} in its host variables, and run again. Then run "
                f"cistern.core.redis_switchover -e cistern_target={self.name}, and change the port of that host."
            )
        elif ports and moving and 2 * len(moving) >= len(self.peers):
            remedy = "Change the ports of the instances and of the Sentinels in separate runs."
        else:
            return
        problem = (
            f"redis_port or redis_tls_port changes ({', '.join(ports.values())}), so the proxies would find no primary "
            "until the end of the run"
        )
        yield Finding("PROXY_PORT_CHANGE_UNSAFE", problem, remedy)

    def check_switchover_before_primary_restart(self, spec: Spec, restarted: str) -> Iterator[Finding]:
        """Yield errors if the primary needs a restart but the switchover that must precede it would fail."""
        state, result = self.instances.get(self.primary), self.observed.get(self.primary)
        if not state or not result or not state.running or not self.peers or len(self.nodes) == 1:
            return
        health = self.reports[self.primary].health
        if self.reports[self.primary].new_source or (health and health.following):
            return  # The follower of an external primary restarts in place.
        own, is_forced = spec.instances[self.primary], restarted == self.name
        is_pending = state.restarts or (
            own.version and packages.list_packages_to_install([own.flavor.server], result.facts.packages, own.version)
        )
        if is_forced or (is_pending and own.restart_policy == "rolling" and not restarted):
            postpone = "" if is_forced else "To apply the other changes first, run with -e redis_restart_policy=report."
            for reason in [
                *self._check_promotable_replica_exists(state, is_forced),
                *self._check_sentinels_can_switch_over(),
            ]:
                error = dataclasses.replace(reason, remedy=f"{reason.remedy} {postpone}".strip())
                yield error.about(f"restarting the primary {self.primary} requires a switchover")

    def _check_promotable_replica_exists(self, primary: RolloutState, is_forced: bool) -> Iterator[Finding]:
        priorities = []
        for host, node in self.nodes.items():
            if host == self.primary:
                continue
            if host in self.reports and not is_forced:
                priorities.append(self.instances[host].wanted_priority if host in self.instances else None)
                continue
            priorities.append(primary.priorities.get(node.endpoint))
            if priorities[-1] is None and not _list_endpoints(node).intersection(primary.replicas):
                yield Finding("REDIS_REPLICA_UNREACHABLE", f"the replica {host} is down", START_OR_REMOVE)
        if all(priority == 0 for priority in priorities):
            remedy = "Raise it on at least one replica."
            yield Finding("SWITCHOVER_NO_CANDIDATE", "every replica has replica-priority 0", remedy)

    def _check_sentinels_can_switch_over(self) -> Iterator[Finding]:
        reasons = {host: self._explain_why_sentinel_cannot_switch_over(host) for host in self.peers}
        if all(reasons.values()):
            details = "; ".join(f"the Sentinel on {host} {reason}" for host, reason in reasons.items())
            yield Finding("SWITCHOVER_NO_USABLE_SENTINEL", f"{details}.")

    def _explain_why_sentinel_cannot_switch_over(self, host: str) -> str:
        """Return why a Sentinel cannot perform the switchover, or '' if it can or its state is unknown."""
        state = self.sentinels.get(host)
        if not state:
            return "" if self.instances[self.primary].elected else "is unreachable or lacks the monitor"
        monitor = state.monitors.get(self.name)
        if not state.running or not monitor:
            return f"does not monitor {self.deployment.monitor}" if state.running else "is not running"
        unknown = sorted({*monitor.replicas} - self.endpoints)
        changes_tls = state.uses_tls != self.deployment.has_tls_between_servers
        problems = {
            "has no quorum": not monitor.has_quorum,
            "has a pending password change": not (state.accepts_login and monitor.has_credentials),
            "has a pending address, port or TLS change": changes_tls
            or _has_changed_endpoint(self.peers[host], state.announced),
            f"could promote {', '.join(unknown)}, which is not in the inventory": bool(unknown),
        }
        return next((text for text, applies in problems.items() if applies), "")
