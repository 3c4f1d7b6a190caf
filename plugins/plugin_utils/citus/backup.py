"""citus_backup: what is wrong with it, and the settings of pgBackRest that it comes to. Pure."""

import posixpath
import re

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.module_utils.host.spelling import did_you_mean
from ansible_collections.cistern.core.plugins.plugin_utils.common.calendar import is_calendar
from ansible_collections.cistern.core.plugins.plugin_utils.common.paths import normal, unfit_for_backups
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import SHORTEST_PASSWORD, integer, label_of

NAME = "citus_backup"
# What pgBackRest knows of a repository (its command reference, "Repository Options"), by its type, without `repo1-`;
# those that a type cannot do without come first.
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
ANY = (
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
COMPUTED = {
    "cipher-pass": "write password",
    "cipher-type": "leave it out, a repository is encrypted",
    "sftp-private-key-file": "write ssh_key",
    "sftp-known-host": "write known_hosts",
    "sftp-host-key-hash-type": "leave it out",
    "sftp-host-key-check-type": "leave it out, a host that nobody knows is refused",
}
HOST = "another machine takes backups by SFTP; write type: sftp"
# Settings of another part that an operator may say: how hard it works, and how it packs.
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
# A repository belongs to postgres, which none of these may.
OF_EVERYBODY = ("/", "/etc", "/media", "/mnt", "/opt", "/srv", "/usr", "/var", "/var/backups", "/var/lib")
# Within a bucket, or on the host of SFTP.
PATH = "/cistern-citus"
CALENDARS = {"full": False, "differential": False, "restore_point": False, "verify": True}


def problems(node, data_dir):
    """Yield what is wrong with the backup of a node, beyond what the types of its keys say."""
    declared = node.values.get(NAME)
    if not isinstance(declared, dict) or not declared:
        return
    where = label_of(node, NAME)
    for key in ("repository", "password"):
        if not declared.get(key):
            yield f"[VAR_MISSING_KEY] {where}: has no {key}"
    password = declared.get("password")
    if isinstance(password, str) and 0 < len(password) < SHORTEST_PASSWORD:
        yield (
            f"[VAR_PASSWORD_TOO_SHORT] {where}: password has {len(password)} characters; "
            f"write at least {SHORTEST_PASSWORD}"
        )
    if isinstance(password, str) and (re.search(r"[\n\r\0]", password) or password != password.strip()):
        yield (
            f"[BACKUP_PASSWORD_INVALID_CHARACTER] {where}: password has a line break, or a blank at one of its ends, "
            "which pgBackRest would not read"
        )
    found = [*_repository(declared, data_dir), *_options(declared), *_calendars(declared), *_keep(declared)]
    yield from (with_context(where, text) for text in found)


def _repository(declared, data_dir):
    repository = declared.get("repository")
    if not isinstance(repository, dict) or not repository:
        return
    kind = repository.get("type", "posix")
    if not isinstance(kind, str) or kind not in TYPES:
        yield f"[VAR_INVALID_CHOICE] repository: type must be {', '.join(TYPES)}, not '{kind}'"
        return
    needed, others = TYPES[kind]
    known = (*needed, *others, *ANY)
    for name, value in repository.items():
        if name in COMPUTED:
            yield f"[BACKUP_OPTION_MANAGED] repository: {name} is computed; {COMPUTED[name]}"
        elif str(name).startswith("retention"):
            yield f"[BACKUP_OPTION_MANAGED] repository: {name} is computed; write keep"
        elif name == "host" or str(name).startswith("host-"):
            yield f"[BACKUP_REPOSITORY_HOST_UNSUPPORTED] repository: {name} is not taken; {HOST}"
        elif name not in known:
            short = re.sub(r"^repo\d*-", "", str(name))
            meant = f"; write {short}" if short in known else did_you_mean(name, known)
            yield f"[VAR_UNKNOWN_KEY] repository: pgBackRest has no repo1-{name} for type {kind}{meant}"
        elif not _is_plain(value):
            yield f"[BACKUP_OPTION_VALUE_INVALID] repository: {name} must be a plain value on one line"
        elif name in (*needed, *others) and not isinstance(value, str) and not name.endswith(("-port", "-pays")):
            # a name of digits is another one by now: 0123 is 83
            yield f"[VAR_WRONG_TYPE] repository: {name} must be text (in quotes)"
    lacks = [name for name in needed if not repository.get(name)]
    if lacks:
        yield f"[VAR_MISSING_KEY] repository: has no {' and no '.join(lacks)}, which type {kind} needs"
    path = repository.get("path")
    if path is not None and not re.match("/(?!.*//)", str(path)):
        yield f"[VAR_INVALID_FORMAT] repository: path must begin with /, and have no //, not '{path}'"
    elif path is not None and kind == "posix":
        yield from (with_context("repository", text) for text in unfit_for_backups(path, data_dir))
        if normal(path) in OF_EVERYBODY:
            yield (
                f"[BACKUP_PATH_IS_SYSTEM_DIR] repository: {path} is not for backups alone; write a folder below it, "
                "such as /srv/backup"
            )
    if kind == "sftp":
        for key in ("ssh_key", "known_hosts"):
            if not declared.get(key):
                yield f"[VAR_MISSING_KEY] {key}: is missing, which type sftp needs: nobody confirms a host at night"
        host, known = str(repository.get("sftp-host", "")), declared.get("known_hosts")
        # a name may be hashed
        if isinstance(known, str) and known and host not in known and "|1|" not in known:
            yield (
                f"[BACKUP_HOST_KEY_MISSING] known_hosts: has no line of {host}, and no patterns are taken; "
                f"write what ssh-keyscan {host} says"
            )


def _options(declared):
    options = declared.get("options")
    for name, value in options.items() if isinstance(options, dict) else ():
        if name not in OPTIONS:
            yield f"[VAR_UNKNOWN_KEY] options: {name} is not taken{did_you_mean(name, OPTIONS)}"
        elif not _is_plain(value):
            yield f"[BACKUP_OPTION_VALUE_INVALID] options: {name} must be a plain value on one line"
        elif name == "exclude" and re.match(REQUIRED_FILES, str(value)):
            yield f"[BACKUP_EXCLUDES_DATA] options: a backup that excludes {value} cannot be restored; remove exclude"


def _is_plain(value):
    return isinstance(value, (str, int, float)) and "\n" not in str(value) and str(value) == str(value).strip() != ""


def _calendars(declared):
    for key, may_be_empty in CALENDARS.items():
        value = declared.get(key)
        if isinstance(value, str) and not (may_be_empty and value == "") and not is_calendar(value):
            yield (
                f"[VAR_INVALID_SCHEDULE] {key}: must be OnCalendar of systemd, such as weekly, daily or '*-*-* 03:15', "
                f"not '{value}'"
            )


def _keep(declared):
    keep = declared.get("keep")
    for name, count in keep.items() if isinstance(keep, dict) else ():
        if integer(count, 1) < 1:
            yield f"[VAR_OUT_OF_RANGE] keep: {name} is {count}; write how many are kept, at least 1"
    if isinstance(keep, dict) and "full" not in keep:
        yield "[VAR_MISSING_KEY] keep: has no full; write how many full backups are kept, such as {full: 4}"


def is_local(declared):
    """Whether a repository is a folder of each machine, which may be a mount from elsewhere."""
    repository = declared.get("repository") if isinstance(declared, dict) else None
    return isinstance(repository, dict) and repository.get("type", "posix") == "posix"


def outline(declared):
    """Return where backups go, as anybody may read it: `shown`, and the `folder` of each machine or ''."""
    repository = declared.get("repository") or {}
    kind = repository.get("type", "posix")
    host = repository.get(
        {"s3": "s3-bucket", "azure": "azure-container", "gcs": "gcs-bucket", "sftp": "sftp-host"}.get(kind, ""), ""
    )
    path = repository.get("path", PATH)
    return {"shown": f"{kind}:{host}{path}", "folder": path if is_local(declared) else ""}


def settings(declared, node):
    """Return the text of a file of pgBackRest.

    `node` is {stanza, data_dir, port, socket_dir, lock_dir, ssh_key, known_hosts}; the last two are paths.
    """
    repository, keep = declared["repository"], declared.get("keep") or {}
    # small files in one: fewer requests; and over SFTP pgBackRest before 2.59 keeps each file open that it restores, so
    # that a store with the usual limit of 1024 gives no backup back (its issue 2772)
    of_repository = {"bundle": True, **repository, "cipher-type": "aes-256-cbc", "cipher-pass": declared["password"]}
    of_repository.setdefault("path", PATH)
    of_repository.update(
        {f"retention-{key}": keep[name] for name, key in (("full", "full"), ("differential", "diff")) if name in keep}
    )
    if repository.get("type") == "sftp":
        of_repository["sftp-private-key-file"] = node["ssh_key"]
        of_repository["sftp-known-host"] = node["known_hosts"]
        of_repository["sftp-host-key-hash-type"] = "sha256"
    of_all = {
        **{f"repo1-{name}": value for name, value in of_repository.items()},
        # the journal has what the programs say, the log of the server what its archiver says
        "log-level-file": "off",
        "lock-path": node["lock_dir"],
        "start-fast": True,
        **(declared.get("options") or {}),
    }
    of_node = {
        "pg1-path": posixpath.normpath(node["data_dir"]),
        "pg1-port": node["port"],
        "pg1-socket-path": node["socket_dir"],
    }
    return f"[global]\n{_lines(of_all)}\n[{node['stanza']}]\n{_lines(of_node)}"


def _lines(options):
    return "".join(f"{name}={_spelled(value)}\n" for name, value in sorted(options.items()))


def _spelled(value):
    if isinstance(value, bool):
        return "y" if value else "n"
    return str(value)
