"""Find the setting changes and restarts that endanger an instance's current data. Does no I/O."""

import math

from ...host.formatting import format_redis_size, format_size
from ...host.safety import Risk
from .. import data_files, modes, modules
from ..runtime import parse_major_minor_version
from .contract import Have, Settings, Step, Want
from .persistence import TEMPORARY_SAVE_POINT

# A server counts as full from this share of maxmemory. Eviction keeps a cache slightly below its limit.
FULL_RATIO = 0.9
# The memory usage recorded in a data file includes buffers, so that of a full cache can exceed the limit.
STORED_MEMORY_TOLERANCE = 1.25
EMPTY_SERVER_BYTES = 1 << 20
MIN_FREE_BYTES = 1 << 20
# Both in ascending order.
EVICTION_SCOPES = ("noeviction", "volatile", "allkeys")
FSYNC_POLICIES = ("no", "everysec", "always")


def get_settings_after_change(want: Want, have: Have) -> Settings:
    """Return the Redis settings that the server will have after this playbook run.

    These are normally the inventory's settings. If the operator requested only a restart, redis.conf is not rewritten,
    so they are the settings in the existing file.
    """
    return (have["on_disk"] if want["force_restart"] else None) or have["wanted"]


def find_risks_of_new_settings(_step: Step, want: Want, have: Have):
    """Yield the risks of the new settings: lost or evicted keys, reduced durability and blocked writes.

    All directives are assessed together, because the effect of one depends on the others.
    """
    data = have["data"]
    if have["destination_has_data"]:
        yield Risk(
            f"[REDIS_DATA_PATH_IN_USE] The new data location in {have['wanted']['dir']} on {want['host']} already "
            "contains data files with keys, which the running server could overwrite.",
            f"To load them, run `systemctl stop {want['unit']}` and rerun. Otherwise move those files away.",
        )
    if not data or not (have["keys"] if have["running"] else data["has_data"]):
        return
    amount = f"{have['keys']} keys" if have["running"] else data_files.describe_data_size(data)
    subject, old, new = f"{want['host']} ({amount})", have["current"], get_settings_after_change(want, have)
    for assess in (
        _find_risks_of_data_path_change,
        _find_risks_of_keyspace_change,
        _find_risks_of_unloading_modules,
        _find_risks_of_maxmemory_change,
        _find_reduced_durability_risks,
        _find_blocked_write_risks,
    ):
        yield from assess(subject, old, new, want, have)


def _find_risks_of_data_path_change(subject, old, new, _want, _have):
    for name in data_files.DEFAULTS:
        is_used = not name.startswith("append") or "yes" in (old["appendonly"], new["appendonly"])
        if is_used and old.get(name) and old[name] != new.get(name):
            variable = "redis_data_dir" if name == "dir" else f"{name} in redis_config"
            yield Risk(
                f"[REDIS_DATA_PATH_CHANGED] {variable} is {new.get(name)}, but {subject} stores its data in "
                f"{old[name]} and would start empty.",
                f"Move the data while the server is stopped, or restore the previous value, {old[name]}.",
            )


def _find_risks_of_keyspace_change(subject, old, new, want, have):
    highest = max(have["databases"] if have["running"] else have["data"]["databases"], default=0)
    # An AOF can also contain commands for databases that are empty by now.
    is_known = have["running"] or (have["data"]["exact"] and old["appendonly"] == "no")
    if int(new["databases"]) <= highest:
        yield Risk(
            f"[REDIS_DATABASE_HAS_KEYS] the setting `databases` is {new['databases']}, but {subject} uses database "
            f"{highest}. With this setting, Redis could not load that database.",
            f"Set databases to at least {highest + 1}, or empty that database first.",
        )
    elif int(new["databases"]) < int(old["databases"]) and not is_known:
        yield _build_unverifiable_setting_risk(subject, f"databases {new['databases']}", want)
    if old["cluster-enabled"] != new["cluster-enabled"]:
        yield Risk(
            f"[REDIS_CLUSTER_MODE_CHANGED] cluster-enabled would change to {new['cluster-enabled']} on {subject}. "
            "Keys are not redistributed, so clients could lose access to them.",
            "Keep redis_mode, or create a new deployment and migrate the keys.",
            want["deployment_name"],
        )


def _find_risks_of_unloading_modules(subject, old, new, want, have):
    if have["running"] or have["on_disk"]:
        before, after = ({*modules.parse_loaded(each.get("loadmodule", ""))} for each in (old, new))
    else:
        # No server has parsed the existing redis.conf, so only the file names of its modules are known.
        texts = (have["files"].get(want["conf"]["path"]) or {}).get("text"), want["conf"]["content"]
        before, after = (modules.list_file_names(text or "") for text in texts)
    if unloaded := sorted(before - after):
        yield Risk(
            f"[REDIS_MODULE_UNLOADED] {subject} would no longer load the modules {', '.join(unloaded)}. Without a "
            "module, Redis cannot load data files that contain its keys or indexes.",
            "Keep the modules with redis_packaged_modules or with loadmodule in redis_config. To unload them, first "
            "delete their keys and indexes.",
            want["deployment_name"],
        )


def _build_unverifiable_setting_risk(subject, setting, want):
    return Risk(
        f"[REDIS_SETTING_UNVERIFIED] {subject} is stopped, and Cistern cannot determine from its data files whether "
        f"{setting} is safe for the existing data.",
        f"Run `systemctl start {want['unit']}` there and rerun, or keep the previous value.",
        want["deployment_name"],
    )


def _rank_policy_by_evictable_keys(settings):
    return EVICTION_SCOPES.index(settings["maxmemory-policy"].split("-")[0])


def _find_risks_of_maxmemory_change(subject, old, new, want, have):
    limit, data, scope = int(new["maxmemory"]), have["data"], _rank_policy_by_evictable_keys(new)
    if not limit:
        return
    is_lowered = not 0 < int(old["maxmemory"]) <= limit
    is_stricter = (
        is_lowered
        or scope != _rank_policy_by_evictable_keys(old)
        or _is_setting_changing_to(old, new, "replica-ignore-maxmemory", "no")
    )
    setting = f"maxmemory {format_redis_size(limit)} with maxmemory-policy {new['maxmemory-policy']}"
    if have["running"]:
        used, is_oversized = have["memory_bytes"], False
    else:
        used = data["memory_bytes"] + (EMPTY_SERVER_BYTES if data["exact"] else 0)
        # The limit may have been raised with CONFIG SET, or the files may come from another server.
        is_oversized = scope > 0 and used > limit * STORED_MEMORY_TOLERANCE + int(old["repl-backlog-size"])
    if is_oversized or (is_stricter and used >= limit * FULL_RATIO):
        excess = (
            f"{format_redis_size(used - limit)} above"
            if used > limit
            else f"only {format_redis_size(limit - used)} below"
        )
        usage = f"{subject} uses {format_redis_size(used)}, which is {excess} {setting}."
        loss = (
            f"[REDIS_SETTING_BLOCKS_WRITES] {usage} With this memory limit, writes would fail.",
            f"[REDIS_SETTING_EVICTS_KEYS] {usage} With this memory limit, keys with a TTL would be evicted, and then "
            "writes would fail.",
            f"[REDIS_SETTING_EVICTS_KEYS] {usage} With this memory limit, keys would be evicted.",
        )[scope]
        remedy = f"Set maxmemory to at least {(int(used / FULL_RATIO) >> 20) + 2}mb in redis_config"
        if not is_oversized:
            # Redis accepts only whole numbers, and rounding down would lower the limit.
            previous = math.ceil(int(old["maxmemory"]) / (1 << 20))
            remedy += f", or keep maxmemory {previous}mb and maxmemory-policy {old['maxmemory-policy']}"
        yield Risk(loss, f"{remedy}.", want["deployment_name"])
    elif is_stricter and not have["running"] and not data["exact"] and (data["loads"] == "aof" or not used):
        yield _build_unverifiable_setting_risk(subject, setting, want)


def _is_setting_changing_to(old, new, name, value):
    return new.get(name) == value != old.get(name, value)


def _parse_save_points(settings):
    """Parse the `save` setting into a list of (changes, seconds) pairs."""
    numbers = [] if settings["save"] == TEMPORARY_SAVE_POINT else [int(word) for word in settings["save"].split()]
    return [(max(changes, 1), seconds) for seconds, changes in zip(numbers[::2], numbers[1::2])]


def _find_directives_reducing_durability(old, new, have):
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
    if _count_required_replicas(new) == 0 < _count_required_replicas(old) <= (have["online_replicas"] or 0):
        yield "min-replicas-to-write" if new["min-replicas-to-write"] == "0" else "min-replicas-max-lag"


def _find_reduced_durability_risks(subject, old, new, want, have):
    for name in _find_directives_reducing_durability(old, new, have):
        value = old.get(name, "default")
        yield Risk(
            f"[REDIS_SETTING_REDUCES_DURABILITY] {name} would change from '{value}' to '{new[name]}' on {subject}. "
            f"A failure would then lose {'more writes' if data_files.is_persistent(new) else 'all keys'}.",
            f"Set {name}: '{value}' in redis_config.",
            want["deployment_name"],
        )


def _count_required_replicas(settings):
    return int(settings["min-replicas-to-write"]) if int(settings["min-replicas-max-lag"]) else 0


def _count_available_replicas(want, have):
    deployment, online = want["deployment"], have["online_replicas"]
    if not deployment:
        return online or 0
    mode = modes.get_deployment_mode(deployment)
    if online is None:
        return deployment["replicas"] if mode.has_slots else len(deployment["nodes"]) - 1
    # Sentinel mode requires one replica by default, and the run that introduces the mode also adds the replicas.
    return max(online, 1) if mode.has_sentinels else online


def _stops_writes_after_failed_save(settings):
    return settings["save"] and settings["stop-writes-on-bgsave-error"] == "yes"


def _find_blocked_write_risks(subject, old, new, want, have):
    def build_blocked_write_risk(reason, remedy):
        return Risk(
            f"[REDIS_SETTING_BLOCKS_WRITES] With the new settings, {subject} would reject {reason}.",
            remedy,
            want["deployment_name"],
        )

    required = _count_required_replicas(new)
    if required > _count_required_replicas(old) and required > (available := _count_available_replicas(want, have)):
        yield build_blocked_write_risk(
            f"writes: min-replicas-to-write is {required}, and {available} replicas are available",
            "Add or start the replicas first, and raise the value in a later run.",
        )
    if int(old["maxclients"]) > int(new["maxclients"]) <= have["clients"]:
        yield build_blocked_write_risk(
            f"new connections: maxclients is {new['maxclients']}, and {have['clients']} clients are connected",
            "Raise maxclients in redis_config.",
        )
    is_enabled = _stops_writes_after_failed_save(new) and not _stops_writes_after_failed_save(old)
    if is_enabled and "rdb_last_bgsave_status" in have["unsaved"]:
        yield build_blocked_write_risk(
            "writes: its last snapshot failed, and stop-writes-on-bgsave-error would take effect",
            "Fix the cause shown in the server log and run BGSAVE first.",
        )


def find_disk_space_risks(_step: Step, want: Want, have: Have):
    """Yield a risk if the disk may be too full for a snapshot. After a failed BGSAVE, Redis would reject writes."""
    data = have["data"]
    if not data or not have["running"]:
        return
    # Data is normally smaller on disk than in memory. The last snapshot, plus any growth since, is a closer bound.
    used = have["memory_bytes"] if have["keys"] else 0
    needed = MIN_FREE_BYTES + min(used, data["bytes"] + max(used - data["memory_bytes"], 0))
    if data["free_bytes"] < needed:
        yield Risk(
            f"[REDIS_DISK_SPACE_LOW] {want['host']} must save its {have['keys']} keys for this change, which needs up "
            f"to {format_size(needed)}, but {have['running']['dir']} has {format_size(data['free_bytes'])} free.",
            "Free disk space and rerun.",
        )


def find_risks_of_restart(step: Step, want: Want, have: Have):
    """Yield the risks of a restart: too little disk space, or a version or redis.conf that cannot load the data."""
    running, installed = have["running_version"], have["version"]
    if running and installed and parse_major_minor_version(installed) < parse_major_minor_version(running):
        yield Risk(
            f"[REDIS_DOWNGRADE_REFUSED] {want['host']} runs Redis {running}, but the installed package is {installed}, "
            "which may be unable to read the data files after a restart.",
            f"Install {running} or later. To roll back an upgrade, see docs/redis-upgrade.md.",
        )
    old, new = have["current"], get_settings_after_change(want, have)
    is_primary = have["online_replicas"] is not None
    if data_files.is_persistent(new) or (is_primary and have["keys"]):
        yield from find_disk_space_risks(step, want, have)
    if want["force_restart"] and (not have["on_disk"] or (have["keys"] and old["appendonly"] != new["appendonly"])):
        problem = "differs from the running server in appendonly" if have["on_disk"] else "is missing or invalid"
        yield Risk(
            f"[REDIS_RESTART_UNSAFE] The configuration file {want['conf']['path']} on {want['host']} {problem}, so a "
            "restart would not load the current data.",
            "Run playbooks/redis.yml first.",
        )
