"""The versions that the real APT selects with Cistern's preferences."""

import os
import re
import subprocess

import local_role
import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus_package import PIN_TEMPLATE, VENDOR_HOST

TEMPLATES = {"citus": PIN_TEMPLATE, "redis": "etc/apt/preferences.d/redis.pref.j2"}
VARIABLES = {"postgresql_package_source": "pgdg", "redis_flavor": "redis", "redis_version": ""}
# {host: (Origin, the version of every package there)}
REPOSITORIES = {
    VENDOR_HOST: ("citus", "99"),
    "archive": ("Ubuntu", "1"),
    "apps": ("UbuntuESMApps", "1+esm1"),
    "infra": ("UbuntuESM", "1+esm2"),
    "vendor": ("vendor", "8"),
}
UBUNTU_PRO = ["archive", "apps", "infra"]


@pytest.mark.parametrize(
    ("role", "variables", "name", "hosts", "candidate"),
    [
        ("citus", {}, "postgresql-17-citus-13.2", [VENDOR_HOST], "99"),
        ("citus", {}, "postgresql-17", [VENDOR_HOST, "archive"], "1"),
        ("citus", {}, "openssh-server", [VENDOR_HOST, "archive"], "1"),
        ("citus", {}, "other", [VENDOR_HOST], "(none)"),
        *[("citus", {}, name, [*UBUNTU_PRO, "vendor"], "8") for name in ("patroni", "libpq5", "postgresql-common")],
        ("citus", {"postgresql_package_source": "distribution"}, "patroni", [*UBUNTU_PRO, "vendor"], "1+esm2"),
        ("citus", {}, "openssh-server", [*UBUNTU_PRO, "vendor"], "1+esm2"),
        ("redis", {}, "redis-server", [*UBUNTU_PRO, "vendor"], "8"),
        ("redis", {}, "redis-tools", UBUNTU_PRO, "1+esm2"),
        ("redis", {"redis_version": "8"}, "redis-server", [*UBUNTU_PRO, "vendor"], "8"),
    ],
)
def test_package_comes_from_the_selected_repository(tmp_path, role, variables, name, hosts, candidate):
    (tmp_path / "sources.list").write_text("".join(f"deb [trusted=yes] https://{host}/ ./\n" for host in hosts))
    for host in hosts:
        origin, version = REPOSITORIES[host]
        entry = f"Package: {name}\nVersion: {version}\nArchitecture: all\nFilename: a.deb\n"
        (tmp_path / f"{host}_._Packages").write_text(entry)
        (tmp_path / f"{host}_._Release").write_text(f"Origin: {origin}\n")
    preferences = tmp_path / "preferences.d"
    preferences.mkdir()
    for origin in ("UbuntuESM", "UbuntuESMApps"):
        (preferences / origin).write_text(f"Package: *\nPin: release o={origin}\nPin-Priority: 510\n")
    file = local_role.render_file(role, VARIABLES | variables, {"template": TEMPLATES[role]})
    (preferences / "cistern.pref").write_text(file["content"])
    (tmp_path / "apt.conf").write_text(
        f'Dir::Etc "{tmp_path}"; Dir::Cache "{tmp_path}"; Dir::State::lists "{tmp_path}"; '
        'Dir::State::status "/dev/null";'
    )
    environment = {**os.environ, "APT_CONFIG": str(tmp_path / "apt.conf"), "LC_ALL": "C"}
    policy = subprocess.check_output(["apt-cache", "policy", name], env=environment, text=True)
    assert re.findall(r"Candidate: (.*)", policy) == [candidate]
