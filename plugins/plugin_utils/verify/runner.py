"""Run the testinfra checks of one host with pytest, in the Ansible worker that is connected to the host."""

from __future__ import annotations

import contextlib
import io
import os
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from importlib.util import find_spec

from ansible.errors import AnsibleError

from ...module_utils.host.findings import Finding
from ..common import role_files
from .target import Target

CHECKS = role_files.ROLES / "verify/checks"


@dataclass
class Session:
    """The input and the outcome of the checks. Their conftest.py finds it among pytest's plugins, by `__name__`."""

    __name__ = "cistern"

    target: Target
    # Runs (a shell command, its standard input) as root on the host, and returns (exit code, stdout, stderr).
    execute: Callable[[str, bytes], tuple[int, str, str]]
    # The names of the checks.
    passed: list[str] = field(default_factory=list)
    failed: list[str] = field(default_factory=list)

    # pytest keeps its plugins in sets.
    __hash__ = object.__hash__


def require_testinfra() -> None:
    """Raise AnsibleError unless Ansible's Python has pytest and testinfra."""
    if not (find_spec("pytest") and find_spec("testinfra")):
        remedy = f"Install it with: {sys.executable} -m pip install pytest-testinfra"
        raise AnsibleError(str(Finding("VERIFY_TESTINFRA_MISSING", "The controller lacks pytest-testinfra", remedy)))


def run_checks(session: Session, options: Sequence[str]) -> tuple[int, str]:
    """Run pytest with further `options`, and return its exit code and output. Writes nothing into the collection."""
    import pytest  # Only this role needs it.

    # The pytest settings and plugins of the operator's project are meant for other tests.
    for name in ("PYTEST_ADDOPTS", "PYTEST_PLUGINS"):
        os.environ.pop(name, None)
    os.environ["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    sys.dont_write_bytecode = True
    output = io.StringIO()
    with contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
        code = pytest.main([str(CHECKS), "-c", str(CHECKS / "pytest.ini"), *options], plugins=[session])
    return int(code), output.getvalue()
