"""Validate redis_backup, for each instance and across deployments."""

import posixpath
import re

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.redis import modes
from ..common.calendar import is_systemd_calendar_expression
from ..common.paths import is_within_directory, validate_backup_path
from ..common.validation import MIN_PASSWORD_LENGTH, format_variable_with_location, parse_integer_or_default
from .deployments import group_by_deployment

NAME = "redis_backup"
# Repository prefixes that restic accepts (restic manual, "Preparing a new repository").
BACKEND_PREFIXES = ("sftp:", "rest:http://", "rest:https://", "s3:", "swift:", "b2:", "azure:", "gs:", "rclone:")
# Environment variables that conflict with the keys `repository` and `password`.
RESERVED_ENVIRONMENT = (
    "RESTIC_REPOSITORY",
    "RESTIC_REPOSITORY_FILE",
    "RESTIC_PASSWORD",
    "RESTIC_PASSWORD_FILE",
    "RESTIC_PASSWORD_COMMAND",
)
# The part before the host may contain credentials. Only in scp syntax is it just a user name.
_ADDRESS = re.compile(r"((?:sftp|rest|s3):|\w+:(?=\w+://))?(\w*:?//)?([^/]*@|(?<=//)[^/:\[]*:(?!\d+/).*@)?")
# The user information of a URL (RFC 3986), in which restic also accepts @.
_LOGIN = re.compile(r"([\w.~!$&()*+,;=:@-]|%[\da-f]{2})*", re.ASCII | re.IGNORECASE)
_SFTP = re.compile(
    r"sftp://([^@/:\s]+@)?(\[[\da-f:.]+\]|[^@/:\s\[\]]+)(:\d+)?/\S+|sftp:([^@/:\s]+@)?[^@/:\s\[\]]+:(?![^/]*@)\S+",
    re.IGNORECASE,
)


def redact_repository_credentials(repository):
    """Return a repository address without its credentials, for logs and world-readable files."""
    return _ADDRESS.sub(_strip_credentials, repository, count=1)


def _extract_login(repository):
    found = _ADDRESS.match(repository)
    return (found and found[3]) or ""


def _strip_credentials(found):
    backend, scheme, login = found.groups("")
    return backend + scheme + (login if backend == "sftp:" and not scheme and ":" not in login else "")


def validate_backup(instance):
    """Yield the errors in an instance's redis_backup that the argument specification does not detect."""
    declared = instance.values.get(NAME)
    if not isinstance(declared, dict) or not declared:
        return
    where = format_variable_with_location(instance, NAME)
    for key in ("repository", "password"):
        if not declared.get(key):
            yield f"[VAR_MISSING_KEY] {where}: has no `{key}`, which is required"
    if isinstance(declared.get("repository"), str) and declared["repository"]:
        yield from (add_context_to_message(where, text) for text in _validate_repository(declared, instance))
    password = declared.get("password")
    if isinstance(password, str) and 0 < len(password) < MIN_PASSWORD_LENGTH:
        yield (
            f"[VAR_PASSWORD_TOO_SHORT] {where}: password has {len(password)} characters. "
            f"Use at least {MIN_PASSWORD_LENGTH}"
        )
    if isinstance(password, str) and re.search(r"[\n\r\0]", password):
        yield f"[VAR_LINE_BREAK] {where}: password contains a line break. Remove it"
    yield from (
        add_context_to_message(where, text)
        for text in [
            *_validate_environment_variables(declared),
            *_validate_schedules(declared),
            *_validate_retention(declared),
        ]
    )


def _validate_repository(declared, instance):
    repository = declared["repository"]
    if repository.startswith("/"):
        yield from (
            add_context_to_message("repository", text)
            for text in validate_backup_path(repository, instance.get_data_dir())
        )
    elif not repository.startswith(BACKEND_PREFIXES):
        yield (
            "[BACKUP_REPOSITORY_UNSUPPORTED] repository: must be an absolute path or begin with "
            f"{', '.join(BACKEND_PREFIXES)}, not '{redact_repository_credentials(repository)}'"
        )
    elif re.search(r"[\s'\"]", repository):
        yield "[BACKUP_PATH_INVALID_CHARACTER] repository: must not contain spaces or quotes"
    # restic 0.14 masks the password in its errors only in a valid rest: URL.
    elif repository.startswith("rest:") and not _LOGIN.fullmatch(_extract_login(repository)):
        yield (
            "[BACKUP_REPOSITORY_LOGIN_INVALID] repository: percent-encode the special characters in the user name and "
            "password, for example / as %2F"
        )
    elif repository.startswith("s3:") and _extract_login(repository):
        yield (
            "[BACKUP_REPOSITORY_LOGIN_INVALID] repository: must not contain credentials. Set AWS_ACCESS_KEY_ID and "
            "AWS_SECRET_ACCESS_KEY under `environment`"
        )
    if repository.startswith("sftp:"):
        if not _SFTP.fullmatch(repository):
            yield (
                "[BACKUP_SFTP_ADDRESS_INVALID] repository: must be sftp:user@host:/path or "
                f"sftp://user@host:port//path, not '{redact_repository_credentials(repository)}'"
            )
        for key in ("ssh_key", "known_hosts"):
            if not declared.get(key):
                yield (
                    f"[VAR_MISSING_KEY] {key}: is required for an sftp: repository, "
                    "because scheduled backups cannot prompt for a password or a host key"
                )


def _validate_environment_variables(declared):
    values = declared.get("environment")
    for name, value in values.items() if isinstance(values, dict) else ():
        if name in RESERVED_ENVIRONMENT:
            yield (
                f"[BACKUP_ENVIRONMENT_RESERVED] environment: {name} is reserved. Set `repository` and `password` in "
                "redis_backup instead"
            )
        elif not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_]*", str(name)):
            yield f"[BACKUP_ENVIRONMENT_NAME_INVALID] environment: {name!r} is not a valid variable name"
        elif not isinstance(value, str):
            yield f"[VAR_WRONG_TYPE] environment: {name} must be a string (in quotes)"


def _validate_schedules(declared):
    for key in ("schedule", "verify"):
        value = declared.get(key)
        if key == "verify" and value == "":
            continue
        if isinstance(value, str) and not is_systemd_calendar_expression(value):
            yield (
                f"[VAR_INVALID_SCHEDULE] {key}: must be a systemd OnCalendar expression, such as hourly, "
                f"daily or '*-*-* 03:15', not '{value}'"
            )


def _validate_retention(declared):
    keep = declared.get("keep")
    if not isinstance(keep, dict):
        return
    counts = {name: parse_integer_or_default(count, 1) for name, count in keep.items()}
    for name in [name for name, count in counts.items() if count < 0]:
        yield f"[VAR_OUT_OF_RANGE] keep: {name} must be 0 or more, not {counts[name]}"
    if not any(counts.values()):
        yield "[BACKUP_RETENTION_EMPTY] `keep` retains no backups. Set at least one count above 0, such as {daily: 7}"


def check_repositories(instances):
    """Yield (is_error, message, hosts) for backup repositories that are misconfigured or risky.

    Three cases are reported: instances of one deployment use different repositories, several deployments share a
    repository, or a repository is a local directory.
    """
    declared: dict = {}
    spread_clusters = set()
    for name, members in group_by_deployment(instances).items():
        written = [each.values.get(NAME) or {} for each in members]
        hosts = [each.name for each in members]
        if any(each != written[0] for each in written):
            yield (
                True,
                f"[VAR_DIFFERS_BETWEEN_HOSTS] deployment {name}: {NAME} differs between its hosts. Set it once, "
                "in the deployment's group_vars",
                hosts,
            )
        if isinstance(written[0], dict) and isinstance(written[0].get("repository"), str):
            declared[name] = (written[0]["repository"], hosts)
        if (
            modes.get_mode_by_name(members[0].get_redis_mode()).has_slots
            and len({each.machine for each in members}) > 1
        ):
            spread_clusters.add(name)
    paths = {name: _normalize_repository(repository) for name, (repository, _hosts) in declared.items()}
    for name, (repository, hosts) in declared.items():
        for other in list(declared)[: list(declared).index(name)]:
            if is_within_directory(paths[name], paths[other]) or is_within_directory(paths[other], paths[name]):
                text = (
                    f"[BACKUP_REPOSITORY_SHARED] deployments {other} and {name}: share the repository "
                    f"{redact_repository_credentials(repository)}. Use a separate repository for each"
                )
                yield True, text, [*declared[other][1], *hosts]
        if repository.startswith("/") and name in spread_clusters:
            text = (
                f"[BACKUP_REPOSITORY_NOT_SHARED] deployment {name}: {repository} is a local directory, so no machine "
                "would have all shards of a cluster backup; use a remote repository such as sftp: or s3:"
            )
            yield True, text, hosts
        elif repository.startswith("/"):
            text = (
                f"[BACKUP_REPOSITORY_LOCAL] deployment {name}: {repository} is a local directory. "
                "Unless it is a network mount, "
            )
            yield False, text + "losing a machine also loses its backups", hosts


def _normalize_repository(repository):
    """Return a repository's location as a normalized path, so that different address forms compare equal."""
    # An absolute path does not depend on the user.
    text = re.sub(r"^sftp://([^/]*?)(?::22)?/", r"sftp:\1:", repository)
    text = re.sub(r"^sftp:[^/]*@(?=[^/]*:/)", "sftp:", text)
    return posixpath.normpath(re.sub(r"^(\w+:)https?://", r"\1", redact_repository_credentials(text)))
