"""Creating and verifying backups of a Sentinel deployment."""

import contextlib
import re
import subprocess
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest
import redis
import workload
from messages import Message
from waiting import wait_for


def write_keys(primary, count):
    with primary.client() as client:
        client.flushall()
        # The repository cannot deduplicate new random values.
        expected = workload.write(client, count, prefix=uuid.uuid4().hex, value_bytes=250, functions=False)
    workload.wait_for_content(primary.deployment.instances, expected)


def count_full_syncs(instance):
    return instance.call("INFO", "stats")["sync_full"]


def list_known_replicas(cache):
    return [{replica["name"] for replica in each.client().sentinel_slaves("cache")} for each in cache.sentinels]


@contextlib.contextmanager
def stopped(*instances):
    with contextlib.ExitStack() as restarts:
        for instance in instances:
            instance.service.stop()
            restarts.callback(instance.service.start)
        yield


def flip_bit(path):
    data = bytearray(path.read_bytes())
    data[len(data) // 2] ^= 4
    path.chmod(0o600)
    path.write_bytes(data)


def test_backup_runs_on_first_replica_without_affecting_primary_or_sentinels(cache, jobs, primary, replicas):
    first = replicas[0].name
    write_keys(primary, 3000)
    known, syncs, snapshots = list_known_replicas(cache), count_full_syncs(primary), jobs[first].snapshots()
    results = {name: job.back_up() for name, job in jobs.items()}
    assert results.pop(first)["steps"] == [Message("BACKUP_CREATE", 3000, first, "replica")]
    assert [result["steps"] for result in results.values()] == [[Message("BACKUP_SKIPPED")]] * 2
    assert len(jobs[first].snapshots() - snapshots) == 1
    assert count_full_syncs(primary) == syncs
    assert primary.call("INFO", "replication")["connected_slaves"] == 2
    assert list_known_replicas(cache) == known
    assert not any(server.configure(check=True)["changed"] for server in cache.instances + cache.sentinels)
    assert jobs[first].leftovers() == []


def test_backup_runs_on_second_replica_when_first_is_down(jobs, primary, replicas):
    first, second = replicas
    write_keys(primary, 3000)
    with stopped(first):
        assert jobs[second.name].run("take")["text"] == Message("BACKUP_CREATE", 3000, second.name, "replica")
        assert not jobs[primary.name].run("take")["took"]


def test_backup_waits_while_another_job_uses_the_repository(jobs, primary, replicas, tmp_path):
    job = jobs[replicas[0].name]
    write_keys(primary, 100)
    restic, refused = tmp_path / "restic", tmp_path / "refused"
    restic.write_text(f'#!/bin/sh\n/usr/bin/restic "$@" || {{ code=$?; touch {refused}; exit $code; }}\n')
    restic.chmod(0o755)
    job.configure({"backup.restic.BINARY": str(restic)})
    # restic holds its lock until its input ends.
    other = ["restic", "--no-cache", "-r", job.repository, "-p", job.credentials / "repository.password"]
    other += ["backup", "--stdin"]
    try:
        with ThreadPoolExecutor() as pool:
            with subprocess.Popen(other, stdin=subprocess.PIPE) as process:
                wait_for(lambda: list(job.repository.glob("locks/*")))
                result = pool.submit(job.run, "take")
                wait_for(refused.exists, 120)
                process.communicate(b"data")
            assert result.result()["took"]
    finally:
        job.configure()
    assert job.leftovers() == []


def test_refuses_to_back_up_primary_under_sentinel(jobs, primary, replicas):
    job = jobs[primary.name]
    snapshots, syncs = job.snapshots(), count_full_syncs(primary)
    with stopped(*replicas):
        assert job.run("take", fails=True)["text"] == Message("BACKUP_NO_REPLICA_AVAILABLE", primary.name)
        assert count_full_syncs(primary) == syncs
    assert job.snapshots() == snapshots


def test_backup_acl_user_cannot_run_write_or_admin_commands(jobs, primary, replicas):
    forbidden = ("SET a 1", "DEL a", "CONFIG GET *", "FLUSHALL", "REPLICAOF NO ONE", "ACL LIST", "KEYS *", "SAVE")
    for instance in (primary, replicas[0]):
        password = (jobs[instance.name].credentials / "redis.password").read_text().strip()
        client = instance.client(username="cistern-backup", password=password)
        assert client.ping()
        for command in forbidden:
            with pytest.raises(redis.exceptions.NoPermissionError):
                client.execute_command(*command.split())


def test_backup_keeps_its_id_in_every_message_after_verifications(jobs, primary, replicas):
    job = jobs[replicas[0].name]
    write_keys(primary, 100)
    name = job.run("take")["snapshot"]["id"]
    for _ in range(2):
        assert job.run("verify")["text"] == Message("BACKUP_VERIFY", name)
    # The backups of earlier tests have more keys.
    steps = jobs[primary.name].restore(name, check=True, cistern_confirm="cache")["steps"]
    assert {*re.findall(r"backup ([0-9a-f]{8})\b", " ".join(steps))} == {name}


def test_backup_verification_detects_a_flipped_bit(jobs, primary, replicas):
    job = jobs[replicas[0].name]
    write_keys(primary, 1000)
    old_packs = set(job.repository.glob("data/*/*"))
    created = job.run("take")["snapshot"]
    result = job.run("verify")
    verified, metrics = result["snapshot"], job.metrics()
    samples = range(10, 201)
    assert result["text"] in [Message("BACKUP_VERIFY", created["id"], 1000, compared) for compared in samples]
    assert verified["original_id"] == created["id"]
    assert verified["verified"] > created["at"] == verified["at"] == metrics["timestamp_seconds"]
    assert (metrics["run_success"], metrics["verify_success"], metrics["keys"]) == (1, 1, 1000)
    assert int(metrics["verified_timestamp_seconds"]) == verified["verified"]

    pack = max(set(job.repository.glob("data/*/*")) - old_packs, key=lambda path: path.stat().st_size)
    flip_bit(pack)
    assert job.run("verify", fails=True)["text"] == Message("BACKUP_REPOSITORY_CORRUPT")
    assert job.metrics()["verify_success"] == 0

    flip_bit(pack)
    job.run("verify")
    assert job.metrics()["verify_success"] == 1
    assert job.leftovers() == []
