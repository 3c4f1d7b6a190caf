"""Hooks for all test tiers."""

import os
from collections.abc import Iterator
from pathlib import Path

import citus_packages
import pytest

# Modules that run on this machine act on the files of the current user. Test hosts do not inherit the variable.
os.environ["CISTERN_TEST_WITHOUT_ROOT"] = "1"


@pytest.fixture(scope="session", autouse=True)
def use_default_umask() -> Iterator[None]:
    """The files of simulated hosts get the modes that they have on a real host, where other users read them."""
    previous = os.umask(0o022)
    yield
    os.umask(previous)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    if item.get_closest_marker("root") and os.geteuid() != 0:
        pytest.skip("requires root")
    if item.get_closest_marker("real_citus"):
        inventory = item.config.getoption("ansible_inventory", None)
        target = citus_packages.read_inventory_target(Path(inventory)) if inventory else None
        if not citus_packages.get_source(target).is_real:
            pytest.skip("requires real Citus, because the mock keeps all rows on the coordinator")


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Append the seconds, outcome and skip reason of each phase of a test to the file that tests/run names."""
    path = os.environ.get("CISTERN_TEST_DURATIONS")
    is_notable = report.when == "call" or not report.passed or report.duration >= 0.1
    # The main process also receives the reports of the workers.
    if path and is_notable and "PYTEST_XDIST_WORKER" not in os.environ:
        with open(path, "a", encoding="utf-8") as file:
            reason = report.longrepr[2].removeprefix("Skipped: ") if isinstance(report.longrepr, tuple) else ""
            fields = (f"{report.duration:.2f}", report.when, report.outcome, report.nodeid, " ".join(reason.split()))
            print(*fields, sep="\t", file=file)
        # pytest prints tracebacks only at its end.
        if report.failed:
            with open(os.environ.get("CISTERN_TEST_FAILURES", os.devnull), "a", encoding="utf-8") as file:
                print(f"FAILED {report.nodeid}\n{report.longreprtext}\n", file=file)
