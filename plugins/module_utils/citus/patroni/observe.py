"""Inspect the Patroni service of a Citus node. Read-only."""

from __future__ import annotations

import json
import re

from ...host import fs, sandbox
from ...host.codes import strip_error_code
from ...host.contract import UnitState
from .. import client
from ..cluster import find_rebalance_job
from . import api
from .contract import Control, FoundPatroni, Group

# Patroni saves its dynamic configuration in the data directory after it has applied it.
SETTINGS_FILE = "patroni.dynamic.json"
# {setting: its name in pg_controldata}. A standby does not start with lower values than its primary has.
STANDBY_LIMITS = {
    "max_connections": "max_connections",
    "max_prepared_transactions": "max_prepared_xacts",
    "max_locks_per_transaction": "max_locks_per_xact",
    "max_worker_processes": "max_worker_processes",
    "max_wal_senders": "max_wal_senders",
}
# The source of a shard move or split has a replication slot, and the target has a subscription.
_SHARD_MOVE_QUERY = """SELECT
    EXISTS (SELECT FROM pg_catalog.pg_replication_slots WHERE active AND slot_name LIKE 'citus_shard_%')
    OR EXISTS (SELECT FROM pg_catalog.pg_subscription WHERE subenabled AND subname LIKE 'citus_shard_%')"""


def format_unit_name(version, cluster) -> str:
    return f"patroni@{version}-{cluster}.service"


def read_patroni_state(want, unit: UnitState) -> FoundPatroni:
    """Return the state of the node's Patroni service.

    `is_moving_shards` is false here. The caller sets it with is_moving_shards() after it connects to PostgreSQL.
    """
    is_running = unit["active"] in ("active", "reloading")
    return {
        "is_managed": is_running or unit["enabled"] == "enabled",
        "is_running": is_running,
        "settings": read_applied_settings(want),
        "control": read_control_data(want) if want["patroni"] else None,
        "has_standby_signal": fs.exists(f"{want['data_dir']}/standby.signal"),
        "is_moving_shards": False,
    }


def read_applied_settings(want) -> dict | None:
    """Return the dynamic configuration that this node's Patroni has applied, or None."""
    try:
        return json.loads(fs.read_text_or_empty(f"{want['data_dir']}/{SETTINGS_FILE}"))
    except ValueError:
        return None


def read_control_data(want) -> Control | None:
    program = f"/usr/lib/postgresql/{want['version']}/bin/pg_controldata"
    if not (fs.exists(program) and fs.exists(f"{want['data_dir']}/global/pg_control")):
        return None
    with sandbox.create_scratch_directory() as work:
        try:
            sandbox.copy_input(f"{want['data_dir']}/global/pg_control", f"{work}/global/pg_control", "postgres")
        except (FileNotFoundError, PermissionError):
            return None
        with sandbox.Process([program, "."], work, "postgres") as process:
            done = process.wait()
    values = dict(re.findall(r"^(.+?)(?: setting)?: +(\d+)$", done.stdout, re.MULTILINE))
    if done.returncode:
        return None
    return {
        "system_id": values["Database system identifier"],
        "limits": {name: int(values[key]) for name, key in STANDBY_LIMITS.items()},
    }


def read_postmaster_status(want) -> str:
    """Return the running server's status from postmaster.pid (starting, stopping, ready or standby), or ""."""
    lines = fs.read_text_or_empty(f"{want['data_dir']}/postmaster.pid").splitlines()
    is_alive = len(lines) > 7 and fs.read_text_or_empty(f"/proc/{lines[0]}/comm").strip() == "postgres"
    return lines[7].strip() if is_alive else ""


def is_moving_shards(connection) -> bool:
    """Whether the connected primary runs a rebalance, or is the source or target of a shard move."""
    return client.fetch_value(connection, _SHARD_MOVE_QUERY) or bool(find_rebalance_job(connection))


def find_group_problems(want) -> list[str]:
    """Return health warnings for the Patroni group (primary and standbys) that this node belongs to."""
    try:
        return evaluate_group_health(api.read_group(want), want["patroni"]["group"], want["patroni"]["members"])
    except api.ApiError as error:
        return [
            f"[CITUS_FAILOVER_UNAVAILABLE] Citus node group {want['patroni']['group']} cannot fail over, because "
            f"Patroni or etcd is down: {strip_error_code(error)}"
        ]


def evaluate_group_health(group: Group, number, members) -> list[str]:
    """Return a warning for each reason why a group has reduced redundancy or cannot fail over."""
    found = [
        f"[CITUS_STANDBY_NOT_STREAMING] {name} does not replicate from the primary of group {number}"
        for name in members
        if name not in (group.leader, *group.streaming)
    ]
    if group.is_paused:
        found.append(
            f"[CITUS_FAILOVER_UNAVAILABLE] Citus node group {number} cannot fail over, because Patroni is paused; run "
            f"patronictl resume --group {number}"
        )
    elif not group.candidates:
        found.append(
            f"[CITUS_FAILOVER_UNAVAILABLE] Citus node group {number} cannot fail over, because it has no up-to-date "
            "standby"
        )
    return found
