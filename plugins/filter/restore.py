"""Filters of a restore. As in env.py, each imports itself what it alone needs."""

import time
from collections.abc import Mapping

from ansible_collections.cistern.core.plugins.module_utils.backup import shrink
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import listing
from ansible_collections.cistern.core.plugins.module_utils.host.spelling import did_you_mean
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots

# Shards are copied at one moment, and a large one takes its time.
APART_SECONDS = 600


def redis_restore_families(names, declared):
    """Return {only, without, errors} of the key families that a restore names, divided by commas; -a leaves a out.

    `only` and `without` are regular expressions of their keys, `declared` is cache_families.
    """
    from ansible_collections.cistern.core.plugins.module_utils.cache.key_patterns import Pattern
    from ansible_collections.cistern.core.plugins.plugin_utils.cache import policy as cache_policy

    known = cache_policy.resolve_families(declared)
    words = [name.strip() for name in str(names or "").split(",") if name.strip()]
    found: dict = {"only": [], "without": [], "errors": []}
    for word in words:
        name, key = word.removeprefix("-"), "without" if word.startswith("-") else "only"
        if name in known:
            found[key].append(Pattern(known[name]["key"]).regex().decode())
        else:
            meant = did_you_mean(name, known)
            found["errors"].append(
                f"[RESTORE_UNKNOWN_FAMILY] redis_restore_families: there is no key family {name}{meant}"
            )
    return found


def redis_restore_source(backup):
    """Return the repository of another deployment as the programs of a backup take it; `backup` is its redis_backup."""
    key = backup.get("ssh_key", "").strip()
    return {
        "repository": backup["repository"],
        "environment": backup.get("environment") or {},
        "known_hosts": backup.get("known_hosts", ""),
        "repository.password": f"{backup['password']}\n",
        # a line alone would be a secret like any other, and each line of an answer would be hidden for it
        "ssh.key": f"{key}\n" if key else "",
    }


def redis_backup_lines(snapshots):
    """Return backups as lines for an operator, the newest first. `snapshots` may be {host: snapshots}."""
    snapshots = listing.merge(snapshots) if isinstance(snapshots, Mapping) else snapshots
    return [_line(each) for each in snapshots] or ["[BACKUP_REPOSITORY_EMPTY] there is no backup"]


def _line(snapshot):
    at = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(snapshot["at"]))
    counts = f"{snapshot.get('keys', '?')} keys, {snapshot.get('bytes', 0) / (1 << 20):.1f} MiB"
    since, until = (time.strftime("%H:%M:%S", time.gmtime(snapshot.get(f"aof_{end}", 0))) for end in ("since", "until"))
    reach = f", any second from {since} to {until}" if snapshot.get("aof_since") else ""
    more = reach + (", verified" if snapshot.get("verified") else "")
    more += ", kept as the way back from a restore" if snapshot.get("kept") else ""
    more += f", stored on {snapshot['stored_on']}" if "stored_on" in snapshot else ""
    more += f", shrunk: {shrink.describe(snapshot['shrunk'])}" if snapshot.get("shrunk") else ""
    # of a cluster
    if snapshot.get("spread", 0) > APART_SECONDS:
        more += f", its shards up to {snapshot['spread'] / 60:.0f} minutes apart"
    if snapshot.get("lacks"):
        more += f", not whole: without {redis_slots.shown(snapshot['lacks'])}"
    return f"{snapshot['id']}  {at}  {counts}, Redis {snapshot.get('redis', '?')} of {snapshot.get('host', '?')}{more}"


class FilterModule:
    def filters(self):
        return {each.__name__: each for each in (redis_backup_lines, redis_restore_families, redis_restore_source)}
