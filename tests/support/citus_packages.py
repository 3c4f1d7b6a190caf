"""Select and fetch the Citus packages that the lab and the tests install.

The source is the first of these that applies:

1. CITUS_TEST_APT_URI: an http(s) APT repository, or a file:// directory that contains the packages. It is trusted
   without a signature check. If it is unusable, that is an error.
2. The vendor's repository, verified with the vendor's key, if it has a package for the system that will install it.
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
from collections.abc import Iterable, Mapping
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = ROOT / "lab/.state/citus-packages"
STAND_IN = ROOT / "tests/citus_standin"
VENDOR = "https://repos.citusdata.com/community"
CONNECT_TIMEOUT = 15
CONNECT_ATTEMPTS = 2
HOST_POSTGRESQL = "15"
# The releases whose hosts use their own PostgreSQL version instead.
POSTGRESQL_BY_SUITE = {"trixie": "17", "forky": "18", "resolute": "18"}
# apt's errors for an HTTP error status, and for a release that the repository lacks.
REFUSAL = re.compile(r"Failed to fetch \S+ +[45]\d\d .*|The repository .* does not have a Release file\.")


class SourceError(Exception):
    """The selected source cannot provide the packages."""

    def __init__(self, message):
        super().__init__(_strip_credentials(message))


class NoPackageError(SourceError):
    """The source lacks the package or refuses to send it. Nothing suggests that it was tampered with."""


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
    if _is_real_required(environment):
        raise SourceError(
            f"[CITUS_VENDOR_UNREACHABLE] {reason} Set CITUS_TEST_APT_URI to a mirror, "
            "or unset CITUS_TEST_REQUIRE_REAL to use the stand-in."
        )
    return Source("", reason=reason)


def confirm_source(source: Source, target: Target, environment: Mapping[str, str]) -> Source:
    """Return `source`, or the stand-in if the source is the vendor's and offers no package for the target.

    Raise SourceError if there is no acceptable source, or if a signature or a checksum is wrong.
    """
    if source.key is None:
        return source
    try:
        fetch_releases(source, target)
    except NoPackageError as error:
        if _is_real_required(environment) or environment.get("CITUS_TEST_VERSION"):
            raise
        return Source("", reason=str(error).partition("] ")[2])
    return source


@functools.cache
def get_source(target: Target | None = None) -> Source:
    """Return this process's Source for a target, by default this machine."""
    return confirm_source(_select_source_once(), target or get_local_target(), os.environ)


@functools.cache
def _select_source_once() -> Source:
    return select_source(os.environ)


def _is_real_required(environment: Mapping[str, str]) -> bool:
    return environment.get("CITUS_TEST_REQUIRE_REAL", "").lower() not in ("", "0", "false", "no")


def get_local_target() -> Target:
    """Return this machine, with the newest PostgreSQL server that it has."""
    release = platform.freedesktop_os_release()
    majors = [path.parts[-3] for path in Path("/usr/lib/postgresql").glob("*/bin/postgres")]
    return Target(release["ID"], release["VERSION_CODENAME"], max(majors, key=float, default=HOST_POSTGRESQL))


def get_host_target(suite: str = "bookworm") -> Target:
    """Return a lab host with this `lab_suite`. LAB_SUITE replaces Debian 12, as in lab/hosts.py."""
    suite = (os.environ.get("LAB_SUITE") or suite) if suite == "bookworm" else suite
    suite = "forky" if suite == "resolute" and os.environ.get("LAB_DEBIAN_TESTING") else suite
    distribution = "debian" if suite in ("bullseye", "bookworm", "trixie", "forky") else "ubuntu"
    return Target(distribution, suite, POSTGRESQL_BY_SUITE.get(suite, HOST_POSTGRESQL))


def read_inventory_target(inventory: Path) -> Target:
    """Return the hosts of a scenario's inventory file, which sets `lab_suite` for all hosts first."""
    match = re.search(r"lab_suite: (\w+)", inventory.read_text(encoding="utf-8"))
    return get_host_target(*match.groups()) if match else get_host_target()


def build_stand_in_locally(target, directory):
    subprocess.run(
        [sys.executable, STAND_IN / "build.py", STAND_IN / "extension", directory, target.postgresql], check=True
    )


def list_series_in_directory(target: Target) -> list[str]:
    """Return the series that a file:// source has for a target, oldest first. Other sources have none."""
    uri, prefix = get_source(target).uri, f"postgresql-{target.postgresql}-citus-"
    paths = _parse_file_uri(uri).rglob(f"{prefix}*.deb") if uri.startswith("file:") else ()
    names = {path.name.partition("_")[0].removeprefix(prefix) for path in paths}
    return sorted((name for name in names if re.fullmatch(r"\d+\.\d+", name)), key=_parse_version)


def select_package(names: Iterable[str], origin: Source, target: Target) -> str:
    """Return the package to test among the names that a source offers. Raise NoPackageError if none is suitable.

    CITUS_TEST_VERSION selects a series. Otherwise it is the newest, which the role would install.
    """
    prefix = f"postgresql-{target.postgresql}-citus-"
    required = os.environ.get("CITUS_TEST_VERSION")
    pattern = re.escape(prefix) + (re.escape(required) if required else r"\d+\.\d+")
    offered = sorted({name for name in names if re.fullmatch(pattern, name)}, key=_parse_version)
    if not offered:
        uri = origin.uri.replace("{distribution}", target.distribution)
        raise NoPackageError(
            f"[CITUS_PACKAGE_MISSING] {uri or 'The stand-in'} has no {prefix}{required or '*'} for {target.suite}."
        )
    return offered[-1]


def fetch_releases(origin, target, build_stand_in=build_stand_in_locally):
    """Return {version: path} for the two newest releases of one series, oldest first; see select_package().

    Raise SourceError if the source has no such package.
    """
    if origin.uri.startswith("file:"):
        paths = list(_parse_file_uri(origin.uri).rglob(f"*_{_run_command('dpkg', '--print-architecture')}.deb"))
    elif origin.is_real:
        with _lock_cache_directory(target, origin.uri.encode()) as directory:
            paths = _download_packages(origin, target, directory)
    else:
        sources = [STAND_IN / "build.py", *sorted((STAND_IN / "extension").rglob("*"))]
        with _lock_cache_directory(
            target, b"".join(path.read_bytes() for path in sources if path.is_file())
        ) as directory:
            if not (directory / "complete").exists():
                build_stand_in(target, directory)
                (directory / "complete").touch()
            paths = list(directory.glob("*.deb"))
    package = select_package((path.name.partition("_")[0] for path in paths), origin, target)
    paths = [path for path in sorted(paths) if path.name.startswith(f"{package}_")]
    releases = {path.name.split("_")[1].partition(".citus")[0]: path for path in paths}
    return {version: releases[version] for version in sorted(releases, key=_parse_version)[-2:]}


def fetch_local_package() -> Path:
    """Return the path of the newest package for this machine."""
    return [*fetch_releases(get_source(), get_local_target()).values()][-1]


def format_notice(targets: Iterable[Target]) -> str:
    """Return the text that tells the user which Citus these targets get."""
    lines, reasons = [], []
    for target in dict.fromkeys(targets):
        source = get_source(target)
        if source.is_real:
            uri = _strip_credentials(source.uri).removesuffix("/{distribution}")
            version = [*fetch_releases(source, target)][-1]
            lines.append(f"Citus {version} for {target.suite} and PostgreSQL {target.postgresql}: packages from {uri}")
        else:
            reasons.append(source.reason)
    if reasons:
        lines += [
            "*" * 100,
            "[CITUS_STAND_IN_USED] WARNING: this is NOT real Citus. The stand-in does not distribute rows.",
            *dict.fromkeys(reasons),
            "Set CITUS_TEST_APT_URI to use a mirror, or CITUS_TEST_REQUIRE_REAL=1 to make this an error.",
            "*" * 100,
        ]
    return "\n".join(lines)


@functools.cache
def _download_packages(origin, target, directory):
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
        environment = {**os.environ, "APT_CONFIG": str(root / "apt.conf"), "LC_ALL": "C"}
        apt = functools.partial(_run_command, cwd=directory, env=environment)
        try:
            apt("apt-get", "update", "--error-on=any")
            package = select_package(apt("apt-cache", "pkgnames").split(), origin, target)
            rows = [line.replace(" ", "").split("|") for line in apt("apt-cache", "madison", package).splitlines()]
            versions = sorted({row[1] for row in rows if row[0] == package}, key=_parse_version)[-2:]
            for version in versions:
                apt("apt-get", "download", f"{package}={version}")
        except subprocess.CalledProcessError as error:
            refusal = REFUSAL.search(error.stderr)
            problem = f"[CITUS_SOURCE_UNUSABLE] Cannot download from {uri}: "
            raise NoPackageError(problem + refusal[0]) if refusal else SourceError(problem + error.stderr) from error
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
        print(format_notice([get_host_target()]))
    except SourceError as failure:
        sys.exit(str(failure))
