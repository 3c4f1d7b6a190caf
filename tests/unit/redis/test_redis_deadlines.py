"""Waits for systemd and for replication end with an error instead of hanging."""

import os
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import apply, observe, steps
from messages import raises

UNIT, PID = "redis-server.service", 4321


@pytest.fixture
def stuck_unit(tmp_path, monkeypatch):
    """A systemctl whose restart hangs while the unit's main process is PID."""
    program = tmp_path / "systemctl"
    program.write_text(
        f"#!/bin/sh\n[ $1 = restart ] && exec sleep 60\necho ActiveState=deactivating\necho MainPID={PID}\n"
    )
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)


def test_restart_timeout_applies_only_to_the_shutdown_of_the_old_redis_process(stuck_unit):
    with raises(systemd.Timeout, "REDIS_SHUTDOWN_TIMEOUT", UNIT, PID):
        steps._restart_unit(UNIT, PID, "", 0.1)
    steps._restart_unit(UNIT, PID - 1, "", 0.1)


def test_unit_stuck_in_shutdown_times_out_instead_of_counting_as_stopped(stuck_unit, monkeypatch):
    monkeypatch.setattr(observe, "SHUTDOWN_WAIT_SECONDS", 0)
    with raises(Refused, "REDIS_SHUTDOWN_TIMEOUT", UNIT, PID):
        observe._read_unit_state_after_shutdown(UNIT)


def test_replica_synchronization_that_never_finishes_times_out(monkeypatch):
    state = apply.topology.NodeState(role="replica", upstream="10.0.0.1 6379", is_syncing=True)
    monkeypatch.setattr(apply.topology, "parse_node_state", lambda _info: state)
    monkeypatch.setattr(apply, "FULL_SYNC_TIMEOUT_SECONDS", 0)
    with raises(TimeoutError, "REDIS_SYNC_TIMEOUT", state.upstream):
        apply.wait_for_replica_link(mock.Mock())
