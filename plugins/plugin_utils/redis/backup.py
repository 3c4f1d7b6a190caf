"""What is wrong with redis_backup: of each instance, and of the deployments beside each other. Pure."""

import posixpath
import re

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.plugin_utils.common.calendar import is_calendar
from ansible_collections.cistern.core.plugins.plugin_utils.common.paths import unfit_for_backups, within
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import SHORTEST_PASSWORD, integer, label_of
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import by_deployment

NAME = "redis_backup"
# What restic takes in front of a repository (its manual, "Preparing a new repository").
CARRIERS = ("sftp:", "rest:http://", "rest:https://", "s3:", "swift:", "b2:", "azure:", "gs:", "rclone:")
# Said by other keys, or for another purpose.
COMPUTED = (
    "RESTIC_REPOSITORY",
    "RESTIC_REPOSITORY_FILE",
    "RESTIC_PASSWORD",
    "RESTIC_PASSWORD_FILE",
    "RESTIC_PASSWORD_COMMAND",
)
# What stands before a host lets somebody in; only as scp writes it is it a user without a password.
_ADDRESS = re.compile(r"((?:sftp|rest|s3):)?(\w*:?//)?([^/]*@)?")
_SFTP = re.compile(
    r"sftp://([^@/:\s]+@)?(\[[\da-f:.]+\]|[^@/:\s\[\]]+)(:\d+)?/\S+|sftp:([^@/:\s]+@)?[^@/:\s\[\]]+:(?![^/]*@)\S+",
    re.IGNORECASE,
)


def shown(repository):
    """Return a repository as anybody may read it: without the user and the password of its address."""
    return _ADDRESS.sub(_without_login, repository, count=1)


def _without_login(found):
    carrier, scheme, login = found.groups("")
    return carrier + scheme + (login if carrier == "sftp:" and not scheme and ":" not in login else "")


def problems(instance):
    """Yield what is wrong with the backup of an instance, beyond what the types of its keys say."""
    declared = instance.values.get(NAME)
    if not isinstance(declared, dict) or not declared:
        return
    where = label_of(instance, NAME)
    for key in ("repository", "password"):
        if not declared.get(key):
            yield f"[VAR_MISSING_KEY] {where}: has no {key}"
    if isinstance(declared.get("repository"), str) and declared["repository"]:
        yield from (with_context(where, text) for text in _repository(declared, instance))
    password = declared.get("password")
    if isinstance(password, str) and 0 < len(password) < SHORTEST_PASSWORD:
        yield (
            f"[VAR_PASSWORD_TOO_SHORT] {where}: password has {len(password)} characters; "
            f"write at least {SHORTEST_PASSWORD}"
        )
    if isinstance(password, str) and re.search(r"[\n\r\0]", password):
        yield f"[VAR_LINE_BREAK] {where}: password has a line break; write it on one line"
    yield from (with_context(where, text) for text in [*_environment(declared), *_times(declared), *_keep(declared)])


def _repository(declared, instance):
    repository = declared["repository"]
    if repository.startswith("/"):
        yield from (with_context("repository", text) for text in unfit_for_backups(repository, instance.data_dir()))
    elif not repository.startswith(CARRIERS):
        yield (
            "[BACKUP_REPOSITORY_UNSUPPORTED] repository: must be an absolute path or begin with "
            f"{', '.join(CARRIERS)}, not '{shown(repository)}'"
        )
    elif re.search(r"[\s'\"]", repository):
        yield "[BACKUP_PATH_INVALID_CHARACTER] repository: has a blank or a quote"
    if repository.startswith("sftp:"):
        if not _SFTP.fullmatch(repository):
            yield (
                "[BACKUP_SFTP_ADDRESS_INVALID] repository: must be sftp:user@host:/path or "
                f"sftp://user@host:port//path, not '{shown(repository)}'"
            )
        for key in ("ssh_key", "known_hosts"):
            if not declared.get(key):
                yield (
                    f"[VAR_MISSING_KEY] {key}: is missing, which sftp: needs: "
                    "nobody types a password or confirms a host at night"
                )


def _environment(declared):
    values = declared.get("environment")
    for name, value in values.items() if isinstance(values, dict) else ():
        if name in COMPUTED:
            yield f"[BACKUP_ENVIRONMENT_RESERVED] environment: {name} is computed; write repository and password"
        elif not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_]*", str(name)):
            yield f"[BACKUP_ENVIRONMENT_NAME_INVALID] environment: {name!r} is no name of a variable"
        elif not isinstance(value, str):
            yield f"[VAR_WRONG_TYPE] environment: {name} must be text (in quotes)"


def _times(declared):
    for key in ("schedule", "verify"):
        value = declared.get(key)
        if key == "verify" and value == "":
            continue
        if isinstance(value, str) and not is_calendar(value):
            yield (
                f"[VAR_INVALID_SCHEDULE] {key}: must be OnCalendar of systemd, such as hourly, "
                f"daily or '*-*-* 03:15', not '{value}'"
            )


def _keep(declared):
    keep = declared.get("keep")
    if not isinstance(keep, dict):
        return
    counts = {name: integer(count, 1) for name, count in keep.items()}
    for name in [name for name, count in counts.items() if count < 0]:
        yield f"[VAR_OUT_OF_RANGE] keep: {name} is {counts[name]}; write how many are kept"
    if not any(counts.values()):
        yield "[BACKUP_RETENTION_EMPTY] keep: keeps none; write at least one, such as {daily: 7}"


def check(instances):
    """Yield (refuse, sentence, names of hosts) about the deployments beside each other."""
    declared: dict = {}
    spread_clusters = set()
    for name, members in by_deployment(instances).items():
        written = [each.values.get(NAME) or {} for each in members]
        hosts = [each.name for each in members]
        if any(each != written[0] for each in written):
            yield (
                True,
                f"[VAR_DIFFERS_BETWEEN_HOSTS] deployment {name}: {NAME} differs between its hosts; write it once, "
                "into its group_vars",
                hosts,
            )
        if isinstance(written[0], dict) and isinstance(written[0].get("repository"), str):
            declared[name] = (written[0]["repository"], hosts)
        if modes.of(members[0].mode()).has_slots and len({each.machine for each in members}) > 1:
            spread_clusters.add(name)
    paths = {name: _path(repository) for name, (repository, _hosts) in declared.items()}
    for name, (repository, hosts) in declared.items():
        for other in list(declared)[: list(declared).index(name)]:
            if within(paths[name], paths[other]) or within(paths[other], paths[name]):
                text = (
                    f"[BACKUP_REPOSITORY_SHARED] deployments {other} and {name}: have one repository, "
                    f"{shown(repository)}; give each its own"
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
                f"[BACKUP_REPOSITORY_LOCAL] deployment {name}: {repository} is on the machines themselves, "
                "unless it is a mount from elsewhere: "
            )
            yield False, text + "what takes a machine takes its backups along", hosts


def _path(repository):
    """Return where a repository lies, as one path: however its address is written."""
    # an absolute path is the same for each user
    text = re.sub(r"^sftp://([^/]*?)(?::22)?/", r"sftp:\1:", repository)
    text = re.sub(r"^sftp:[^/]*@(?=[^/]*:/)", "sftp:", text)
    return posixpath.normpath(re.sub(r"^(\w+:)https?://", r"\1", shown(text)))
