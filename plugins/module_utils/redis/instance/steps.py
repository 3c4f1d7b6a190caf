"""The steps that change a Redis instance, each with its hazard."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import re
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

from ...host import activity, files, fs, kernel, progress, systemd, wait
from ...host.endpoint import convert_to_connect_address
from ...host.files import File
from ...host.findings import Finding
from ...host.interruption import require_active_run
from ...host.logrotate import StartTimer
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step
from ...host.startup import RepairAccess
from .. import (
    acl,
    acl_file,
    acl_steps,
    client_list,
    configuration,
    data_files,
    data_repair,
    flavors,
    incomplete,
    loading,
    login,
    runtime,
    saving,
    tls,
    topology_queries,
    write_block,
)
from ..client import Client, Link, RedisError
from ..restarts import RestartReason, format_reasons
from ..topology import Deployment, Node
from . import persistence, replication_risks, retirement, rollback, setting_risks
from .observe import describe_stuck_shutdown
from .spec import InstanceSpec
from .state import InstanceState, Settings

CERTIFICATES = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file")
# How long to wait for other replicas to switch ports. They do so within a second, unless they are not in the run.
PORT_SWITCH_WAIT_SECONDS = 5
RECONNECT_TIMEOUT_SECONDS = 120
# In addition to the time for the final save and for waiting for replicas.
SHUTDOWN_TIMEOUT_SECONDS = 60
# Directives that decide whether a server is reachable, replicates and accepts writes.
AVAILABILITY_SETTINGS = re.compile(
    r"maxmemory(-policy)?$|min-|save|stop-writes|append|dir|dbfilename|bind|port|tls-|protected-mode|requirepass|user "
    r"|master|primary|repl|slave|cluster-|maxclients|client-output"
)


@dataclass(frozen=True)
class Instance:
    """The local server that the steps act on. `state` is the state from which they were planned."""

    spec: InstanceSpec
    state: InstanceState
    link: Link
    # Waits until the deployment can spare this instance, or raises TimeoutError. Only the phase `restart` has one.
    health_gate: Callable[[], None] | None = None

    @property
    def client(self) -> Client:
        """The connection to the server, or a new one if an earlier step has started it."""
        return self.link.client or self.connect()

    def connect(self) -> Client:
        client = login.connect_to_server(self.spec.addresses[:1], [self.spec.port], [self.spec.password])
        saving.wait_until_loaded(client)
        return client

    @property
    def users(self) -> list[acl.User]:
        """The users with the rules that the running server accepts."""
        missing = self.state.missing_commands
        return [dataclasses.replace(user, rules=acl.remove_commands(user.rules, missing)) for user in self.spec.users]

    def execute_acl_command(self, *words: str) -> None:
        self.client.execute_command("ACL", *words)

    def get_node(self, endpoint: str) -> Node:
        return next(node for node in self.nodes if node.endpoint == endpoint)

    @property
    def nodes(self) -> list[Node]:
        return self.spec.deployment.nodes if self.spec.deployment else []

    @property
    def endpoint(self) -> str | None:
        return self.spec.deployment.me if self.spec.deployment else None


InstanceStep = Step[InstanceSpec, InstanceState, Instance]


def could_fix_outage(step: InstanceStep) -> bool:
    """Whether a step could fix an outage, as raising maxmemory can.

    Check mode does not apply the step, so it uses this to avoid failing on an outage that a real run may fix.
    """
    if isinstance(step, SetConfig):
        return any(map(AVAILABILITY_SETTINGS.match, step.after))
    if isinstance(step, WriteFile):
        return not step.file.path.endswith(".conf")
    return not isinstance(step, (WriteConfig, RepairAccess, StartTimer))


# -- The machine and the files


@dataclass(frozen=True)
class SetKernelParameter(InstanceStep):
    code, hazard = "HOST_SET_KERNEL_PARAMETER", HARMLESS
    name: str
    before: str
    after: int | str

    def describe(self) -> str:
        return f"set the kernel parameter {self.name}: {self.before} -> {self.after}"

    def apply(self, target: Instance) -> None:
        kernel.set_kernel_setting(self.name, self.after)


@dataclass(frozen=True)
class WriteFile(InstanceStep):
    """Writes a file other than redis.conf. Other instances on the machine may share it."""

    code, hazard = "FILE_WRITE", Hazard(Effect.ANY)
    file: File
    # The modification time to preserve.
    modified: float | None = None

    def describe(self) -> str:
        return f"write {self.file.path}"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        return setting_risks.find_risks_of_new_settings(spec, state)

    def apply(self, target: Instance) -> None:
        files.write_shared_file_if_changed(self.file, self.modified)


@dataclass(frozen=True)
class RemoveFile(InstanceStep):
    code, hazard = "FILE_REMOVE", HARMLESS
    file: File

    def describe(self) -> str:
        return f"remove {self.file.path}"

    def apply(self, target: Instance) -> None:
        files.write_shared_file_if_changed(self.file)


@dataclass(frozen=True)
class WriteConfig(InstanceStep):
    """Writes redis.conf, and keeps the lines that Redis maintains in it."""

    code, hazard = "FILE_WRITE", Hazard(Effect.ANY)
    path: str
    # The primary's endpoint, "" for a primary, or None to keep the existing line.
    replicaof: str | None = None
    # Overrides the inventory's value.
    appendonly: str | None = None

    def describe(self) -> str:
        if self.replicaof:
            return f"write {self.path} with replicaof {self.replicaof}"
        if self.appendonly:
            return (
                f"write {self.path}, keeping appendonly {self.appendonly} in the file until the running server has "
                "switched that setting"
            )
        return f"write {self.path}"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        return setting_risks.find_risks_of_new_settings(spec, state)

    def apply(self, target: Instance) -> None:
        files.write_shared_file_if_changed(target.spec.conf.with_text(self.build_text(target.spec, target.state)))

    def build_text(self, spec: InstanceSpec, state: InstanceState) -> str:
        """Return the file's new content, including its passwords."""
        text = retirement.add_block_to_config(spec.conf_text, state) if state.is_retired else spec.conf_text
        if self.appendonly:
            text = configuration.remove_directives(text, ["appendonly"]) + f"appendonly {self.appendonly}\n"
        text += acl.format_declared_comment(spec.users, spec.password)
        # With an ACL file, redis.conf must not contain users.
        text += "".join(acl.format_acl_user_line(user) + "\n" for user in spec.users if not state.acl_file)
        if not spec.default_user:
            text += f"user {acl.DEFAULT} off {' '.join(acl.list_full_rules(state.version))}\n"
        previous_acl_file = (state.running or state.on_disk or {}).get("aclfile", "") if state.files[self.path] else ""
        before = acl_file.adjust_user_lines_for_acl_file_change(
            state.get_text(self.path), previous_acl_file, state.acl_file
        )
        managed_users = acl.list_managed_users(acl.parse_users(before), spec.users, spec.remove_users)
        return configuration.preserve_lines_written_by_redis(text, before, self.replicaof, managed_users)


# -- Settings of the running server


@dataclass(frozen=True)
class SetConfig(InstanceStep):
    code, hazard = "REDIS_SET_CONFIG", Hazard(Effect.ANY)
    before: Settings = field(repr=False)
    after: Settings = field(repr=False)

    def describe(self) -> str:
        return "set at runtime: " + ", ".join(
            f"{name} {configuration.format_setting(name, self.before[name])} -> "
            f"{configuration.format_setting(name, value)}"
            for name, value in self.after.items()
        )

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        yield from setting_risks.find_risks_of_new_settings(spec, state)
        yield from replication_risks.find_risks_of_reconnecting_replica(spec, state)
        # A replica of another member has that member's data, whatever an earlier restore has left.
        is_replica = state.replication and state.view and state.replication.upstream in state.view.nodes
        if write_block.identify(self.before.get(write_block.DIRECTIVE)) is write_block.Block.RESTORE and not is_replica:
            yield _build_unfinished_restore_risk(spec)

    def apply(self, target: Instance) -> None:
        _set_config(target, self.after)


def _build_unfinished_restore_risk(spec: InstanceSpec) -> Risk:
    return Risk(
        "REDIS_RESTORE_UNFINISHED",
        f"An unfinished restore blocks writes to {spec.deployment_name}, whose data may be incomplete. This run would "
        "allow writes again, and resuming the restore would then discard them.",
        "Repeat the command of that restore to finish it, or restore its rollback backup.",
        write_block.format_reopen_confirmation(spec.deployment_name),
    )


def _set_config(target: Instance, values: Settings) -> None:
    """Apply settings with CONFIG SET. Setting a certificate path, even an unchanged one, reloads the file."""
    began = time.time()
    runtime.set_config_at_runtime(target.client, values, target.state.running_version or "")
    if {*CERTIFICATES} & {*values}:
        systemd.record_reload_time(target.spec.unit, began)


@dataclass(frozen=True)
class SwitchAof(InstanceStep):
    code, hazard = "REDIS_SWITCH_AOF", Hazard(Effect.REDUCES_DURABILITY)
    appendonly: str

    def describe(self) -> str:
        return f"set appendonly to {self.appendonly} at runtime, keeping all keys"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        yield from setting_risks.find_risks_of_new_settings(spec, state)
        yield from setting_risks.find_disk_space_risks(spec, state)

    def apply(self, target: Instance) -> None:
        saving.set_appendonly_and_wait(target.client, self.appendonly)


@dataclass(frozen=True)
class RewriteAof(InstanceStep):
    code, hazard = "REDIS_REWRITE_AOF", Hazard(Effect.BLOCKS_WRITES)
    # The defect of the AOF, or "" if a new setting needs the rewrite.
    defect: str = ""

    def describe(self) -> str:
        if self.defect:
            return f"rewrite the AOF, because {self.defect}"
        return "rewrite the AOF so that the new configuration can load it"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        return setting_risks.find_disk_space_risks(spec, state)

    def apply(self, target: Instance) -> None:
        persistence.rewrite_aof(target.client, target.state.current, target.state.wanted)


@dataclass(frozen=True)
class RepairDataFiles(InstanceStep):
    code = "REDIS_REPAIR_DATA_FILES"
    hazard = Hazard(Effect.DESTROYS_DATA, safeguard="It keeps all files, and the start that follows assesses the loss.")
    survey: loading.Survey

    def describe(self) -> str:
        sources = ", ".join(dict.fromkeys(os.path.basename(each.path) for each in self.survey.segments))
        rebuild = f", and rebuild the AOF from {sources}" if sources else ""
        names = ", ".join(map(os.path.basename, self.survey.unusable))
        return f"move {names} to {data_files.COPY_PREFIX}corrupt-* in the data directory{rebuild}"

    def apply(self, target: Instance) -> None:
        # systemd keeps restarting a server that has failed.
        systemd.run_systemctl("stop", target.spec.unit)
        data_repair.repair(target.state.current, self.survey)


@dataclass(frozen=True)
class AcceptLoss(InstanceStep):
    code, hazard = "REDIS_ACCEPT_LOSS", Hazard(Effect.DESTROYS_DATA)
    loss: incomplete.Loss

    def describe(self) -> str:
        return "continue with the data that the server has loaded, and rewrite any AOF"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        yield self.loss.as_risk(spec.host)
        yield from setting_risks.find_disk_space_risks(spec, state)

    def apply(self, target: Instance) -> None:
        incomplete.accept(target.client, target.state.current)


@dataclass(frozen=True)
class SetAsideDataFiles(InstanceStep):
    """A server without persistence still loads an RDB file at startup, which would bring back deleted keys."""

    code = "REDIS_SET_ASIDE_DATA_FILES"
    hazard = Hazard(Effect.REDUCES_DURABILITY, safeguard="Persistence is off already, and the files are kept.")
    directory: str

    def describe(self) -> str:
        return f"move the unused data files to {self.directory}/{data_files.COPY_PREFIX}unused-*, as persistence is off"

    def apply(self, target: Instance) -> None:
        # A snapshot that began earlier would create the file again.
        saving.wait_for_snapshot(target.client)
        data_files.set_aside(target.state.wanted)


# -- TLS


@dataclass(frozen=True)
class ReloadCertificates(InstanceStep):
    code, hazard = "TLS_RELOAD_CERTIFICATES", HARMLESS

    def describe(self) -> str:
        return "reload the TLS certificates"

    def apply(self, target: Instance) -> None:
        _set_config(target, {name: target.state.current[name] for name in CERTIFICATES})


@dataclass(frozen=True)
class SuspendSentinelReconfiguration(InstanceStep):
    """Tries both ports of each Sentinel, and skips unreachable ones."""

    code, hazard = "SENTINEL_SUSPEND_RECONFIGURATION", HARMLESS
    deployment: Deployment

    def describe(self) -> str:
        return f"stop the Sentinels from reconfiguring the replicas of {self.deployment.name} while they switch ports"

    def apply(self, target: Instance) -> None:
        passwords = [*target.spec.sentinel_passwords, target.spec.password]
        for sentinel in self.deployment.sentinels:
            for endpoint in filter(None, (sentinel.endpoint, sentinel.other)):
                # Another instance may already have done this.
                with contextlib.suppress(ValueError, *login.ERRORS):
                    address, port = endpoint.rsplit(" ", 1)
                    client = login.connect_remote(address, port, passwords, 2, sentinel=True)
                    name = self.deployment.monitor_name
                    client.execute_command("SENTINEL", "SET", name, *tls.MIGRATION_FAILOVER_TIMEOUT)


# -- ACL users. The steps for users other than `default` are in redis/acl_steps.py.


@dataclass(frozen=True)
class SetDefaultPassword(InstanceStep):
    code, hazard = "ACL_SET_DEFAULT_PASSWORD", acl_steps.CHANGES_ACCESS

    def describe(self) -> str:
        return "set the password of the default user"

    def apply(self, target: Instance) -> None:
        if target.state.acl_file:
            # Make sure that the ACL file is writable before changing the password.
            SaveUsers(target.state.acl_file).apply(target)
        target.execute_acl_command("SETUSER", acl.DEFAULT, "resetpass", "#" + acl.hash_password(target.spec.password))


@dataclass(frozen=True)
class RestoreDefaultRules(InstanceStep):
    code, hazard = "ACL_RESTORE_DEFAULT_RULES", HARMLESS
    rules: list[str]

    def describe(self) -> str:
        return f"restore the permissions of the default user: {' '.join(self.rules)}"

    def apply(self, target: Instance) -> None:
        if not target.spec.default_user:
            client_list.disconnect_user(target.client, acl.DEFAULT)
        target.execute_acl_command("SETUSER", acl.DEFAULT, *self.rules)


@dataclass(frozen=True)
class AbandonRestore(InstanceStep):
    code, hazard = "ACL_ABANDON_RESTORE", Hazard(Effect.DESTROYS_DATA)

    def describe(self) -> str:
        return "abandon an unfinished restore, and allow the users to write again"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        yield _build_unfinished_restore_risk(spec)

    def apply(self, target: Instance) -> None:
        lines = [line.split(" ") for line in target.client.execute_command("ACL", "LIST")]
        rules = {name: acl.select_command_rules(words) for _user, name, *words in lines}
        # The declared users get the rules of the inventory.
        for name in rules.keys() - {user.name for user in target.users}:
            if original := rules.get(acl.ORIGINAL_PREFIX + name):
                clear = ["clearselectors"] if any(word.startswith("(") for word in original) else []
                target.execute_acl_command("SETUSER", name, *clear, *original)


@dataclass(frozen=True)
class EnableDefaultUser(InstanceStep):
    code, hazard = "ACL_ENABLE_DEFAULT_USER", HARMLESS

    def describe(self) -> str:
        return "enable the default user"

    def apply(self, target: Instance) -> None:
        rules, digest = acl.list_full_rules(target.state.running_version), acl.hash_password(target.spec.password)
        target.execute_acl_command("SETUSER", acl.DEFAULT, "on", "resetpass", f"#{digest}", *rules)


@dataclass(frozen=True)
class DisableDefaultUser(InstanceStep):
    code = "ACL_DISABLE_DEFAULT_USER"
    hazard = Hazard(Effect.BLOCKS_WRITES, safeguard="Planning fails while clients use the default user.")

    def describe(self) -> str:
        return "disable the default user"

    def apply(self, target: Instance) -> None:
        # `off` only rejects new logins. A client may have logged in since the plan was made.
        target.execute_acl_command("SETUSER", acl.DEFAULT, "off")
        client_list.disconnect_user(target.client, acl.DEFAULT)
        target.execute_acl_command("SETUSER", acl.DEFAULT, *acl.list_full_rules(target.state.running_version))


@dataclass(frozen=True)
class SaveUsers(InstanceStep):
    code, hazard = "ACL_SAVE_FILE", HARMLESS
    path: str

    def describe(self) -> str:
        return f"save the users to {self.path}"

    def apply(self, target: Instance) -> None:
        try:
            target.execute_acl_command("SAVE")
        except RedisError as error:
            raise RuntimeError(
                Finding(
                    "ACL_FILE_UNWRITABLE",
                    f"the server cannot write {self.path} ({error}). The file's directory must be writable for "
                    f"{flavors.USER} and listed in ReadWritePaths of the unit; /etc/{flavors.USER} meets both "
                    "conditions",
                )
            ) from error


@dataclass(frozen=True)
class WriteUsers(InstanceStep):
    """Edits an ACL file that no running server uses yet."""

    code, hazard = "ACL_WRITE_FILE", acl_steps.CHANGES_ACCESS
    path: str

    def describe(self) -> str:
        return f"write the inventory's users to {self.path}"

    def apply(self, target: Instance) -> None:
        text = acl_file.replace_managed_users(acl_file.read_acl_file(self.path), target.users, target.spec.remove_users)
        found = rollback.require_file(self.path)
        files.write_managed_file(File(fs.realpath(self.path), found.owner, found.group, found.mode, text))


# -- Replication


@dataclass(frozen=True)
class AttachReplica(InstanceStep):
    code, hazard = "REDIS_ATTACH_REPLICA", Hazard(Effect.DESTROYS_DATA)
    # The endpoints of the new primary and of the previous one. The latter is None if this instance is a primary.
    primary: str
    previous: str | None

    def describe(self) -> str:
        return f"make this instance a replica of {self.primary} (was {self.previous or 'primary'})"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        return replication_risks.find_risks_of_attaching_to_primary(spec, state, self.primary, bool(self.previous))

    def apply(self, target: Instance) -> None:
        if self.previous and self.previous.split(" ")[0] == self.primary.split(" ")[0]:
            self._wait_for_replicas_earlier_in_inventory(target)
        target.client.execute_command("REPLICAOF", *self.primary.split(" "))

    def _wait_for_replicas_earlier_in_inventory(self, target: Instance) -> None:
        """Wait briefly until the replicas listed earlier in the inventory have switched to the primary's new port.

        If all switched at once, the primary would have no replica and would reject writes (min-replicas-to-write).
        """
        endpoints: list[str | None] = [node.endpoint for node in target.nodes]
        earlier = {*endpoints[: endpoints.index(target.endpoint)]} - {self.primary}
        for _elapsed in wait.poll(PORT_SWITCH_WAIT_SECONDS, 0.05):
            if not earlier:
                return
            earlier -= {
                *topology_queries.query_instance_state(target.get_node(self.primary), target.state.passwords).replicas
            }


@dataclass(frozen=True)
class ReconnectReplica(InstanceStep):
    """Closes the replication link, and waits until the primary lists this replica's new endpoint."""

    code = "REDIS_RECONNECT_REPLICA"
    hazard = Hazard(Effect.BLOCKS_WRITES, safeguard="The replica resumes from the same primary within a second.")
    primary: str

    def describe(self) -> str:
        return f"reconnect to {self.primary} to announce the new address"

    def apply(self, target: Instance) -> None:
        primary = target.get_node(self.primary)
        target.client.execute_command("CLIENT", "KILL", "TYPE", "master")

        def read_work() -> dict[str, progress.Work | None]:
            nodes = [node for node in target.nodes if node.endpoint in (self.primary, target.endpoint)]
            return {
                node.host: topology_queries.query_instance_state(node, target.state.passwords).work for node in nodes
            }

        for _elapsed in progress.follow(read_work, RECONNECT_TIMEOUT_SECONDS, sample_seconds=1):
            if target.endpoint in topology_queries.query_instance_state(primary, target.state.passwords).replicas:
                return
        raise TimeoutError(
            Finding(
                "REDIS_RECONNECT_TIMEOUT",
                f"{primary.host} does not list a replica at {target.endpoint} after {RECONNECT_TIMEOUT_SECONDS} s; "
                "see the replica's log",
            )
        )


@dataclass(frozen=True)
class SwitchOver(InstanceStep):
    code = "REDIS_SWITCH_OVER"
    hazard = Hazard(Effect.BLOCKS_WRITES, safeguard="The switchover has its own guarded plan.")
    deployment: Deployment

    def describe(self) -> str:
        return "switch the primary role over to a replica"

    def apply(self, target: Instance) -> None:
        # Import lazily: few runs switch over, and every host would otherwise compile five more files.
        if self.deployment.traits.has_slots:
            from ..cluster.failover import fail_over_to_best_replica

            fail_over_to_best_replica(self.deployment, target.state.passwords)
        else:
            from ..switchover.apply import switch_over_to_replica

            switch_over_to_replica(self.deployment, target.state.passwords, target.spec.sentinel_passwords)


# -- The service


@dataclass(frozen=True)
class Start(InstanceStep):
    """Starts a stopped server. If that fails, starts it with its previous configuration and raises StartFailed."""

    code, hazard = "UNIT_START", Hazard(Effect.ANY)
    unit: str

    def describe(self) -> str:
        return f"start {self.unit}"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        yield from setting_risks.find_risks_of_new_settings(spec, state)
        yield from replication_risks.find_risks_of_starting_server(spec, state)

    def apply(self, target: Instance) -> None:
        from ..start_guard import state as start_guard  # Only a start needs these.
        from . import start_check

        spec, state = target.spec, target.state

        def start(settings: Settings) -> None:
            with _follow_slow_load(target):
                _run_unit("start", self.unit, settings.get("logfile", ""))

        with start_guard.provide_start_override_file(self.unit, replication_risks.select_start_mode(spec, state)):
            try:
                start(state.wanted)
            except systemd.Timeout:  # The server may still be loading its data.
                raise
            except RuntimeError as error:
                previous = rollback.build_rollback_files_for_start(spec, state)
                failure = rollback.restore_previous_config(self.unit, previous, lambda: start(state.current), error)
                raise failure from error
        target.link.client = target.connect()
        if not state.loss:  # Otherwise AcceptLoss follows.
            is_accepted = spec.is_confirmed and bool(state.survey.loss)
            start_check.require_complete_data(spec, target.client, state.wanted, is_accepted)


@dataclass(frozen=True)
class PendingRestart(InstanceStep):
    """Stands for a restart in the phases that do not restart, which must refuse the same risks."""

    code, hazard = "REDIS_RESTART_PENDING", Hazard(Effect.ANY)
    unit: str
    reasons: list[RestartReason]

    def describe(self) -> str:
        return f"pending restart of {self.unit}: {format_reasons(self.reasons)}"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        return Restart(self.unit, self.reasons).find_risks(spec, state)

    def apply(self, target: Instance) -> None:
        """The phase `restart` applies it."""


@dataclass(frozen=True)
class Restart(InstanceStep):
    """Restarts a server once it has saved successfully. If it does not start, rolls back and raises StartFailed."""

    code, hazard = "UNIT_RESTART", Hazard(Effect.ANY)
    unit: str
    reasons: list[RestartReason]
    # Whether a server without persistence must keep its keys in a temporary snapshot.
    save_first: bool = False

    def describe(self) -> str:
        snapshot = ", preserving its keys in a temporary snapshot" if self.save_first else ""
        return f"restart {self.unit}: {format_reasons(self.reasons)}{snapshot}"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        yield from setting_risks.find_risks_of_new_settings(spec, state)
        yield from setting_risks.find_risks_of_restart(spec, state)

    def apply(self, target: Instance) -> None:
        from .. import content  # Only a restart needs these.
        from ..start_guard import state as start_guard
        from . import start_check

        spec, state, client = target.spec, target.state, target.client
        old, new = state.current, setting_risks.get_settings_after_change(spec, state)
        previous, began = rollback.build_rollback_files_for_restart(spec, state, client), time.monotonic()
        persistence.save_data_before_restart(client, self.unit, old, new, self.save_first)
        save_seconds = int(time.monotonic() - began)
        stop_seconds = SHUTDOWN_TIMEOUT_SECONDS + 3 * save_seconds + int(old.get("shutdown-timeout", 0))
        _require_safe_restart(target)
        # The server saves again at shutdown, after it has served the last client.
        if self.save_first:
            client.execute_command("CONFIG", "SET", "save", persistence.TEMPORARY_SAVE_POINT)
        if "nosave" in old.get("shutdown-on-sigterm", ""):
            client.execute_command("CONFIG", "SET", "shutdown-on-sigterm", "default")
        # A replica takes its data from its primary.
        keeps_own_data = client.info("replication").is_primary and (self.save_first or data_files.is_persistent(old))
        before = content.summarize_and_pause(client) if keeps_own_data else None

        def start_with_previous_config() -> None:
            _run_unit("start", self.unit, old["logfile"])
            addresses = old["bind"].split()[:1] + spec.addresses[:1]
            saving.wait_until_loaded(login.connect_to_server(addresses, runtime.list_ports(old), state.passwords))

        with persistence.discard_temporary_snapshot(old):
            try:
                with start_guard.provide_start_override_file(self.unit, start_guard.RESTART), _follow_slow_load(target):
                    _restart_unit(self.unit, state.unit.pid, new["logfile"], stop_seconds, old["dir"])
                target.link.client = target.connect()
            except systemd.Timeout:
                raise
            except (RuntimeError, ConnectionError) as error:
                failure = rollback.restore_previous_config(self.unit, previous, start_with_previous_config, error)
            else:
                start_check.require_complete_data(spec, target.client, new, bool(state.loss), before)
                return
        raise failure


def _require_safe_restart(target: Instance) -> None:
    """Repeat the checks for a restart, because the save that precedes it can take minutes."""
    if target.health_gate:
        target.health_gate()
    planned = target.state.replication
    if planned and not planned.is_primary and topology_queries.parse_node_state(target.client.info()).is_primary:
        raise RuntimeError(
            Finding(
                "REDIS_ROLE_CHANGED",
                f"{target.spec.host} was not restarted, because it became the primary while it saved its data",
                "Find the cause of the failover, and rerun",
            )
        )
    require_active_run()


def _run_unit(operation: str, unit: str, log: str, seconds: float = systemd.JOB_TIMEOUT_SECONDS) -> None:
    systemd.start_or_restart_unit(operation, unit, log, flavors.USER, seconds, notifies=True)


@contextlib.contextmanager
def _follow_slow_load(target: Instance) -> Iterator[None]:
    """If the wait for systemd ends while the server is loading its data, wait for as long as the load progresses."""
    spec = target.spec
    local = Node(spec.host, convert_to_connect_address(spec.addresses[0]), spec.port)

    def read_work() -> activity.Samples:
        if size := persistence.measure_final_snapshot(target.state.current.get("dir", ""), target.state.unit.pid):
            return {"": progress.Work("saving its data at shutdown", size)}
        return {"": topology_queries.query_instance_state(local, [spec.password]).work}

    try:
        with activity.phase("", read_work):
            yield
    except systemd.Timeout as error:
        is_slow_start = Finding.from_error("UNIT_TIMEOUT", error).code == "UNIT_TIMEOUT"
        if not is_slow_start or not topology_queries.query_instance_state(local, [spec.password]).is_loading:
            raise
        target.connect()


def _wait_for_final_save(unit: str, pid: int, directory: str, stall_seconds: float) -> bool:
    """Wait while a stopping server writes its snapshot. Return whether it has exited."""

    def read_size() -> int:
        return persistence.measure_final_snapshot(directory, pid)

    if systemd.read_unit_state(unit).pid != pid:
        return True
    polls = wait.poll_while_progressing(read_size, stall_seconds if read_size() else 0, min(1, stall_seconds))
    return any(systemd.read_unit_state(unit).pid != pid for _elapsed in polls)


def _restart_unit(unit: str, pid: int, log: str, stop_seconds: float, directory: str) -> None:
    """Restart a systemd unit, with separate timeouts for stopping and starting.

    The restart is a single systemd job, which survives an interrupted run.
    """
    try:
        _run_unit("restart", unit, log, stop_seconds)
    except systemd.NotNotified:
        raise
    except systemd.Timeout as error:
        if not _wait_for_final_save(unit, pid, directory, stop_seconds):
            stuck, cause = describe_stuck_shutdown(unit, pid), Finding.from_error("UNIT_TIMEOUT", error)
            raise systemd.Timeout(dataclasses.replace(stuck, remedy=f"{stuck.remedy}\n{cause.text}")) from error
        _run_unit("start", unit, log)
