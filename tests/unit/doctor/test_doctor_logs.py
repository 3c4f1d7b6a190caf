"""Excerpts of a journal show the events, although Patroni logs a line in every cycle."""

import os
import subprocess

import pytest
from ansible_collections.cistern.core.plugins.module_utils.doctor import service
from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from doctor_evidence import evaluate_changes, make_healthy_citus_groups

EVENT = "2027-01-04 10:00:00.000 UTC [7] LOG:  archive command failed with exit code 103"
# From patroni/ha.py.
IDLE = [
    "2027-01-04 10:00:01,000 INFO: no action. I am (db4), the leader with the lock",
    "2027-01-04 10:00:02,000 INFO: Lock owner: db3; I am db4",
    "2027-01-04 10:00:02,001 INFO: no action. I am (db4), a secondary, and following a leader (db3)",
]


@pytest.fixture(autouse=True)
def journal(tmp_path, monkeypatch):
    (tmp_path / "journal").write_text("\n".join([EVENT, *IDLE * 100, ""]))
    lines = "$(echo \"$*\" | sed -E 's/.*--lines.([0-9]+).*/\\1/')"
    (tmp_path / "journalctl").write_text(f"#!/bin/sh\ntail -n {lines} {tmp_path}/journal\n")
    (tmp_path / "systemctl").write_text("#!/bin/sh\n")
    for name in ("journalctl", "systemctl"):
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")


def test_excerpts_omit_idle_lines(monkeypatch):
    monkeypatch.setattr(systemd, "read_unit_state", lambda _unit: systemd.UnitState(active="failed"))
    assert service.collect_unit_state_and_logs("patroni@17-citus.service").journal == [EVENT]
    assert systemd.read_journal_tail("patroni@17-citus.service") == EVENT


def test_suggested_log_command_omits_idle_lines():
    have = {"db4": {"citus": {"member": {"group": None, "api_error": "timed out"}}}}
    [finding], _evidence = evaluate_changes({"have": have}, make_healthy_citus_groups)
    assert subprocess.check_output(["bash", "-c", finding.remedy], text=True) == f"{EVENT}\n"
