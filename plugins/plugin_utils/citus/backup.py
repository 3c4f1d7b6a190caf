"""Validate citus_backup and render the pgBackRest configuration. Pure."""

import posixpath
import re

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.formatting import format_spelling_hint
from ..common.calendar import is_systemd_calendar_expression
from ..common.paths import SYSTEM_DIRECTORIES, normalize_path, validate_backup_path
from ..common.validation import MIN_PASSWORD_LENGTH, format_variable_with_location, parse_integer_or_default

NAME = "citus_backup"
# {repository type: (required options, other options)}, without the `repo1-` prefix. From "Repository Options" in the
# pgBackRest command reference.
TYPES = {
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
        )
        + ("s3-requester-pays",),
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
    "cipher-pass": "set password instead",
    "cipher-type": "remove it, because the repository is always encrypted",
    "sftp-private-key-file": "set ssh_key instead",
    "sftp-known-host": "set known_hosts instead",
    "sftp-host-key-hash-type": "remove it",
    "sftp-host-key-check-type": "remove it, because unknown hosts are always rejected",
}
HOST = "to store backups on another host, set type: sftp"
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
CALENDARS = {"full": False, "differential": False, "restore_point": False, "verify": True}


def validate_backup(node, data_dir):
    """Yield the errors in a node's citus_backup variable that the argument specification does not detect."""
    declared = node.values.get(NAME)
    if not isinstance(declared, dict) or not declared:
        return
    where = format_variable_with_location(node, NAME)
    for key in ("repository", "password"):
        if not declared.get(key):
            yield f"[VAR_MISSING_KEY] {where}: {key} is required"
    password = declared.get("password")
    if isinstance(password, str) and 0 < len(password) < MIN_PASSWORD_LENGTH:
        yield (
            f"[VAR_PASSWORD_TOO_SHORT] {where}: password has {len(password)} characters; use at least "
            f"{MIN_PASSWORD_LENGTH}"
        )
    if isinstance(password, str) and (re.search(r"[\n\r\0]", password) or password != password.strip()):
        yield (
            f"[BACKUP_PASSWORD_INVALID_CHARACTER] {where}: password contains a line break or leading or trailing "
            "whitespace, which pgBackRest cannot read"
        )
    found = [
        *_validate_repository(declared, data_dir),
        *_validate_pgbackrest_options(declared),
        *_validate_schedules(declared),
        *_validate_retention(declared),
    ]
    yield from (add_context_to_message(where, text) for text in found)


def _validate_repository(declared, data_dir):
    repository = declared.get("repository")
    if not isinstance(repository, dict) or not repository:
        return
    kind = repository.get("type", "posix")
    if not isinstance(kind, str) or kind not in TYPES:
        yield f"[VAR_INVALID_CHOICE] repository: `type` must be one of {', '.join(TYPES)}, not '{kind}'"
        return
    needed, others = TYPES[kind]
    known = (*needed, *others, *COMMON_OPTIONS)
    for name, value in repository.items():
        if name in MANAGED_OPTIONS:
            yield f"[BACKUP_OPTION_MANAGED] repository: {name} is managed by Cistern; {MANAGED_OPTIONS[name]}"
        elif str(name).startswith("retention"):
            yield (
                f"[BACKUP_OPTION_MANAGED] repository: {name} is managed by Cistern; set the retention with `keep` in "
                "citus_backup instead"
            )
        elif name == "host" or str(name).startswith("host-"):
            yield f"[BACKUP_REPOSITORY_HOST_UNSUPPORTED] repository: {name} is not supported; {HOST}"
        elif name not in known:
            short = re.sub(r"^repo\d*-", "", str(name))
            suggestion = f"; use {short}" if short in known else format_spelling_hint(name, known)
            yield f"[VAR_UNKNOWN_KEY] repository: pgBackRest has no option repo1-{name} for type {kind}{suggestion}"
        elif not _is_single_line_scalar(value):
            yield f"[BACKUP_OPTION_VALUE_INVALID] repository: {name} must be a plain value on one line"
        elif name in (*needed, *others) and not isinstance(value, str) and not name.endswith(("-port", "-pays")):
            # YAML changes unquoted digits: 0123 becomes 83.
            yield f"[VAR_WRONG_TYPE] repository: {name} must be a string; put it in quotes"
    missing = [name for name in needed if not repository.get(name)]
    if missing:
        yield f"[VAR_MISSING_KEY] repository: {' and '.join(missing)} must be set for type {kind}"
    path = repository.get("path")
    if path is not None and not re.match("/(?!.*//)", str(path)):
        yield f"[VAR_INVALID_FORMAT] repository: `path` must start with / and must not contain //, not '{path}'"
    elif path is not None and kind == "posix":
        yield from (add_context_to_message("repository", text) for text in validate_backup_path(path, data_dir))
        if normalize_path(path) in SYSTEM_DIRECTORIES:
            yield (
                f"[BACKUP_PATH_IS_SYSTEM_DIR] repository: {path} is a shared system directory; use a dedicated one, "
                "such as /srv/backup"
            )
    if kind == "sftp":
        for key in ("ssh_key", "known_hosts"):
            if not declared.get(key):
                yield f"[VAR_MISSING_KEY] {key} is required for type sftp, because backups run unattended"
        host, known = str(repository.get("sftp-host", "")), declared.get("known_hosts")
        # Host names may be hashed.
        if isinstance(known, str) and known and host not in known and "|1|" not in known:
            yield (
                f"[BACKUP_HOST_KEY_MISSING] known_hosts: has no entry for {host}, and host name patterns are not "
                f"supported; add the output of ssh-keyscan {host}"
            )


def _validate_pgbackrest_options(declared):
    options = declared.get("options")
    for name, value in options.items() if isinstance(options, dict) else ():
        if name not in OPTIONS:
            yield f"[VAR_UNKNOWN_KEY] options: {name} is not supported{format_spelling_hint(name, OPTIONS)}"
        elif not _is_single_line_scalar(value):
            yield f"[BACKUP_OPTION_VALUE_INVALID] options: {name} must be a plain value on one line"
        elif name == "exclude" and re.match(REQUIRED_FILES, str(value)):
            yield (
                f"[BACKUP_EXCLUDES_DATA] options: a backup that excludes {value} cannot be restored; remove the "
                "option `exclude`"
            )


def _is_single_line_scalar(value):
    return isinstance(value, (str, int, float)) and "\n" not in str(value) and str(value) == str(value).strip() != ""


def _validate_schedules(declared):
    for key, may_be_empty in CALENDARS.items():
        value = declared.get(key)
        if isinstance(value, str) and not (may_be_empty and value == "") and not is_systemd_calendar_expression(value):
            yield (
                f"[VAR_INVALID_SCHEDULE] {key}: must be a systemd OnCalendar expression, such as weekly, daily or "
                f"'*-*-* 03:15', not '{value}'"
            )


def _validate_retention(declared):
    keep = declared.get("keep")
    for name, count in keep.items() if isinstance(keep, dict) else ():
        if parse_integer_or_default(count, 1) < 1:
            yield f"[VAR_OUT_OF_RANGE] keep: {name} is {count}, but must be at least 1"
    if isinstance(keep, dict) and "full" not in keep:
        yield "[VAR_MISSING_KEY] `keep.full` is required; set the number of full backups to keep, such as {full: 4}"


def is_local_repository(declared):
    """Whether the backup repository is a directory on each host (possibly a network mount)."""
    repository = declared.get("repository") if isinstance(declared, dict) else None
    return isinstance(repository, dict) and repository.get("type", "posix") == "posix"


def describe_repository(declared):
    """Return the backup repository's location for display, and its directory if it is local.

    The result is {shown: the location without secrets, directory: the local directory or ''}.
    """
    repository = declared.get("repository") or {}
    kind = repository.get("type", "posix")
    host = repository.get(
        {"s3": "s3-bucket", "azure": "azure-container", "gcs": "gcs-bucket", "sftp": "sftp-host"}.get(kind, ""), ""
    )
    path = repository.get("path", PATH)
    return {"shown": f"{kind}:{host}{path}", "directory": path if is_local_repository(declared) else ""}


def render_pgbackrest_config(declared, node):
    """Return the content of the pgBackRest configuration file.

    `node` is {stanza, data_dir, port, socket_dir, lock_dir, ssh_key, known_hosts}; the last two are paths.
    """
    repository, keep = declared["repository"], declared.get("keep") or {}
    # Bundling small files saves requests. Also, before 2.59 pgBackRest keeps every restored SFTP file open, so a
    # restore fails at the usual limit of 1024 open files (pgBackRest issue 2772).
    repository_options = {
        "bundle": True,
        **repository,
        "cipher-type": "aes-256-cbc",
        "cipher-pass": declared["password"],
    }
    repository_options.setdefault("path", PATH)
    repository_options.update(
        {f"retention-{key}": keep[name] for name, key in (("full", "full"), ("differential", "diff")) if name in keep}
    )
    if repository.get("type") == "sftp":
        repository_options["sftp-private-key-file"] = node["ssh_key"]
        repository_options["sftp-known-host"] = node["known_hosts"]
        repository_options["sftp-host-key-hash-type"] = "sha256"
    global_options = {
        **{f"repo1-{name}": value for name, value in repository_options.items()},
        # Jobs log to the journal, and the archiver to the PostgreSQL log.
        "log-level-file": "off",
        "lock-path": node["lock_dir"],
        "start-fast": True,
        **(declared.get("options") or {}),
    }
    stanza_options = {
        "pg1-path": posixpath.normpath(node["data_dir"]),
        "pg1-port": node["port"],
        "pg1-socket-path": node["socket_dir"],
    }
    return f"[global]\n{_format_ini_lines(global_options)}\n[{node['stanza']}]\n{_format_ini_lines(stanza_options)}"


def _format_ini_lines(options):
    return "".join(f"{name}={_format_pgbackrest_value(value)}\n" for name, value in sorted(options.items()))


def _format_pgbackrest_value(value):
    if isinstance(value, bool):
        return "y" if value else "n"
    return str(value)
