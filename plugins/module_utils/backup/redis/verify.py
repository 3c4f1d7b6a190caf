"""`verify`: restore the newest backup into a server of its own, and compare it with what was noted at its making."""

import json
import os
import shutil
import time

from ...host.codes import text_of, with_context
from ...redis.connection import redis
from ...redis.election import elect
from ..errors import BackupFailed, Damaged, NotReachable
from . import aof, metrics, rdb, samples, sets, shards, take
from .keyspace import keyspace
from .listing import chosen, listed
from .shadow import Shadow

# The repository is read whole, a part each time.
PARTS = 8
WEEK = 7 * 86400


def main(job):
    """Verify where this instance has the turn."""
    with job.locked():
        begun = time.time()
        try:
            job.clean()
            if job.has_slots:
                whose, look = shards.elected(job, take.connect(job)(0)), _verify_shard
            else:
                whose, look = elect(take.connect(job)(0).info("replication"), job.host, job.nodes), _verify
            text = look(job) if whose.mine else f"[BACKUP_SKIPPED] nothing to do here: {text_of(whose.why)}"
        except (BackupFailed, OSError, redis.RedisError) as error:
            # what could not be looked at may be whole; that nothing is verified for long is reported by its age
            found = {"ok": False, "at": begun, "why": str(error)} if isinstance(error, Damaged) else None
            metrics.report(job, verify=found, run={"reachable": not isinstance(error, NotReachable)})
            raise error if isinstance(error, BackupFailed) else BackupFailed(str(error)) from error
        finally:
            shutil.rmtree(job.path("verify"), ignore_errors=True)
        verify = {"ok": True, "at": begun, "seconds": time.time() - begun} if whose.mine else None
        newest = metrics.report(job, verify=verify, run={"reachable": True})
    return {"text": text, "took": whose.mine, "snapshot": newest}


def _verify(job):
    found = job.restic.snapshots(job.series)
    newest = chosen(listed(found), "latest")
    manifest = _proven(job, newest)
    _check(job)
    _mark(job, found, newest["id"])
    return (
        f"[BACKUP_VERIFY] backup {newest['id']} is whole: {manifest['keys']} keys, "
        f"{len(manifest['sample'])} values compared"
    )


def _verify_shard(job):
    """Verify the copies of the newest backup of a cluster that are this shard's to look after."""
    newest = chosen(listed(job.restic.snapshots(job.series)), "latest")
    slots = shards.observe_shard(take.connect(job)(0)).slots
    own = sets.parts_of(newest, slots)
    manifests = [_proven(job, part) for part in own]
    if sets.serves_first(slots):
        _check(job)
    _mark_parts(job, newest["id"], own)
    keys, values = sum(each["keys"] for each in manifests), sum(len(each["sample"]) for each in manifests)
    which = "a shard is" if len(own) == 1 else f"{len(own)} shards are"
    return f"[BACKUP_VERIFY_SHARD] of backup {newest['id']} {which} whole: {keys} keys, {values} values compared"


def _proven(job, snapshot):
    """Load a copy into a server of its own and return its manifest; raises where it is not what was copied."""
    shutil.rmtree(job.path("verify"), ignore_errors=True)
    manifest = restored(job.restic, snapshot, job.path("verify"))
    with Shadow(job.path("verify"), manifest["memory"]) as shadow:
        problems = list(differences(shadow, manifest))
    if problems:
        raise Damaged(with_context(f"backup {snapshot['id']}", "; ".join(problems)))
    return manifest


def _check(job):
    part = int(time.time() // WEEK) % PARTS + 1
    job.restic.call("check", f"--read-data-subset={part}/{PARTS}")


def restored(restic, snapshot, folder):
    """Restore a snapshot, as listed() has it, into a folder and return its manifest; raises where it is not whole."""
    os.makedirs(folder, mode=0o700, exist_ok=True)
    rdb.room(os.path.join(folder, take.DUMP), snapshot.get("bytes", 0) + snapshot.get("aof_bytes", 0))
    restic.call("restore", snapshot["id"], "--target", folder)
    with open(os.path.join(folder, take.MANIFEST), encoding="utf-8") as file:
        manifest = json.load(file)
    # Check the RDB file first: redis-check-aof reports a newer format as corruption.
    found = rdb.check(os.path.join(folder, take.DUMP))
    aof.check(folder)
    # what is stored is what was copied; restic has compared each block with its digest
    for name in ("keys", "bytes", "rdb"):
        if found[name] != manifest[name]:
            raise Damaged(
                f"[BACKUP_MANIFEST_MISMATCH] backup {snapshot['id']} has {found[name]} {name}, "
                f"and had {manifest[name]} when it was taken"
            )
    return manifest


def differences(shadow, manifest):
    """Yield what a server that has loaded a backup has otherwise than its manifest says."""
    loaded, expired = shadow.loaded()
    if loaded is not None and loaded + expired != manifest["keys"]:
        yield f"[BACKUP_KEY_COUNT_MISMATCH] {loaded} keys are loaded and {expired} had expired, of {manifest['keys']}"
    has = keyspace(shadow.client(0))
    before, after = manifest["keyspace"]["before"], manifest["keyspace"]["after"]
    for number in sorted({*map(int, before), *map(int, after), *has}):
        counts = [each.get(str(number), 0) for each in (before, after)]
        # keys come and go while a copy is made, and expire before it is loaded
        slack = max(counts) // 20 + 100
        if not min(counts) - slack - manifest["expires"] <= has.get(number, 0) <= max(counts) + slack:
            yield (
                f"[BACKUP_DATABASE_SIZE_MISMATCH] database {number} has {has.get(number, 0)} keys, "
                f"and had {' to '.join(map(str, sorted(counts)))}"
            )
    noted = samples.from_json(manifest["sample"])
    now = time.time()
    wrong = {
        (number, key): was
        for (number, key), was in noted.items()
        if not (was[1] and was[1] < now + 2) and not samples.same(samples.digest(shadow.client(number), key), was)
    }
    if wrong and shadow.version == manifest["redis"]:
        yield (
            f"[BACKUP_VALUE_MISMATCH] {len(wrong)} of {len(noted)} values are others than they were: "
            f"{samples.some_of(wrong)}"
        )


def _mark(job, snapshots, verified):
    """Tag a snapshot as the one that was verified last. A repository that only takes more keeps no such mark."""
    try:
        _unmark(job, [each for each in snapshots if each["short_id"] != verified])
        _tag(job, verified)
    except BackupFailed as error:
        print(
            f"[BACKUP_TAG_FAILED] {job.deployment}: that it is verified is told by this host alone: {error}", flush=True
        )


def _mark_parts(job, name, parts):
    """Tag copies of a backup of a cluster; the former backup keeps its tags until all of this one have them."""
    try:
        for part in parts:
            _tag(job, part["id"])
        # a tag makes another id
        found = job.restic.snapshots(job.series)
        now = next(each for each in listed(found) if each["id"] == name)
        if now["verified"]:
            own = [part["id"] for part in now["parts"]]
            _unmark(job, [each for each in found if each["short_id"] not in own])
    except BackupFailed as error:
        print(f"[BACKUP_TAG_FAILED] {job.deployment}: nobody can be told that it is verified: {error}", flush=True)


def _unmark(job, snapshots):
    for each in snapshots:
        if "verified" in (each.get("tags") or []):
            job.restic.call("tag", "--remove", "verified", each["short_id"])


def _tag(job, name):
    job.restic.call("tag", "--add", "verified", "--add", f"verified={int(time.time())}", name)
