"""Detection of the installed flavor and of another flavor's data, and version pins for packages without an epoch."""

import functools
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.packages import Package
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import persistence
from ansible_collections.cistern.core.plugins.plugin_utils.redis import packages
from messages import Message

EMPTY_RDB = b"REDIS0010\xff" + bytes(8)
RDB_WITH_A_KEY = b"REDIS0010\xfe\x00\xfb\x01\x00\x00\x01a\x01b\xff" + bytes(8)


@pytest.fixture(autouse=True)
def use_temporary_config_directories(tmp_path, monkeypatch):
    monkeypatch.setattr(flavors.Flavor, "config_directory", property(lambda flavor: f"{tmp_path}/etc/{flavor.name}"))


@pytest.mark.parametrize(
    ("links", "expected"),
    [
        ({}, None),
        ({"redis-cli": "redis-check-rdb"}, None),
        ({"redis-sentinel": "redis-check-rdb"}, flavors.REDIS),
        ({"valkey-server": "valkey-check-rdb", "redis-cli": "redis-check-rdb"}, flavors.VALKEY),
        ({"valkey-server": "valkey-check-rdb", "redis-server": "valkey-check-rdb"}, flavors.VALKEY),
        ({"valkey-server": "valkey-check-rdb", "redis-server": "redis-check-rdb"}, flavors.REDIS),
    ],
)
def test_detects_the_flavor_of_the_installed_server_or_sentinel(links, expected, tmp_path):
    directory = tmp_path / "usr/bin"
    directory.mkdir(parents=True)
    for name, target in links.items():
        (directory / target).touch()
        (directory / name).symlink_to(target)
    assert flavors.find_installed_flavor(str(tmp_path)) == expected


@pytest.mark.parametrize(
    ("conf", "files", "reported"),
    [
        ("dir {}/valkey", {}, None),
        ("dir {}/valkey", {"redis/dump.rdb": RDB_WITH_A_KEY}, "redis"),
        ("dir {}/redis", {"valkey/dump.rdb": RDB_WITH_A_KEY}, "valkey"),
        ("dir {}/valkey", {"redis/appendonlydir/appendonly.aof.1.incr.aof": b"*1\r\n"}, "redis"),
        ("dir {}/valkey\ndbfilename a.rdb", {"redis/a.rdb": RDB_WITH_A_KEY}, "redis"),
        ("dir {}/valkey/feed", {"redis/feed/dump.rdb": RDB_WITH_A_KEY}, "redis/feed"),
        ("dir {}/valkey/feed", {"redis/dump.rdb": RDB_WITH_A_KEY}, None),
        ("dir {}/valkey", {"redis/dump.rdb": EMPTY_RDB}, None),
        ("dir {}/valkey", {"redis/dump.rdb": RDB_WITH_A_KEY, "valkey/dump.rdb": RDB_WITH_A_KEY}, None),
        ("dir {}/redis", {"redis/dump.rdb": RDB_WITH_A_KEY}, None),
        ("dir {}/valkey2", {"redis2/dump.rdb": RDB_WITH_A_KEY}, None),
    ],
)
def test_refuses_an_empty_start_if_another_flavor_has_left_data(conf, files, reported, tmp_path, monkeypatch):
    monkeypatch.setattr(flavors.Flavor, "data_directory", property(lambda flavor: f"{tmp_path}/{flavor.name}"))
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_bytes(content)
    expected = [Message("REDIS_FLAVOR_DATA_LEFT", f"{tmp_path}/{reported}")] if reported else []
    unit = "valkey-server.service" if "valkey" in conf else "redis-server.service"
    assert persistence.check_data_left_by_other_flavor(conf.format(tmp_path), unit) == expected


@pytest.mark.parametrize("name", ["redis-feed.conf", "redis-feed.conf.removed"])
def test_finds_the_data_directory_in_the_configuration_of_another_flavor(name, tmp_path):
    (tmp_path / "etc/redis").mkdir(parents=True)
    (tmp_path / "etc/redis" / name).write_text(f"dir {tmp_path}\ndbfilename old.rdb\n")
    (tmp_path / "old.rdb").write_bytes(RDB_WITH_A_KEY)
    check = functools.partial(persistence.check_data_left_by_other_flavor, f"dir {tmp_path}/new")
    assert check("valkey-server@feed.service") == [Message("REDIS_FLAVOR_DATA_LEFT", str(tmp_path))]
    assert check("valkey-server.service") == []


@pytest.mark.parametrize(
    ("owner", "content", "is_refused"),
    [("redis", RDB_WITH_A_KEY, True), ("redis", EMPTY_RDB, False), ("valkey", RDB_WITH_A_KEY, False)],
)
def test_refuses_a_custom_data_directory_of_another_flavor(owner, content, is_refused, tmp_path, monkeypatch):
    monkeypatch.setattr("pwd.getpwuid", lambda _uid: types.SimpleNamespace(pw_name=owner))
    monkeypatch.setattr("pwd.getpwnam", lambda _name: types.SimpleNamespace(pw_uid=0))
    (tmp_path / "dump.rdb").write_bytes(content)
    expected = [Message("REDIS_FLAVOR_DATA_LEFT", str(tmp_path))] if is_refused else []
    assert persistence.check_data_left_by_other_flavor(f"dir {tmp_path}", "valkey-server@feed.service") == expected


@pytest.mark.parametrize(("pinned", "missing"), [("8.1", []), ("8.1.1", []), ("8.1.10", ["valkey-server"])])
def test_compares_the_valkey_package_with_the_pinned_version(pinned, missing):
    installed = {"valkey-server": Package("8.1.1+dfsg1-3")}
    assert packages.list_packages_to_install(["valkey-server"], installed, pinned) == missing
