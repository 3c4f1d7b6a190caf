"""Who makes the repository of a deployment, and who waits for it."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import repository
from messages import raises

NODES = [{"host": name, "address": f"192.0.2.{number}"} for name, number in (("a", 1), ("b", 2), ("c", 1), ("d", 3))]


@pytest.fixture
def clock(monkeypatch):
    """What was slept, in seconds, on a clock that only sleeping moves."""
    slept = []
    monkeypatch.setattr(repository.time, "monotonic", lambda: sum(slept))
    monkeypatch.setattr(repository.time, "sleep", slept.append)
    return slept


def made_by_another(path, host, appears=False):
    restic = types.SimpleNamespace(is_there=lambda _seconds: appears)
    return repository._made_by_another(types.SimpleNamespace(nodes=NODES, host=host, shown=path, restic=restic))


@pytest.mark.parametrize(
    ("host", "waits"),
    [
        ("a", 0),
        ("b", 1),
        # on the machine of the first: a run starts one of them at a time, and this may be the one
        ("c", 0),
        ("d", 2),
    ],
)
def test_who_waits_for_another_machine(host, waits, clock):
    """A folder on a file system of its own may be a mount of all; /proc stands for one."""
    assert made_by_another("/proc/backup", host) is False
    assert sum(clock) == waits * repository.EACH_SECONDS
    assert made_by_another("/proc/backup", host, appears=True) is (waits > 0)


def test_nobody_else_has_a_folder_on_the_file_system_of_the_root(clock):
    assert made_by_another("/usr/a/folder/that/is/not/there", "d") is False
    assert clock == []


def test_a_store_that_all_reach_is_for_the_first_machine(clock):
    assert made_by_another("s3:example/cache", "a") is False
    assert clock == []
    with raises(BackupFailed, "BACKUP_REPOSITORY_NOT_INITIALIZED", "s3:example/cache", "a"):
        made_by_another("s3:example/cache", "d")
