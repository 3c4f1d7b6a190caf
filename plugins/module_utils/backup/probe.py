"""Test changed backup settings against their repository, before they replace the settings that a host has.

restic and pgBackRest run as the jobs' user, on a temporary copy of the settings. A test reads the repository, and
writes and deletes one small file in it.
"""

from __future__ import annotations

import abc
import contextlib
import json
import os
import re
from collections.abc import Iterator, Mapping

from ..host import backup_repository, files, fs
from ..host.backup_repository import describe_lost_repository, parse_object, read_used_location
from ..host.findings import Finding
from ..host.formatting import format_count
from .errors import BackupFailed, Locked, NoRepository
from .pgbackrest import PgBackRest, Stanza
from .probe_spec import ProbeSpec
from .restic import Restic

# In memory, so that a killed module leaves no secret on disk.
STAGING_PREFIX = "/run/cistern-backup-probe-"
TIMEOUT_SECONDS = 60
# {name of a SettingsFile: content}
Settings = Mapping[str, str]


def probe_changed_settings(spec: ProbeSpec, create: bool = False) -> list[Finding]:
    """Return an error if changed settings do not work, or a warning if they leave backups behind.

    Contacts no repository if the settings are unchanged, or if the host has none yet. With `create`, a missing remote
    restic repository is created, because restic has no other way to test write access to it.
    """
    tool = _ResticProbe(spec, create) if spec.variable == "redis_backup" else _PgBackRestProbe(spec)
    old = {file.name: fs.read_text_or_empty(file.path) for file in spec.files}
    new = {file.name: file.content for file in spec.files}
    if not any(old.values()) or tool.select_access(old) == tool.select_access(new):
        return []
    try:
        if _is_new_directory(spec, tool.marker):
            _check_directory_can_be_created(spec)
            _check_repository_is_not_lost(spec)
        elif tool.test(new):
            return []
    except (BackupFailed, OSError, ValueError) as error:
        return [_describe_failure(spec, Finding.from_error("BACKUP_FAILED", error))]
    return _warn_about_backups_left_behind(spec, tool, old)


def find_unmounted_directory(spec: ProbeSpec) -> list[Finding]:
    """Return an error if the repository's volume is not mounted. A playbook may install the jobs without inspection."""
    mount_point = spec.directory and backup_repository.find_unmounted_volume(spec.directory)
    return [backup_repository.describe_unmounted_repository(spec.location, mount_point)] if mount_point else []


def _describe_failure(spec: ProbeSpec, cause: Finding) -> Finding:
    remedy = f"Correct {spec.variable}, or repair the repository, and rerun"
    if cause.code in ("BACKUP_WRONG_PASSWORD", "BACKUP_REPOSITORY_LOST"):
        remedy = cause.remedy
    is_password = cause.code == "BACKUP_WRONG_PASSWORD"
    # pgBackRest's details would be undecryptable bytes.
    reason = "the repository password is wrong" if is_password else cause.problem
    return Finding(
        cause.code,
        f"the changed settings do not work with {spec.location}, so the previous ones stay in use: {reason}",
        remedy,
        subject=f"{spec.variable}.password" if is_password else spec.variable,
    )


def _warn_about_backups_left_behind(spec: ProbeSpec, tool: _Probe, old: Settings) -> list[Finding]:
    previous = parse_object(fs.read_text_or_empty(spec.job_file)).get(tool.location_key, "the previous repository")
    try:
        names = tool.list_backups(old)
        left = f"{format_count(len(names), 'backup')} (newest: {names[-1]})" if names else "any existing backups"
    except (BackupFailed, OSError, ValueError):
        names = []
        left = "any existing backups"
    if not names and previous == spec.location:
        return []
    warning = Finding(
        "BACKUP_REPOSITORY_CHANGED",
        f"{spec.location} contains no backup of {spec.series}. This change leaves {left} behind in {previous}, which "
        "restores and retention no longer use",
        "If the new location is a mistake, revert it. Otherwise, take a backup after this run",
        subject=f"{spec.variable}.repository",
    )
    return [warning.as_warning()]


def _is_new_directory(spec: ProbeSpec, marker: str) -> bool:
    """Whether the repository is a directory that the run has yet to create, or to hand over to the jobs' user."""
    if not spec.directory:
        return False
    with fs.as_user(spec.user):  # NFS may deny root access.
        if fs.isdir(spec.directory) and fs.get_user_name(fs.stat(spec.directory).st_uid) == spec.user:
            return False
    return not fs.exists(os.path.join(spec.directory, marker))


def _check_directory_can_be_created(spec: ProbeSpec) -> None:
    existing = spec.directory
    while not fs.exists(existing):
        existing = os.path.dirname(existing)
    if not fs.isdir(existing):
        problem = f"{existing} is not a directory"
    elif fs.statvfs(existing).f_flag & os.ST_RDONLY:
        problem = f"{existing} is on a read-only file system"
    else:
        problem = files.explain_inaccessible_parent(spec.directory, spec.user)
    if problem:
        raise BackupFailed(Finding("BACKUP_ACCESS_DENIED", problem))


def _check_repository_is_not_lost(spec: ProbeSpec) -> None:
    """Raise BackupFailed if the jobs have used the missing repository. It may be unmounted, with another password."""
    if spec.state_file and read_used_location(spec.user, spec.state_file, spec.job_file) == spec.location:
        raise BackupFailed(describe_lost_repository(spec.location, spec.deployment, spec.variable.partition("_")[0]))


def build_launcher(user: str) -> list[str]:
    """Return the command that runs a program as the jobs' user, without root's terminal."""
    uid, gid = fs.get_owner(user)
    if uid == os.geteuid():
        return []
    return ["/usr/bin/setsid", "--wait", "/usr/bin/setpriv", f"--reuid={uid}", f"--regid={gid}", "--init-groups"]


class _Probe(abc.ABC):
    # An entry of every repository's directory, and the key of the repository's location in the jobs' configuration.
    marker: str
    location_key: str

    def __init__(self, spec: ProbeSpec) -> None:
        self.spec = spec

    @abc.abstractmethod
    def select_access(self, settings: Settings) -> object:
        """Return the part of the settings that determines access to the repository."""

    @abc.abstractmethod
    def list_backups(self, settings: Settings) -> list[str]:
        """Return the names of the backups, oldest first. Raises BackupFailed."""

    @abc.abstractmethod
    def test(self, settings: Settings) -> bool:
        """Read from and write to the repository, and return whether it has backups. Raises BackupFailed."""

    @contextlib.contextmanager
    def _stage(self, settings: Settings) -> Iterator[str]:
        """Yield a directory with a copy of the settings, which only the jobs' user can read."""
        directory = fs.make_unique_directory(STAGING_PREFIX)
        try:
            for name, text in settings.items():
                staged = text
                for file in self.spec.files:  # pgBackRest's configuration refers to the other files.
                    staged = staged.replace(f"={file.path}\n", f"={directory}/{file.name}\n")
                if staged:
                    fs.write_text(f"{directory}/{name}", staged, 0o600, owner=fs.get_owner(self.spec.user))
            fs.set_attributes(directory, mode=0o711)
            yield directory
        finally:
            fs.rmtree(directory, ignore_errors=True)


class _ResticProbe(_Probe):
    marker = "config"
    location_key = "repository"

    def __init__(self, spec: ProbeSpec, create: bool) -> None:
        super().__init__(spec)
        self._create = create

    def select_access(self, settings: Settings) -> object:
        return {**settings, "repository.json": {**parse_object(settings["repository.json"]), "cluster_password": ""}}

    def list_backups(self, settings: Settings) -> list[str]:
        with self._open(settings) as restic:
            return self._list_snapshots(restic, "--no-lock")

    def test(self, settings: Settings) -> bool:
        with self._open(settings) as restic:
            try:
                # restic's lock file tests write access.
                return bool(self._list_snapshots(restic))
            except Locked:
                return bool(self._list_snapshots(restic, "--no-lock"))
            except NoRepository:
                _check_repository_is_not_lost(self.spec)
                if self._create and not self.spec.directory:
                    restic.create_repository()
                return False

    def _list_snapshots(self, restic: Restic, *options: str) -> list[str]:
        selection = ("--host", self.spec.series, "--tag", "redis")
        output = restic.call(
            "snapshots", *selection, "--json", "--no-cache", *options, seconds=TIMEOUT_SECONDS, cwd="/"
        )
        return sorted(f"{each['time'][:19]}Z" for each in json.loads(output.strip() or "[]") or [])

    @contextlib.contextmanager
    def _open(self, settings: Settings) -> Iterator[Restic]:
        access = json.loads(settings["repository.json"])
        with self._stage({**settings, "known_hosts": f"{access['known_hosts']}\n"}) as directory:
            restic = Restic(access["repository"], access["environment"], credentials=directory, state=directory)
            restic.launcher = build_launcher(self.spec.user)
            yield restic


class _PgBackRestProbe(_Probe):
    marker = "backup"
    location_key = "shown"

    def select_access(self, settings: Settings) -> object:
        lines = re.findall(r"^repo1-(?!retention|bundle|block).*", settings["pgbackrest.conf"], re.MULTILINE)
        return {**settings, "pgbackrest.conf": lines}

    def list_backups(self, settings: Settings) -> list[str]:
        with self._open(settings) as pgbackrest:
            return [each.label for each in pgbackrest.info().get(self.spec.series, Stanza()).backups]

    def test(self, settings: Settings) -> bool:
        with self._open(settings) as pgbackrest:
            if not (stanzas := pgbackrest.info()):
                _check_repository_is_not_lost(self.spec)
            self._write_scratch_stanza(pgbackrest, re.findall(r"(?m)^pg1-path=(.*)", settings["pgbackrest.conf"])[0])
        return bool(stanzas.get(self.spec.series, Stanza()).backups)

    def _write_scratch_stanza(self, pgbackrest: PgBackRest, data_dir: str) -> None:
        """Create and delete a stanza. That needs a control file, so a node without data tests only reading."""
        if not fs.exists(f"{data_dir}/global/pg_control"):
            return
        pgbackrest.stanza, location = f"cistern-probe-{os.urandom(6).hex()}", f"--pg1-path={data_dir}"
        pgbackrest.call("stanza-create", "--no-online", location, seconds=TIMEOUT_SECONDS)
        pgbackrest.call("stop", seconds=TIMEOUT_SECONDS)
        # Without --force, the server would have to be stopped.
        pgbackrest.call("stanza-delete", "--force", location, seconds=TIMEOUT_SECONDS)

    @contextlib.contextmanager
    def _open(self, settings: Settings) -> Iterator[PgBackRest]:
        with self._stage(settings) as directory:
            pgbackrest = PgBackRest(f"{directory}/pgbackrest.conf", self.spec.series)
            pgbackrest.launcher = build_launcher(self.spec.user)
            yield pgbackrest
