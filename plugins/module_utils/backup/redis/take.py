"""`take`: copy the data of the instance that has the turn into the repository, and forget what is too old."""

import json
import os
import shutil
import time

from ...host import atomic
from ...host.codes import text_of
from ...redis import connection
from ...redis.cluster import slots as redis_slots
from ...redis.connection import redis
from ...redis.election import answers, elect
from ..errors import BackupFailed, NotReachable
from ..metrics import last_moment
from . import aof, metrics, rdb, retention, samples, sets, shards
from .keyspace import keyspace
from .listing import ACCEPTED, VERIFIED, listed, usable

DUMP, MANIFEST = "dump.rdb", "manifest.json"
SCHEDULED, MANUAL = "scheduled", "manual"
MANUAL_KEEP = ["--keep-within", "7d"]
# What of a manifest stands in the tags of its snapshot, for lists.
TAGS = ("keys", "bytes", "redis", "rdb", "host", "aof_since", "aof_until", "aof_bytes", "set", sets.SLOTS)
# Of a set, the copy with the first slot has this tag: rules count it for all of them.
FIRST = "first"
# How long that one waits for the others to be stored before old ones are forgotten.
WHOLE_SECONDS = 1800
# Repeated runs in one schedule interval use the following seconds as their set numbers.
REPEAT_SECONDS = 60


def main(job):
    """Take a backup where this instance has the turn. What the repository has is told in any case."""
    with job.locked():
        begun, whose = time.time(), None
        try:
            request = job.request() if job.verb == "now" else {}
            of_set = {"set": _moment(job, request)} if job.has_slots else {}
            whose = _whose(job)
            job.clean()
            text, latency = (
                _take(job, begun, of_set, job.deployment in request.get("confirm", ()))
                if whose.mine
                else (f"[BACKUP_SKIPPED] nothing to do here: {text_of(whose.why)}", {})
            )
        except (BackupFailed, OSError, redis.RedisError) as error:
            metrics.report(job, run={"ok": False, "at": begun, "reachable": not isinstance(error, NotReachable)})
            raise error if isinstance(error, BackupFailed) else BackupFailed(str(error)) from error
        finally:
            forget_copy(job)
        run = {"ok": True, "at": begun, "seconds": time.time() - begun, "took": whose.mine, "reachable": True}
        newest = metrics.report(job, run={**run, **latency})
    warning = retention.describe_shrink(job.deployment, newest) if whose.mine else ""
    return {"text": text, "took": whose.mine, "snapshot": newest, "warning": warning}


def _moment(job, request):
    """Return the moment by which the copies of all shards are one backup: that of the schedule, or an operator's."""
    wanted = request.get("set") if job.verb == "now" else last_moment(job.schedule, time.time())
    return int(wanted or time.time())


def _find_unused_set(job, moment):
    """Return a set number for `moment` that no complete backup has: new copies would replace those of that backup."""
    complete = [int(each["id"], 16) for each in usable(listed(job.restic.snapshots(job.series))) if "parts" in each]
    return max((each + 1 for each in complete if moment <= each < moment + REPEAT_SECONDS), default=moment)


def _whose(job):
    if job.has_slots:
        return shards.elected(job, connect(job)(0))
    replication = connect(job)(0).info("replication")
    whose = elect(replication, job.host, job.nodes)
    if whose.mine and whose.role == "primary" and job.sentinels:
        # where the first one is gone, the next one takes it
        there = [node for node in job.nodes if node["host"] == job.host or answers(node)]
        whose = elect(replication, job.host, there) if len(there) > 1 else whose
    if whose.mine and whose.role == "primary" and job.sentinels:
        # it would tell the Sentinels of one more replica, which they never forget
        raise BackupFailed(
            f"[BACKUP_NO_REPLICA_AVAILABLE] {text_of(whose.why)}; a primary under Sentinel is not copied, "
            "wait until a replica is in line"
        )
    return whose


def connect(job):
    """Return what gives a client of a database of the instance."""
    password = job.secret("redis.password").rstrip("\n")

    def of_database(number):
        client = connection.connect(job.addresses, job.port, password, job.user, number, seconds=60)
        if job.has_slots:  # whose replicas answer for their keys only to one who says so
            client.execute_command("READONLY")
        return client

    return of_database


def _take(job, begun, of_set, is_accepted):
    if connect(job)(0).info("persistence").get("loading"):
        raise BackupFailed("[BACKUP_SERVER_LOADING] the server still loads its data")
    tags = [MANUAL if job.verb == "now" else SCHEDULED, *([ACCEPTED] if is_accepted else [])]
    unused = {"set": _find_unused_set(job, of_set["set"])} if of_set and job.verb != "now" else of_set
    manifest, snapshot = copied(job, *tags, **unused)
    text = (
        f"[BACKUP_CREATE] {manifest['keys']} keys of {job.host} ({manifest['role']}), {manifest['bytes']} bytes, "
        f"in {time.time() - begun:.1f} s as {snapshot[:8]}"
    )
    if not job.has_slots:
        _forget(job)
    # The other shards may not join a repeated run, so it must not wait for them.
    elif job.verb != "now" and unused == of_set and sets.serves_first(sets.ranges_of(manifest)):
        text += _forget_sets(job, manifest["set"])
    return text, {"worst": manifest["latency"]["worst"]}


def copied(job, *tags, **more):
    """Copy the data of the instance into the repository; return (manifest, id of the snapshot)."""
    of_database = connect(job)
    client = of_database(0)
    os.makedirs(job.path("copy"), mode=0o700, exist_ok=True)
    path = job.path("copy", DUMP)
    rdb.room(path, client.info("memory")["used_memory"])

    def copy():
        before = keyspace(client)
        drawn = samples.draw(of_database, before)
        at = time.time()
        latency = rdb.fetch(job, client, path)
        keys = (before, keyspace(client))
        drawn = samples.unchanged(of_database, drawn)
        return at, keys, drawn, {"latency": latency, **aof.copy(job, job.path("copy"))}

    if job.has_slots:
        (at, keys, drawn, found), of_shard = shards.copied_at_rest(job, client, copy)
        more.update(of_shard)
        tags += (FIRST,) if sets.serves_first(sets.ranges_of(of_shard)) else ()
    else:
        at, keys, drawn, found = copy()
    manifest = noted(job, client, path, at, keys, drawn, **found, **more)
    return manifest, store(job, manifest, at, *tags)


def _server(client):
    state, memory, server = client.info("replication"), client.info("memory"), client.info("server")
    return {
        "role": "primary" if state["role"] == "master" else "replica",
        "offset": state.get("slave_repl_offset", state["master_repl_offset"]),
        "redis": server["redis_version"],
        "memory": memory["used_memory"],
    }


def noted(job, client, path, at, keys, drawn, **more):
    """Write down what a copy is, beside it, and return it: what a verification compares it with.

    `keys` are the keyspace before and after, `drawn` samples that were the same before and after.
    """
    manifest = {
        "deployment": job.deployment,
        "host": job.host,
        "at": at,
        "seconds": round(time.time() - at, 1),
        **_server(client),
        "keyspace": dict(zip(("before", "after"), keys)),
        "sample": samples.to_json(drawn),
        **more,
        **rdb.check(path),
    }
    atomic.write(job.path("copy", MANIFEST), json.dumps(manifest, indent=1), 0o600)
    return manifest


def forget_copy(job):
    shutil.rmtree(job.path("copy"), ignore_errors=True)


def store(job, manifest, at, *tags):
    """Put the copy into the repository and return the id of its snapshot; what lists need stands in its tags."""
    noted_tags = [f"{name}={manifest[name]}" for name in TAGS if name in manifest]
    databases = "+".join(f"{number}:{keys}" for number, keys in manifest["keyspace"]["after"].items())
    noted_tags += [f"databases={databases}", f"taken={int(at * 1000)}"]
    words = ["backup", "--host", job.series]
    words += [word for tag in ("redis", *tags, *noted_tags) for word in ("--tag", tag)]
    when = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(at))
    printed = job.restic.objects(*words, "--time", when, *sorted(os.listdir(job.path("copy"))), cwd=job.path("copy"))
    return next(each["snapshot_id"] for each in printed if each.get("message_type") == "summary")


def _forget(job, *tags):
    """Forget by the rules of the deployment, over all its hosts, what was taken by schedule; what was asked for stays a
    week, the one that was verified last and the way back from a restore stay whatever the rules say. So do the
    backups that retention.keep_options() protects.
    """
    protected = retention.keep_options(listed(job.restic.snapshots(job.series)))
    rules = [word for name, count in job.keep.items() for word in (f"--keep-{name}", str(count))]
    for tag, keep, more in ((MANUAL, MANUAL_KEEP, []), (SCHEDULED, rules, ["--prune"])):
        of = ",".join(("redis", tag, *tags))
        words = ["forget", "--host", job.series, "--tag", of, "--group-by", "host", "--keep-tag", VERIFIED]
        job.restic.call(*words, *protected, *keep, *more)


def _forget_sets(job, moment):
    """Forget backups of a cluster, once that of this moment is whole; return what an operator has to know."""
    until, name = time.monotonic() + WHOLE_SECONDS, sets.name_of(moment)
    while True:
        lacks = next(each["lacks"] for each in listed(job.restic.snapshots(job.series)) if each["id"] == name)
        if not lacks:
            break
        if time.monotonic() > until:
            return (
                f"; [BACKUP_INCOMPLETE] nobody has copied {redis_slots.shown(lacks)}, "
                "so that no older backup is forgotten"
            )
        time.sleep(5)
    # one that lacks a shard would be taken for that of its hour
    _forget_parts(job, moment)
    _forget(job, FIRST)
    # those whose first one is gone by the rules
    _forget_parts(job, moment)
    return ""


def _forget_parts(job, moment):
    """Forget what is left of backups that were taken before this moment, and are not whole."""
    gone = [
        name
        for each in listed(job.restic.snapshots(job.series))
        if each.get("lacks") and not each["kept"] and int(each["id"], 16) < moment
        for name in each["copies"]
    ]
    if gone:
        job.restic.call("forget", *gone, "--prune")
