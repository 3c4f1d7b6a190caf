"""Group the inventory hosts into machines, and plan their reboots."""

from __future__ import annotations

import sys
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Literal

from ...module_utils.citus.spec import Connection
from ...module_utils.doctor.spec import CitusServer, RedisServer
from ...module_utils.etcd import spec as etcd
from ...module_utils.host.errors import Refused
from ...module_utils.host.findings import Finding
from ...module_utils.reboot.observe import read_boot
from ...module_utils.reboot.plan import plan_run
from ...module_utils.reboot.spec import CitusNode, Machine, MachineState, Quorum, RebootSpec, RedisService
from ...module_utils.reboot.steps import RebootStep, SwitchOver
from ...module_utils.redis.availability.observe import HealthSpec
from ..citus.spec import Member, read_node
from ..common import role_files, validation
from ..common.locking import LockHost, list_lock_hosts
from ..common.results import Register, Status
from ..redis import users
from ..redis.deployments import Deployment
from ..redis.spec import Instance
from .app_env import Client
from .doctor import Doctor


@dataclass(frozen=True)
class Settings:
    force: bool
    timeout: int


@dataclass(frozen=True)
class RebootPlan:
    """The result of the action reboot_check, which documents it."""

    order: list[str]
    resumed: list[str]
    marked: list[str]
    locks: list[LockHost]
    report: list[str]
    changed: bool


class RebootModel(Client):
    ROLE = "reboot"
    GROUPS: tuple[str, ...] = ("redis", "redis_sentinel", "citus", "citus_etcd", "app")
    # The role's variables that must be positive.
    COUNTS: tuple[str, ...] = ("timeout",)

    @cached_property
    def machines(self) -> dict[str, list[str]]:
        """All hosts of each machine in the play. The key is the first of them, which is within --limit."""
        playing = {*self["ansible_play_hosts_all"]}
        hosts = {host for key in self.GROUPS for host in self.groups[key]}
        found: dict[object, list[str]] = {}
        for host in sorted(hosts, key=lambda name: (name not in playing, name)):
            found.setdefault(self.inventory.get_ssh_address_and_port(host), []).append(host)
        return {each[0]: each for each in found.values() if each[0] in playing}

    @cached_property
    def _nodes(self) -> list[Member]:
        return [node for node in self.cluster.nodes if node.is_present] if self.cluster else []

    @cached_property
    def _etcd_hosts(self) -> list[str]:
        return [member.name for member in self.cluster.etcd_members] if self.cluster else []

    def _select_deployments(self, hosts: Collection[str]) -> list[Deployment]:
        return [each for each in self.deployments.values() if {*each.all_hosts} & {*hosts}]

    def _outline_machine(self, name: str) -> Machine:
        """Return the parts of a machine that the planner needs."""
        hosts = self.machines[name]
        quorums = [
            Quorum(
                name=f"the Sentinels of {each.name}",
                voters=each.sentinel_hosts,
                needed=max(each.quorum, len(each.sentinels) // 2 + 1),
            )
            for each in self._select_deployments(hosts)
        ]
        voters = self._etcd_hosts
        quorums.append(Quorum(name="the etcd members", voters=voters, needed=len(voters) // 2 + 1, part="etcd"))
        return Machine(hosts=hosts, quorums=[each for each in quorums if {*each.voters} & {*hosts}])

    def _describe_machine(self) -> Machine:
        machine = self._outline_machine(self.host)
        probes = {host: Doctor(self.inventory[host]).describe_probe() for host in machine.hosts}
        instances = [each.redis for each in probes.values() if each.redis]
        sentinels = [each.sentinel for each in probes.values() if each.sentinel]
        linked = [each for each in self._select_deployments(machine.hosts) if each.traits.linked]
        # The workers switch over before the coordinator.
        nodes = [node.host for node in reversed(self._nodes) if node.host in probes]
        member = next((each.etcd for each in probes.values() if each.etcd), None)
        units = [server.unit for each in probes.values() for server in (each.redis, each.sentinel) if server]
        units += [etcd.UNIT] if member else []
        for node in (read_node(self.inventory[host]) for host in nodes):
            units += [node.patroni_unit] if node.patroni else []
            units += [node.pgbouncer_unit] if node.pgbouncer else []
        return replace(
            machine,
            units=units,
            redis=[
                *(_describe_standalone(each) for each in instances if not each.deployment),
                *map(self._describe_deployment, linked),
            ],
            redis_services=[
                *(RedisService(each.unit, each.conf, module_lines=each.module_lines) for each in instances),
                *(RedisService(each.unit, each.conf, is_sentinel=True) for each in sentinels),
            ],
            citus=[self._describe_node(host, server) for host in nodes if (server := probes[host].citus)],
            etcd=member,
            proxies=[each.proxy for each in probes.values() if each.proxy],
        )

    def _describe_deployment(self, deployment: Deployment) -> HealthSpec:
        # The machine may have only a Sentinel, so all instances are queried at their announced addresses.
        first = deployment.nodes[0]
        return HealthSpec(
            host=first.host,
            addresses=[first.address],
            port=first.port,
            password=Instance(self.inventory[first.host]).password,
            sentinel_passwords=users.list_sentinel_passwords(self.inventory, deployment, self.deployments.values()),
            deployment=deployment.for_module(),
        )

    def _describe_node(self, host: str, server: CitusServer) -> CitusNode:
        node = read_node(self.inventory[host])
        settings = node.patroni.settings if node.patroni else None
        return CitusNode(
            host=host,
            connection=Connection(database=node.database, port=node.port),
            data_dir=node.data_dir,
            config_dir=node.config_dir,
            unit=server.unit,
            log=server.log,
            nodes=[each.location for each in self._nodes],
            members=[each.host for each in self._nodes if each.group == node.group] if node.has_ha else [host],
            group=node.group or 0,
            patroni=server.patroni,
            is_strict=bool(settings and settings.synchronous_mode and settings.synchronous_mode_strict),
            disposable_tables=node.disposable_tables,
        )

    def build_spec(self, phase: Literal["inspect", "vacate", "rejoin"]) -> RebootSpec:
        """Return the options of the module reboot_machine for this host's machine. They include passwords."""
        machine = self._describe_machine()
        settings = self.variables.load(Settings, "reboot")
        spec = RebootSpec(phase=phase, machine=machine, secrets=machine.secrets, force=settings.force)
        if phase == "inspect":
            return spec
        if phase == "rejoin":
            return replace(spec, timeout=settings.timeout)
        return replace(
            spec,
            timeout=settings.timeout,
            confirm=[*map(str, self.confirmations)],
            waiting=self._list_hosts_after(self.results.require(Register.REBOOT_CHECK, RebootPlan).order),
        )

    def _list_hosts_after(self, order: list[str]) -> list[str]:
        later = order[order.index(self.host) + 1 :] if self.host in order else []
        return [host for name in later for host in self.machines[name]]

    def _get_label(self, name: str) -> str:
        return " + ".join(self.machines[name])

    def validate(self) -> Iterator[Finding]:
        """Yield the errors in the play and in the role's variables."""
        options = role_files.load_role_argument_spec(self.ROLE)
        for host in self["ansible_play_hosts_all"]:
            declared = self.inventory.read(host, self.ROLE, (f"{self.ROLE}_",))
            yield from validation.validate_variables(declared, options, "group_vars/all")
            for name in (f"{self.ROLE}_{each}" for each in self.COUNTS):
                if (value := self.inventory[host].get_valid(name, options[name])) < 1:
                    yield Finding("VAR_OUT_OF_RANGE", f"must be at least 1, not {value}", subject=declared.locate(name))
        if {*self["ansible_play_hosts"]} - {*self["ansible_play_batch"]}:
            remedy = "Remove `serial`: the role already takes one machine of a deployment at a time"
            yield Finding("PLAY_SERIAL_UNSUPPORTED", "the role must plan all machines together", remedy, "serial")
        if not self.machines:
            problem = f"The play has no host of the groups {', '.join(self.GROUPS)}"
            yield Finding("INVENTORY_GROUP_MISSING", problem, "Name your groups in cistern_groups")

    def plan(self) -> RebootPlan:
        """Raises Refused with all obstacles."""
        states = self.results.collect(Register.REBOOT_INSPECTED, MachineState, "state")
        machines = [self._outline_machine(name) for name in self.machines]
        planned = self._plan_machines(machines, states, Register.REBOOT_INSPECTED)
        resumed = [name for name, state in states.items() if state.former_primaries]
        return RebootPlan(
            order=[*planned],
            resumed=resumed,
            marked=[name for name, state in states.items() if name in planned or state.is_rebooted],
            locks=self._list_locks({host for name in (*resumed, *planned) for host in self.machines[name]}),
            report=[*self._format_plan(planned, states)],
            changed=bool((resumed or planned) and self["ansible_check_mode"]),
        )

    def _plan_machines(
        self,
        machines: Sequence[Machine],
        states: Mapping[str, MachineState],
        register: Register,
        refusals: Sequence[Finding] = (),
    ) -> dict[str, list[RebootStep]]:
        """Return the steps by machine, in order. Raises Refused with `refusals` and all other obstacles."""
        errors = [
            *refusals,
            *(self._explain_missing_state(each.name, register) for each in machines if each.name not in states),
        ]
        inspected = [each for each in machines if each.name in states]
        controller = read_boot() if sys.platform == "linux" else None
        try:
            planned = plan_run(inspected, states, controller, [*map(str, self.confirmations)])
        except Refused as error:
            errors += error.args
        if errors:
            raise Refused(*errors)
        return planned

    def _explain_missing_state(self, name: str, register: Register) -> Finding:
        status = self.results.get_status(register, name) or Status()
        if not status.unreachable:
            problem = f"could not be inspected: {status.msg or 'it failed earlier or skipped the role'}"
            return Finding("REBOOT_INSPECTION_FAILED", problem, "Correct that, or run cistern.core.doctor", name)
        remedy = (
            f"Start the machine, or replace it as described in docs/recovery/replace-machine.md. To {self.ROLE} other "
            "deployments meanwhile, select their hosts with --limit"
        )
        return Finding("HOST_UNREACHABLE", "cannot connect over SSH", remedy, name)

    def _list_locks(self, hosts: set[str]) -> list[LockHost]:
        locks = list_lock_hosts("redis", {each.name: each.instance_hosts for each in self._select_deployments(hosts)})
        nodes = [node.host for node in self.cluster.nodes] if self.cluster else []
        return locks + (list_lock_hosts("citus", {"cluster": nodes}) if hosts & {*nodes, *self._etcd_hosts} else [])

    def _format_plan(
        self, planned: Mapping[str, Sequence[RebootStep]], states: Mapping[str, MachineState]
    ) -> Iterator[str]:
        labels = {name: self._get_label(name) for name in self.machines}
        for name in sorted(name for name, state in states.items() if state.former_primaries):
            yield f"  Return the Cluster primaries to {labels[name]}: an unfinished run has moved them"
        for number, (name, steps) in enumerate(planned.items(), 1):
            yield f"  {number}. Reboot {labels[name]}: {states[name].reason}"
            yield from (f"       first {step.describe()}" for step in steps if isinstance(step, SwitchOver))
        for name in sorted(states.keys() - planned.keys()):
            reason = "an unfinished run has rebooted it" if states[name].is_rebooted else "it needs no reboot"
            yield f"  Skip {labels[name]}: {reason}"


def _describe_standalone(server: RedisServer) -> HealthSpec:
    return HealthSpec(host=server.host, addresses=server.addresses, port=server.port, password=server.password)
