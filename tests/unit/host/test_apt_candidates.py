"""Package versions in a repository, queried with the real apt against a small signed repository."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.modules import apt_candidates
from messages import Message, raises

TOOLS = ("apt-get", "apt-ftparchive", "dpkg", "gpg")
with_apt = pytest.mark.skipif(
    os.geteuid() != 0 or not all(map(shutil.which, TOOLS)), reason=f"needs root and {', '.join(TOOLS)}"
)
SOURCE = {"name": "citus", "uri": "http://x/archive/", "suite": "noble", "key": "/keys/citus.asc"}
OTHER = {"name": "postgresql", "uri": "http://y", "suite": "noble-pgdg", "key": "k", "key_url": "https://y/key"}
PACKAGES = {
    "cistern-test-15-citus-13.2": ("13.2.1.citus-1", "13.2.10.citus-1", "13.2.2.citus-1"),
    "cistern-test-15-citus-12.1": ("12.1.12.citus-1",),
    "cistern-test-15-citus": ("14.4.0",),
    "cistern-test-15-citus-tools": ("1.0",),
}


@pytest.mark.parametrize(
    ("output", "message"),
    [
        (
            "W: GPG error: http://x/archive noble InRelease: The following signatures couldn't be verified because the "
            "public key is not available: NO_PUBKEY 12AB\nE: The repository 'http://x/archive noble' is not signed.",
            Message("APT_SIGNATURE_INVALID", "http://x/archive/", "/keys/citus.asc", "GPG error"),
        ),
        (
            "E: The repository 'http://y noble-pgdg Release' is not signed.",
            Message("APT_SIGNATURE_INVALID", "http://y", "https://y/key"),
        ),
        (
            "Ign:1 something\nE: Failed to fetch http://x/archive/dists/noble/InRelease  404  Not Found",
            Message(
                "APT_REPOSITORY_UNREADABLE", ["http://x/archive/", "noble", "Failed to fetch http://x/archive/dists/"]
            ),
        ),
        ("E: Problem one\nE: Problem two", "Problem one; Problem two"),
        ("killed\n", "killed"),
    ],
)
def test_apt_error_names_the_failing_repository(output, message):
    assert apt_candidates.describe_apt_update_error(output, [SOURCE, OTHER]) == message


class Archive:
    """A signed repository in a directory, with its key."""

    def __init__(self, directory):
        self.directory, self.home = directory, directory / "home"
        self.home.mkdir(mode=0o700)
        self.gpg("--passphrase", "", "--quick-generate-key", "archive@example.org", "ed25519", "sign", "never")
        self.key = self.gpg("--armor", "--export", "archive@example.org")
        lists = directory / "dists/noble/main" / f"binary-{self.run('dpkg', '--print-architecture').strip()}"
        lists.mkdir(parents=True)
        (lists / "Packages").write_text("\n".join(stanzas()), encoding="utf-8")
        words = ("Suite=noble", "Components=main", f"Architectures={lists.name.removeprefix('binary-')}")
        options = [word for text in words for word in ("-o", f"APT::FTPArchive::Release::{text}")]
        release = self.run("apt-ftparchive", *options, "release", "dists/noble")
        (directory / "dists/noble/Release").write_text(release, encoding="utf-8")
        self.gpg("--yes", "--clearsign", "--output", "dists/noble/InRelease", "dists/noble/Release")

    def run(self, *words):
        return subprocess.run(words, cwd=self.directory, capture_output=True, text=True, check=True).stdout

    def gpg(self, *words):
        return self.run("gpg", "--homedir", str(self.home), "--batch", *words)

    def source(self, **change):
        usual = {"name": "citus", "uri": f"file:{self.directory}", "suite": "noble", "components": ["main"]}
        return {**usual, "key": "/keys/citus.asc", "key_content": self.key, **change}


def stanzas():
    for name, versions in PACKAGES.items():
        for version in versions:
            file = f"Filename: pool/{name}_{version}.deb\nSize: 1\nSHA256: {'0' * 64}"
            about = "Architecture: all\nMaintainer: Nobody <nobody@example.org>\nDescription: nothing"
            yield f"Package: {name}\nVersion: {version}\n{about}\n{file}\n"


@pytest.fixture(scope="module")
def archive():
    """Not in tmp_path: apt reads as an unprivileged user, and gpg needs a short path."""
    directory = Path(tempfile.mkdtemp(prefix="archive-"))
    directory.chmod(0o755)
    repository = Archive(directory)
    yield repository
    repository.run("gpgconf", "--homedir", str(repository.home), "--kill", "all")
    shutil.rmtree(directory)


@pytest.fixture
def lists():
    directory = Path(tempfile.mkdtemp(prefix="offer-"))
    yield lambda source: apt_candidates.download_package_lists(
        str(directory), [source], {source["name"]: apt_candidates.fetch_signing_key(source)}
    )
    shutil.rmtree(directory)


def package(name="cistern-test-15-citus-13.2", version=""):
    return {"name": name, "version": version, "suggest_prefix": "cistern-test-15-citus"}


@with_apt
@pytest.mark.parametrize(
    ("version", "chosen"),
    [
        ("", "13.2.10.citus-1"),
        ("13.2", "13.2.10.citus-1"),
        ("13.2.1", "13.2.1.citus-1"),
        ("13.2.2", "13.2.2.citus-1"),
        ("13.2.10.citus-1", "13.2.10.citus-1"),
    ],
)
def test_chooses_the_newest_matching_package_version(archive, lists, version, chosen):
    options = lists(archive.source())
    found = apt_candidates.choose_version(options, package(version=version), [archive.source()])
    assert found == f"cistern-test-15-citus-13.2={chosen}"


@with_apt
def test_missing_package_or_version_error_lists_the_available_ones(archive, lists):
    options, sources = lists(archive.source()), [archive.source()]
    with pytest.raises(apt_candidates.Missing) as raised:
        apt_candidates.choose_version(options, package(version="13.2.3"), sources)
    versions = "13.2.10.citus-1, 13.2.2.citus-1, 13.2.1.citus-1"
    where = f"file:{archive.directory} (noble)"
    assert raised.value == Message("APT_VERSION_UNAVAILABLE", where, "cistern-test-15-citus-13.2", "13.2.3", versions)
    with pytest.raises(apt_candidates.Missing) as raised:
        apt_candidates.choose_version(options, package("cistern-test-15-citus-14.0"), sources)
    names = "cistern-test-15-citus, cistern-test-15-citus-12.1, cistern-test-15-citus-13.2"
    assert raised.value == Message("APT_PACKAGE_UNAVAILABLE", where, "cistern-test-15-citus-14.0", names)
    assert str(raised.value).count("cistern-test") == 4


@with_apt
def test_querying_a_repository_does_not_change_the_apt_state(archive, lists):
    lists(archive.source())
    assert apt_candidates.list_versions([], "cistern-test-15-citus-13.2") == []


@with_apt
def test_reports_repository_signed_with_a_different_key(archive, lists):
    home = archive.directory / "other"
    home.mkdir(mode=0o700)
    gpg = ["gpg", "--homedir", str(home), "--batch", "--passphrase", ""]
    archive.run(*gpg, "--quick-generate-key", "other@example.org", "ed25519", "sign", "never")
    key = archive.run(*gpg, "--armor", "--export", "other@example.org")
    archive.run("gpgconf", "--homedir", str(home), "--kill", "all")
    with raises(apt_candidates.Missing, "APT_SIGNATURE_INVALID", "/keys/citus.asc"):
        lists(archive.source(key_content=key))


@with_apt
def test_reports_missing_repository_suite(archive, lists):
    with raises(apt_candidates.Missing, "APT_REPOSITORY_UNREADABLE", "jammy"):
        lists(archive.source(suite="jammy"))


def test_reports_signing_key_that_cannot_be_downloaded(tmp_path):
    source = {**SOURCE, "key_url": f"file://{tmp_path}/none"}
    with raises(apt_candidates.Missing, "APT_KEY_UNAVAILABLE", source["key_url"]):
        apt_candidates.fetch_signing_key(source)
