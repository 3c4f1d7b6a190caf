"""Selection of the Citus source, against a signed APT repository served on loopback."""

import functools
import http.server
import shutil
import socket
import subprocess
import threading

import citus_packages
import pytest
from citus_packages import SourceError, Target, confirm_source, fetch_releases, select_source
from messages import extract_codes, raises

TARGET = Target("ubuntu", "noble", "15")
NEWEST = ["13.2.9", "13.2.10"]
BUILD_REPOSITORY = r"""
umask 022
export GNUPGHOME=$(mktemp -d)
trap 'gpgconf --kill all; rm -rf "$GNUPGHOME"' EXIT
for name in gpgkey other-key; do
    gpg --batch --passphrase '' --quick-generate-key "$name@example.com" ed25519 sign never
    gpg --armor --export "$name@example.com" > "$name"
done
architecture=$(dpkg --print-architecture)
index=dists/noble/main/binary-$architecture
mkdir -p package/DEBIAN ubuntu/pool "ubuntu/$index"
for version in 12.1.9 13.2.1 13.2.9 13.2.10; do
    printf '%s\n' "Package: postgresql-15-citus-${version%.*}" "Version: $version.citus-1" \
        "Architecture: $architecture" 'Maintainer: Test <test@example.com>' 'Description: test' > package/DEBIAN/control
    dpkg-deb --build package ubuntu/pool
done
cd ubuntu
apt-ftparchive packages pool > "$index/Packages"
apt-ftparchive -o APT::FTPArchive::Release::Suite=noble release dists/noble > Release
gpg --batch --local-user gpgkey@example.com --clearsign --output dists/noble/InRelease Release
"""


@pytest.fixture(autouse=True)
def isolated_cache(tmp_path, monkeypatch):
    monkeypatch.setattr(citus_packages, "CACHE", tmp_path / "cache")
    monkeypatch.delenv("CITUS_TEST_VERSION", raising=False)
    monkeypatch.setenv("no_proxy", "127.0.0.1")


@pytest.fixture(scope="module")
def template(tmp_path_factory):
    directory = tmp_path_factory.mktemp("repository")
    subprocess.run(["sh", "-euc", BUILD_REPOSITORY], cwd=directory, check=True)
    return directory


@pytest.fixture
def repository(template, tmp_path):
    return shutil.copytree(template, tmp_path / "a repository")


@pytest.fixture
def refusals():
    """{part of a URL: the HTTP status that the vendor returns for it}"""
    return {}


@pytest.fixture
def vendor(repository, refusals):
    class Handler(http.server.SimpleHTTPRequestHandler):
        def do_GET(self):
            statuses = [status for part, status in refusals.items() if part in self.path]
            return self.send_error(*statuses) if statuses else super().do_GET()

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Handler, directory=repository)) as server:
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def format_notice(source, monkeypatch):
    monkeypatch.setattr(citus_packages, "get_source", lambda target: source)
    return citus_packages.format_notice([TARGET])


@pytest.fixture
def unreachable():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{closed.getsockname()[1]}"


@pytest.mark.parametrize("environment", [{}, {"CITUS_TEST_REQUIRE_REAL": "1"}])
def test_citus_packages_come_from_the_vendor_repository_if_reachable(vendor, repository, environment, monkeypatch):
    source = confirm_source(select_source(environment, vendor), TARGET, environment)
    packages = fetch_releases(source, TARGET)
    assert source.is_real and extract_codes(format_notice(source, monkeypatch)) == []
    assert list(packages) == NEWEST
    assert all(path.read_bytes() == (repository / "ubuntu/pool" / path.name).read_bytes() for path in packages.values())
    assert fetch_releases(source, TARGET) == packages


@pytest.mark.parametrize("environment", [{}, {"CITUS_TEST_REQUIRE_REAL": "0"}])
def test_lab_uses_the_citus_stub_if_the_vendor_repository_is_unreachable(unreachable, environment, monkeypatch):
    source = select_source(environment, unreachable)
    assert not source.is_real
    notice = format_notice(source, monkeypatch)
    assert extract_codes(notice) == ["CITUS_STAND_IN_USED"] and unreachable in notice


def test_unreachable_vendor_repository_is_an_error_if_real_citus_is_required(unreachable):
    with raises(SourceError, "CITUS_VENDOR_UNREACHABLE", unreachable):
        select_source({"CITUS_TEST_REQUIRE_REAL": "1"}, unreachable)


def test_rejects_vendor_index_signed_with_another_key(vendor, repository):
    shutil.copy(repository / "other-key", repository / "gpgkey")
    with raises(SourceError, "CITUS_SOURCE_UNUSABLE"):
        confirm_source(select_source({}, vendor), TARGET, {})


def test_empty_vendor_key_does_not_disable_signature_verification(vendor, repository):
    (repository / "gpgkey").write_text("")
    with raises(SourceError, "CITUS_SOURCE_UNUSABLE"):
        confirm_source(select_source({}, vendor), TARGET, {})


def test_apt_mirror_password_is_hidden_in_notices_and_errors(vendor, monkeypatch):
    source = select_source({"CITUS_TEST_APT_URI": f"{vendor}/ubuntu".replace("://", "://user:secret@")})
    with pytest.raises(SourceError) as caught:
        fetch_releases(source, TARGET._replace(suite="jammy"))
    assert "secret" not in format_notice(source, monkeypatch) + str(caught.value)


@pytest.mark.parametrize(
    ("target", "statuses"),
    [
        (TARGET._replace(postgresql="16"), {}),
        (TARGET._replace(suite="resolute"), {}),
        *((TARGET, {part: status}) for part in ("/dists/", "/Packages", "/pool/") for status in (402, 403)),
    ],
    ids=str,
)
def test_vendor_without_a_package_causes_a_fallback_unless_real_citus_is_required(vendor, refusals, target, statuses):
    refusals.update(statuses)
    source = select_source({}, vendor)
    fallback = confirm_source(source, target, {})
    assert not fallback.is_real and vendor in fallback.reason
    with pytest.raises(SourceError):
        confirm_source(source, target, {"CITUS_TEST_REQUIRE_REAL": "1"})


@pytest.mark.parametrize(("requested", "expected"), [("", NEWEST), ("12.1", ["12.1.9"])])
def test_series_is_the_requested_one_or_else_the_newest(vendor, monkeypatch, requested, expected):
    monkeypatch.setenv("CITUS_TEST_VERSION", requested)
    assert list(fetch_releases(select_source({}, vendor), TARGET)) == expected


def test_requested_series_is_not_replaced(vendor, monkeypatch):
    monkeypatch.setenv("CITUS_TEST_VERSION", "13.1")
    with raises(SourceError, "CITUS_PACKAGE_MISSING", "postgresql-15-citus-13.1"):
        confirm_source(select_source({}, vendor), TARGET, {"CITUS_TEST_VERSION": "13.1"})


@pytest.mark.parametrize("scheme", ["http", "file"])
def test_citus_packages_come_from_the_configured_apt_uri(vendor, repository, unreachable, scheme):
    uri = f"{vendor}/ubuntu" if scheme == "http" else repository.as_uri()
    assert list(fetch_releases(select_source({"CITUS_TEST_APT_URI": uri}, unreachable), TARGET)) == NEWEST


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_unreachable_configured_apt_uri_is_an_error(vendor, unreachable, scheme):
    uri = unreachable.replace("http", scheme)
    with raises(SourceError, "CITUS_SOURCE_UNUSABLE", uri):
        fetch_releases(select_source({"CITUS_TEST_APT_URI": uri}, vendor), TARGET)


@pytest.mark.parametrize("uri", ["/srv/apt", "ftp://example.com", "file:///nonexistent", "file://.", "http://"])
def test_rejects_invalid_citus_apt_uri(uri):
    with raises(SourceError, "CITUS_SOURCE_INVALID", uri):
        select_source({"CITUS_TEST_APT_URI": uri})
