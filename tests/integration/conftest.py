"""Integration tests run the collection's Python code against real servers on loopback addresses.

The harness is in tests/support:

    local_host        simulated hosts, and running a module in the test process
    local_services    the replacement for systemd; start, stop, kill and freeze a process
    local_redis       plain servers, replicas, Sentinels and clusters
    local_deployment  Redis deployments configured by the collection's modules
    local_production  the same, with the production checklist turned on
    workload          the test data, and the comparison of content
    local_role        a role's variables and templates
"""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup import metrics
from ansible_collections.cistern.core.plugins.module_utils.host import sandbox
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors
from local_host import USER, LocalNetwork
from local_services import find_program
from machine_systemd import PROGRAMS, Barrier


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """With `-m smoke`, do not import the test files that have no such test. Each worker would import them all."""
    is_sampled = config.getoption("markexpr") == "smoke" and collection_path.match("test_*.py")
    return True if is_sampled and "mark.smoke" not in collection_path.read_text(encoding="utf-8") else None


def pytest_collection_modifyitems(config, items):
    """Deselect the tests that download a server, unless -m names their marker."""
    if "newest_server" not in config.getoption("markexpr"):
        config.hook.pytest_deselected(items=[item for item in items if item.get_closest_marker("newest_server")])
        items[:] = [item for item in items if not item.get_closest_marker("newest_server")]


@pytest.fixture(scope="session", autouse=True)
def hide_machine_systemd() -> Iterator[None]:
    """Only systemd-analyze is real. It evaluates schedules without a running systemd, and set-up unpacks a copy."""
    analyze = find_program("systemd-analyze")
    # Not below pytest's tmp_path, which other users cannot enter.
    with tempfile.TemporaryDirectory(prefix="cistern-test-") as name, pytest.MonkeyPatch.context() as patch:
        directory = Path(name)
        directory.chmod(0o755)
        (directory / "systemd-analyze").symlink_to(analyze)
        Barrier(directory, [each for each in PROGRAMS if each != "systemd-analyze"]).install(patch)
        patch.setattr(metrics, "CALENDAR", analyze)
        yield


@pytest.fixture(autouse=True)
def without_systemd(monkeypatch):
    """Start temporary servers as child processes of this user. The scenario redis_packages tests their sandbox."""
    monkeypatch.setattr(sandbox, "USES_SYSTEMD", False)
    monkeypatch.setattr(flavors, "USER", USER)


@pytest.fixture
def network():
    """A LocalNetwork for one test."""
    with LocalNetwork() as created:
        yield created


@pytest.fixture(scope="module")
def module_network():
    """A LocalNetwork shared by the tests of one file."""
    with LocalNetwork() as created:
        yield created
