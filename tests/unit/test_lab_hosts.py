"""Removal of lab hosts when podman fails."""

import runpy
from pathlib import Path

import pytest

SCRIPT = Path(__file__).resolve().parents[2] / "lab/hosts.py"


def load_script(tmp_path, failures):
    """Return the names in lab/hosts.py, using a podman that fails `failures` times and then creates `removed`."""
    (tmp_path / "hosts.py").write_text(SCRIPT.read_text())
    (tmp_path / "podman").write_text(
        f'#!/bin/sh\ncd {tmp_path}\necho >> calls\n[ "$(wc -l < calls)" -gt {failures} ] && touch removed\n'
    )
    (tmp_path / "podman").chmod(0o755)
    return runpy.run_path(str(tmp_path / "hosts.py"))


def test_retries_the_removal_of_a_container_that_exits_slowly(tmp_path):
    load_script(tmp_path, failures=2)["remove_containers"]("host1")
    assert (tmp_path / "removed").exists()


def test_reports_a_container_that_cannot_be_removed(tmp_path):
    script = load_script(tmp_path, failures=100)
    with pytest.raises(script["LabError"]):
        script["remove_containers"]("host1")


def test_inventory_is_relative_to_the_current_directory(tmp_path, monkeypatch):
    main = load_script(tmp_path, failures=0)["main"]
    shown = []
    main.__globals__["show_hosts"] = lambda path: shown.append(path.absolute())
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("sys.argv", ["hosts.py", "show", "-i", "lab.yml"])
    main()
    assert shown == [tmp_path / "lab.yml"]
