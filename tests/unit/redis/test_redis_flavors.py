"""Detection of the installed flavor, and version pins for packages without an epoch."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors
from ansible_collections.cistern.core.plugins.plugin_utils.redis import packages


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


@pytest.mark.parametrize(("pinned", "missing"), [("8.1", []), ("8.1.1", []), ("8.1.10", ["valkey-server"])])
def test_compares_the_valkey_package_with_the_pinned_version(pinned, missing):
    installed = {"valkey-server": {"version": "8.1.1+dfsg1-3", "hold": False}}
    assert packages.list_packages_to_install(["valkey-server"], installed, pinned) == missing
