"""Detection of an installed server."""

import getpass

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors


@pytest.mark.parametrize(("user", "version"), [(getpass.getuser(), "7.0.15"), ("nobody-has-this-name", "")])
def test_package_that_dpkg_has_only_unpacked_does_not_count_as_installed(user, version, tmp_path, monkeypatch):
    binary = tmp_path / "redis-server"
    binary.write_text("#!/bin/sh\necho Redis server v=7.0.15 sha=0\n", encoding="utf-8")
    binary.chmod(0o755)
    monkeypatch.setattr(flavors, "BINARY", str(binary))
    monkeypatch.setattr(flavors, "USER", user)
    assert flavors.read_installed_version() == version
