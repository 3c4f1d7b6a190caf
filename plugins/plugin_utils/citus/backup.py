"""Validate citus_backup and render the pgBackRest configuration. Pure."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ...module_utils.citus.inspection.spec import NodeDrift
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from ..common.calendar import is_systemd_calendar_expression
from ..common.paths import SYSTEM_DIRECTORIES, normalize_path, validate_backup_path
from ..common.validation import MIN_PASSWORD_LENGTH
from .spec import SOCKET_DIR, Backup, Node

# {repository type: (required options, other options)}, without the `repo1-` prefix. From "Repository Options" in the
# pgBackRest command reference.
TYPES: dict[str, tuple[tuple[str, ...], tuple[str, ...]]] = {
    "s3": (
        ("s3-bucket", "s3-endpoint", "s3-region"),
        (
            "s3-key",
            "s3-key-secret",
            "s3-key-type",
            "s3-kms-key-id",
            "s3-role",
            "s3-sse-customer-key",
            "s3-token",
            "s3-uri-style",
            "s3-requester-pays",
        ),
    ),
    "azure": (
        ("azure-account", "azure-container"),
        ("azure-endpoint", "azure-key", "azure-key-type", "azure-uri-style"),
    ),
    "gcs": (("gcs-bucket",), ("gcs-endpoint", "gcs-key", "gcs-key-type", "gcs-user-project")),
    "sftp": (("sftp-host", "sftp-host-user"), ("sftp-host-port", "sftp-host-fingerprint")),
    "posix": (("path",), ()),
}
STORAGE = (
    "storage-ca-file",
    "storage-ca-path",
    "storage-host",
    "storage-port",
    "storage-tag",
    "storage-upload-chunk-size",
)
COMMON_OPTIONS = (
    "type",
    "path",
    "bundle",
    "bundle-limit",
    "bundle-size",
    "block",
    "hardlink",
    "symlink",
    "storage-verify-tls",
    *STORAGE,
)
MANAGED_OPTIONS = {
    "cipher-pass": "Set password instead",
    "cipher-type": "Remove it, because the repository is always encrypted",
    "sftp-private-key-file": "Set ssh_key instead",
    "sftp-known-host": "Set known_hosts instead",
    "sftp-host-key-hash-type": "Remove it",
    "sftp-host-key-check-type": "Remove it, because unknown hosts are always rejected",
}
# General pgBackRest options that the inventory may set, mostly for performance and compression.
OPTIONS = (
    *(
        "process-max",
        "compress-type",
        "compress-level",
        "compress-level-network",
        "buffer-size",
        "io-timeout",
        "db-timeout",
    ),
    *(
        "protocol-timeout",
        "archive-async",
        "archive-push-queue-max",
        "archive-get-queue-max",
        "archive-timeout",
        "spool-path",
    ),
    *("exclude", "checksum-page", "resume", "tcp-keep-alive-idle"),
)
# The parts of a data directory that belong to PostgreSQL itself.
REQUIRED_FILES = r"(base|global|PG_VERSION|pg_(?!log\b)\w+)(/|$)"
# The default path in a bucket or on an SFTP server.
PATH = "/cistern-citus"
# The option that names the bucket, container or server of each repository type.
LOCATIONS = {"s3": "s3-bucket", "azure": "azure-container", "gcs": "gcs-bucket", "sftp": "sftp-host"}


@dataclass(frozen=True)
class Paths:
    """The files and directories that a pgBackRest configuration refers to."""

    lock_dir: str
    ssh_key: str
    known_hosts: str


def validate_backup(node: Node) -> Iterator[Finding]:
    """Yield the errors in a node's citus_backup variable that the argument specification does not detect."""
    if not node.backup:
        return
    # A key with a value of the wrong type is not missing, although the record lacks it.
    given = {key for key, value in node.declared.values.get("citus_backup", {}).items() if value}
    errors = [
        *(Finding("VAR_MISSING_KEY", f"{key} is required") for key in ("repository", "password") if key not in given),
        *_validate_password(node.backup.password),
        *(error.about("repository") for error in _validate_repository(node.backup.repository, node.data_dir)),
        *(_validate_sftp(node.backup, given) if _get_type(node.backup.repository) == "sftp" else ()),
        *(error.about("options") for error in _validate_pgbackrest_options(node.backup.options)),
        *_validate_schedules(node.backup),
        *_validate_retention(node.backup),
    ]
    yield from (error.about(node.declared.locate("citus_backup")) for error in errors)


def validate_restore_source(source: Backup, node: Node) -> Iterator[Finding]:
    """Yield the reasons why a node cannot restore from the repository of citus_restore_backup."""
    variable = "citus_restore_backup"
    yield from (error.about(variable) for error in _validate_repository(source.repository, node.data_dir))
    if node.backup and source.repository and _identify_repository(source) == _identify_repository(node.backup):
        yield Finding(
            "RESTORE_SOURCE_IS_OWN_REPOSITORY",
            f"citus_backup also uses {describe_repository(source)}, so the copy would write to the source's repository",
            "Change or remove citus_backup and run cistern.core.citus. To restore from this cluster's own repository, "
            f"omit {variable}",
            variable,
        )


def _identify_repository(backup: Backup) -> list[object]:
    servers = ("s3-endpoint", "azure-account", "storage-host", "storage-port", "sftp-host-port")
    return [describe_repository(backup).rstrip("/"), *map(backup.repository.get, servers)]


def find_backup_warnings(node: Node, reports: Mapping[str, NodeDrift]) -> Iterator[Finding]:
    """Yield the problems of a `posix` repository on the inspected hosts."""
    if not node.backup or not (path := get_local_directory(node.backup)):
        return
    uids = {host: each.postgres_uid for host, each in reports.items() if each.postgres_uid is not None}
    if local := ", ".join(host for host, each in reports.items() if not each.has_network_repository):
        problem = f"{path} is not a network mount on {local}, so losing a machine would also lose its backups"
        yield Finding(
            "BACKUP_REPOSITORY_LOCAL", problem, "Use a remote repository, such as S3", subject="citus_backup"
        ).as_warning()
        if node.has_ha:
            problem = (
                f"with citus_ha, {path} must be the same network mount on all nodes. Otherwise, a failover separates "
                "the backups from their WAL"
            )
            yield Finding("BACKUP_REPOSITORY_NOT_SHARED", problem, subject="citus_backup").as_warning()
    elif len({*uids.values()}) > 1:
        yield Finding(
            "BACKUP_REPOSITORY_UIDS_DIFFER",
            f"the nodes share {path}, but the UID of postgres differs: "
            + ", ".join(f"{host} has {uid}" for host, uid in uids.items()),
            "Set citus_postgres_uid for new nodes. For existing nodes, see docs/recovery/citus-backup.md",
            "citus_backup",
        ).as_warning()


def _validate_password(password: str) -> Iterator[Finding]:
    if 0 < len(password) < MIN_PASSWORD_LENGTH:
        problem = f"password has {len(password)} characters"
        yield Finding("VAR_PASSWORD_TOO_SHORT", problem, f"Use at least {MIN_PASSWORD_LENGTH}")
    if re.search(r"[\n\r\0]", password) or password != password.strip():
        problem = "password contains a line break or leading or trailing whitespace, which pgBackRest cannot read"
        yield Finding("BACKUP_PASSWORD_INVALID_CHARACTER", problem)


def _get_type(repository: Mapping[str, object]) -> str:
    return str(repository.get("type", "posix"))


def _validate_repository(repository: Mapping[str, object], data_dir: str) -> Iterator[Finding]:
    if not repository:
        return
    kind = _get_type(repository)
    if kind not in TYPES:
        yield Finding("VAR_INVALID_CHOICE", f"`type` must be one of {', '.join(TYPES)}, not '{kind}'")
        return
    yield from filter(None, (_validate_repository_option(kind, name, value) for name, value in repository.items()))
    if missing := [name for name in TYPES[kind][0] if not repository.get(name)]:
        yield Finding("VAR_MISSING_KEY", f"{' and '.join(missing)} must be set for type {kind}")
    path = repository.get("path")
    if path is not None and not re.match("/(?!.*//)", str(path)):
        yield Finding("VAR_INVALID_FORMAT", f"`path` must start with / and must not contain //, not '{path}'")
    elif path is not None and kind == "posix":
        yield from validate_backup_path(str(path), data_dir)
        if normalize_path(str(path)) in SYSTEM_DIRECTORIES:
            problem = f"{path} is a shared system directory"
            yield Finding("BACKUP_PATH_IS_SYSTEM_DIR", problem, "Use a dedicated one, such as /srv/backup")


def _validate_repository_option(kind: str, name: str, value: object) -> Finding | None:
    specific = (*TYPES[kind][0], *TYPES[kind][1])
    known = (*specific, *COMMON_OPTIONS)
    if name in MANAGED_OPTIONS or name.startswith("retention"):
        remedy = MANAGED_OPTIONS.get(name, "Set the retention with `keep` in citus_backup instead")
        return Finding("BACKUP_OPTION_MANAGED", f"{name} is managed by Cistern", remedy)
    if name == "host" or name.startswith("host-"):
        remedy = "To store backups on another host, set type: sftp"
        return Finding("BACKUP_REPOSITORY_HOST_UNSUPPORTED", f"{name} is not supported", remedy)
    if name not in known:
        short = re.sub(r"^repo\d*-", "", name)
        suggestion = f"; use {short}" if short in known else format_spelling_hint(name, known)
        return Finding("VAR_UNKNOWN_KEY", f"pgBackRest has no option repo1-{name} for type {kind}{suggestion}")
    if not _is_single_line_scalar(value):
        return Finding("BACKUP_OPTION_VALUE_INVALID", f"{name} must be a plain value on one line")
    if name in specific and not isinstance(value, str) and not name.endswith(("-port", "-pays")):
        # YAML changes unquoted digits: 0123 becomes 83.
        return Finding("VAR_WRONG_TYPE", f"{name} must be a string", "Put it in quotes")
    return None


def _validate_sftp(backup: Backup, given: set[str]) -> Iterator[Finding]:
    for key in ("ssh_key", "known_hosts"):
        if key not in given:
            yield Finding("VAR_MISSING_KEY", f"{key} is required for type sftp, because backups run unattended")
    host = str(backup.repository.get("sftp-host", ""))
    # Host names may be hashed.
    if backup.known_hosts and host not in backup.known_hosts and "|1|" not in backup.known_hosts:
        problem = f"has no entry for {host}, and host name patterns are not supported"
        yield Finding("BACKUP_HOST_KEY_MISSING", problem, f"Add the output of ssh-keyscan {host}", "known_hosts")


def _validate_pgbackrest_options(options: Mapping[str, object]) -> Iterator[Finding]:
    for name, value in options.items():
        if name not in OPTIONS:
            yield Finding("VAR_UNKNOWN_KEY", f"{name} is not supported{format_spelling_hint(name, OPTIONS)}")
        elif not _is_single_line_scalar(value):
            yield Finding("BACKUP_OPTION_VALUE_INVALID", f"{name} must be a plain value on one line")
        elif name == "exclude" and re.match(REQUIRED_FILES, str(value)):
            problem = f"a backup that excludes {value} cannot be restored"
            yield Finding("BACKUP_EXCLUDES_DATA", problem, "Remove the option `exclude`")


def _is_single_line_scalar(value: object) -> bool:
    return isinstance(value, (str, int, float)) and "\n" not in str(value) and str(value) == str(value).strip() != ""


def _validate_schedules(backup: Backup) -> Iterator[Finding]:
    schedules = {"full": backup.full, "differential": backup.differential, "restore_point": backup.restore_point}
    # Only the test restores can be disabled.
    schedules |= {"verify": backup.verify} if backup.verify else {}
    for key, value in schedules.items():
        if not is_systemd_calendar_expression(value):
            problem = f"must be a systemd OnCalendar expression, such as weekly, daily or '*-*-* 03:15', not '{value}'"
            yield Finding("VAR_INVALID_SCHEDULE", problem, subject=key)


def _validate_retention(backup: Backup) -> Iterator[Finding]:
    for name, count in (("full", backup.keep.full), ("differential", backup.keep.differential)):
        if count is not None and count < 1:
            yield Finding("VAR_OUT_OF_RANGE", f"{name} is {count}, but must be at least 1", subject="keep")
    if backup.keep.full is None:
        remedy = "Set the number of full backups to keep, such as {full: 4}"
        yield Finding("VAR_MISSING_KEY", "`keep.full` is required", remedy)


def get_local_directory(backup: Backup) -> str:
    """Return the repository's directory if it is on each host (possibly a network mount), or else ""."""
    return str(backup.repository.get("path") or "") if _get_type(backup.repository) == "posix" else ""


def get_spool_directory(backup: Backup) -> str:
    return str(backup.options.get("spool-path", "/var/spool/pgbackrest"))


def describe_repository(backup: Backup) -> str:
    """Return the repository's location for display, without secrets."""
    kind = _get_type(backup.repository)
    return f"{kind}:{backup.repository.get(LOCATIONS.get(kind, ''), '')}{backup.repository.get('path', PATH)}"


def render_pgbackrest_config(backup: Backup, node: Node, paths: Paths) -> str:
    """Return the content of the pgBackRest configuration file for a node's stanza in the repository of `backup`."""
    # Bundling small files saves requests. Also, before 2.59 pgBackRest keeps every restored SFTP file open, so a
    # restore fails at the usual limit of 1024 open files (pgBackRest issue 2772).
    repository_options = {
        "bundle": True,
        "path": PATH,
        **backup.repository,
        "cipher-type": "aes-256-cbc",
        "cipher-pass": backup.password,
    }
    retention = {"retention-full": backup.keep.full, "retention-diff": backup.keep.differential}
    repository_options |= {name: count for name, count in retention.items() if count is not None}
    if _get_type(backup.repository) == "sftp":
        repository_options["sftp-private-key-file"] = paths.ssh_key
        repository_options["sftp-known-host"] = paths.known_hosts
        repository_options["sftp-host-key-hash-type"] = "sha256"
    global_options = {
        **{f"repo1-{name}": value for name, value in repository_options.items()},
        # Jobs log to the journal, and the archiver to the PostgreSQL log.
        "log-level-file": "off",
        "lock-path": paths.lock_dir,
        "start-fast": True,
        **backup.options,
    }
    stanza_options = {
        "pg1-path": posixpath.normpath(node.data_dir),
        "pg1-port": node.port,
        "pg1-socket-path": SOCKET_DIR,
    }
    stanza = node.format_stanza_name(node)
    return f"[global]\n{_format_ini_lines(global_options)}\n[{stanza}]\n{_format_ini_lines(stanza_options)}"


def _format_ini_lines(options: Mapping[str, object]) -> str:
    return "".join(f"{name}={_format_pgbackrest_value(options[name])}\n" for name in sorted(options))


def _format_pgbackrest_value(value: object) -> str:
    if isinstance(value, bool):
        return "y" if value else "n"
    return str(value)
