"""The real APT takes only Citus's packages from the vendor's repository."""

import os
import re
import subprocess

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.model import citus_package
from instances import ROOT

PIN = ROOT / "roles/citus/templates" / citus_package.PIN_TEMPLATE
# {host: the version of every package there}
VERSIONS = {citus_package.VENDOR_HOST: "99", "deb.example.org": "1"}


@pytest.mark.parametrize(
    ("name", "hosts", "candidate"),
    [
        ("postgresql-17-citus-13.2", [citus_package.VENDOR_HOST], "99"),
        ("postgresql-17", VERSIONS, "1"),
        ("openssh-server", VERSIONS, "1"),
        ("other", [citus_package.VENDOR_HOST], "(none)"),
    ],
)
def test_vendor_repository_supplies_only_citus(tmp_path, name, hosts, candidate):
    (tmp_path / "sources.list").write_text("".join(f"deb [trusted=yes] https://{host}/ ./\n" for host in hosts))
    for host in hosts:
        entry = f"Package: {name}\nVersion: {VERSIONS[host]}\nArchitecture: all\nFilename: a.deb\n"
        (tmp_path / f"{host}_._Packages").write_text(entry)
    (tmp_path / "apt.conf").write_text(
        f'Dir::Etc "{tmp_path}"; Dir::Cache "{tmp_path}"; Dir::State::lists "{tmp_path}"; '
        f'Dir::State::status "/dev/null"; Dir::Etc::preferences "{PIN}";'
    )
    environment = {**os.environ, "APT_CONFIG": str(tmp_path / "apt.conf"), "LC_ALL": "C"}
    policy = subprocess.check_output(["apt-cache", "policy", name], env=environment, text=True)
    assert re.findall(r"Candidate: (.*)", policy) == [candidate]
