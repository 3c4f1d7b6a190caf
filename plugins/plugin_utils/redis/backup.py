"""Validate redis_backup, for each instance and across deployments."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping

from ...module_utils.host.findings import Finding
from ..common.calendar import is_systemd_calendar_expression
from ..common.paths import is_within_directory, validate_backup_path
from ..common.validation import MIN_PASSWORD_LENGTH, parse_integer_or_default
from .reporting import affect
from .spec import Backup, DeploymentSpec, Instance, Spec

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


def redact_repository_credentials(repository: str) -> str:
    """Return a repository address without its credentials, for logs and world-readable files."""
    return _ADDRESS.sub(_strip_credentials, repository, count=1)


def _extract_login(repository: str) -> str:
    found = _ADDRESS.match(repository)
    return (found and found[3]) or ""


def _strip_credentials(found: re.Match[str]) -> str:
    backend, scheme, login = found.groups("")
    return backend + scheme + (login if backend == "sftp:" and not scheme and ":" not in login else "")


def validate_backup(instance: Instance) -> list[Finding]:
    """Return the errors in an instance's redis_backup that the argument specification does not detect."""
    backup, written = instance.backup, instance.declared.values.get(NAME)
    if not backup or not isinstance(written, dict):
        return []
    errors = [
        # A key of the wrong type is not missing.
        *(
            Finding("VAR_MISSING_KEY", f"has no `{key}`, which is required")
            for key in ("repository", "password")
            if not written.get(key)
        ),
        *(error.about("repository") for error in _validate_repository(backup.repository, instance.data_dir)),
        *_validate_sftp_login(backup),
        *_validate_password(backup.password),
        *(error.about("environment") for error in _validate_environment_variables(backup.environment)),
        *_validate_schedules(backup),
        *_validate_retention(backup.keep),
    ]
    return [error.about(instance.locate(NAME)) for error in errors]


def _validate_password(password: str) -> Iterator[Finding]:
    if 0 < len(password) < MIN_PASSWORD_LENGTH:
        yield Finding(
            "VAR_PASSWORD_TOO_SHORT", f"password has {len(password)} characters", f"Use at least {MIN_PASSWORD_LENGTH}"
        )
    if re.search(r"[\n\r\0]", password):
        yield Finding("VAR_LINE_BREAK", "password contains a line break", "Remove it")


def _validate_repository(repository: str, data_dir: str) -> Iterator[Finding]:
    shown = redact_repository_credentials(repository)
    if repository.startswith("/"):
        yield from validate_backup_path(repository, data_dir)
    elif repository and not repository.startswith(BACKEND_PREFIXES):
        problem = f"must be an absolute path or begin with {', '.join(BACKEND_PREFIXES)}, not '{shown}'"
        yield Finding("BACKUP_REPOSITORY_UNSUPPORTED", problem)
    elif re.search(r"[\s'\"]", repository):
        yield Finding("BACKUP_PATH_INVALID_CHARACTER", "must not contain spaces or quotes")
    # restic 0.14 masks the password in its errors only in a valid rest: URL.
    elif repository.startswith("rest:") and not _LOGIN.fullmatch(_extract_login(repository)):
        problem = "percent-encode the special characters in the user name and password, for example / as %2F"
        yield Finding("BACKUP_REPOSITORY_LOGIN_INVALID", problem)
    elif repository.startswith("s3:") and _extract_login(repository):
        remedy = "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY under `environment`"
        yield Finding("BACKUP_REPOSITORY_LOGIN_INVALID", "must not contain credentials", remedy)
    if repository.startswith("sftp:") and not _SFTP.fullmatch(repository):
        problem = f"must be sftp:user@host:/path or sftp://user@host:port//path, not '{shown}'"
        yield Finding("BACKUP_SFTP_ADDRESS_INVALID", problem)


def _validate_sftp_login(backup: Backup) -> Iterator[Finding]:
    for key, value in (("ssh_key", backup.ssh_key), ("known_hosts", backup.known_hosts)):
        if backup.repository.startswith("sftp:") and not value:
            problem = (
                "is required for an sftp: repository, because scheduled backups cannot prompt for a password or a "
                "host key"
            )
            yield Finding("VAR_MISSING_KEY", problem, subject=key)


def _validate_environment_variables(environment: Mapping[str, object]) -> Iterator[Finding]:
    for name, value in environment.items():
        if name in RESERVED_ENVIRONMENT:
            remedy = "Set `repository` and `password` in redis_backup instead"
            yield Finding("BACKUP_ENVIRONMENT_RESERVED", f"{name} is reserved", remedy)
        elif not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_]*", name):
            yield Finding("BACKUP_ENVIRONMENT_NAME_INVALID", f"{name!r} is not a valid variable name")
        elif not isinstance(value, str):
            yield Finding("VAR_WRONG_TYPE", f"{name} must be a string (in quotes)")


def _validate_schedules(backup: Backup) -> Iterator[Finding]:
    for key, value in (("schedule", backup.schedule), ("verify", backup.verify)):
        if (key == "schedule" or value) and not is_systemd_calendar_expression(value):
            problem = f"must be a systemd OnCalendar expression, such as hourly, daily or '*-*-* 03:15', not '{value}'"
            yield Finding("VAR_INVALID_SCHEDULE", problem, subject=key)


def _validate_retention(keep: Mapping[str, object]) -> Iterator[Finding]:
    counts = {name: parse_integer_or_default(count, 1) for name, count in keep.items()}
    for name in [name for name, count in counts.items() if count < 0]:
        yield Finding("VAR_OUT_OF_RANGE", f"{name} must be 0 or more, not {counts[name]}", subject="keep")
    if not any(counts.values()):
        yield Finding(
            "BACKUP_RETENTION_EMPTY", "`keep` retains no backups", "Set at least one count above 0, such as {daily: 7}"
        )


def check_repositories(spec: Spec) -> Iterator[Finding]:
    """Yield the problems of backup repositories that are misconfigured or risky.

    Three cases are reported: instances of one deployment use different repositories, several deployments share a
    repository, or a repository is a local directory.
    """
    paths: dict[str, str] = {}
    for name, deployment in spec.deployments.items():
        backup, hosts, subject = deployment.first.backup, deployment.instance_hosts, f"deployment {name}"
        if any(each.backup != backup for each in deployment.instances):
            remedy = "Set it once, in the deployment's group_vars"
            yield affect(
                Finding("VAR_DIFFERS_BETWEEN_HOSTS", f"{NAME} differs between its hosts", remedy, subject), hosts
            )
        if not backup or not backup.repository:
            continue
        path = _normalize_repository(backup.repository)
        for other, other_path in paths.items():
            if is_within_directory(path, other_path) or is_within_directory(other_path, path):
                error = Finding(
                    "BACKUP_REPOSITORY_SHARED",
                    f"share the repository {redact_repository_credentials(backup.repository)}",
                    "Use a separate repository for each",
                    f"deployments {other} and {name}",
                )
                yield affect(error, [*spec.deployments[other].instance_hosts, *hosts])
        paths[name] = path
        if backup.repository.startswith("/"):
            yield affect(_describe_local_repository(deployment, backup.repository).about(subject), hosts)


def _describe_local_repository(deployment: DeploymentSpec, path: str) -> Finding:
    if deployment.mode.has_slots and len({each.machine for each in deployment.instances}) > 1:
        return Finding(
            "BACKUP_REPOSITORY_NOT_SHARED",
            f"{path} is a local directory, so no machine would have all shards of a cluster backup; use a remote "
            "repository such as sftp: or s3:",
        )
    return Finding(
        "BACKUP_REPOSITORY_LOCAL",
        f"{path} is a local directory. Unless it is a network mount, losing a machine also loses its backups",
        "Use a remote repository, such as S3 or SFTP",
    ).as_warning()


def _normalize_repository(repository: str) -> str:
    """Return a repository's location as a normalized path, so that different address forms compare equal."""
    # An absolute path does not depend on the user.
    text = re.sub(r"^sftp://([^/]*?)(?::22)?/", r"sftp:\1:", repository)
    text = re.sub(r"^sftp:[^/]*@(?=[^/]*:/)", "sftp:", text)
    return posixpath.normpath(re.sub(r"^(\w+:)https?://", r"\1", redact_repository_credentials(text)))
