"""The proof that new packages can update the extensions, with real APT and packages that have Citus's file names."""

import hashlib
import itertools
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import update_paths
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection
from ansible_collections.cistern.core.plugins.module_utils.host import repositories
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from messages import raises

pytestmark = pytest.mark.skipif(not shutil.which("apt-get"), reason="needs APT")

# {series: chains of scripts}. Only one script leads to the next major version, and 15.0 has downgrade scripts.
CHAINS = {
    "13.6": ["13.2 13.6"],
    "14.4": ["13.2 13.6", "13.2 14.0 14.4"],
    "15.0": ["13.6 13.2 14.0 15.0", "14.4 14.0"],
    "16.0": ["15.0 16.0"],
}


def publish(root, series):
    """Return APT's options for a repository with these series."""
    index = ""
    for each in series:
        files = root / each / "usr/share/postgresql/17/extension"
        files.mkdir(parents=True)
        (files / "citus.control").write_text(f"# default_version = '1'\ndefault_version = '{each}-1'\n")
        for old, new in (pair for chain in CHAINS[each] for pair in itertools.pairwise(chain.split())):
            (files / f"citus--{old}-1--{new}-1.sql").touch()
        control = f"Package: postgresql-17-citus-{each}\nVersion: {each}.0.citus-1\nArchitecture: all\n"
        (root / each / "DEBIAN").mkdir(0o755)
        (root / each / "DEBIAN/control").write_text(f"{control}Maintainer: a\nDescription: b\n")
        subprocess.run(["dpkg-deb", "--build", root / each], check=True, capture_output=True)
        data = (root / f"{each}.deb").read_bytes()
        index += f"{control}Filename: {each}.deb\nSize: {len(data)}\nSHA256: {hashlib.sha256(data).hexdigest()}\n\n"
    (root / "Packages").write_text(index)
    (root / "sources.list").write_text(f"deb [trusted=yes] copy:{root} ./\n")
    (root / "lists/partial").mkdir(parents=True)
    settings = [f"Dir::Etc::sourcelist={root}/sources.list", "Dir::Etc::sourceparts=-", "Dir::State::status=/dev/null"]
    settings += [f"Dir::State::lists={root}/lists", f"Dir::Cache={root}", "APT::Sandbox::User=root"]
    options = [f"-o{each}" for each in settings]
    subprocess.run(["apt-get", *options, "update"], check=True, capture_output=True)
    return options


@pytest.mark.parametrize(
    ("installed", "wanted", "offered", "suggested"),
    [
        ("13.2", "14.4", CHAINS, None),
        ("13.6", "13.6", CHAINS, None),
        ("13.6", "15.0", CHAINS, None),
        ("13.6", "14.4", CHAINS, "15.0"),
        ("13.6", "16.0", CHAINS, "15.0"),
        ("13.6", "14.4", ["13.6", "14.4"], "13.6"),
    ],
)
def test_refusal_names_a_series_that_works(monkeypatch, tmp_path, installed, wanted, offered, suggested):
    options = publish(tmp_path, offered)
    monkeypatch.setattr(repositories, "download_lists", lambda *_args: (options, []))
    monkeypatch.setattr(update_paths, "list_extensions", lambda _where: {("citus", f"{installed}-1"), ("other", "1")})
    query = repositories.Query([], [repositories.WantedPackage(f"postgresql-17-citus-{wanted}", "")], "")
    request = update_paths.Request(Connection("chat", 5432), "17", query)
    if not suggested:
        update_paths.prove(request)
        return
    with raises(Refused, "CITUS_UPGRADE_NO_UPDATE_PATH", f"{installed}-1", f"citus_version: '{suggested}'"):
        update_paths.prove(request)


def test_failed_download_is_no_proof(tmp_path):
    options = publish(tmp_path, ["14.4"])
    (tmp_path / "14.4.deb").unlink()
    with raises(Refused, "APT_PACKAGE_UNAVAILABLE"):
        update_paths.read_package(options, "postgresql-17-citus-14.4=14.4.0.citus-1")


def test_installed_package_is_rebuilt_for_the_return(tmp_path):
    script = Path(__file__).resolve().parents[3] / "roles/citus/files/copy-packages.sh"
    copies = tmp_path / "copies/old"
    subprocess.run(["bash", script, copies, "sed", "not-installed-*"], cwd=tmp_path, check=True)
    [package] = copies.iterdir()
    assert package.name == "sed_install.deb"
    assert "/bin/sed\n" in subprocess.check_output(["dpkg-deb", "--contents", package], text=True)
