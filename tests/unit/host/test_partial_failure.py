"""A module that fails after it has started to apply changes reports `changed`."""

import contextlib
import getpass
import grp
import os
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.modules import citus_password
from local_host import ModuleFailed, run_module


@pytest.mark.parametrize(("failing", "changed"), [("read_role_login_state", False), ("apply_role_change", True)])
def test_failed_module_reports_changed_only_if_it_had_started_making_changes(monkeypatch, failing, changed):
    monkeypatch.setattr(
        citus_password.citus_sql, "connect_with_advisory_lock", lambda _module: contextlib.nullcontext()
    )
    monkeypatch.setattr(citus_password.citus_roles, "read_role_login_state", lambda *_args: {})
    monkeypatch.setattr(citus_password.citus_roles, failing, mock.Mock(side_effect=OSError("connection lost")))
    arguments = {"phase": "replace", "database": "chat", "roles": ["a", "b"], "role": "a", "password": "secret"}
    with pytest.raises(ModuleFailed, match="connection lost") as failure:
        run_module("citus_password", arguments)
    assert failure.value.result.get("changed", False) is changed


def test_failed_file_write_still_reports_the_files_written_before_it(tmp_path):
    file = {"owner": getpass.getuser(), "group": grp.getgrgid(os.getgid()).gr_name, "mode": "0600", "content": "x"}
    files = [{**file, "path": str(tmp_path / "a")}, {**file, "path": str(tmp_path / "a/b")}]
    with pytest.raises(ModuleFailed, match="FILE_WRITE_FAILED") as failure:
        run_module("managed_files", {"files": files})
    assert (tmp_path / "a").exists() and failure.value.result.get("changed")
