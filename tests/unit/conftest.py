import gc
import os
import pwd
from collections.abc import Iterator
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors
from ansible_collections.cistern.core.plugins.plugin_utils.redis import addresses
from machine_systemd import Barrier


@pytest.fixture(scope="session", autouse=True)
def systemd_barrier(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Barrier]:
    barrier = Barrier(tmp_path_factory.mktemp("systemd"))
    with pytest.MonkeyPatch.context() as patch:
        barrier.install(patch)
        yield barrier


@pytest.fixture(autouse=True)
def forbid_machine_systemd(systemd_barrier: Barrier) -> Iterator[None]:
    """Fail a test that tries to reach this machine's systemd, even if the code under test ignores the error."""
    yield
    if attempts := systemd_barrier.pop_attempts():
        pytest.fail(f"The test tried to use this machine's systemd. Replace it with a fake: {attempts}", pytrace=False)


@pytest.fixture
def stopped_systemd(systemd_barrier: Barrier) -> Iterator[None]:
    """For code that inspects a whole host: accept the barrier as a fake systemd that is stopped and has no files."""
    yield
    systemd_barrier.pop_attempts()


@pytest.fixture(scope="session", autouse=True)
def run_redis_as_current_user() -> Iterator[None]:
    """Root reads Redis's files as the service user, who may exist on this machine and cannot enter `tmp_path`."""
    with mock.patch.object(flavors, "USER", pwd.getpwuid(os.getuid()).pw_name):
        yield


@pytest.fixture(autouse=True)
def dns(monkeypatch):
    """Keep the host names of test inventories away from this machine's resolver."""
    monkeypatch.setattr(addresses, "resolve_name", lambda name, results: [])
    monkeypatch.setattr(addresses, "query_addresses", lambda names: {name: [] for name in names})


def pytest_configure():
    """Collect garbage less often: syntax trees have many objects, and little garbage."""
    gc.set_threshold(100_000)


def pytest_collection_finish():
    """Keep the garbage collector from scanning the 11,000 collected tests again and again."""
    gc.freeze()
