"""Prove from the files of packages that PostgreSQL could update the installed extensions. Installs nothing.

ALTER EXTENSION follows scripts with the names NAME--FROM--TO.sql, to the default_version in NAME.control:
https://www.postgresql.org/docs/current/extend-extensions.html
"""

from __future__ import annotations

import os
import re
import subprocess
import tarfile
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Annotated

from ..host import fs, repositories, versions
from ..host.errors import Refused
from ..host.findings import Finding
from ..host.records import OPAQUE
from . import client
from .spec import Connection

# (name, version) of each extension in any database.
Installed = Collection[tuple[str, str]]
# {the name of a script: "", the name of a control file: its content}
Files = Mapping[str, str]


@dataclass(frozen=True)
class Request:
    """The options of the module citus_update_paths, which documents them."""

    connection: Annotated[Connection, OPAQUE]
    major: str
    query: Annotated[repositories.Query, OPAQUE]


def list_extensions(where: Connection) -> Installed:
    with client.connect(where) as session:
        # The limit -2 marks a database whose removal was interrupted.
        names = session.fetch_column(str, "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2")
    found: set[tuple[str, str]] = set()
    for name in names:
        with client.connect(Connection(name, where.port, where.socket_dir), client.OBSERVE_TIMEOUT) as session:
            found.update(session.fetch_mapping(str, "SELECT extname, extversion FROM pg_extension").items())
    return found


def read_package(options: Sequence[str], package: str) -> Files:
    """Download `package`, which is name=version, from the package lists that `options` select. Raises Refused."""
    files = {}
    with fs.temporary_directory("cistern-package-") as directory:
        done = repositories.run_command("env", "-C", directory, "apt-get", *options, "download", package)
        if done.returncode or not (paths := fs.glob(f"{directory}/*.deb")):
            problem = f"cannot download {package}: {' '.join(done.stderr.split())}"
            raise Refused(Finding("APT_PACKAGE_UNAVAILABLE", problem, "Check the repository, and rerun"))
        unpacking = subprocess.Popen(["dpkg-deb", "--fsys-tarfile", paths[0]], stdout=subprocess.PIPE)
        with unpacking, tarfile.open(fileobj=unpacking.stdout, mode="r|") as archive:
            for member in (each for each in archive if each.name.startswith("./usr/share/postgresql/")):
                content = archive.extractfile(member) if member.isfile() and ".control" in member.name else None
                files[os.path.basename(member.name)] = content.read().decode(errors="replace") if content else ""
    return files


def find_gaps(installed: Installed, files: Files) -> Iterator[Finding]:
    """Yield an error for each extension that `files` provide, but cannot update."""
    for name, version in sorted(installed):
        if target := re.search(r"(?m)^\s*default_version\s*=?\s*'?([^'\s]+)", files.get(f"{name}.control", "")):
            scripts = [each.removesuffix(".sql").split("--")[1:] for each in files if each.startswith(f"{name}--")]
            reached = {version}
            while more := {each[1] for each in scripts if len(each) == 2 and each[0] in reached} - reached:
                reached |= more
            if target[1] not in reached:
                problem = f"the new package has no scripts that update the extension from {version} to {target[1]}"
                remedy = "Keep the installed package, or first update or drop the extension"
                yield Finding("CITUS_UPGRADE_NO_UPDATE_PATH", problem, remedy, name)


def find_working_release(options: Sequence[str], prefix: str, installed: Installed) -> str:
    """Return the newest version of a later Citus series with all update paths, or "". Its name starts with `prefix`."""
    current = max((versions.parse_series(version) for name, version in installed if name == "citus"), default=None)
    newest = {
        versions.parse_series(version): (name, version)
        for name in repositories.run_command("apt-cache", *options, "pkgnames", prefix).stdout.split()
        if re.fullmatch(rf"{re.escape(prefix)}[\d.-]*", name)
        for version in reversed(repositories.list_versions(options, name))
    }
    for series, (name, version) in sorted(newest.items(), reverse=True):
        if current and series > current and not any(find_gaps(installed, read_package(options, f"{name}={version}"))):
            return version
    return ""


def prove(request: Request) -> None:
    """Raise Refused unless the new packages can update every extension that they provide. Also raises Missing."""
    installed, query = list_extensions(request.connection), request.query
    if not query.packages:
        paths = fs.glob(f"/usr/share/postgresql/{request.major}/extension/*")
        files = {os.path.basename(each): fs.read_text_or_empty(each) if ".control" in each else "" for each in paths}
        gaps = [*find_gaps(installed, files)]
    else:
        with fs.temporary_directory("cistern-apt-") as directory:
            own, host = repositories.download_lists(directory, query)
            gaps = []
            for package in query.packages:
                options = own if repositories.find_package(own, package.name, query.sources) else host
                chosen = repositories.choose_version(options, package, query.sources)
                gaps += find_gaps(installed, read_package(options, chosen))
            if gaps and (series := [versions.parse_series(version) for name, version in installed if name == "citus"]):
                found = versions.parse_series(find_working_release(own, f"postgresql-{request.major}-citus", installed))
                reason = "whose package has them" if found else "because no later series has them for this PostgreSQL"
                remedy = f"Set citus_version: '{versions.to_text(found or min(series))}', {reason}"
                gaps = [replace(each, remedy=remedy) if each.subject.startswith("citus") else each for each in gaps]
    if gaps:
        raise Refused(*gaps)
