"""The error for a server that fails to start includes the reason from its log."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding


def make_start_fail(monkeypatch, log, text):
    def do(operation, unit, **_options):
        log.open("a", encoding="utf-8").write(text)
        raise RuntimeError(Finding("UNIT_SYSTEMCTL_FAILED", f"systemctl {operation} {unit} failed"))

    monkeypatch.setattr(systemd, "run_systemctl", do)


def test_unit_start_error_includes_only_new_log_lines(monkeypatch, tmp_path):
    log = tmp_path / "server.log"
    log.write_text("an old complaint\n")
    make_start_fail(monkeypatch, log, "Can't chdir to '/srv/data': Permission denied\n")
    with pytest.raises(RuntimeError) as error:
        systemd.start_or_restart_unit("start", "a.service", str(log))
    assert error.value.args[0].text == "systemctl start a.service failed\nCan't chdir to '/srv/data': Permission denied"


def test_unit_start_error_masks_secrets_from_the_log(monkeypatch, tmp_path):
    log = tmp_path / "server.log"
    make_start_fail(monkeypatch, log, ">>> 'requirepass hunter2 more'\n")
    with pytest.raises(RuntimeError) as error:
        systemd.start_or_restart_unit("start", "a.service", str(log))
    assert "hunter2" not in str(error.value) and "requirepass" in str(error.value)


def test_unit_start_error_without_a_log_is_the_systemctl_error(monkeypatch, tmp_path):
    make_start_fail(monkeypatch, tmp_path / "elsewhere", "x\n")
    with pytest.raises(RuntimeError, match=" systemctl start a.service failed$"):
        systemd.start_or_restart_unit("start", "a.service")
