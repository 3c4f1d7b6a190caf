"""Package versions in a repository, queried with the real apt against a small signed repository."""

import http.server
import os
import shutil
import ssl
import subprocess
import tempfile
import threading
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import fs, repositories
from ansible_collections.cistern.core.plugins.module_utils.host.repositories import Source, WantedPackage
from messages import Message, raises

SOURCE = Source("citus", "http://x/archive/", "noble", ["main"], "/etc/citus.asc", key="/keys/citus.asc")
OTHER = Source("postgresql", "http://y", "noble-pgdg", ["main"], "/etc/pgdg.asc", key="k", key_url="https://y/key")
PATH = "/etc/apt/sources.list.d/cistern-citus.sources"
PACKAGES = {
    "cistern-test-15-citus-13.2": ("13.2.1.citus-1", "13.2.10.citus-1", "13.2.2.citus-1"),
    "cistern-test-15-citus-12.1": ("12.1.12.citus-1",),
    "cistern-test-15-citus": ("14.4.0",),
    "cistern-test-15-citus-tools": ("1.0",),
    "cistern-test-server": ("5:7.0.15-1~deb12u5",),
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
        ("E: Problem one\nE: Problem two", Message("APT_UPDATE_FAILED", "Problem one; Problem two")),
        ("killed\n", Message("APT_UPDATE_FAILED", "killed")),
    ],
)
def test_apt_error_names_the_failing_repository(output, message):
    assert repositories.describe_apt_update_error(output, [SOURCE, OTHER]) == message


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
        return replace(SOURCE, **{"uri": f"file:{self.directory}", "key_content": self.key, **change})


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


@pytest.fixture(autouse=True)
def download_as_current_user(monkeypatch: pytest.MonkeyPatch) -> None:
    """apt switches to the user _apt only if root runs it."""
    if os.geteuid() != 0:
        monkeypatch.setattr(fs, "get_owner", lambda *_names: (os.getuid(), os.getgid()))


@pytest.fixture(autouse=True)
def hide_machine_packages(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep apt from reading this machine's package lists, which takes a second per query."""
    (tmp_path / "lists").mkdir()
    (tmp_path / "apt.conf").write_text(
        f'Dir::State::lists "{tmp_path}/lists"; Dir::State::status "/dev/null"; Dir::Cache "{tmp_path}";\n'
    )
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "apt.conf"))


@pytest.fixture
def lists():
    directory = Path(tempfile.mkdtemp(prefix="offer-"))
    yield lambda source: repositories.download_package_lists(
        str(directory), [source], {source.name: repositories.fetch_signing_key(source)}
    )
    shutil.rmtree(directory)


def test_glob_selects_the_package_with_the_newest_version(archive, lists):
    source = archive.source()
    options, wanted = lists(source), package("cistern-test-15-citus-[0-9]*[0-9]")
    assert repositories.choose_version(options, wanted, [source]) == "cistern-test-15-citus-13.2=13.2.10.citus-1"
    with raises(repositories.Missing, "APT_PACKAGE_UNAVAILABLE"):
        repositories.choose_version(options, package("cistern-test-16-citus-[0-9]*[0-9]"), [source])


def package(name="cistern-test-15-citus-13.2", version=""):
    return WantedPackage(name, "cistern-test-15-citus", version)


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
    found = repositories.choose_version(options, package(version=version), [archive.source()])
    assert found == f"cistern-test-15-citus-13.2={chosen}"


def test_missing_package_or_version_error_lists_the_available_ones(archive, lists):
    options, sources = lists(archive.source()), [archive.source()]
    with pytest.raises(repositories.Missing) as raised:
        repositories.choose_version(options, package(version="13.2.3"), sources)
    versions = "13.2.10, 13.2.2, 13.2.1"
    where = f"file:{archive.directory} (noble)"
    assert raised.value == Message("APT_VERSION_UNAVAILABLE", "cistern-test-15-citus-13.2", "13.2.3", where, versions)
    with pytest.raises(repositories.Missing) as raised:
        repositories.choose_version(options, package("cistern-test-15-citus-14.0"), sources)
    names = "cistern-test-15-citus, cistern-test-15-citus-12.1, cistern-test-15-citus-13.2"
    assert raised.value == Message("APT_PACKAGE_UNAVAILABLE", "cistern-test-15-citus-14.0", where, names)
    assert str(raised.value).count("cistern-test") == 4


@pytest.fixture
def host_without_lists(archive, monkeypatch):
    """Return the source list of a host that has `archive` as its own source, and has never run apt-get update."""
    root = Path(tempfile.mkdtemp(dir=archive.directory))
    root.chmod(0o755)
    (root / "key.asc").write_text(archive.key)
    (root / "sources.list").write_text(f"deb [signed-by={root}/key.asc] file:{archive.directory} noble main\n")
    (root / "lists").mkdir()
    paths = {"Etc::sourcelist": "sources.list", "Etc::sourceparts": "lists", "State::lists": "lists", "Cache": ""}
    (root / "apt.conf").write_text("".join(f'Dir::{name} "{root}/{path}";\n' for name, path in paths.items()))
    monkeypatch.setenv("APT_CONFIG", str(root / "apt.conf"))
    yield root / "sources.list"
    assert not any((root / "lists").iterdir())


def test_finds_a_package_of_the_distribution_on_a_host_without_package_lists(host_without_lists):
    found = repositories.find_candidates(repositories.Query([], [package()], PATH))
    assert found.install == ["cistern-test-15-citus-13.2=13.2.10.citus-1"]
    with raises(repositories.Missing, "APT_PACKAGE_UNAVAILABLE", "cistern-test-15-citus-12.1"):
        repositories.find_candidates(repositories.Query([], [package("cistern-test-15-citus-14.0")], PATH))


@pytest.mark.parametrize("has_source", [False, True])
def test_query_runs_none_of_the_hosts_update_hooks(archive, host_without_lists, monkeypatch, has_source):
    root = host_without_lists.parent
    monkeypatch.setattr(repositories.apt_sources, "DIRECTORY", str(root))
    with (root / "apt.conf").open("a") as file:
        for hook in ("Pre-Invoke", "Post-Invoke", "Post-Invoke-Success"):
            file.write(f'APT::Update::{hook} {{ "touch {root}/stamp"; }};\n')
    assert repositories.find_candidates(repositories.Query([archive.source()] * has_source, [package()], PATH)).install
    assert not (root / "stamp").exists()


def test_version_of_the_distribution_is_compared_without_its_epoch(host_without_lists):
    def find(version):
        return repositories.find_candidates(repositories.Query([], [package("cistern-test-server", version)], PATH))

    assert find("7.0").install == ["cistern-test-server=5:7.0.15-1~deb12u5"]
    for version in ("5", "7.0.1"):
        with raises(repositories.Missing, "APT_VERSION_UNAVAILABLE", version, "APT sources", "available: 7.0.15"):
            find(version)


@pytest.mark.parametrize(("old", "new"), [("", ""), ("[", "[arch=hurd-i386 "), ("key.asc", "apt.conf")])
def test_reuses_the_hosts_entry_only_if_apt_gets_packages_through_it(
    archive, host_without_lists, monkeypatch, old, new
):
    monkeypatch.setattr(repositories.apt_sources, "DIRECTORY", str(host_without_lists.parent))
    host_without_lists.write_text(host_without_lists.read_text().replace(old, new))
    query = repositories.Query([archive.source()], [package()], PATH)
    if not old:
        assert "Enabled: no" in repositories.find_candidates(query).files[-1].content
        return
    with raises(repositories.Missing, "APT_SOURCE_UNUSABLE", str(host_without_lists)):
        repositories.find_candidates(query)


def test_unreadable_source_of_the_host_matters_only_if_the_package_is_missing(host_without_lists):
    broken = host_without_lists.read_text().replace("noble", "jammy")
    host_without_lists.write_text(host_without_lists.read_text() + broken)
    assert repositories.find_candidates(repositories.Query([], [package()], PATH)).install
    host_without_lists.write_text(broken)
    with raises(repositories.Missing, "APT_UPDATE_FAILED", "jammy"):
        repositories.find_candidates(repositories.Query([], [package()], PATH))


def test_querying_a_repository_does_not_change_the_apt_state(archive, lists):
    lists(archive.source())
    assert repositories.list_versions([], "cistern-test-15-citus-13.2") == []


def test_reports_repository_signed_with_a_different_key(archive, lists):
    home = archive.directory / "other"
    home.mkdir(mode=0o700)
    gpg = ["gpg", "--homedir", str(home), "--batch", "--passphrase", ""]
    archive.run(*gpg, "--quick-generate-key", "other@example.org", "ed25519", "sign", "never")
    key = archive.run(*gpg, "--armor", "--export", "other@example.org")
    archive.run("gpgconf", "--homedir", str(home), "--kill", "all")
    with raises(repositories.Missing, "APT_SIGNATURE_INVALID", "/keys/citus.asc"):
        lists(archive.source(key_content=key))


def test_reports_missing_repository_suite(archive, lists):
    with raises(repositories.Missing, "APT_REPOSITORY_UNREADABLE", "jammy"):
        lists(archive.source(suite="jammy"))


def test_reports_signing_key_that_cannot_be_downloaded():
    source = replace(SOURCE, key_url="https://127.0.0.1:1/none")
    with raises(repositories.Missing, "APT_KEY_UNAVAILABLE", source.key_url):
        repositories.fetch_signing_key(source)


@pytest.fixture(scope="module")
def keys(archive):
    """(a key file with the repository's key and an unrelated one, the two fingerprints in that order)."""
    archive.gpg("--passphrase", "", "--quick-generate-key", "vendor@example.org", "ed25519", "sign", "never")
    rows = [line.split(":") for line in archive.gpg("--with-colons", "--list-keys").splitlines()]
    return archive.gpg("--armor", "--export"), *(row[9] for row in rows if row[0] == "fpr")


def test_accepts_repository_signed_with_one_of_the_pinned_keys(archive, lists, keys):
    both, signer, other = keys
    options = lists(archive.source(key_content=both, fingerprints=[other, signer]))
    assert repositories.list_versions(options, "cistern-test-15-citus") == ["14.4.0"]


@pytest.mark.parametrize("has_pinned_key", [True, False])
def test_unpinned_key_in_the_key_file_is_not_trusted(archive, lists, keys, has_pinned_key):
    both, _signer, pinned = keys
    content = both if has_pinned_key else archive.key
    with raises(repositories.Missing, "APT_SIGNATURE_INVALID", pinned, "citus_apt_repository"):
        lists(archive.source(key_content=content, fingerprints=[pinned], variable="citus_apt_repository"))


class Redirects(http.server.BaseHTTPRequestHandler):
    """Redirects /to/URL to URL, and returns a key for any other path."""

    def do_GET(self):
        self.send_response(302 if self.path.startswith("/to/") else 200)
        self.send_header("Location", self.path.removeprefix("/to/"))
        self.end_headers()
        self.wfile.write(b"KEY")


@pytest.fixture
def sites(tmp_path, monkeypatch):
    """{scheme: base URL} of two web servers."""
    key, certificate = tmp_path / "key.pem", tmp_path / "certificate.pem"
    request = ["req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=site"]
    request += ["-addext", "subjectAltName=IP:127.0.0.1"]
    subprocess.run(["openssl", *request, "-keyout", key, "-out", certificate], check=True, capture_output=True)
    monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    servers = {scheme: http.server.HTTPServer(("127.0.0.1", 0), Redirects) for scheme in ("http", "https")}
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    servers["https"].socket = context.wrap_socket(servers["https"].socket, server_side=True)
    for server in servers.values():
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
    yield {scheme: f"{scheme}://127.0.0.1:{server.server_port}" for scheme, server in servers.items()}
    for server in servers.values():
        server.shutdown()
        server.server_close()


@pytest.mark.parametrize("url", ["{http}/key", "{https}/to/{http}/key", "{https}/to/{http}/to/{https}/key"])
def test_key_that_passes_through_http_needs_a_fingerprint(sites, url):
    source = replace(SOURCE, key_url=url.format(**sites))
    with raises(repositories.Missing, "APT_KEY_INSECURE"):
        repositories.fetch_signing_key(source)
    assert repositories.fetch_signing_key(replace(source, fingerprints=["A" * 40])) == "KEY"


def test_key_download_follows_https_redirects(sites):
    assert repositories.fetch_signing_key(replace(SOURCE, key_url=f"{sites['https']}/to//key")) == "KEY"


def test_restricted_repository_supplies_only_its_own_packages(archive, lists):
    source = archive.source(only_packages="cistern-test-*-citus-*")
    options = lists(source)
    assert repositories.choose_version(options, package(), [source]).endswith("=13.2.10.citus-1")
    with raises(repositories.Missing, "APT_PACKAGE_UNAVAILABLE"):
        # Once the repository is installed, the host's own lists contain it too.
        repositories.choose_version(options, package("cistern-test-15-citus"), [source], options)
