"""Find changes to replicated deployments that a run could start but not finish.

A run changes the instances, restarts them, and only then changes the Sentinels. A switchover therefore depends on
the Sentinels as they were observed. `observed` maps each host of the run to the result of the observe module.
"""

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.redis import flavors, modes
from ...module_utils.redis.topology import normalize_endpoint
from ..common.validation import parse_integer_or_default
from . import candidates, packages, tls


def find_unsafe_address_changes_and_restarts(instances, deployments, observed, left_out=(), restarted="") -> list[str]:
    """Return an error for each Redis address change or primary restart that this run cannot complete safely.

    `left_out` lists the hosts that --limit excludes. `restarted` is the deployment that the operator asked to restart.
    """
    errors = [
        add_context_to_message(host, text)
        for host, result in observed.items()
        for text in ((result or {}).get("sentinel") or {}).get("wrong", [])
    ]
    variables = {each.name: each.values for each in instances}
    for name, deployment in deployments.items():
        if modes.get_deployment_mode(deployment).replicated:
            rollout = _Rollout(deployment, observed)
            restart_errors = rollout.check_switchover_before_primary_restart(variables, restarted)
            found = [*rollout.check_sentinel_primary_and_tls_port()] or [
                *rollout.check_endpoint_changes_reach_all_members(left_out),
                *restart_errors,
            ]
            errors += [add_context_to_message(f"deployment {name}", text) for text in found]
    return errors


def find_primaries_with_changed_endpoint(deployments, observed) -> dict[str, str]:
    """Return {deployment: host} for the primaries that must be reconfigured before their replicas.

    These are primaries whose address or port changes in this run, and primaries with data that their peers cannot reach
    yet. If the peers were reconfigured first, they would elect another primary.
    """
    found = {}
    for name, deployment in deployments.items():
        rollout = _Rollout(deployment, observed)
        moved = rollout.primary if rollout.primary in rollout.moved else ""
        if host := candidates.select_primary_to_start_first(deployment, observed) or moved:
            found[name] = host
    return found


def _list_endpoints(*members) -> set[str]:
    return {member[key] for member in members for key in ("endpoint", "other") if key in member}


def _has_changed_endpoint(member, state) -> bool:
    address, port = state["announced"]
    return bool(address and parse_integer_or_default(port, 0)) and normalize_endpoint(
        address, port
    ) not in _list_endpoints(member)


class _Rollout:
    """Checks one deployment's pending changes against the observed state of its instances and Sentinels."""

    def __init__(self, deployment, observed):
        self.deployment, self.name = deployment, deployment["name"]
        self.nodes = {node["host"]: node for node in deployment["nodes"]}
        self.peers = {each["host"]: each for each in deployment["sentinels"]}
        self.endpoints = _list_endpoints(*deployment["nodes"])
        self.results = {host: observed.get(host) or {} for host in [*self.nodes, *self.peers]}
        instances = {host: self.results[host].get("instance", {}).get("rollout") for host in self.nodes}
        sentinels = {host: self.results[host].get("sentinel", {}) for host in self.peers}
        self.instances = {host: state for host, state in instances.items() if state}
        self.sentinels = {host: state for host, state in sentinels.items() if "monitors" in state}
        self.moved = [host for host, state in self.instances.items() if _has_changed_endpoint(self.nodes[host], state)]
        stopped = [result.get("instance", {}).get("stopped") for result in self.results.values()]
        has_stopped_data = any(each["data"]["has_data"] and not each["confirmed"] for each in stopped if each)
        primaries = {
            host: (len(state["replicas"]), state["running"])
            for host, state in self.instances.items()
            if state["is_primary"]
            # A newly installed server reports the primary role, but does not replace a stopped member with data.
            and not (has_stopped_data and state["is_unused"] and not state["elected"])
            and not self.endpoints.intersection(state["elected"]) - _list_endpoints(self.nodes[host])
        }
        self.primary = max(primaries, key=lambda host: primaries[host], default="")

    def check_sentinel_primary_and_tls_port(self):
        """Yield an error if Sentinel reports a primary that is not in the inventory.

        Also yield an error if this run would change the TLS port of a running Sentinel.
        """
        monitoring = [state for state in self.sentinels.values() if self.name in state["monitors"]]
        elected = {state["monitors"][self.name]["primary"] for state in monitoring if state["running"]}
        elected |= {endpoint for state in self.instances.values() for endpoint in state["elected"]}
        elected = elected or {state["monitors"][self.name]["primary"] for state in monitoring}
        if elected and not elected & self.endpoints:
            monitor = self.deployment["monitor"]
            yield (
                f"[SENTINEL_PRIMARY_NOT_IN_INVENTORY] the Sentinels report that the primary of {monitor} is "
                f"{min(elected)}, which is not in the inventory. If you changed the primary's address or port, undo "
                f"that change, run playbooks/redis_failover.yml -e cistern_target={self.name}, and repeat the change "
                "once the host is a replica. If the Sentinels use this master name for unrelated Redis servers, set "
                "another redis_sentinel_master_name. If those servers no longer exist, run `SENTINEL REMOVE "
                f"{monitor}` on every Sentinel."
            )
        for host, state in self.sentinels.items():
            ports = {endpoint.split()[1] for endpoint in _list_endpoints(self.peers[host])}
            # The run would remove the current port from the list of TLS endpoints (module_utils/redis/tls.py).
            if state["running"] and state["tls"] and state["tls_port"] not in ports:
                yield (
                    f"[SENTINEL_TLS_PORT_CHANGED] redis_sentinel_tls_port cannot change from {state['tls_port']} "
                    f"while the Sentinel on {host} is running. Change the port for one host at a time: run `systemctl "
                    "stop redis-sentinel` there, then rerun the playbook."
                )

    def check_endpoint_changes_reach_all_members(self, left_out):
        """Yield an error if an instance's address or port changes but this run cannot reconfigure all of its peers."""
        for host in self.moved:
            affected = {*self.peers, *(self.nodes if host == self.primary else ())}
            if missing := sorted(affected.intersection(left_out)):
                yield (
                    f"[REDIS_ADDRESS_CHANGE_PARTIAL] the address or port of {host} changes, but --limit excludes "
                    f"{', '.join(missing)}, which would keep connecting to the previous address and port. Include "
                    "these hosts."
                )
            others_restart = any(state["restarts"] for other, state in self.instances.items() if other != host)
            is_followed = host == self.primary and len(self.nodes) > 1
            if self.instances[host]["listens_after_restart"] and (is_followed or others_restart):
                yield (
                    "[REDIS_ADDRESS_CHANGE_NEEDS_RESTART] this Redis version must restart to change the address or "
                    f"port of {host}. Change the address or port of only one replica per run, while no other restart "
                    "is pending. If the host is the primary, first make it a replica with "
                    "playbooks/redis_failover.yml."
                )

    def check_switchover_before_primary_restart(self, variables, restarted):
        """Yield errors if the primary needs a restart but the switchover that must precede it would fail."""
        state = self.instances.get(self.primary)
        if not state or not state["running"] or not self.peers or len(self.nodes) == 1:
            return
        own = variables[self.primary]
        is_forced = restarted == self.name
        installed = self.results[self.primary].get("facts", {}).get("packages", {})
        version = str(own.get("redis_version") or "")
        is_pending = state["restarts"] or (
            version
            and packages.list_packages_to_install(
                [flavors.get_flavor_by_name(own.get("redis_flavor")).server], installed, version
            )
        )
        is_rolling = own.get("redis_restart_policy", "rolling") == "rolling" and not restarted
        if is_forced or (is_pending and is_rolling):
            remedy = "" if is_forced else " To apply the other changes first, run with -e redis_restart_policy=report."
            for reason in [
                *self._check_promotable_replica_exists(state, is_forced),
                *self._check_sentinels_can_switch_over(),
            ]:
                yield add_context_to_message(
                    f"restarting the primary {self.primary} requires a switchover", reason + remedy
                )

    def _check_promotable_replica_exists(self, primary, is_forced):
        priorities = []
        for host, node in self.nodes.items():
            if host == self.primary:
                continue
            current = primary["priorities"].get(node["endpoint"])
            if "instance" in self.results[host] and not is_forced:
                priorities.append(self.instances.get(host, {}).get("wanted_priority"))
                continue
            priorities.append(current)
            if current is None and not _list_endpoints(node).intersection(primary["replicas"]):
                yield f"[REDIS_REPLICA_UNREACHABLE] the replica {host} is down. Start it or remove it."
        if all(priority == 0 for priority in priorities):
            yield "[SWITCHOVER_NO_CANDIDATE] every replica has replica-priority 0. Raise it on at least one replica."

    def _check_sentinels_can_switch_over(self):
        reasons = {host: self._explain_why_sentinel_cannot_switch_over(host) for host in self.peers}
        if all(reasons.values()):
            details = "; ".join(f"the Sentinel on {host} {reason}" for host, reason in reasons.items())
            yield f"[SWITCHOVER_NO_USABLE_SENTINEL] {details}."

    def _explain_why_sentinel_cannot_switch_over(self, host) -> str:
        """Return why a Sentinel cannot perform the switchover, or '' if it can or its state is unknown."""
        state = self.sentinels.get(host)
        if not state:
            return "" if self.instances[self.primary]["elected"] else "is unreachable or lacks the monitor"
        monitor = state["monitors"].get(self.name)
        if not state["running"] or not monitor:
            return f"does not monitor {self.deployment['monitor']}" if state["running"] else "is not running"
        unknown = sorted({*monitor["replicas"]} - self.endpoints)
        changes_tls = state["tls"] != tls.has_tls_between_servers(self.deployment["tls"])
        problems = {
            "has no quorum": not monitor["has_quorum"],
            "has a pending password change": not (state["accepts_login"] and monitor["has_credentials"]),
            "has a pending address, port or TLS change": changes_tls or _has_changed_endpoint(self.peers[host], state),
            f"could promote {', '.join(unknown)}, which is not in the inventory": bool(unknown),
        }
        return next((text for text, applies in problems.items() if applies), "")
