"""The steps that change a Citus node's PostgreSQL server."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from ...host import certificate, files, fs, systemd
from ...host.interruption import require_active_run
from ...host.lock import hold_machine_lock
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step
from ...host.steps import CertificateStep, FileStep
from .. import sandbox, unlogged
from ..membership import REBUILD
from ..patroni import disconnect
from ..spec import SUPERUSER
from . import control, rollback
from .observe import Server
from .patroni import Patroni
from .settings import parse_settings
from .spec import ServerSpec
from .state import ServerState, is_cloned_by_patroni
from .validate import validate_settings

ServerStep = Step[ServerSpec, ServerState, Server]


class UnsafeSetting(NamedTuple):
    # Matches the unsafe values.
    pattern: str
    effect: Effect
    consequence: str


# PostgreSQL accepts any unambiguous prefix of a Boolean value.
ON, OFF = "on|t.*|y.*|1", "off?|f.*|no?|0"
DURABILITY, WRITES = Effect.REDUCES_DURABILITY, Effect.BLOCKS_WRITES
# All of these settings have safe defaults.
UNSAFE_SETTINGS = {
    "fsync": UnsafeSetting(OFF, DURABILITY, "a power failure can corrupt the whole database"),
    "full_page_writes": UnsafeSetting(OFF, DURABILITY, "a power failure can corrupt pages"),
    "synchronous_commit": UnsafeSetting(OFF, DURABILITY, "a crash loses the most recently committed transactions"),
    "data_sync_retry": UnsafeSetting(ON, DURABILITY, "a failed disk write can go unnoticed"),
    "zero_damaged_pages": UnsafeSetting(ON, DURABILITY, "all rows on a damaged page are discarded"),
    "ignore_checksum_failure": UnsafeSetting(ON, DURABILITY, "corruption can spread"),
    "ignore_invalid_pages": UnsafeSetting(ON, DURABILITY, "crash recovery can skip changes"),
    "citus.recover_2pc_interval": UnsafeSetting(
        "-1.*", DURABILITY, "a crash leaves distributed transactions partly committed"
    ),
    "synchronous_standby_names": UnsafeSetting(".+", WRITES, "every commit waits for a standby; use citus_ha instead"),
    "default_transaction_read_only": UnsafeSetting(ON, WRITES, "writes fail"),
    "citus.use_secondary_nodes": UnsafeSetting("always", WRITES, "writes to distributed tables fail"),
    "citus.max_client_connections": UnsafeSetting("0", WRITES, "only superusers can connect"),
}


@dataclass(frozen=True)
class _ClusterStep(ServerStep):
    # The database cluster, as version/name.
    cluster: str


@dataclass(frozen=True)
class CreateCluster(_ClusterStep):
    code, hazard = "CITUS_CLUSTER_CREATE", Hazard(Effect.DESTROYS_DATA)
    data_dir: str

    def describe(self) -> str:
        return f"create the database cluster {self.cluster} in {self.data_dir}, with checksums"

    def find_risks(self, spec: ServerSpec, state: ServerState) -> Iterator[Risk]:
        if state.configured_data:
            yield Risk(
                "CITUS_DATA_DIR_MISSING",
                f"The data directory {state.configured_data.path} of {spec.host} is missing, empty or incomplete.",
                REBUILD,
                spec.host,
            )
        elif state.data.has_files:
            yield Risk(
                "CITUS_DATA_DIR_NOT_EMPTY",
                f"{spec.data_dir} on {spec.host} contains files, but the PostgreSQL cluster {spec.name} has no "
                "configuration on that host. Continuing would move these files aside and create a new, empty cluster "
                "there.",
                "Set another citus_data_dir, or reattach the data as described in docs/recovery/citus-recovery.md.",
                spec.host,
            )

    def apply(self, target: Server) -> None:
        control.create_cluster(target.spec, target.state)


class CreateStandby(_ClusterStep):
    code, hazard = "CITUS_STANDBY_CREATE", HARMLESS

    def describe(self) -> str:
        return f"create the configuration of the standby {self.cluster}"

    def apply(self, target: Server) -> None:
        control.create_standby_configuration(target.spec)


class InstallCertificate(CertificateStep[ServerSpec, ServerState, Server]):
    code = "TLS_INSTALL_CERTIFICATE"

    def apply(self, target: Server) -> None:
        tls = target.spec.tls
        # The nodes of a machine share one key, which another of them may have installed since this step was planned.
        with hold_machine_lock("citus-certificate"):
            is_installed = tls.certificate_content and fs.exists(tls.key) and not fs.exists(f"{tls.key}.new")
            if not is_installed:
                certificate.install_certificate_and_key(tls, SUPERUSER)


class WriteFile(FileStep[ServerSpec, ServerState, Server]):
    def apply(self, target: Server) -> None:
        files.write_managed_file(self.file)
        if self.file.path.startswith(sandbox.UNIT_DIR):
            systemd.run_systemctl("daemon-reload")


class RemoveFile(WriteFile):
    code = "FILE_REMOVE"


class WritePatroniConfig(WriteFile):
    """Patroni applies the settings in this file when it takes over a primary, before any standby has a copy."""

    hazard = Hazard(Effect.BLOCKS_WRITES)

    def find_risks(self, spec: ServerSpec, state: ServerState) -> Iterator[Risk]:
        if state.exists and state.data.has_databases and not is_cloned_by_patroni(spec, state):
            yield from _find_risks_of_missing_standby(spec)


def _find_risks_of_missing_standby(spec: ServerSpec) -> Iterator[Risk]:
    if spec.patroni and spec.patroni.settings.synchronous_mode and spec.patroni.settings.synchronous_mode_strict:
        yield Risk(
            "CITUS_SETTING_BLOCKS_WRITES",
            f"With synchronous_mode_strict, commits on {spec.host} would block until it has a synchronous standby.",
            "Run without synchronous_mode_strict in citus_patroni_config first, and set it once the standbys stream.",
            spec.database.name,
        )


class WriteSettings(WriteFile):
    hazard = Hazard(Effect.REDUCES_DURABILITY | Effect.BLOCKS_WRITES)

    def find_risks(self, spec: ServerSpec, state: ServerState) -> Iterator[Risk]:
        if not (state.exists and state.data.has_databases):
            return
        current, database = state.files.get(self.file.path), spec.database.name
        accepted = _find_unsafe_settings(current.text if current else "")
        for name, value in _find_unsafe_settings(self.file.text).items():
            if name in accepted:
                continue
            loss = f"With {name} = {value} on the existing database {database}, {UNSAFE_SETTINGS[name].consequence}."
            alternative = "Remove the setting from the inventory."
            if UNSAFE_SETTINGS[name].effect == DURABILITY:
                yield Risk("CITUS_SETTING_REDUCES_DURABILITY", loss, alternative, database)
            else:
                yield Risk("CITUS_SETTING_BLOCKS_WRITES", loss, alternative, database)

    def apply(self, target: Server) -> None:
        # PostgreSQL cannot validate settings without a data directory, which a new standby does not have yet.
        if target.state.exists or not is_cloned_by_patroni(target.spec, target.state):
            # Validate here too, because a new cluster did not exist at planning time.
            validate_settings(target.spec)
            rollback.back_up_settings(target.spec, target.state)
        super().apply(target)


def _find_unsafe_settings(text: str | None) -> dict[str, str]:
    values = parse_settings((text or "").lower())
    return {
        name: values[name] for name, rule in UNSAFE_SETTINGS.items() if re.fullmatch(rule.pattern, values.get(name, ""))
    }


class Start(_ClusterStep):
    code, hazard = "UNIT_START", HARMLESS

    def describe(self) -> str:
        return f"start {self.cluster}"

    def apply(self, target: Server) -> None:
        control.start_or_roll_back("start", target)


class StartPatroni(_ClusterStep):
    code = "UNIT_START"
    hazard = Hazard(Effect.DESTROYS_DATA, "Patroni rewinds a former primary only after another member has replaced it.")

    def describe(self) -> str:
        return f"start Patroni for {self.cluster}"

    def apply(self, target: Server) -> None:
        Patroni(target).start()


@dataclass(frozen=True)
class StartSocket(ServerStep):
    code, hazard = "UNIT_START", HARMLESS

    def describe(self) -> str:
        return f"start {disconnect.SOCKET}"

    def apply(self, target: Server) -> None:
        systemd.run_systemctl("start", disconnect.SOCKET)


@dataclass(frozen=True)
class StorePatroniSettings(ServerStep):
    code, hazard = "CITUS_PATRONI_CONFIGURE", Hazard(Effect.REDUCES_DURABILITY | Effect.BLOCKS_WRITES)

    def describe(self) -> str:
        return "store the Patroni settings of this node group in etcd"

    def find_risks(self, spec: ServerSpec, state: ServerState) -> Iterator[Risk]:
        was_synchronous = state.patroni.settings.get("synchronous_mode")
        if was_synchronous and spec.patroni and not spec.patroni.settings.synchronous_mode:
            yield Risk(
                "CITUS_SETTING_REDUCES_DURABILITY",
                "Without synchronous_mode, a failover can lose commits and leave distributed transactions partly "
                "committed.",
                "Remove synchronous_mode from citus_patroni_config.",
                spec.database.name,
            )
        # Patroni lists the synchronous standbys here. If strict mode is on already, it writes * when there are none.
        if state.running and not state.running.is_standby:
            standbys = state.running.settings.get("synchronous_standby_names")
            if standbys and not standbys.setting:
                yield from _find_risks_of_missing_standby(spec)

    def apply(self, target: Server) -> None:
        patroni = Patroni(target)
        patroni.store_settings(patroni.spec.settings)


class Reload(_ClusterStep):
    code = "CITUS_RELOAD_CONFIG"
    hazard = Hazard(Effect.BLOCKS_WRITES, "A configuration that rejects new sessions is rolled back.")

    def describe(self) -> str:
        return f"reload {self.cluster}"

    def apply(self, target: Server) -> None:
        control.reload_or_roll_back(target)


def find_unlogged_risks(spec: ServerSpec, state: ServerState) -> Iterator[Risk]:
    tables = unlogged.select_needed(state.unlogged, spec.database.disposable_tables)
    return unlogged.find_risks(tables, spec.host, spec.database.name)


@dataclass(frozen=True)
class Restart(_ClusterStep):
    code = "UNIT_RESTART"
    hazard = Hazard(Effect.BLOCKS_WRITES, "Nodes restart one at a time; a configuration that fails is rolled back.")
    reasons: list[str]

    def describe(self) -> str:
        return f"restart {self.cluster}: {', '.join(self.reasons)}"

    def find_risks(self, spec: ServerSpec, state: ServerState) -> Iterator[Risk]:
        yield from state.start.list_risks(spec.host)
        yield from find_unlogged_risks(spec, state) if state.patroni.is_managed else ()
        if spec.patroni and spec.patroni.is_moving_shards and state.running and not state.running.is_standby:
            yield Risk(
                "CITUS_SHARD_MOVE_RUNNING",
                f"Restarting the primary {spec.host} would abort the running shard move.",
                "Wait for it, or cancel it with cistern.core.citus_rebalance -e citus_rebalance_stop=true.",
            )

    def apply(self, target: Server) -> None:
        # After an upgrade, the installed libraries differ from the loaded ones.
        validate_settings(target.spec)
        if target.spec.writable_paths:
            # An interrupted run may have written a drop-in without this.
            systemd.run_systemctl("daemon-reload")
        require_active_run()
        if target.state.patroni.is_managed:
            control.restart_through_patroni_or_roll_back(target)
        else:
            control.start_or_roll_back("restart", target)


@dataclass(frozen=True)
class PendingRestart(_ClusterStep):
    code, hazard = "CITUS_RESTART_PENDING", HARMLESS
    reasons: list[str]

    def describe(self) -> str:
        return f"{self.cluster} needs a restart: {', '.join(self.reasons)}"

    def apply(self, target: Server) -> None:
        """Do nothing: the phase restart makes the change."""
