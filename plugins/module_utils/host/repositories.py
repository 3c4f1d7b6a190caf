"""Query APT repositories without adding them to the host."""

from __future__ import annotations

import fnmatch
import os
import re
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from urllib.error import HTTPError
from urllib.parse import urljoin

from . import apt_sources, fs, versions
from .apt_sources import Source
from .files import File
from .findings import Finding

# apt errors that indicate a wrong signing key.
UNSIGNED = re.compile("NO_PUBKEY|not signed|BADSIG|EXPKEYSIG|REVKEYSIG|no keyring|unsupported")
MAX_REDIRECTS = 10
CA_BUNDLE = "/etc/ssl/certs/ca-certificates.crt"


@dataclass(frozen=True)
class WantedPackage:
    name: str
    suggest_prefix: str
    version: str = ""


@dataclass(frozen=True)
class Query:
    sources: list[Source]
    packages: list[WantedPackage]
    path: str


@dataclass(frozen=True)
class Candidates:
    # name=version
    install: list[str]
    # The signing keys, and then the sources that refer to them.
    files: list[File]
    steps: list[str]


class Missing(Exception):
    """A repository, key or package is unavailable."""


def fetch_signing_key(source: Source) -> str:
    """Return a repository's signing key, downloading it if necessary."""
    if source.key_content:
        return source.key_content
    # Import lazily: the controller needs only the records of this file.
    from ansible.module_utils.urls import open_url

    url = source.key_url
    for _request in range(MAX_REDIRECTS):
        if not url.lower().startswith(("https://", "http://") if source.fingerprints else "https://"):
            raise Missing(
                Finding(
                    "APT_KEY_INSECURE",
                    f"the key {source.key_url} would come from {url!r}, without HTTPS",
                    f"Set another key or its fingerprints in {source.variable}",
                )
            )
        try:
            return open_url(url, timeout=30, follow_redirects="none").read().decode("utf-8", "surrogateescape")
        except OSError as error:
            problem = str(error)
            if not (isinstance(error, HTTPError) and error.code // 100 == 3 and error.headers["Location"]):
                break
            url = urljoin(url, error.headers["Location"])
    remedy = "Check the URL and the host's network access, or use a mirror (docs/integration/mirrors.md)"
    raise Missing(
        Finding(
            "APT_KEY_UNAVAILABLE",
            f"cannot download the key {source.key_url} for {source.uri}: {problem}",
            remedy if fs.exists(CA_BUNDLE) else "Install the package ca-certificates, or run without --check",
        )
    )


def download_package_lists(directory: str, sources: Sequence[Source], keys: Mapping[str, str]) -> list[str]:
    """Download the APT package lists into `directory`, and return the apt options for querying those lists."""
    options = _prepare_lists(directory)
    fs.makedirs(f"{directory}/parts")
    copies = [replace(source, key_path=f"{directory}/{source.name}.asc") for source in sources]
    for source in copies:
        with fs.open(source.key_path, "w", encoding="utf-8", errors="surrogateescape") as file:
            file.write(keys[source.name])
    path = f"{directory}/parts/wanted.sources"
    with fs.open(path, "w", encoding="utf-8") as file:
        file.write(apt_sources.format_file(copies, path))
    options += ["-o", "Dir::Etc::sourcelist=/dev/null", "-o", f"Dir::Etc::sourceparts={directory}/parts"]
    process = run_command("apt-get", *options, "-o", "Acquire::Retries=1", "--error-on=any", "update")
    if process.returncode:
        raise Missing(describe_apt_update_error(process.stderr, sources))
    return options


def _prepare_lists(directory: str) -> list[str]:
    """Return the options with which apt keeps its package lists in `directory`."""
    for name in ("lists/partial", "cache/archives/partial"):
        fs.makedirs(f"{directory}/{name}")
    # apt downloads as the user _apt.
    fs.set_attributes(directory, mode=0o755)
    fs.set_attributes(f"{directory}/lists/partial", fs.get_owner("_apt", "root"))
    # Ubuntu's hooks would record that the host's own lists are current. Only a file can clear a list (apt.conf(5)).
    conf = f"{directory}/apt.conf"
    fs.write_text(conf, "#clear APT::Update;\n")
    return ["-c", conf, "-o", f"Dir::State::lists={directory}/lists", "-o", f"Dir::Cache={directory}/cache"]


def download_host_lists(directory: str, names: Sequence[str]) -> list[str]:
    """Like download_package_lists(), for the host's own sources, whose lists on the host may be missing or outdated.

    An unreadable source is an error only if one of the packages `names` is not found.
    """
    options = _prepare_lists(directory)
    only_packages = ["-o", "Acquire::Languages=none", "-o", "Acquire::Retries=1"]
    process = run_command("apt-get", *options, *only_packages, "--error-on=any", "update")
    if process.returncode and not all(find_package(options, name) for name in names):
        raise Missing(describe_apt_update_error(process.stderr, []).about("the host's own APT sources"))
    return options


def check_host_entry(directory: str, entry: apt_sources.Entry) -> Finding | None:
    """Return an error unless APT gets this machine's packages through the host's own entry, with that entry's key."""
    options = [*_prepare_lists(directory), "-o", f"Dir::Etc::sourcelist={entry.path}"]
    options += ["-o", "Dir::Etc::sourceparts=/dev/null", "-o", "Acquire::Languages=none"]
    errors = run_command("apt-get", *options, "-o", "Acquire::Retries=1", "update").stderr.splitlines()
    fields = "$(REPO_URI) $(RELEASE) $(ARCHITECTURE)"
    targets = run_command("apt-get", *options, "indextargets", "--format", fields, "Created-By: Packages").stdout
    # A repository without components has no architecture.
    usable = (run_command("dpkg", "--print-architecture").stdout.strip(), "$(ARCHITECTURE)")
    for uri, suite, architecture in (line.rsplit(" ", 2) for line in targets.splitlines()):
        if (apt_sources.locate(uri), suite) == (entry.location, entry.suite) and architecture in usable:
            return None
    reason = next((line[3:] for line in errors if entry.location in line), f"it has no packages for {usable[0]}")
    problem = f"{entry.path} already lists {entry.location} {entry.suite}, but APT cannot use that entry: {reason}"
    return Finding("APT_SOURCE_UNUSABLE", problem, "Correct the entry, or remove it so that Cistern adds one")


def run_command(*words: str) -> subprocess.CompletedProcess[str]:
    environment = {**os.environ, "LC_ALL": "C"}
    return subprocess.run(words, capture_output=True, text=True, check=False, env=environment)


def describe_apt_update_error(output: str, sources: Sequence[Source]) -> Finding:
    """Convert the errors of apt-get update into a message that names the repository."""
    lines = [line[3:] for line in output.splitlines() if line.startswith(("E: ", "W: "))]
    for source in sources:
        errors = [line for line in lines if source.uri.rstrip("/") in line]
        if any(UNSIGNED.search(each) for each in errors):
            key = source.key_url or source.key
            if pinned := source.fingerprints:
                return Finding(
                    "APT_SIGNATURE_INVALID",
                    f"the repository {source.uri} is not signed by the key "
                    f"{' or '.join(pinned)} from {key} ({errors[0]}). If its publisher has announced a new key, set "
                    f"`fingerprints: [<new fingerprint>]` in {source.variable}, and `key` if its URL has changed",
                )
            return Finding(
                "APT_SIGNATURE_INVALID",
                f"the repository {source.uri} is not signed by {key}; configure its signing key ({errors[0]})",
            )
        if errors:
            return Finding(
                "APT_REPOSITORY_UNREADABLE",
                f"the repository {source.uri}, suite {source.suite}, cannot be read: {errors[0]}",
            )
    return Finding("APT_UPDATE_FAILED", "; ".join(lines) or output.strip())


def list_versions(options: Sequence[str], name: str, sources: Sequence[Source] = ()) -> list[str]:
    """Return the available versions of a package, newest first, except from `sources` that may not supply it.

    A pin is not enough, because APT installs a version that is requested explicitly.
    """
    excluded = {
        apt_sources.locate(each.uri) for each in sources if not fnmatch.fnmatchcase(name, each.only_packages or "*")
    }
    lines = run_command("apt-cache", *options, "madison", name).stdout.splitlines()
    # APT takes an unknown name for a pattern.
    rows = [line.split("|") for line in lines if line.partition("|")[0].strip() == name]
    return list(dict.fromkeys(row[1].strip() for row in rows if apt_sources.locate(row[2].split()[0]) not in excluded))


def find_package(options: Sequence[str], pattern: str, sources: Sequence[Source] = ()) -> tuple[str, list[str]] | None:
    """Return (name, result of list_versions()) for a package name, or None if it is unavailable.

    Among the packages that match a glob, the one with the newest version is selected.
    """
    prefix = re.split(r"[*?\[]", pattern)[0]
    names = [pattern] if prefix == pattern else run_command("apt-cache", *options, "pkgnames", prefix).stdout.split()
    found = [(name, list_versions(options, name, sources)) for name in sorted(fnmatch.filter(names, pattern))]
    return max((each for each in found if each[1]), key=lambda each: versions.parse(each[1][0]), default=None)


def choose_version(
    options: Sequence[str], package: WantedPackage, sources: Sequence[Source], host_options: Sequence[str] = ()
) -> str:
    """Return "name=version" for the newest available version that matches the prefix `package.version`.

    `options` select the lists of `sources`, which take precedence, and `host_options` those of the host's own sources.
    Raises Missing if no version matches. The error lists the available versions or similar packages.
    """
    name, prefix = package.name, package.version
    name, found = find_package(options, name, sources) or find_package(host_options, name, sources) or (name, [])
    pattern = rf"(\d+:)?{re.escape(prefix)}([^\d:]|$)"
    matching = [each for each in found if re.match(pattern, each)] if prefix else found
    if matching:
        return f"{name}={matching[0]}"
    repositories = " and ".join(f"{source.uri} ({source.suite})" for source in sources)
    if found:
        where = repositories or "the host's own APT sources"
        available = dict.fromkeys(map(versions.extract_upstream, found))
        raise Missing(
            Finding(
                "APT_VERSION_UNAVAILABLE",
                f"{name} has no version {prefix} in {where}; available: {', '.join(available)}",
                "Set one of these versions in the inventory, or another package source",
            )
        )
    known = {
        word
        for each in (options, host_options)
        for word in run_command("apt-cache", *each, "pkgnames", package.suggest_prefix).stdout.split()
    }
    names = sorted(each for each in known if re.fullmatch(rf"{re.escape(package.suggest_prefix)}[\d.-]*", each))
    raise Missing(
        Finding(
            "APT_PACKAGE_UNAVAILABLE",
            f"{name} is not in the host's own APT sources{repositories and f' or in {repositories}'}; "
            f"similar packages: {', '.join(names) or 'none'}",
        )
    )


def download_lists(directory: str, query: Query, keys: Mapping[str, str] | None = None) -> tuple[list[str], list[str]]:
    """Return the options for the lists of the query's sources and, if a package needs them, of the host's own."""
    keys = keys or {source.name: fetch_signing_key(source) for source in query.sources}
    options = download_package_lists(directory, query.sources, keys)
    others = [each.name for each in query.packages if not find_package(options, each.name, query.sources)]
    return options, download_host_lists(f"{directory}/host", others) if others else []


def find_candidates(query: Query) -> Candidates:
    """Verify the repositories, and choose the version of each package. Raises Missing."""
    listed = apt_sources.list_entries()
    for conflict in apt_sources.find_conflicts(query.sources, query.path, listed):
        raise Missing(conflict)
    keys = {source.name: fetch_signing_key(source) for source in query.sources}
    with fs.temporary_directory("cistern-apt-") as directory:
        options, host_options = download_lists(directory, query, keys)
        for entries in apt_sources.find_other_entries(query.sources, query.path, listed):
            errors = [check_host_entry(f"{directory}/listed", each) for each in entries if each.path != query.path]
            if errors and all(errors):
                raise Missing(errors[0])
        install = [choose_version(options, package, query.sources, host_options) for package in query.packages]
    installed = run_command("dpkg-query", "--show", "--showformat", "${Package}=${Version}\n").stdout.split()
    contents = {source.key_path: keys[source.name] for source in query.sources}
    contents[query.path] = apt_sources.format_file(query.sources, query.path, listed)
    return Candidates(
        install,
        [File(path, "root", "root", "0644", content) for path, content in contents.items()],
        [
            str(Finding.step("APT_INSTALL", f"install {each.replace('=', ' ')}"))
            for each in install
            if each not in installed
        ],
    )
