"""Find the setting changes and restarts that endanger an instance's current data. Does no I/O."""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass

from ...host import versions
from ...host.findings import Finding
from ...host.formatting import format_redis_size, format_size
from ...host.safety import Risk
from .. import acl_file, data_files, incomplete, modules
from ..cluster.risks import EMPTY_DATABASES
from ..data_files import DataFiles
from .persistence import TEMPORARY_SAVE_POINT
from .spec import InstanceSpec
from .state import InstanceState, Settings

# A server counts as full from this share of maxmemory. Eviction keeps a cache slightly below its limit.
FULL_RATIO = 0.9
# The memory usage recorded in a data file includes buffers, so that of a full cache can exceed the limit.
STORED_MEMORY_TOLERANCE = 1.25
EMPTY_SERVER_BYTES = 1 << 20
MIN_FREE_BYTES = 1 << 20
# A cache limit below this size, or below this share of the memory in use, is probably a typing error.
MIN_CACHE_BYTES, MIN_CACHE_RATIO = 16 << 20, 0.1
# Both in ascending order.
EVICTION_SCOPES = ("noeviction", "volatile", "allkeys")
FSYNC_POLICIES = ("no", "everysec", "always")


@dataclass(frozen=True)
class _Change:
    """A change of settings on an instance that has data."""

    spec: InstanceSpec
    state: InstanceState
    data: DataFiles
    # The host and the amount of its data, for messages.
    subject: str
    old: Settings
    new: Settings


def get_settings_after_change(spec: InstanceSpec, state: InstanceState) -> Settings:
    """Return the Redis settings that the server will have after this playbook run.

    These are normally the inventory's settings. If the operator requested only a restart, redis.conf is not rewritten,
    so they are the settings in the existing file.
    """
    return (state.on_disk if spec.force_restart else None) or state.wanted


def find_risks_of_new_settings(spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
    """Yield the risks of the new settings: lost or evicted keys, reduced durability and blocked writes.

    All directives are assessed together, because the effect of one depends on the others.
    """
    data = state.data
    yield from _find_risks_of_data_files(spec, state)
    if state.destination_has_data:
        yield Risk(
            "REDIS_DATA_PATH_IN_USE",
            f"The new data location in {state.wanted['dir']} on {spec.host} already "
            "contains data files with keys, which the running server could overwrite.",
            f"To load them, run `systemctl stop {spec.unit}` and rerun. Otherwise move those files away.",
        )
    if not data or not (state.keys or state.functions if state.running else data.has_data):
        return
    amount = f"{state.keys} keys" if state.keys else f"{state.functions} functions"
    amount = amount if state.running else data_files.describe_data_size(data)
    change = _Change(
        spec, state, data, f"{spec.host} ({amount})", state.current, get_settings_after_change(spec, state)
    )
    yield from _find_risks_of_data_path_change(change)
    if state.running and not state.keys:
        return
    for assess in (
        _find_risks_of_keyspace_change,
        _find_risks_of_unloading_modules,
        _find_risks_of_maxmemory_change,
        _find_risks_of_larger_backlog,
        _find_reduced_durability_risks,
        _find_blocked_write_risks,
    ):
        yield from assess(change)


def _find_risks_of_data_files(spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
    """Yield a risk unless the server will start with all of its data, from its own files or from a running member."""
    survey, problem = state.survey, state.survey.problem
    has_peer = state.view is not None and any(each.keys for each in state.view.nodes.values())
    if problem and survey.is_blocked:
        yield Risk(problem.code, f"On {spec.host}, {problem.problem}.", f"{problem.remedy}.")
    elif problem and survey.loss and (not has_peer or problem.code == "REDIS_VOLUME_MISSING"):
        yield Risk(problem.code, f"On {spec.host}, {problem.problem}. {survey.loss}", survey.alternative, spec.host)


def _find_risks_of_data_path_change(change: _Change) -> Iterator[Risk]:
    subject, old, new = change.subject, change.old, change.new
    for name in data_files.DEFAULTS:
        is_used = not name.startswith("append") or "yes" in (old["appendonly"], new["appendonly"])
        if is_used and old.get(name) and old[name] != new.get(name):
            variable = "redis_data_dir" if name == "dir" else f"{name} in redis_config"
            yield Risk(
                "REDIS_DATA_PATH_CHANGED",
                f"{variable} is {new.get(name)}, but {subject} stores its data in {old[name]} and would start empty.",
                f"Move the data while the server is stopped, or restore the previous value, {old[name]}.",
            )


def _find_risks_of_keyspace_change(change: _Change) -> Iterator[Risk]:
    subject, old, new, spec, state = change.subject, change.old, change.new, change.spec, change.state
    highest = max(state.databases if state.running else change.data.databases, default=0)
    # An AOF can also contain commands for databases that are empty by now.
    is_known = state.running or (change.data.exact and old["appendonly"] == "no")
    count = data_files.count_databases(new)
    if count <= highest and new["cluster-enabled"] == "yes":
        yield Risk(
            "REDIS_DATABASE_HAS_KEYS",
            f"{subject} uses database {highest}, which a Cluster node without cluster-databases could not load.",
            EMPTY_DATABASES,
        )
    elif count <= highest:
        yield Risk(
            "REDIS_DATABASE_HAS_KEYS",
            f"the setting `databases` is {new['databases']}, but {subject} uses database "
            f"{highest}. With this setting, Redis could not load that database.",
            f"Set databases to at least {highest + 1}, or empty that database first.",
        )
    elif count < data_files.count_databases(old) and not is_known:
        yield _build_unverifiable_setting_risk(subject, f"databases {count}", spec)
    if old["cluster-enabled"] != new["cluster-enabled"]:
        yield Risk(
            "REDIS_CLUSTER_MODE_CHANGED",
            f"cluster-enabled would change to {new['cluster-enabled']} on {subject}. "
            "Keys are not redistributed, so clients could lose access to them.",
            "Keep redis_mode, or create a new deployment and migrate the keys.",
            spec.deployment_name,
        )


def _find_risks_of_unloading_modules(change: _Change) -> Iterator[Risk]:
    subject, old, new, spec, state = change.subject, change.old, change.new, change.spec, change.state
    if state.running or state.on_disk:
        before, after = ({*modules.parse_loaded(each.get("loadmodule", ""))} for each in (old, new))
    else:
        # No server has parsed the existing redis.conf, so only the file names of its modules are known.
        texts = state.get_text(spec.conf.path), spec.conf_text
        before, after = (modules.list_file_names(text) for text in texts)
    if unloaded := sorted(before - after):
        yield Risk(
            "REDIS_MODULE_UNLOADED",
            f"{subject} would no longer load the modules {', '.join(unloaded)}. Without a "
            "module, Redis cannot load data files that contain its keys or indexes.",
            "Keep the modules with redis_packaged_modules or with loadmodule in redis_config. To unload them, first "
            "delete their keys and indexes.",
            spec.deployment_name,
        )


def _build_unverifiable_setting_risk(subject: str, setting: str, spec: InstanceSpec) -> Risk:
    return Risk(
        "REDIS_SETTING_UNVERIFIED",
        f"{subject} is stopped, and Cistern cannot determine from its data files whether "
        f"{setting} is safe for the existing data.",
        f"Run `systemctl start {spec.unit}` there and rerun, or keep the previous value.",
        spec.deployment_name,
    )


def rank_policy_by_evictable_keys(settings: Settings) -> int:
    return EVICTION_SCOPES.index(settings["maxmemory-policy"].split("-")[0])


def _get_used_memory(state: InstanceState) -> int:
    return state.memory_bytes if state.running or not state.data else state.data.memory_bytes


def _is_cache_resized(spec: InstanceSpec, state: InstanceState) -> bool:
    """Whether the operator has set a lower, plausible maxmemory on a server that may already evict any key."""
    old, new = state.current, get_settings_after_change(spec, state)
    smallest = max(MIN_CACHE_BYTES, MIN_CACHE_RATIO * _get_used_memory(state))
    return (
        all(each.get("maxmemory-policy", "").startswith("allkeys-") for each in (old, new))
        and (bool(state.running) or not state.data or state.data.exact)
        and smallest <= int(new["maxmemory"]) < int(old["maxmemory"])
        and old.get("replica-ignore-maxmemory") == new.get("replica-ignore-maxmemory")
        # The default limit applies if a variable is missing by mistake.
        and not any(line.split()[:1] == ["maxmemory"] for line in spec.baseline)
    )


def warn_of_evictions(spec: InstanceSpec, state: InstanceState) -> list[Finding]:
    """Return a warning with the amount of data that a lower maxmemory evicts without a confirmation."""
    if not _is_cache_resized(spec, state):
        return []
    used, limit = _get_used_memory(state), int(get_settings_after_change(spec, state)["maxmemory"])
    problem = (
        f"maxmemory of {spec.deployment_name} is lowered to {format_redis_size(limit)} while {format_redis_size(used)} "
        f"are in use, so Redis evicts keys until it has freed {format_redis_size(used - limit)}"
    )
    return [Finding("REDIS_MAXMEMORY_LOWERED", problem).as_warning()] if used > limit else []


def _find_risks_of_maxmemory_change(change: _Change) -> Iterator[Risk]:
    subject, old, new, spec, state = change.subject, change.old, change.new, change.spec, change.state
    limit, data, scope = int(new["maxmemory"]), change.data, rank_policy_by_evictable_keys(new)
    if not limit or _is_cache_resized(spec, state):
        return
    is_lowered = not 0 < int(old["maxmemory"]) <= limit
    is_stricter = (
        is_lowered
        or scope != rank_policy_by_evictable_keys(old)
        or _is_setting_changing_to(old, new, "replica-ignore-maxmemory", "no")
    )
    setting = f"maxmemory {format_redis_size(limit)} with maxmemory-policy {new['maxmemory-policy']}"
    if state.running:
        used, is_oversized = state.memory_bytes, False
    else:
        used = data.memory_bytes + (EMPTY_SERVER_BYTES if data.exact else 0)
        # The limit may have been raised with CONFIG SET, or the files may come from another server.
        is_oversized = scope > 0 and used > limit * STORED_MEMORY_TOLERANCE + int(old["repl-backlog-size"])
    if is_oversized or (is_stricter and used >= limit * FULL_RATIO):
        excess = (
            f"{format_redis_size(used - limit)} above"
            if used > limit
            else f"only {format_redis_size(limit - used)} below"
        )
        usage = f"{subject} uses {format_redis_size(used)}, which is {excess} {setting}. With this memory limit,"
        remedy = f"Set maxmemory to at least {(int(used / FULL_RATIO) >> 20) + 2}mb in redis_config"
        if not is_oversized:
            # Redis accepts only whole numbers, and rounding down would lower the limit.
            previous = math.ceil(int(old["maxmemory"]) / (1 << 20))
            remedy += f", or keep maxmemory {previous}mb and maxmemory-policy {old['maxmemory-policy']}"
        if limit < EMPTY_SERVER_BYTES:
            remedy = f"A number without a unit is a number of bytes. {remedy}"
        if scope == 0:
            yield Risk("REDIS_SETTING_BLOCKS_WRITES", f"{usage} writes would fail.", f"{remedy}.", spec.deployment_name)
        else:
            loss = (
                "keys with a TTL would be evicted, and then writes would fail"
                if scope == 1
                else "keys would be evicted"
            )
            yield Risk("REDIS_SETTING_EVICTS_KEYS", f"{usage} {loss}.", f"{remedy}.", spec.deployment_name)
    elif is_stricter and not state.running and not data.exact and (data.loads == "aof" or not used):
        yield _build_unverifiable_setting_risk(subject, setting, spec)


def _find_risks_of_larger_backlog(change: _Change) -> Iterator[Risk]:
    """The backlog counts towards maxmemory. A cache that may evict any key can give up a quarter for it."""
    before = int(change.old["repl-backlog-size"])
    after = int(change.new["repl-backlog-size"])
    limit = int(change.new["maxmemory"])
    used = _get_used_memory(change.state)
    if not change.spec.deployment or after <= before or not 0 < limit < used + after - before:
        return
    policy = change.new["maxmemory-policy"]
    if policy.startswith("allkeys-") and after <= limit // 4:
        return
    usage = (
        f"{change.subject} uses {format_redis_size(used)} of maxmemory {format_redis_size(limit)}, which leaves no "
        f"room for repl-backlog-size {format_redis_size(after)}. As the backlog fills,"
    )
    remedy = f"Raise maxmemory, or set repl-backlog-size: {before} in redis_config."
    if policy == "noeviction":
        yield Risk("REDIS_SETTING_BLOCKS_WRITES", f"{usage} writes would fail.", remedy, change.spec.deployment_name)
    else:
        yield Risk("REDIS_SETTING_EVICTS_KEYS", f"{usage} keys would be evicted.", remedy, change.spec.deployment_name)


def _is_setting_changing_to(old: Settings, new: Settings, name: str, value: str) -> bool:
    return new.get(name) == value != old.get(name, value)


def _parse_save_points(settings: Settings) -> list[tuple[int, int]]:
    """Parse the `save` setting into a list of (changes, seconds) pairs."""
    numbers = [] if settings["save"] == TEMPORARY_SAVE_POINT else [int(word) for word in settings["save"].split()]
    return [(max(changes, 1), seconds) for seconds, changes in zip(numbers[::2], numbers[1::2])]


def _find_directives_reducing_durability(old: Settings, new: Settings, state: InstanceState) -> Iterator[str]:
    if new["appendonly"] == "no":
        if old["appendonly"] == "yes":
            yield "appendonly"
        if points := _parse_save_points(old):
            # The save point with the fewest changes limits how long a write can remain unsaved.
            changes, seconds = min(points)
            if not any(point[0] <= changes and point[1] <= seconds for point in _parse_save_points(new)):
                yield "save"
            if "nosave" in new.get("shutdown-on-sigterm", "") and "nosave" not in old.get("shutdown-on-sigterm", ""):
                yield "shutdown-on-sigterm"
    elif old["appendonly"] == "yes":
        if FSYNC_POLICIES.index(new["appendfsync"]) < FSYNC_POLICIES.index(old["appendfsync"]):
            yield "appendfsync"
        if _is_setting_changing_to(old, new, "no-appendfsync-on-rewrite", "yes"):
            yield "no-appendfsync-on-rewrite"
    # Dropping a requirement that is not met restores writes, and needs no confirmation.
    if count_required_replicas(new) == 0 < count_required_replicas(old) <= (state.online_replicas or 0):
        yield "min-replicas-to-write" if new["min-replicas-to-write"] == "0" else "min-replicas-max-lag"


def _find_reduced_durability_risks(change: _Change) -> Iterator[Risk]:
    subject, old, new, spec, state = change.subject, change.old, change.new, change.spec, change.state
    for name in _find_directives_reducing_durability(old, new, state):
        value = old.get(name, "default")
        yield Risk(
            "REDIS_SETTING_REDUCES_DURABILITY",
            f"{name} would change from '{value}' to '{new[name]}' on {subject}. "
            f"A failure would then lose {'more writes' if data_files.is_persistent(new) else 'all keys'}.",
            f"Set {name}: '{value}' in redis_config.",
            spec.deployment_name,
        )


def count_required_replicas(settings: Settings) -> int:
    return int(settings["min-replicas-to-write"]) if int(settings["min-replicas-max-lag"]) else 0


def _count_available_replicas(spec: InstanceSpec, state: InstanceState) -> int:
    deployment, online = spec.deployment, state.online_replicas
    if not deployment:
        return online or 0
    mode = deployment.traits
    if online is None:
        return deployment.replicas if mode.has_slots else len(deployment.nodes) - 1
    # Outside a cluster, a higher value is postponed until the replicas have synchronized; see write_protection.py.
    return online if mode.has_slots else max(online, len(deployment.nodes) - 1)


def _stops_writes_after_failed_save(settings: Settings) -> bool:
    return bool(settings["save"]) and settings["stop-writes-on-bgsave-error"] == "yes"


def _find_blocked_write_risks(change: _Change) -> Iterator[Risk]:
    subject, old, new, spec, state = change.subject, change.old, change.new, change.spec, change.state

    def build_blocked_write_risk(reason: str, remedy: str) -> Risk:
        return Risk(
            "REDIS_SETTING_BLOCKS_WRITES",
            f"With the new settings, {subject} would reject {reason}.",
            remedy,
            spec.deployment_name,
        )

    required = 0 if state.is_retired else count_required_replicas(new)
    if required > count_required_replicas(old) and required > (available := _count_available_replicas(spec, state)):
        yield build_blocked_write_risk(
            f"writes: min-replicas-to-write is {required}, and {available} replicas are available",
            "Add or start the replicas first, and raise the value in a later run.",
        )
    if int(old["maxclients"]) > int(new["maxclients"]) <= state.clients:
        yield build_blocked_write_risk(
            f"new connections: maxclients is {new['maxclients']}, and {state.clients} clients are connected",
            "Raise maxclients in redis_config.",
        )
    is_enabled = _stops_writes_after_failed_save(new) and not _stops_writes_after_failed_save(old)
    if is_enabled and "rdb_last_bgsave_status" in state.persistence_errors:
        yield build_blocked_write_risk(
            "writes: its last snapshot failed, and stop-writes-on-bgsave-error would take effect",
            "Fix the cause shown in the server log and run BGSAVE first.",
        )


def find_disk_space_risks(spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
    """Yield a risk if the disk may be too full for a snapshot. After a failed BGSAVE, Redis would reject writes."""
    data = state.data
    if not data or not state.running:
        return
    # Data is normally smaller on disk than in memory. The last snapshot, plus any growth since, is a closer bound.
    used = state.memory_bytes if state.keys else 0
    needed = MIN_FREE_BYTES + min(used, data.bytes + max(used - data.memory_bytes, 0))
    if data.free_bytes < needed:
        yield Risk(
            "REDIS_DISK_SPACE_LOW",
            f"{spec.host} must save its {state.keys} keys for this change, which needs up "
            f"to {format_size(needed)}, but {state.running['dir']} has {format_size(data.free_bytes)} free.",
            "Free disk space and rerun.",
        )


def find_risks_of_restart(spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
    """Yield the risks of a restart: too little disk space, a failing start, or data that cannot be loaded."""
    yield from state.start.list_risks(spec.host)
    running, installed = state.running_version, state.version
    if running and installed and versions.parse_series(installed) < versions.parse_series(running):
        yield Risk(
            "REDIS_DOWNGRADE_REFUSED",
            f"{spec.host} runs Redis {running}, but the installed package is {installed}, "
            "which may be unable to read the data files after a restart.",
            f"Install {running} or later. To roll back an upgrade, see docs/redis/upgrade.md.",
        )
    old, new = state.current, get_settings_after_change(spec, state)
    is_primary = state.online_replicas is not None
    if data_files.is_persistent(new) or (is_primary and state.keys):
        yield from find_disk_space_risks(spec, state)
    if spec.force_restart and (not state.on_disk or (state.keys and old["appendonly"] != new["appendonly"])):
        problem = "differs from the running server in appendonly" if state.on_disk else "is missing or invalid"
        yield Risk(
            "REDIS_RESTART_UNSAFE",
            f"The configuration file {spec.conf.path} on {spec.host} {problem}, so a "
            "restart would not load the current data.",
            "Run cistern.core.redis first.",
        )
    text = state.get_text(spec.conf.path)
    is_restricted = state.revoked_default_rules or acl_file.grant_full_rules_to_default_user(text) != text
    if spec.force_restart and old["appendonly"] == "yes" and is_restricted:
        yield Risk(
            "REDIS_RESTART_UNSAFE", f"On {spec.host}, {incomplete.REPLAY_PROBLEM}.", "Run cistern.core.redis first."
        )
    if (
        spec.force_restart
        and state.on_disk
        and (variables := _list_unapplied_login_variables(spec, state.on_disk, state))
    ):
        yield Risk(
            "REDIS_RESTART_UNSAFE",
            f"The configuration file {spec.conf.path} on {spec.host} differs from {' and '.join(variables)}, so "
            "Cistern could not connect after a restart.",
            "Run cistern.core.redis first.",
        )


def _list_unapplied_login_variables(spec: InstanceSpec, on_disk: Settings, state: InstanceState) -> list[str]:
    wanted, port = state.wanted, str(spec.port)
    differs = {
        "redis_password": on_disk.get("requirepass") != wanted.get("requirepass"),
        "redis_port": port == wanted.get("port") != on_disk.get("port"),
        "redis_tls_port": port == wanted.get("tls-port") != on_disk.get("tls-port"),
    }
    return [variable for variable in differs if differs[variable]]
