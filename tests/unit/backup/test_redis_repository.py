"""Which host creates a deployment's repository, and how long the others wait."""

import time
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import repository
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Node
from fake_redis_job import Job
from messages import raises

NODES = [Node(name, f"192.0.2.{number}", 6379) for name, number in (("a", 1), ("b", 2), ("c", 1), ("d", 3))]


@pytest.fixture
def clock(monkeypatch):
    """Fake the clock so that only sleep() advances it. Return the list of sleep durations."""
    slept = []
    monkeypatch.setattr(time, "monotonic", lambda: sum(slept))
    monkeypatch.setattr(time, "sleep", slept.append)
    return slept


def wait_for_creation(path, host, appears=False):
    restic = types.SimpleNamespace(repository_exists=lambda _seconds: appears)
    return repository._wait_for_repository_creation(Job(nodes=NODES, host=host, repository=path, restic=restic))


@pytest.mark.parametrize(
    ("host", "waits"),
    [
        ("a", 0),
        ("b", 1),
        # On the first instance's machine, where jobs start sequentially and this one may be first.
        ("c", 0),
        ("d", 2),
    ],
)
def test_machines_create_a_backup_repository_on_a_shared_mount_at_staggered_times(host, waits, clock):
    """A directory on a separate file system may be a shared mount. /proc simulates one."""
    assert wait_for_creation("/proc/backup", host) is False
    assert sum(clock) == waits * repository.DELAY_PER_HOST_SECONDS
    assert wait_for_creation("/proc/backup", host, appears=True) is (waits > 0)


def test_repository_creation_on_the_root_file_system_is_not_delayed(clock):
    assert wait_for_creation("/usr/nonexistent/backup", "d") is False
    assert clock == []


def test_remote_backup_repository_is_created_by_one_machine_while_the_others_wait(clock):
    assert wait_for_creation("s3:example/cache", "a") is False
    assert clock == []
    with raises(BackupFailed, "BACKUP_REPOSITORY_NOT_INITIALIZED", "s3:example/cache", "a"):
        wait_for_creation("s3:example/cache", "d")
