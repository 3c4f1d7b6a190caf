"""The steps that precede the reboot of a machine."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ..citus import unlogged
from ..citus.server.patroni import RESTART_SECONDS, STATE_SECONDS
from ..etcd import api as etcd_api
from ..etcd.state import Member
from ..host import wait
from ..host.errors import Failed
from ..host.findings import Finding
from ..host.safety import HARMLESS, Effect, Hazard, Risk, Step
from ..redis import aof_checks, connection, login, saving
from ..redis.client import COMMAND_TIMEOUT_SECONDS
from ..redis.switchover.apply import switch_over
from ..redis.switchover.shard import switch_over_shard
from ..redis.switchover.spec import SwitchoverSpec
from ..redis.topology import Node
from .spec import Group, Machine

RebootStep = Step[Machine, object, Machine]


@dataclass(frozen=True)
class SwitchOver(RebootStep):
    code = "REBOOT_SWITCHOVER"
    hazard = Hazard(Effect.BLOCKS_WRITES, "A switchover promotes only a replica that has all acknowledged writes.")
    group: Group
    successor: str

    def describe(self) -> str:
        return f"switch {self.group.name} over from {self.group.primary} to {self.successor}"

    def find_risks(self, spec: Machine, state: object) -> Iterator[Risk]:
        return unlogged.find_risks(self.group.unlogged, self.group.primary, self.group.deployment)

    def apply(self, target: Machine) -> None:
        if self.group.product == "citus":
            self._switch_citus(target)
            return
        redis = next(each for each in target.redis if self.successor in each.members.hosts.values())
        spec = SwitchoverSpec(
            deployment=redis.members,
            password=redis.password,
            to=self.successor,
            sentinel_passwords=redis.sentinel_passwords,
        )
        operation = switch_over_shard if redis.members.traits.has_slots else switch_over
        operation(spec, False, lambda: None)

    def _switch_citus(self, target: Machine) -> None:
        primary = self.group.primary
        patroni = next(node.patroni for node in target.citus if node.patroni and node.host == primary)
        if not patroni.api.request_switchover(primary, self.successor, STATE_SECONDS):
            wait.until(lambda: patroni.api.read_group(False).leader not in ("", primary), RESTART_SECONDS, 1)


@dataclass(frozen=True)
class MoveEtcdLeader(RebootStep):
    """An election would fail Patroni's requests for a few seconds."""

    code = "REBOOT_ETCD_LEADER"
    hazard = HARMLESS
    leader: Member
    successor: Member

    def describe(self) -> str:
        return f"move etcd's leadership from {self.leader.name} to {self.successor.name}"

    def apply(self, target: Machine) -> None:
        if target.etcd:
            etcd_api.transfer_leadership(target.etcd.tls, self.leader, self.successor)


@dataclass(frozen=True)
class Reboot(RebootStep):
    """Saves the data of the Redis servers. The caller then reboots the machine, or restarts the parts that stop."""

    code = "REBOOT_MACHINE"
    hazard = Hazard(Effect.ANY)
    # The groups that have a member on the machine, with their roles after the switchovers.
    groups: Sequence[Group]

    def describe(self) -> str:
        return "prepare the servers to stop"

    def find_risks(self, spec: Machine, state: object) -> Iterator[Risk]:
        for group in self.groups:
            others = [host for host in group.members if host not in spec.hosts]
            if group.primary in spec.hosts:
                yield _describe_outage(group, others, spec.name)
                yield from unlogged.find_risks(group.unlogged, group.primary, group.deployment)
            elif len(others) - 1 < group.min_replicas:
                setting = "min-replicas-to-write" if group.product == "redis" else "synchronous_mode_strict"
                yield Risk(
                    "REBOOT_BLOCKS_WRITES",
                    f"While {spec.name} restarts, {group.name} has too few replicas for {setting}, and accepts no "
                    "writes.",
                    f"Add a replica on another machine, or relax {setting}.",
                    spec.name,
                )
        if spec.is_only_application and spec.will_stop("application"):
            loss = f"While {spec.name} restarts, the application is unavailable, because no other machine runs it."
            yield Risk("REBOOT_STOPS_APPLICATION", loss, "Add a machine to the group app.", spec.name)
        for quorum in (each for each in spec.quorums if spec.will_stop(each.part)):
            if (votes := len({*quorum.voters} - {*spec.hosts})) < quorum.needed:
                yield Risk(
                    "REBOOT_LOSES_QUORUM",
                    f"While {spec.name} restarts, {quorum.name} have {votes} of the {quorum.needed} votes that a "
                    "failover needs.",
                    "Add a member on another machine.",
                    spec.name,
                )

    def apply(self, target: Machine) -> None:
        for each in target.redis if target.will_stop("redis") else ():
            # The machine may have only a Sentinel of the deployment.
            for node in (node for node in each.members.nodes if node.host in target.hosts):
                _save_data(node, each.password, target.name)


def _save_data(node: Node, password: str, machine: str) -> None:
    """Raise Failed unless the server has written its data. A failed save at shutdown could not stop the reboot."""
    try:
        client = login.connect_remote(node.address, node.port, [password], COMMAND_TIMEOUT_SECONDS)
        with contextlib.closing(client):
            saving.require_complete_aof(client)
            aof_checks.ensure_loadable_files(client)
            if connection.parse_pairs(client.execute_command("CONFIG", "GET", "save"))["save"]:
                saving.save_snapshot(client)
    except (RuntimeError, *login.ERRORS) as error:
        cause = Finding.from_error("REDIS_PERSISTENCE_FAILED", error).text.removesuffix(".")
        raise Failed(
            Finding(
                "REBOOT_DATA_NOT_SAVED",
                f"{machine} was not restarted, because {node.host} has not saved its data: {cause}",
                "Fix the cause that the server's log shows, and rerun. The server may reject writes until a save "
                "succeeds",
            )
        ) from error


def _describe_outage(group: Group, others: Sequence[str], machine: str) -> Risk:
    """Return the risk of rebooting a primary. `others` are its replicas on other machines."""
    if group.is_following:
        return Risk(
            "REBOOT_STOPS_PRIMARY",
            f"While {machine} restarts, {group.name} receives no writes from its external primary, and may then need a "
            "full synchronization.",
            "In a migration, promote it first; see docs/redis/follow.md.",
            machine,
        )
    if not others and not group.is_persistent:
        return Risk(
            "REBOOT_LOSES_DATA",
            f"Restarting {machine} deletes all keys of {group.name}, which has no persistence and no replica on "
            "another machine.",
            "Enable `save` or `appendonly`, or add a replica.",
            machine,
        )
    if others and not group.has_discovery:
        return Risk(
            "REBOOT_STOPS_PRIMARY",
            f"While {machine} restarts, {group.name} accepts no writes. Without Sentinel, its clients might not follow "
            "a switchover.",
            "Run this for the replicas with --limit, run cistern.core.redis_switchover "
            f"-e cistern_target={group.deployment}, move the clients, and rerun.",
            machine,
        )
    return Risk(
        "REBOOT_STOPS_PRIMARY",
        f"While {machine} restarts, {group.name} is unavailable, because no other machine has a replica to promote.",
        "Add such a replica, or run cistern.core.doctor to find the problem of an existing one.",
        machine,
    )
