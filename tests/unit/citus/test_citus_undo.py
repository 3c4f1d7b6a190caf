"""The directories of a major upgrade that is being undone."""

from pathlib import Path
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server import spec as server_spec
from ansible_collections.cistern.core.plugins.module_utils.citus.server.identity import InstalledCluster
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade import node, undo
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade.spec import UpgradeSpec
from citus_servers import build_spec
from messages import extract_codes

SETTINGS = {
    "ttl": 20,
    "loop_wait": 2,
    "retry_timeout": 5,
    "synchronous_mode": True,
    "synchronous_mode_strict": False,
    "postgresql": {"parameters": {}},
}
SERVICE = {"unit": "u", "config": "/c", "scope": "chat", "group": 0, "port": 8008, "hosts": [], "settings": SETTINGS}
PATRONI = {**SERVICE, "members": ["a", "b"], "is_primary": False, "is_moving_shards": False}
USABLE = ["PG_VERSION", "global/pg_control"]


@pytest.fixture
def prepare(tmp_path, monkeypatch):
    def create(files, directories=("15", "15", "17"), **options):
        wanted, kept, newer = (tmp_path / each for each in directories)
        config = tmp_path / "etc/15/citus/postgresql.conf.upgraded"
        for path, text in [(config, ""), (newer / "PG_VERSION", "17"), *((kept / name, "15") for name in files)]:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        monkeypatch.setattr(server_spec, "CONFIG_ROOT", str(tmp_path / "etc"))
        monkeypatch.setattr(
            node, "list_installed_clusters", lambda: [InstalledCluster("17", "citus", 1, str(newer), "")]
        )
        monkeypatch.setattr(node, "add_settings", lambda spec, *_args: spec)
        server = build_spec(host="a", version="15", cluster="citus", data_dir=str(wanted), **options)
        return node.find_upgrade(UpgradeSpec("rehearse", server, "13.6", [], "/state", undo=True))

    return create


@pytest.mark.parametrize(
    ("files", "options", "is_primary", "is_refused"),
    [
        (USABLE, {}, True, False),
        ([], {}, False, True),
        (["PG_VERSION", "global/pg_control.old"], {}, True, True),
        ([], {"patroni": PATRONI}, False, False),
        ([], {"patroni": PATRONI, "confirm": ["b"]}, False, True),
        ([*USABLE, "standby.signal"], {"patroni": PATRONI}, False, False),
        ([*USABLE, "standby.signal"], {"patroni": PATRONI, "confirm": ["b"]}, True, False),
    ],
    ids=["kept", "deleted", "hard links", "new standby", "last member is empty", "standby", "primary is lost"],
)
def test_kept_data_decides_the_role_and_the_refusal(prepare, files, options, is_primary, is_refused):
    target = prepare(files, **options)
    assert target.journal.is_undo and target.journal.is_primary == is_primary
    assert extract_codes([*undo.find_problems(target, check_mode=True)]) == ["CITUS_UNDO_UNSAFE"] * is_refused


@pytest.mark.parametrize("directories", [("15", "15", "17"), ("data", "data.postgresql-15", "data")])
def test_swap_deletes_nothing_and_can_be_repeated(prepare, tmp_path, directories):
    target = prepare(USABLE, directories)
    with mock.patch.object(undo.systemd, "run_systemctl"):
        undo.swap_versions(target)
        undo.swap_versions(target)
    assert Path(target.spec.node.data_dir, "PG_VERSION").read_text() == "15"
    assert [path.read_text() for path in tmp_path.glob(f"{directories[2]}.undone-*/PG_VERSION")] == ["17"]
    assert (tmp_path / "etc/15/citus/postgresql.conf").exists()
