"""An interrupted run is detected on the host, and leaves nothing that affects other packages."""

import os
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import interruption


@pytest.mark.parametrize("open_channel", [os.pipe, os.openpty])
def test_run_has_ended_when_the_output_has_no_reader(monkeypatch, open_channel):
    reader, writer = open_channel()
    monkeypatch.setattr(interruption, "STDOUT", writer)
    interruption.require_active_run()
    os.close(reader)
    with pytest.raises(interruption.RunEnded):
        interruption.require_active_run()
    os.close(writer)


def test_no_task_installs_a_policy_rc_d():
    tasks = list(Path(__file__).parents[3].glob("roles/*/tasks/**/*.yml"))
    assert tasks and not [path for path in tasks if "policy_rc_d" in path.read_text(encoding="utf-8")]
