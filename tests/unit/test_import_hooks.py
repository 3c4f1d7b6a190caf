"""How often Python compiles the collection's libraries, on a host and on the controller."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

PLUGINS = Path(__file__).resolve().parents[2] / "plugins"
PACKAGE = "ansible_collections.cistern.core.plugins"
REPORT_COMPILATIONS = """
import os, sys
sys.addaudithook(lambda event, args: event == "compile" and str(args[1]).endswith("sample.py") and print("compiled"))
"""
ON_CONTROLLER = f"""
from ansible.utils.collection_loader._collection_finder import _AnsibleCollectionFinder
_AnsibleCollectionFinder([os.getcwd()], scan_sys_paths=False)._install()
import {PACKAGE}.plugin_utils, {PACKAGE}.module_utils.host.sample
"""


@pytest.fixture
def sample(tmp_path: Path) -> Path:
    """A library in a collection that has only the import hooks."""
    plugins = tmp_path.joinpath(*PACKAGE.split("."))
    for package in ("plugin_utils", "module_utils/host"):
        (plugins / package).mkdir(parents=True)
        shutil.copy(PLUGINS / package / "__init__.py", plugins / package)
    path = plugins / "module_utils/host/sample.py"
    path.write_text("print(__file__)")
    return path


def run_python(directory: Path, program: str) -> list[str]:
    command = [sys.executable, "-I", "-c", REPORT_COMPILATIONS + program]
    return subprocess.check_output(command, cwd=directory, text=True).splitlines()


def test_host_compiles_a_file_once_and_stores_nothing(sample, tmp_path):
    archive = shutil.make_archive(tmp_path / "payload", "zip", sample.parents[1])
    before = set(tmp_path.rglob("*"))
    printed = run_python(tmp_path, f"sys.path.insert(0, {archive!r}); import host.sample")
    assert printed == ["compiled", os.path.join(archive, "host/sample.py")]
    assert set(tmp_path.rglob("*")) == before


def test_controller_compiles_a_file_again_only_after_it_has_changed(sample, tmp_path):
    assert run_python(tmp_path, ON_CONTROLLER).count("compiled") == 1
    assert run_python(tmp_path, ON_CONTROLLER).count("compiled") == 0
    sample.write_text("print('upgraded')")
    assert run_python(tmp_path, ON_CONTROLLER) == ["compiled", "upgraded"]


def test_controller_imports_a_file_whose_bytecode_it_cannot_store(sample, tmp_path):
    sample.with_name("__pycache__").touch()
    sample.write_text("print('imported')")
    assert run_python(tmp_path, ON_CONTROLLER) == ["compiled", "imported"]
