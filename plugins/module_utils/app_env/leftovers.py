"""Find the files and the proxies that an application host no longer needs.

They are only reported, because the running application may still use them. Nothing else on the host names a former
file, so each path has a record that only root can write. The host that wrote a path last owns its record.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterator, Mapping, Sequence

from ..host import files, fs, haproxy
from ..host.files import File
from ..host.findings import Finding
from ..host.quoting import quote_shell


def plan_records(directory: str, host: str, paths: Sequence[str]) -> list[File]:
    """Return the records of `paths` that must be written. A run without root's privileges keeps none."""
    if not directory or os.geteuid() != 0:
        return []
    names = {_derive_file_name(path): path for path in paths}
    wanted = [File(f"{directory}/{name}", "root", "root", "0600", f"{host}\n{path}\n") for name, path in names.items()]
    return [each for each in wanted if files.list_differences(each, files.read_file_state(each.path))]


def describe_restart_marker(directory: str, host: str) -> File | None:
    """Return the file that exists from a change until the application has restarted. None without root's privileges."""
    if not directory or os.geteuid() != 0:
        return None
    return File(f"{directory}/{_derive_file_name(host)}.restart", "root", "root", "0600", "A restart is pending.\n")


def _derive_file_name(text: str) -> str:
    return hashlib.sha256(text.encode(errors="surrogateescape")).hexdigest()[:16]


def find_former_files(directory: str, host: str, paths: Sequence[str]) -> Iterator[Finding]:
    """Yield a warning for each existing file that was written for the inventory host, but is not among `paths`."""
    current = {"", *map(_resolve, paths)}
    for record in sorted(fs.glob(f"{directory}/*")) if directory else ():
        owner, _newline, path = fs.read_text_or_empty(record).removesuffix("\n").partition("\n")
        if owner == host and _resolve(path) not in current:
            yield Finding(
                "APP_ENV_FORMER_FILE",
                f"{path} is from an earlier run, may contain credentials, and is no longer updated",
                f"Once the application no longer reads it, run: {quote_shell('rm', path, record)}",
            ).as_warning()


def _resolve(path: str) -> str:
    """Return the real path of a file, or "" if it is missing or behind a link that must not direct root's `rm`."""
    try:
        return fs.realpath(path) if fs.isfile(path) else ""
    except (fs.UnsafePath, OSError):
        return ""


def find_undeclared_proxies(units: Mapping[str, str]) -> Iterator[Finding]:
    """Yield a warning for each installed proxy in `units`, which is {redis or citus: unit file}."""
    for service, path in units.items():
        if fs.exists(path):
            yield Finding(
                "PROXY_UNDECLARED",
                f"{haproxy.format_unit_name(service)} is installed, but the inventory declares no such proxy here",
                f"Once the application has loaded the new .env file, run cistern.core.{service}_proxy to remove it",
            ).as_warning()
