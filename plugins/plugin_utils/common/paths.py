"""Normalize and validate paths of a managed host, without accessing it."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping

from ...module_utils.host.findings import Finding

# The systemd sandbox hides these directories from the backup services.
HIDDEN_DIRECTORIES = ("/home", "/root", "/run/user", "/tmp", "/var/tmp")
# Other software uses these directories, so a role must not change their owner or mode.
SYSTEM_DIRECTORIES = (
    *("/", "/etc", "/media", "/mnt", "/opt", "/run", "/srv", "/usr", "/usr/local"),
    *("/var", "/var/backups", "/var/cache", "/var/lib", "/var/log", "/var/run"),
)
# Root runs or trusts the files in these directories and below them.
SYSTEM_TREES = (
    *("/bin", "/boot", "/etc", "/lib", "/lib64", "/proc", "/run", "/sbin", "/sys", "/usr"),
    *(
        "/var/cache/apt",
        "/var/lib/apt",
        "/var/lib/cloud",
        "/var/lib/dpkg",
        "/var/lib/systemd",
        "/var/run",
        "/var/spool",
    ),
)


def is_system_directory(path: str, services: tuple[str, ...] = ()) -> bool:
    """Whether a service user must not own a directory, given as a result of normalize_path().

    A directory that is named after one of `services`, such as /usr/local/redis, belongs to that service.
    """
    is_in_tree = any(is_within_directory(path, tree) for tree in SYSTEM_TREES)
    return path in SYSTEM_DIRECTORIES or (is_in_tree and not set(path.split("/")) & set(services))


def normalize_path(path: str, real: Mapping[str, str] | None = None) -> str:
    """Normalize an absolute path, and resolve its symlinks if the host has reported them.

    `real` is the host's report, {path: the same path with symlinks resolved}. A relative path is not normalized.
    """
    plain = posixpath.normpath("/" + path.lstrip("/")) if path.startswith("/") else path
    return (real or {}).get(plain, plain)


def is_within_directory(path: str, directory: str) -> bool:
    """Whether `path` equals `directory` or is inside it. Both must be results of normalize_path()."""
    return f"{path}/".startswith(f"{directory}/")


def validate_backup_path(path: str, data_dir: str) -> Iterator[Finding]:
    """Yield the reasons why `path` is unsuitable as the backup directory for the data directory `data_dir`."""
    hidden = next((each for each in HIDDEN_DIRECTORIES if is_within_directory(normalize_path(path), each)), None)
    if hidden:
        yield (
            Finding(
                "BACKUP_PATH_OUTSIDE_SANDBOX",
                f"the backup services cannot access {hidden}",
                "Use another directory, such as /srv/backup",
            )
        )
    elif is_within_directory(normalize_path(path), normalize_path(data_dir)):
        yield Finding(
            "BACKUP_PATH_IN_DATA_DIR", f"{path} is inside the data directory {data_dir}", "Use a directory outside it"
        )
    if re.search(r"[\s'\"%\\]", path):
        yield (
            Finding(
                "BACKUP_PATH_INVALID_CHARACTER",
                "contains a space, a quote, a backslash or a %, which are special in systemd units",
                "Use a path without them",
            )
        )
