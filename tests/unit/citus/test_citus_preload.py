"""A new cluster preloads pg_stat_statements, and the default changes nothing in a cluster that is in use."""

from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server import spec
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import add_settings
from citus_servers import build_spec

SETTING, TRACK = "shared_preload_libraries", "pg_stat_statements.track_utility"
BOTH = "citus, pg_stat_statements"
OLD, NEW = f"{SETTING} = citus\n", f"{TRACK} = off\n{SETTING} = '{BOTH}'\n"


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(spec, "CONFIG_ROOT", str(tmp_path))
    return tmp_path


def install(root: Path, text: str, version: str = "15") -> None:
    path = root / version / "citus/conf.d/50-cistern.conf"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def compute(root: Path, **options: object) -> tuple[object, object]:
    """Return the two settings, and check that the next run would write the same file."""
    conf = {"path": f"{root}/15/citus/conf.d/50-cistern.conf", "content": "# header\n"}
    request = build_spec(conf=conf, data_dir=f"{root}/data", **options)
    desired = add_settings(request, 1024, 2, None)
    install(root, desired.conf.content)
    assert add_settings(request, 1024, 2, None).conf == desired.conf
    return desired.settings[SETTING], desired.settings.get(TRACK)


@pytest.mark.parametrize(
    ("installed", "peers", "declared", "expected"),
    [
        pytest.param("", None, None, (BOTH, False), id="new cluster"),
        pytest.param("", False, None, ("citus", None), id="new node of an old cluster"),
        pytest.param("", True, None, (BOTH, False), id="new node of a new cluster"),
        pytest.param(OLD, None, None, ("citus", None), id="old cluster"),
        pytest.param(OLD, True, None, ("citus", None), id="old node with other peers"),
        pytest.param(NEW, False, None, (BOTH, False), id="new cluster in use"),
        pytest.param(OLD, False, BOTH, (BOTH, False), id="switched on"),
        pytest.param(NEW, True, "citus", ("citus", None), id="switched off"),
        pytest.param("", None, "citus, pg_cron", ("citus, pg_cron", None), id="own list"),
        pytest.param(f"{SETTING} = '{BOTH}'\n", True, BOTH, (BOTH, None), id="old cluster that had it"),
    ],
)
def test_default_follows_the_inventory_then_the_node_then_its_peers(
    root: Path, installed: str, peers: bool | None, declared: str | None, expected: tuple[str, bool | None]
) -> None:
    if installed:
        install(root, installed)
    layers = [{SETTING: declared}] if declared else []
    assert compute(root, peers_preload_statistics=peers, layers=layers) == expected


@pytest.mark.parametrize(("installed", "expected"), [(OLD, ("citus", None)), (NEW, (BOTH, False))])
def test_major_upgrade_keeps_the_choice(root: Path, installed: str, expected: tuple[str, bool | None]) -> None:
    install(root, installed, "14")
    assert compute(root) == expected


def test_existing_data_without_a_settings_file_is_not_a_new_cluster(root: Path) -> None:
    (root / "data/base/16384").mkdir(parents=True)
    assert compute(root) == ("citus", None)


def compute_twice(root: Path, **options: object) -> dict[str, object]:
    """Return the settings, and check that an inspection, which knows no peers, finds the same file."""
    known = {"conf": {"path": f"{root}/15/citus/conf.d/50-cistern.conf", "content": ""}, "data_dir": f"{root}/data"}
    request = build_spec(**known, **options)
    desired = add_settings(request, 1024, 2, None)
    install(root, desired.conf.content)
    assert add_settings(replace(request, peers_time_zone=None), 1024, 2, None).conf == desired.conf
    return desired.settings


@pytest.mark.parametrize(
    ("installed", "peers", "expected"),
    [("", None, "UTC"), ("", "Asia/Tokyo", "Asia/Tokyo"), ("", "", None), (OLD, "UTC", None)],
)
def test_only_a_new_node_gets_a_time_zone(root: Path, installed: str, peers: str | None, expected: str | None) -> None:
    if installed:
        install(root, installed)
    assert compute_twice(root, peers_time_zone=peers).get("timezone") == expected
