"""Save an instance's data before a restart or a risky change, and locate the data files of a stopped instance."""

from __future__ import annotations

import contextlib
import pwd
from collections.abc import Iterator

from ...host import fs, logs, systemd
from ...host.errors import ConfigRejected
from ...host.files import read_file_states
from ...host.findings import Finding
from .. import aof_checks, configuration, data_files, flavors, loading, replies, saving, temporary_server
from ..client import Client, RedisError
from .state import InstanceState, Settings

# Makes a server without persistence save at shutdown. The unusual value identifies it after an interrupted run.
TEMPORARY_SAVE_POINT = "999999999 1"
DATA_DIRECTIVES = (
    *data_files.DEFAULTS,
    *("appendonly", "appendfsync", "save", "maxmemory", "maxmemory-policy", "databases", "cluster-enabled"),
    *("cluster-config-file", "aof-load-truncated"),
)


def find_data_settings_of_stopped_server(state: InstanceState, text: str) -> Settings:
    """Return the settings that locate a stopped server's RDB and AOF files. `text` is its redis.conf."""
    settings = loading.select_format(state.on_disk or _read_data_directives(text) or state.wanted)
    moved = _override_data_paths(settings, state.wanted)
    if moved and not data_files.inspect_rdb_and_aof_files(settings, count_keys=True).has_data:
        return moved
    return settings


def has_data_at_new_data_path(state: InstanceState) -> bool:
    """Whether the inventory moves a server to another data directory or file name where keys are already stored.

    This is checked only for a running server that has no keys; otherwise the result is False.
    """
    if not state.running or state.keys:
        return False
    moved = _override_data_paths(state.running, state.wanted)
    return bool(moved and data_files.inspect_rdb_and_aof_files(moved, count_keys=True).has_data)


def check_data_left_by_other_flavor(text: str, unit: str) -> list[Finding]:
    """Return an error if a removed server of another flavor has left data that a new server would not load.

    `text` and `unit` are the new server's redis.conf and systemd unit. The new server either uses another directory,
    or cannot read the files, which belong to the previous flavor's user.
    """
    own, settings = flavors.get_flavor_by_name(unit.partition("-")[0]), _parse_data_paths(text)
    instance = unit.removesuffix(".service").partition("@")[2]
    for other in set(flavors.FLAVORS.values()) - {own}:
        conf = other.format_conf_path(instance)
        candidates = [
            _parse_data_paths(each.text or "") for each in read_file_states([conf, f"{conf}.removed"]).values() if each
        ]
        default = f"{settings['dir']}/".replace(f"{own.data_directory}/", f"{other.data_directory}/", 1).rstrip("/")
        for previous in filter(_has_data_files, [*candidates, {**settings, "dir": default}]):
            directory = previous["dir"]
            is_shared = directory == settings["dir"]
            if (is_shared and _read_owner(directory) == other.name) or not _has_data_files(settings):
                return [
                    Finding(
                        "REDIS_FLAVOR_DATA_LEFT",
                        f"{directory} contains the data of a previous {other.title} server, which {own.title} would "
                        "not load",
                        f"To keep the data, set redis_flavor: {other.name} and then migrate "
                        "(docs/redis/valkey.md). To start "
                        f"empty, move {directory} to another path",
                    )
                ]
    return []


def _parse_data_paths(text: str) -> Settings:
    return {name: configuration.get_directive_value(text, name, value) for name, value in data_files.DEFAULTS.items()}


def _read_owner(path: str) -> str:
    """Return the name of the user that owns `path`, or "" if the path or the user does not exist."""
    try:
        return pwd.getpwuid(fs.stat(path).st_uid).pw_name
    except (OSError, KeyError):
        return ""


def _has_data_files(settings: Settings) -> bool:
    return any(
        data_files.inspect_rdb_and_aof_files({**settings, "appendonly": value}).has_data for value in ("yes", "no")
    )


def _override_data_paths(settings: Settings, wanted: Settings) -> Settings | None:
    """Return `settings` with the data directory and file names from `wanted`, or None if that changes nothing."""
    paths = {name: wanted[name] for name in data_files.DEFAULTS if name in wanted and name in settings}
    return None if paths.items() <= settings.items() else loading.select_format({**settings, **paths})


def _read_data_directives(text: str) -> Settings | None:
    """Parse only the data-related directives of a redis.conf that is invalid as a whole. Return None on failure."""
    text = "\n".join(line for _path, _number, line in configuration.iter_lines_with_location("", text))
    lines = configuration.select_directives(text, DATA_DIRECTIVES)
    with contextlib.suppress(ConfigRejected):
        return temporary_server.parse_settings(lines) if lines else None
    return None


def has_fewer_databases(old: Settings, new: Settings) -> bool:
    return data_files.count_databases(new) < data_files.count_databases(old)


def needs_aof_rewrite(old: Settings, new: Settings) -> bool:
    """Whether the AOF may contain commands that a server with the new settings cannot replay."""
    loses_commands = not {*old["rename-command"].split()} <= {*new["rename-command"].split()}
    return old["appendonly"] == new["appendonly"] == "yes" and (loses_commands or has_fewer_databases(old, new))


def rewrite_aof(client: Client, old: Settings, new: Settings) -> None:
    """Rewrite the AOF, so that it contains the current data instead of the history of commands."""
    try:
        saving.rewrite_aof(client)
    except RedisError as error:
        # With BGREWRITEAOF disabled, rely on rollback. That does not cover a missing database: Redis would start and
        # replay its commands in another one.
        if replies.classify(error) is not replies.Kind.UNKNOWN_COMMAND or has_fewer_databases(old, new):
            raise


@contextlib.contextmanager
def discard_temporary_snapshot(settings: Settings) -> Iterator[None]:
    """When the `with` block ends, delete any RDB file created during it if the server has snapshots disabled.

    Otherwise a restart after a crash would bring back old keys.
    """
    path = data_files.get_path(settings, "dbfilename")
    is_temporary = not settings["save"] and not fs.exists(path)
    yield
    if is_temporary:
        with fs.as_user(flavors.USER):
            fs.unlink(path, missing_ok=True)


def save_data_before_restart(client: Client, unit: str, old: Settings, new: Settings, save_first: bool) -> None:
    """Save the server's data before a restart. If that fails, raise RuntimeError with the end of the server's log."""
    try:
        if needs_aof_rewrite(old, new):
            rewrite_aof(client, old, new)
        if old["appendonly"] == "yes":
            saving.require_complete_aof(client)
        aof_checks.ensure_loadable_files(client)
        if old["save"] or save_first:
            with discard_temporary_snapshot(old):
                saving.save_snapshot(client)
    except RuntimeError as error:
        log = logs.extract_last_lines(
            logs.read_file_tail(old["logfile"], user=flavors.USER) or systemd.read_journal_tail(unit)
        )
        cause = Finding.from_error("REDIS_PERSISTENCE_FAILED", error).text.removesuffix(".")
        raise RuntimeError(
            Finding(
                "REDIS_RESTART_UNSAFE",
                f"The server was not restarted: {cause}. The server may reject writes until a save succeeds",
                "Fix the cause and rerun. Server log:\n" + "\n".join(log),
            )
        ) from error


def measure_final_snapshot(directory: str, pid: int) -> int:
    """Return the bytes of the snapshot that SAVE or a shutdown is writing (rdbSave in src/rdb.c), or 0."""
    with contextlib.suppress(OSError, fs.UnsafePath), fs.as_user(flavors.USER):
        return fs.stat(f"{directory}/temp-{pid}.rdb").st_size
    return 0


def endangers_files(state: InstanceState) -> bool:
    """Whether a server runs without all of its data, and incomplete.keep_files() has yet to protect its AOF."""
    if not state.loss or not state.running or state.running["appendonly"] != "yes":
        return False
    return bool(state.running["save"]) or state.running["auto-aof-rewrite-percentage"] != "0"


def needs_safety_copy(state: InstanceState, has_confirmed_risks: bool) -> bool:
    """Whether the RDB and AOF files must be copied before the change is applied.

    A copy is needed in these cases:

    * The operator has confirmed a change that could lose data.
    * A stopped server starts from its AOF, although its snapshot may have other data.
    * A stopped server has data in a format (RDB or AOF) that `appendonly` in redis.conf does not select.
    """
    if state.survey.data:  # The repair keeps the files.
        return False
    configured = state.running or state.on_disk or state.wanted
    return (
        has_confirmed_risks
        or state.survey.is_ambiguous
        or configured.get("appendonly") != state.current.get("appendonly")
    )


def make_safety_copy(state: InstanceState, client: Client | None, has_confirmed_risks: bool) -> Finding | None:
    """Make a safety copy of the instance's data and return recovery instructions, or None if there is no data."""
    settings = state.current
    # These are the cases of needs_safety_copy().
    mismatch = "unexpected-aof" if settings.get("appendonly") == "yes" else "missing-aof"
    label = "confirmed" if has_confirmed_risks else "other-snapshot" if state.survey.is_ambiguous else mismatch
    # After an incomplete start, the files have more than a new snapshot would.
    if not client or not (state.keys or state.functions) or state.loss:
        return data_files.make_safety_copy(settings, label)
    with discard_temporary_snapshot(settings):
        saving.save_snapshot(client)
        return data_files.make_safety_copy({**settings, "appendonly": "no"}, label)
