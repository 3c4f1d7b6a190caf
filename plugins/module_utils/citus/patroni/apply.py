"""Start, reconfigure and stop Patroni, and request restarts and switchovers from it.

Patroni alone decides which member is the primary.
"""

import contextlib
import re
import time

from ...host import fs, sandbox, systemd
from ...host.codes import strip_error_code
from ...host.errors import Refused
from ...host.findings import Finding
from .. import client
from ..server.observe import connect_to_local_database, format_unit_name, get_config_dir
from . import api, drift, observe

# Timeouts for a change of state in Patroni, and for a restart, which includes a checkpoint.
STATE_SECONDS, RESTART_SECONDS = 120, 3600


class StateTimeout(RuntimeError):
    """The group did not reach the expected state."""


def wait_for(want, condition, description, seconds=STATE_SECONDS):
    """Wait until `condition()` is true. Raises StateTimeout with the last lines of Patroni's log."""
    until, problem = time.monotonic() + seconds, ""
    while True:
        try:
            if condition():
                return
        except api.ApiError as error:
            problem = f" ({strip_error_code(error)})"
        if time.monotonic() > until:
            raise StateTimeout(
                Finding(
                    "CITUS_PATRONI_TIMEOUT",
                    f"Timed out after {seconds} s waiting until {description}{problem}. The log of "
                    f"{want['patroni']['unit']} ends with:\n{systemd.read_journal_tail(want['patroni']['unit'])}",
                )
            )
        time.sleep(0.5)


def wait_until_member_is_ready(want):
    """Wait until this node is the running leader or a streaming standby.

    There is no timeout while Patroni is copying the primary's data to this node.
    """

    def is_ready():
        group = api.read_group(want)
        return want["host"] in (group.leader, *group.streaming) and observe.read_postmaster_status(want) == "ready"

    def is_copying():
        return '"creating replica"' in api.send_request(want, "GET", "/patroni")

    while True:
        try:
            return wait_for(want, is_ready, f"{want['host']} is the primary or a streaming standby")
        except StateTimeout:
            with contextlib.suppress(api.ApiError):
                if is_copying():
                    continue
            raise


def wait_until_failover_is_possible(want):
    """Wait until the group has a leader and a standby that Patroni may promote."""

    def has_leader_and_failover_candidate():
        group = api.read_group(want)
        return group.leader and group.candidates

    wait_for(want, has_leader_and_failover_candidate, f"group {want['patroni']['group']} has an up-to-date standby")


def start_patroni(want):
    """Enable and start Patroni. The postgresql@ unit is masked, because it would start a second primary at boot."""
    # Patroni is enabled first, so that the server starts at boot even if this module is killed.
    systemd.run_systemctl("enable", want["patroni"]["unit"])
    # A masked unit has no ExecStop, so it must stop first.
    systemd.run_systemctl("stop", format_unit_name(want))
    systemd.run_systemctl("mask", format_unit_name(want))
    systemd.run_systemctl("start", want["patroni"]["unit"])


def put_server_under_patroni(want):
    """Put a standalone PostgreSQL server under Patroni's control, which restarts the server.

    If Patroni fails, start the server with its postgresql@ systemd unit again.
    """
    patroni = want["patroni"]
    members = api.list_registered_members(want)
    others = [each for each in members if each["Member"] not in patroni["hosts"] or each["Group"] == patroni["group"]]
    if others:
        names = ", ".join(f"{each['Member']} ({each.get('Host')})" for each in others)
        raise Refused(
            Finding(
                "CITUS_PATRONI_SCOPE_IN_USE",
                f"etcd already has running Patroni members in the scope {patroni['scope']}: "
                f"{names}. If they belong to another cluster, set another citus_patroni_scope",
            )
        )
    # State from an earlier cluster would make Patroni reject this data directory, or start paused.
    answers = (patroni["scope"], "Yes I am aware")
    api.run_patronictl(want, "remove", patroni["scope"], "--group", str(patroni["group"]), answers=answers)
    with contextlib.suppress(FileNotFoundError):
        fs.unlink(f"{want['data_dir']}/{observe.SETTINGS_FILE}")
    try:
        start_patroni(want)
        wait_for(want, lambda: api.send_request(want, "GET", "/primary"), f"{want['host']} is the primary")
    except RuntimeError as error:
        stop_patroni_and_server(want)
        with contextlib.suppress(FileNotFoundError):
            fs.unlink(f"{want['data_dir']}/standby.signal")
        systemd.run_systemctl("start", format_unit_name(want))
        raise RuntimeError(
            Finding(
                "CITUS_HA_ROLLED_BACK",
                "Patroni failed to take over the server, so PostgreSQL was started without Patroni "
                f"again: {strip_error_code(error)}",
            )
        ) from error
    wait_until_member_is_ready(want)


def store_settings(want, settings):
    """Replace Patroni's dynamic configuration for this Citus group in etcd, and wait until this node has applied it."""
    paused = {"pause": True} if (observe.read_applied_settings(want) or {}).get("pause") else {}
    api.send_request(want, "PUT", "/config", {**settings, **paused}, STATE_SECONDS)
    # Unlike PUT, PATCH makes Patroni read the configuration immediately.
    with contextlib.suppress(api.ApiError):
        api.send_request(want, "PATCH", "/config", {"ttl": settings["ttl"]})
    expected = {**settings, **paused}
    wait_for(want, lambda: observe.read_applied_settings(want) == expected, "Patroni has applied the settings")


def restore_parameters(want):
    """After the PostgreSQL settings file was rolled back, copy its values to Patroni's configuration in etcd."""
    settings = want["patroni"]["settings"]
    previous = dict(re.findall(r"^(\S+) = '?(.*?)'?$", fs.read_text_or_empty(want["conf"]["path"]), re.MULTILINE))
    parameters = {name: previous[name] for name in settings["postgresql"]["parameters"] if name in previous}
    store_settings(want, {**settings, "postgresql": {**settings["postgresql"], "parameters": parameters}})


def switch_over(want, candidate=""):
    """Make a standby the primary in place of this node, and wait until this node is an up-to-date standby."""
    request = {"leader": want["host"], **({"candidate": candidate} if candidate else {})}
    try:
        api.send_request(want, "POST", "/switchover", request, STATE_SECONDS)
    except api.ApiError as error:
        # Patroni reports this after 20 s, for example during a long checkpoint, and continues the switchover.
        if "status unknown" not in str(error):
            raise

    def has_new_leader():
        return api.read_group(want).leader not in ("", want["host"])

    wait_for(want, has_new_leader, "a standby has become the primary", RESTART_SECONDS)
    wait_until_member_is_ready(want)
    wait_until_failover_is_possible(want)


def restart_member(want, have):
    """Restart this node's PostgreSQL server through Patroni. A primary is restarted by a switchover if possible.

    If a standby was streaming before, wait until a failover is possible again.
    """
    group = api.read_group(want)
    if group.leader == want["host"] and group.streaming:
        wait_until_failover_is_possible(want)
        # A standby that this run is about to remove must not become the primary.
        has_successor = {*api.read_group(want).candidates} <= {*want["patroni"]["members"]}
        if has_successor and not drift.would_restart_lower_limits(want, have):
            switch_over(want)
            return
    api.send_request(want, "POST", "/restart", {}, RESTART_SECONDS)
    wait_until_member_is_ready(want)
    if group.streaming:
        if group.leader == want["host"]:
            _wait_until_standbys_have_replayed(want, have, group.streaming)
        wait_until_failover_is_possible(want)


def restart_service(want):
    """Restart Patroni itself, and with it PostgreSQL. A primary first hands over to a standby, if it has one."""
    group = api.read_group(want)
    if group.leader == want["host"] and group.streaming:
        switch_over(want)
    systemd.run_systemctl("restart", want["patroni"]["unit"])
    wait_until_member_is_ready(want)
    if group.streaming:
        wait_until_failover_is_possible(want)


def _wait_until_standbys_have_replayed(want, have, standbys):
    """After this primary has restarted, wait until its standbys have replayed the WAL up to the current position.

    That WAL carries the primary's new limits, such as max_connections. PostgreSQL is queried directly, because Patroni
    may still report the standbys' state from before the restart.
    """
    query = "SELECT count(*) FROM pg_stat_replication WHERE application_name = ANY(%s) AND replay_lsn >= %s::pg_lsn"
    with connect_to_local_database(want, have) as connection:
        position = client.fetch_value(connection, "SELECT pg_current_wal_flush_lsn()::text")

        def have_standbys_caught_up():
            return client.fetch_value(connection, query, [standbys, position]) >= len(standbys)

        wait_for(want, have_standbys_caught_up, "the standbys have caught up")


def rebuild_standby(want):
    """Delete this standby's data and copy it from the primary again."""
    before = _read_data_directory_creation_time(want)
    api.send_request(want, "POST", "/reinitialize", {"force": True}, STATE_SECONDS)
    wait_for(
        want,
        lambda: _read_data_directory_creation_time(want) != before,
        "Patroni has deleted the data",
        RESTART_SECONDS,
    )
    wait_until_member_is_ready(want)
    wait_until_failover_is_possible(want)


def _read_data_directory_creation_time(want):
    with contextlib.suppress(FileNotFoundError):
        return fs.stat(f"{want['data_dir']}/PG_VERSION").st_ctime_ns
    return None


def pause_group(want):
    """Disable automatic failover in this node's group. A paused Patroni can stop without stopping PostgreSQL."""

    def is_paused():
        api.send_request(want, "PATCH", "/config", {"pause": True})
        return (observe.read_applied_settings(want) or {}).get("pause")

    wait_for(want, is_paused, "Patroni is paused")


def detach_member(want):
    """Stop a paused Patroni and wait until its keys in etcd expire. PostgreSQL keeps running.

    Otherwise the coordinator's Patroni would add a removed worker to pg_dist_node again.
    """
    systemd.run_systemctl("disable", "--now", want["patroni"]["unit"])

    def has_member_expired_in_etcd():
        return all(each["Member"] != want["host"] for each in api.list_registered_members(want))

    wait_for(
        want,
        has_member_expired_in_etcd,
        "the member has expired in etcd",
        STATE_SECONDS + want["patroni"]["settings"]["ttl"],
    )


def has_patroni_configuration(want):
    """Whether this PostgreSQL server is set up for Patroni. stop_patroni_and_server() undoes that setup."""
    return fs.exists(f"{get_config_dir(want)}/postgresql.base.conf")


def stop_patroni_and_server(want):
    """Stop and disable Patroni, stop PostgreSQL, and make the postgresql@ unit usable again."""
    systemd.run_systemctl("disable", "--now", want["patroni"]["unit"])
    if observe.read_postmaster_status(want):
        command = [f"/usr/lib/postgresql/{want['version']}/bin/pg_ctl", "stop", "--mode=fast"]
        command += [f"--timeout={RESTART_SECONDS}", "--pgdata", want["data_dir"]]
        limits = sandbox.Limits(RESTART_SECONDS + 60, libraries=None, overrides=("ProtectHome=read-only",))
        done = sandbox.run(command, "postgres", limits=limits)
        if done.returncode:
            raise RuntimeError(Finding("CITUS_STOP_FAILED", f"pg_ctl stop failed: {done.stderr.strip()}"))
    systemd.run_systemctl("unmask", format_unit_name(want))
    if has_patroni_configuration(want):
        fs.rename(f"{get_config_dir(want)}/postgresql.base.conf", f"{get_config_dir(want)}/postgresql.conf")
