"""The order of a major upgrade's steps, its estimates, and the operator's files that it keeps."""

import dataclasses
import os
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade import checks, operator_files, plan, steps
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade.observe import UpgradeState
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade.spec import Journal, UpgradeSpec
from citus_servers import build_spec

PATRONI = {"unit": "u", "config": "/c", "scope": "chat", "group": 0, "port": 8008, "hosts": []}
SETTINGS = {"ttl": 20, "loop_wait": 2, "retry_timeout": 5, "synchronous_mode": True, "postgresql": {"parameters": {}}}


@pytest.mark.parametrize("uses_links", [False, True])
def test_standby_is_copied_while_its_primary_resumes_archiving(uses_links):
    primary = Journal("active", "15", "17", "/data", is_primary=True, uses_links=uses_links)
    standby = dataclasses.replace(primary, is_primary=False)
    assert [*map(type, plan.plan_phase("follow_up", primary, True))] == [steps.UpgradeStanza]
    expected = [steps.DeleteOld] * uses_links + [steps.CopyStandby]
    assert [*map(type, plan.plan_phase("follow_up", standby, True))] == expected


@pytest.mark.parametrize(
    ("members", "is_strict", "seconds"), [("a", False, None), ("ab", False, 125), ("abc", True, 225)]
)
def test_estimate_includes_the_time_without_failover(members, is_strict, seconds):
    settings = {**SETTINGS, "synchronous_mode_strict": is_strict}
    patroni = {**PATRONI, "settings": settings, "members": [*members], "is_primary": True, "is_moving_shards": False}
    spec = UpgradeSpec("rehearse", build_spec(patroni=patroni), "13.2", [], "/state", link=True)
    state = UpgradeState(is_primary=True, data_bytes=100 * checks.COPY_BYTES_PER_SECOND, free_bytes=0)
    text = {each.code: each.text for each in checks.describe_outlook(spec, state, 1)}.get("CITUS_UPGRADE_NO_FAILOVER")
    if seconds is None:
        assert text is None
    else:
        assert f"{seconds} s" in text and ("synchronous_mode_strict" in text) == is_strict


def test_copies_the_files_of_the_operator_and_no_generated_ones(tmp_path):
    old, new = tmp_path / "15", tmp_path / "17"
    own = ["conf.d/90-site.conf", "conf.d/more/tuning.conf", "environment", "root.crl"]
    generated = ["postgresql.conf.upgraded", "pg_hba.conf", "conf.d/50-cistern.conf", "conf.d/50-cistern.conf.previous"]
    for name in (*own, *generated):
        (old / name).parent.mkdir(parents=True, exist_ok=True)
        (old / name).write_text(name)
    (old / "conf.d/91-link.conf").symlink_to("../root.crl")
    with mock.patch.object(operator_files, "SUPERUSER", None):
        operator_files.copy(str(old), str(new), build_spec())
    found = {os.path.relpath(path, new): path.read_text() for path in new.rglob("*") if path.is_file()}
    assert found == {**{name: name for name in own}, "conf.d/91-link.conf": "root.crl"}


def test_copies_the_drop_ins_of_the_operator_unless_they_need_changes(tmp_path):
    node = build_spec(version="17", cluster="citus")
    old, new = (tmp_path / f"patroni@{version}-citus.service.d" for version in (15, 17))
    old.mkdir()
    (old / "cistern.conf").write_text("ExecStart=/etc/patroni/15-citus.bin/patroni")
    (old / "memory.conf").write_text("# For 15-citus\nMemoryMax=15G")
    (old / "mount.conf").write_text("RequiresMountsFor=/var/lib/postgresql/15/citus")
    with mock.patch.object(operator_files.sandbox, "UNIT_DIR", str(tmp_path)):
        assert operator_files.find_outdated_drop_ins("15", node) == {f"{old}/mount.conf": f"{new}/mount.conf"}
        new.mkdir()
        (new / "mount.conf").write_text("adapted")
        assert operator_files.find_outdated_drop_ins("15", node) == {}
        operator_files.copy_drop_ins("15", node)
    found = {path.name: path.read_text() for path in new.iterdir()}
    assert found == {"memory.conf": (old / "memory.conf").read_text(), "mount.conf": "adapted"}
