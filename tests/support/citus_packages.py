"""Select and fetch the Citus packages that the lab and the tests install.

The source is the first of these that applies:

1. CITUS_TEST_APT_URI: an http(s) APT repository, or a file:// directory that contains the packages. It is trusted
   without a signature check. If it is unusable, that is an error.
2. The vendor's repository, verified with the vendor's key.
3. The stand-in in tests/citus_standin, unless CITUS_TEST_REQUIRE_REAL is set.

Packages are cached in lab/.state. This module uses only the standard library.
"""

import contextlib
import fcntl
import functools
import hashlib
import http.client
import os
import platform
import re
import subprocess
import sys
import tempfile
import typing
import urllib.parse
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = ROOT / "lab/.state/citus-packages"
STAND_IN = ROOT / "tests/citus_standin"
VENDOR = "https://repos.citusdata.com/community"
CONNECT_TIMEOUT = 15
CONNECT_ATTEMPTS = 2
HOST_POSTGRESQL = "15"
# The releases whose hosts use their own PostgreSQL version instead.
POSTGRESQL_BY_SUITE = {"trixie": "17"}


class SourceError(Exception):
    """The selected source cannot provide the packages."""

    def __init__(self, message):
        super().__init__(_strip_credentials(message))


class Source(typing.NamedTuple):
    """A package source. `uri` is empty for the stand-in; `reason` then explains the fallback."""

    uri: str
    key: typing.Optional[bytes] = None
    reason: str = ""

    @property
    def is_real(self):
        return bool(self.uri)

    def identify(self) -> list[str]:
        """Return the URI and, for a directory, the hashes of its packages."""
        packages = _parse_file_uri(self.uri).rglob("*.deb") if self.uri.startswith("file:") else ()
        return [self.uri, *sorted(hashlib.sha256(path.read_bytes()).hexdigest() for path in packages)]

    def notice(self):
        """Return the text that tells the user which Citus is in use."""
        if self.is_real:
            return f"Citus: packages from {_strip_credentials(self.uri).removesuffix('/{distribution}')}"
        lines = [
            "[CITUS_STAND_IN_USED] WARNING: this is NOT real Citus. The stand-in does not distribute rows.",
            self.reason,
            "Set CITUS_TEST_APT_URI to use a mirror, or CITUS_TEST_REQUIRE_REAL=1 to make this an error.",
        ]
        return "\n".join(["*" * 100, *lines, "*" * 100])


class Target(typing.NamedTuple):
    """The system that will install a package, for example ("debian", "bookworm", "15")."""

    distribution: str
    suite: str
    postgresql: str


def select_source(environment, vendor=VENDOR):
    """Return the Source for these environment variables. Raise SourceError if there is no acceptable one."""
    if uri := environment.get("CITUS_TEST_APT_URI"):
        if not re.match(r"https?://[^/\s]\S*$", uri) and not (
            uri.startswith("file:///") and _parse_file_uri(uri).is_dir()
        ):
            raise SourceError(
                f"[CITUS_SOURCE_INVALID] CITUS_TEST_APT_URI is {uri}. "
                "Use an http(s):// URI, or file:// with the absolute path of an existing directory."
            )
        return Source(uri)
    for _attempt in range(CONNECT_ATTEMPTS):
        try:
            with urllib.request.urlopen(f"{vendor}/gpgkey", timeout=CONNECT_TIMEOUT) as response:
                return Source(f"{vendor}/{{distribution}}", key=response.read())
        except (OSError, http.client.HTTPException) as error:
            reason = f"{vendor} is unreachable: {error}."
    if environment.get("CITUS_TEST_REQUIRE_REAL", "").lower() not in ("", "0", "false", "no"):
        raise SourceError(
            f"[CITUS_VENDOR_UNREACHABLE] {reason} Set CITUS_TEST_APT_URI to a mirror, "
            "or unset CITUS_TEST_REQUIRE_REAL to use the stand-in."
        )
    return Source("", reason=reason)


@functools.cache
def get_source():
    """Return the Source of this process."""
    return select_source(os.environ)


def build_stand_in_locally(target, directory):
    subprocess.run(
        [sys.executable, STAND_IN / "build.py", STAND_IN / "extension", directory, target.postgresql], check=True
    )


def fetch_releases(origin, target, build_stand_in=build_stand_in_locally):
    """Return {version: path} for the two newest releases of the tested series, oldest first.

    The series is CITUS_TEST_VERSION, 13.2 by default. Raise SourceError if the source has no such package.
    """
    series = os.environ.get("CITUS_TEST_VERSION") or "13.2"
    package = f"postgresql-{target.postgresql}-citus-{series}"
    if origin.uri.startswith("file:"):
        paths = list(
            _parse_file_uri(origin.uri).rglob(f"{package}_*_{_run_command('dpkg', '--print-architecture')}.deb")
        )
    elif origin.is_real:
        with _lock_cache_directory(target, origin.uri.encode()) as directory:
            paths = _download_packages(origin, target, package, directory)
    else:
        sources = [STAND_IN / "build.py", *sorted((STAND_IN / "extension").rglob("*"))]
        with _lock_cache_directory(
            target, b"".join(path.read_bytes() for path in sources if path.is_file())
        ) as directory:
            if not (directory / "complete").exists():
                build_stand_in(target, directory)
                (directory / "complete").touch()
            paths = list(directory.glob(f"{package}_*.deb"))
    if not paths:
        raise SourceError(
            f"[CITUS_PACKAGE_MISSING] {origin.uri or 'The stand-in'} has no {package} for {target.suite}. "
            "Check CITUS_TEST_APT_URI and CITUS_TEST_VERSION."
        )
    releases = {path.name.split("_")[1].partition(".citus")[0]: path for path in sorted(paths)}
    return {version: releases[version] for version in sorted(releases, key=_parse_version)[-2:]}


def fetch_local_package(postgresql_major):
    """Return the path of the newest package for this machine."""
    release = platform.freedesktop_os_release()
    return [
        *fetch_releases(
            get_source(), Target(release["ID"], release["VERSION_CODENAME"], str(postgresql_major))
        ).values()
    ][-1]


def _download_packages(origin, target, package, directory):
    """Download with apt, which verifies signatures and checksums, without touching the machine's own apt state."""
    uri = origin.uri.replace("{distribution}", target.distribution)
    with tempfile.TemporaryDirectory() as name:
        root = Path(name)
        for path in ("etc/apt/apt.conf.d", "etc/apt/preferences.d", "var/lib/apt/lists", "var/cache/apt/archives"):
            (root / path).mkdir(parents=True)
        (root / "key.asc").write_bytes(origin.key or b"")
        trust = "trusted=yes" if origin.key is None else f"signed-by={root}/key.asc"
        (root / "etc/apt/sources.list").write_text(f"deb [{trust}] {uri} {target.suite} main\n")
        (root / "apt.conf").write_text(
            f'Dir "{root}"; Dir::State::status "/dev/null"; APT::Sandbox::User "root"; Acquire::Retries "1";\n'
        )
        apt = functools.partial(_run_command, cwd=directory, env={**os.environ, "APT_CONFIG": str(root / "apt.conf")})
        try:
            apt("apt-get", "update", "--error-on=any")
            rows = [line.replace(" ", "").split("|") for line in apt("apt-cache", "madison", package).splitlines()]
            versions = sorted({row[1] for row in rows if row[0] == package}, key=_parse_version)[-2:]
            for version in versions:
                apt("apt-get", "download", f"{package}={version}")
        except subprocess.CalledProcessError as error:
            raise SourceError(f"[CITUS_SOURCE_UNUSABLE] Cannot download from {uri}: {error.stderr.strip()}") from error
    return [path for version in versions for path in directory.glob(f"{package}_{version}_*.deb")]


@contextlib.contextmanager
def _lock_cache_directory(target, identity):
    directory = CACHE / f"{target.suite}-{target.postgresql}-{hashlib.sha256(identity).hexdigest()[:12]}"
    directory.mkdir(parents=True, exist_ok=True)
    with open(directory / "lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield directory


def _strip_credentials(text):
    return re.sub(r"://[^/\s]*@", "://", text)


def _parse_file_uri(uri):
    return Path(urllib.parse.unquote(uri.removeprefix("file://")))


def _parse_version(version):
    return [int(part) for part in re.findall(r"\d+", version)]


def _run_command(*command, **options):
    return subprocess.run(command, check=True, capture_output=True, text=True, **options).stdout.strip()


if __name__ == "__main__":
    try:
        print(get_source().notice())
    except SourceError as failure:
        sys.exit(str(failure))
