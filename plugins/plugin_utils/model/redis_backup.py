"""The backup jobs of one Redis instance, and the requests to take, restore and test a backup.

The jobs run as systemd units; module_utils/backup/ contains their code.
"""

from __future__ import annotations

import functools
import json
import os
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.backup.probe_spec import ProbeSpec, SettingsFile
from ...module_utils.backup.redis import listing
from ...module_utils.backup.redis.job import Access, AofLocation, Config
from ...module_utils.backup.timestamps import format_timestamp
from ...module_utils.cache.key_patterns import Pattern
from ...module_utils.host import records
from ...module_utils.host.backup_repository import DirectorySpec, format_confirmation
from ...module_utils.host.findings import Finding, format_all
from ...module_utils.host.formatting import format_spelling_hint
from ...module_utils.redis import backups
from ...module_utils.redis.cluster import slots
from ...module_utils.redis.inspection.spec import RedisObservation
from ...module_utils.redis.modules import Modules
from ...module_utils.redis.restore.spec import RestoreResult
from ...module_utils.redis.topology import Deployment, Node
from ...module_utils.units.spec import Check, Unit, UnitsSpec
from ..cache import policy
from ..common.rendering import FileTemplate
from ..common.results import Register
from ..common.validation import parse_integer_or_default
from ..redis import settings, spec
from ..redis.backup import redact_repository_credentials
from .base import (
    build_file_spec,
    build_python_package_file_specs,
    get_python_package_install_directory,
    list_installed_python_module_globs,
)
from .redis_instance import RedisInstance

METRICS_DIRECTORY = "/var/lib/prometheus/node-exporter"
PROGRAM_DIRECTORY = get_python_package_install_directory("backup")
USER = "cistern-backup"
# The listing mentions the time between the first and the last shard of a backup if it exceeds this.
NOTABLE_SPREAD_SECONDS = 600


@dataclass(frozen=True)
class BackupTasks:
    # Whether the host has or needs backup jobs.
    is_needed: bool
    # The name prefix of their systemd units, and their state directory.
    unit: str
    state: str
    # Whether the settings need a test before they are installed, and whether this host creates a new repository.
    needs_probe: bool
    creates_repository: bool
    # False if the inspection has already reported the warnings of that test.
    is_first_probe: bool


@dataclass(frozen=True)
class KeyFilters:
    """Regular expressions that select the keys of a partial restore."""

    include_patterns: list[str]
    exclude_patterns: list[str]
    errors: list[Finding]


@dataclass(frozen=True)
class RestoreTasks:
    """The options of the module redis_restore for one host, and the conditions of the restore tasks."""

    deployment: Deployment
    unit: str
    state: str
    source: backups.Source | None
    modules: Modules
    include_patterns: list[str]
    exclude_patterns: list[str]
    sentinel_passwords: list[str]
    # Whether each member has its own repository, and if so, the backups that each has listed.
    is_per_member: bool
    listings: dict[str, list[backups.Backup]] | None
    prints_listing: bool
    # Why no host has restored the backup, or "".
    error: str


class Backup(RedisInstance):
    @property
    def job_unit(self) -> str:
        """The name prefix of the systemd units that back up this Redis instance."""
        return f"cistern-redis-backup-{self.name}"

    @property
    def state_directory(self) -> str:
        return self.spec.backup_state_dir

    @property
    def has_local_repository(self) -> bool:
        return self.spec.backup is not None and self.spec.backup.repository.startswith("/")

    @property
    def _state_path(self) -> str:
        return f"{self.state_directory}/facts.json"

    @property
    def _starts_new_repository(self) -> bool:
        """Whether the operator has confirmed that the repository was emptied or replaced."""
        return format_confirmation(self.spec.deployment) in map(str.strip, self.confirmations)

    @property
    def nodes(self) -> list[Node]:
        """All Redis instances of this host's deployment, or only this host's instance in standalone mode."""
        return self.deployment.nodes if self.spec.mode.linked else [self.node]

    @property
    def aof(self) -> AofLocation | None:
        """None unless backups include the AOF for point-in-time recovery: appendonly and its timestamps are on."""
        values = self.settings
        if not all(
            str(values.get(name)).lower() in ("true", "yes") for name in ("appendonly", "aof-timestamp-enabled")
        ):
            return None
        directory = f"{self.spec.data_dir}/{values.get('appenddirname') or 'appendonlydir'}"
        return AofLocation(directory, str(values.get("appendfilename") or "appendonly.aof"))

    def describe_job(self, backup: spec.Backup) -> Config:
        mode, deployment = self.spec.mode, self.deployment
        rdb_path = f"{self.spec.data_dir}/{self.settings.get('dbfilename') or 'dump.rdb'}"
        return Config(
            deployment=deployment.name,
            host=self.host,
            series=deployment.name if mode.linked or len(deployment.nodes) == 1 else self.host,
            addresses=self.spec.bind,
            port=self.port,
            user=USER,
            nodes=self.nodes,
            has_sentinels=mode.has_sentinels,
            has_slots=mode.has_slots,
            repository=redact_repository_credentials(backup.repository),
            modules=self.modules,
            aof=self.aof,
            keep={name: parse_integer_or_default(count, 0) for name, count in backup.keep.items()},
            schedule=backup.schedule,
            verify=backup.verify,
            metrics=self._metrics_path if self.is_monitored else "",
            rdb_path=rdb_path if self.spec.external_primary else "",
        )

    @property
    def _metrics_path(self) -> str:
        return f"{METRICS_DIRECTORY}/{self.job_unit}.prom"

    def describe_systemd_units(self, is_removed: bool = False) -> UnitsSpec:
        """Return the systemd_units options that install the backup jobs, or remove them if backups are disabled."""
        backup = None if is_removed else self.spec.backup
        values = self._build_template_vars(backup) if backup else {}
        secrets, timers = self._list_secret_files(backup), self._list_timers(backup, values)
        units = f"/etc/systemd/system/{self.job_unit}"

        def build(path: str, template: str, mode: str = "0644", is_needed: bool = True) -> FileTemplate:
            return build_file_spec(
                path, mode, template=f"etc/{template}.j2", vars=values, absent=not (backup and is_needed)
            )

        files = [
            build(self._job_path, "cistern/redis-backup.json", "0600"),
            *secrets,
            build(
                f"/etc/tmpfiles.d/{self.job_unit}.conf",
                "tmpfiles.d/cistern-redis-backup.conf",
                is_needed=self.has_local_repository,
            ),
            build(f"{units}@.service", "systemd/system/cistern-redis-backup@.service"),
            build(f"{units}-repository.service", "systemd/system/cistern-redis-backup-repository.service"),
            build(f"{units}-clean.service", "systemd/system/cistern-redis-backup-clean.service"),
            *timers,
        ]
        # The instances of a machine share these files, so they are never removed.
        if backup:
            files.append(build("/etc/sysusers.d/cistern-backup.conf", "sysusers.d/cistern-backup.conf"))
            files += build_python_package_file_specs(PROGRAM_DIRECTORY, "backup")
        if backup and self.is_monitored:
            files.append(build("/etc/tmpfiles.d/cistern-report.conf", "tmpfiles.d/cistern-report.conf"))
        else:
            files.append(build_file_spec(self._metrics_path, absent=True))
        forgotten = [build_file_spec(self._state_path, absent=True)] if backup and self._starts_new_repository else []
        files += forgotten
        # The first unit creates the repository. If it fails, no timer starts.
        services = [
            Unit(f"{self.job_unit}-repository.service", [file.path for file in secrets + forgotten], absent=not backup),
            *(Unit(os.path.basename(file.path), [file.path], absent=file.absent) for file in timers),
        ]
        if not backup:
            return UnitsSpec(files, units=services)
        transport = "openssh-client" if backup.repository.startswith("sftp:") else "ca-certificates"
        packages = ["restic", "python3-redis", transport]
        return UnitsSpec(
            files,
            users=[USER],
            units=services,
            recreated=[file.path for file in forgotten],
            remove_unlisted=list_installed_python_module_globs(PROGRAM_DIRECTORY),
            checks=[
                Check(["systemd-analyze", "calendar", calendar or "weekly"], [file.path])
                for file, calendar in zip(timers, (backup.schedule, backup.verify))
            ],
            packages=packages + (["acl", "python3-prometheus-client"] if self.is_monitored else []),
        )

    @property
    def _job_path(self) -> str:
        return f"/etc/cistern/redis-backup-{self.name}.json"

    def describe_probe(self) -> ProbeSpec | None:
        """Return the settings for the module backup_probe, or None if backups are disabled."""
        backup = self.spec.backup
        if not backup:
            return None
        job = self.describe_job(backup)
        files = zip(("repository.password", "repository.json", "ssh.key"), self._list_secret_files(backup))
        return ProbeSpec(
            variable="redis_backup",
            unit=self.job_unit,
            user=USER,
            files=[SettingsFile(name=name, path=file.path, content=file.content or "") for name, file in files],
            job_file=self._job_path,
            location=job.repository,
            series=job.series,
            directory=backup.repository if self.has_local_repository else "",
            state_file="" if self._starts_new_repository else self._state_path,
            deployment=job.deployment,
        )

    def describe_directory(self) -> DirectorySpec | None:
        """Return None unless the repository is a directory."""
        if not (self.spec.backup and self.has_local_repository):
            return None
        return DirectorySpec(
            path=self.spec.backup.repository,
            index="keys",
            user=USER,
            location=self.spec.backup.repository,
            state_file=self._state_path,
            job_file=self._job_path,
        )

    def describe_units_to_install(self) -> UnitsSpec:
        """Like describe_systemd_units(), but refuse to install jobs whose Redis user does not exist yet."""
        units = self.describe_systemd_units()
        return units if self["ansible_check_mode"] else settings.require_service_users(units, self.host)

    def _build_template_vars(self, backup: spec.Backup) -> dict[str, object]:
        return {
            "job": records.dump(self.describe_job(backup)),
            "name": self.name,
            "unit": self.job_unit,
            "server_unit": self.spec.unit,
            "local_repository": backup.repository if self.has_local_repository else "",
            "metrics_directory": METRICS_DIRECTORY if self.is_monitored else "",
            "client_key": self.client_key,
            "has_ssh_key": backup.ssh_key != "",
        }

    def _list_secret_files(self, backup: spec.Backup | None) -> list[FileTemplate]:
        password = repository = ssh_key = ""
        if backup:
            source = build_source(backup)
            cluster_password = self.backup_cluster_password if self.spec.mode.has_slots else ""
            access = Access(source.repository, source.environment, source.known_hosts, cluster_password)
            password, repository = source.password, json.dumps(records.dump(access))
            ssh_key = f"{backup.ssh_key.strip()}\n" if backup.ssh_key else ""
        prefix = f"/etc/cistern/redis-backup-{self.name}"
        return [
            build_file_spec(f"{prefix}.{suffix}", "0600", content=content, secret=True, absent=not content)
            for suffix, content in (("password", password), ("repository", repository), ("ssh-key", ssh_key))
        ]

    def _list_timers(self, backup: spec.Backup | None, values: Mapping[str, object]) -> list[FileTemplate]:
        def build(operation: str, calendar: str, **more: str) -> FileTemplate:
            return build_file_spec(
                f"/etc/systemd/system/{self.job_unit}@{operation}.timer",
                template="etc/systemd/system/cistern-redis-backup@.timer.j2",
                vars={**values, **more, "calendar": calendar},
                absent=not calendar,
            )

        # All shards of a cluster are copied at the same time.
        spread = "0" if self.spec.mode.has_slots else "60s"
        return [
            build("take", backup.schedule if backup else "", does="Take a backup", spread=spread),
            build("verify", backup.verify if backup else "", does="Verify the newest backup"),
        ]

    def _has_current_jobs(self) -> bool:
        """Whether the inspection has found neither drift nor a health problem in the jobs that this run would install.

        The inspection precedes the plan, which can move the deployment to other ports.
        """
        drift, name = self.observed.backup, self.deployment_name
        if not drift or drift.differs or drift.health != []:
            return False
        return self.deployment == self.check.deployments[name]

    def build_backup_task_options(self) -> BackupTasks:
        observed = self.results.get(Register.REDIS_OBSERVED, RedisObservation)
        # Without an observation, the module has to look for jobs of a previous configuration.
        may_have_jobs = observed is None or any(f"{self.job_unit}@" in path for path in observed.facts.programs)
        # `plan` is `check` in a playbook that does not inspect the hosts.
        is_halted = self.plan is not self.check and self.is_halted
        # After an inspection, only the creation of a new remote repository is untested.
        is_untested = observed is None or (bool(observed.backup_probe) and not self.has_local_repository)
        needs_probe = self.has_instance and self.is_backed_up and is_untested
        members = self.deployment.instance_hosts if needs_probe else []
        has_work = (self.is_backed_up or may_have_jobs) and not self._has_current_jobs()
        return BackupTasks(
            is_needed=self.manages_instance and has_work and not is_halted,
            unit=self.job_unit,
            state=self.state_directory,
            needs_probe=needs_probe,
            is_first_probe=observed is None,
            creates_repository=self.host == next((host for host in members if host in self["ansible_play_hosts"]), ""),
        )

    # -- Requests

    @property
    def _target(self) -> str:
        return self.variables.get("cistern_target", "")

    def _get_instance(self, host: str) -> spec.Instance:
        return spec.Instance(self.inventory[host])

    @functools.cached_property
    def deployments_with_backups(self) -> list[str]:
        return [*filter(self._has_backups, self.check.members)]

    def _has_backups(self, name: str) -> bool:
        members = self.check.members.get(name)
        return bool(members and any(self._get_instance(host).backup for host in members.instances))

    def select_deployments_to_back_up(self) -> list[str]:
        """Return the deployment in cistern_target, or else all deployments that have backups and a host in the play."""
        playing, members = {*self.variables["ansible_play_hosts_all"]}, self.check.members
        if self._target:
            return [*filter(self._has_backups, [self._target])]
        return [name for name in self.deployments_with_backups if not playing.isdisjoint(members[name].instances)]

    def validate_backup_request(self) -> list[str]:
        """Return an error if the request selects no Redis deployment that has backups configured."""
        if self.select_deployments_to_back_up():
            return []
        if self._target and (choices := self.deployments_with_backups):
            problem = f"'{self._target}' is not a deployment with redis_backup; use {' or '.join(choices)}"
            return [str(Finding("BACKUP_TARGET_INVALID", problem, subject="cistern_target"))]
        problem = "No deployment in this run has redis_backup; set it in the deployment's group_vars"
        return [str(Finding("BACKUP_NOT_CONFIGURED", problem))]

    def validate_restore_request(self) -> list[str]:
        """Return the errors in a restore request: in cistern_target and in the redis_restore_* variables."""
        return format_all(self._find_restore_errors())

    def _find_restore_errors(self) -> Iterator[Finding]:
        external, source = self.spec.restore_backup, self.spec.restore_source
        yield from self._key_filters.errors
        if not self._has_backups(self._target):
            yield Finding(
                "BACKUP_NOT_CONFIGURED",
                f"{self._target} has no redis_backup setting",
                "Set it and run cistern.core.redis, which installs the programs that a restore needs",
                "cistern_target",
            )
        if external:
            required = {"repository": external.repository, "password": external.password}
            if missing := [key for key, value in required.items() if not value]:
                yield Finding(
                    "VAR_MISSING", f"has no `{'` and no `'.join(missing)}` key", subject="redis_restore_backup"
                )
        elif source and not self._has_backups(source):
            choices = self.deployments_with_backups
            problem = f"{source} is not a deployment with redis_backup; use {' or '.join(choices)}"
            yield Finding("RESTORE_SOURCE_INVALID", problem, subject="redis_restore_source")

    def validate_restore_test_request(self) -> list[str]:
        """Return the errors in a restore test request: in cistern_target and in redis_restore_test_source."""
        return format_all(self._find_restore_test_errors())

    def _find_restore_test_errors(self) -> Iterator[Finding]:
        hosts = [host for host in self.groups["redis"] if self._get_instance(host).deployment == self._target]
        if not hosts:
            problem = (
                "is missing or not a deployment; name a Redis deployment whose data the restore test may overwrite"
            )
            yield Finding("RESTORE_TARGET_INVALID", problem, subject="cistern_target")
        elif others := [host for host in hosts if host not in self.groups["redis_restore_test"]]:
            yield Finding(
                "RESTORE_TARGET_NOT_DISPOSABLE",
                f"{', '.join(others)} is not in the group redis_restore_test. A restore test overwrites the data of "
                "its target, so it runs only on hosts in that group",
                subject="cistern_target",
            )
        elif self.spec.restore_test_source in ("", self._target):
            problem = "is missing or equals cistern_target; name the deployment whose backup is tested"
            yield Finding("RESTORE_SOURCE_INVALID", problem, subject="redis_restore_test_source")

    @property
    def _key_filters(self) -> KeyFilters:
        return build_key_filters(self.spec.restore_families, self["cache_families"])

    @property
    def restore_source(self) -> backups.Source | None:
        """The repository from which to restore another deployment's backup, or None to use the usual repository."""
        backup, name = self.spec.restore_backup, self.spec.restore_source
        if not backup and name and name != self.spec.deployment:
            backup = self._get_instance(self.check.members[name].instances[0]).backup
        return build_source(backup) if backup else None

    @property
    def _restored_deployment(self) -> Deployment:
        if self.spec.mode.linked:
            return self.deployment.for_module(self.node.endpoint)
        # A standalone instance may listen on loopback only.
        node = Node(self.host, self.spec.bind[0].removeprefix("-"), self.port)
        return Deployment(self.spec.deployment, self.spec.mode.name, [node], me=node.endpoint, initial=node.endpoint)

    def build_restore_task_options(self) -> RestoreTasks:
        mode, source, filters = self.spec.mode, self.restore_source, self._key_filters
        members = [host for host in self.deployment.instance_hosts if host in self["ansible_play_hosts_all"]]
        results = {
            host: result
            for host in members
            if (result := self.results.get(Register.REDIS_RESTORED, RestoreResult, host))
        }
        # A local directory contains only the backups that its own host took.
        is_per_member = self.has_local_repository and mode.replicated and len(self.nodes) > 1 and source is None
        listings = {host: result.snapshots for host, result in results.items() if result.snapshots is not None}
        # A member that has failed has already reported the real cause.
        has_failed = not {*members}.isdisjoint(self.failed_hosts)
        is_restored = any(result.performed for result in results.values())
        return RestoreTasks(
            deployment=self._restored_deployment,
            unit=self.job_unit,
            state=self.state_directory,
            source=source,
            modules=self.modules,
            include_patterns=filters.include_patterns,
            exclude_patterns=filters.exclude_patterns,
            sentinel_passwords=self.sentinel_passwords if mode.replicated else [],
            is_per_member=is_per_member,
            listings=listings if is_per_member else None,
            prints_listing=not mode.linked or self.is_leader,
            error="" if is_restored or has_failed else str(self._explain_why_no_host_restored(results.values())),
        )

    def _explain_why_no_host_restored(self, results: Iterable[RestoreResult]) -> Finding:
        if not self.spec.mode.has_slots:
            return Finding(
                "RESTORE_NO_PRIMARY",
                f"{self.spec.deployment} has no reachable primary, so nothing was restored",
                "Run cistern.core.doctor to find the cause, then retry.",
            )
        reasons = [each.reason for each in results if each.reason and each.reason.code != "RESTORE_ON_OTHER_HOST"]
        return Finding(
            "RESTORE_NOT_PERFORMED",
            f"No host has restored the backup into {self.spec.deployment}: {'; '.join(format_all(reasons))}",
            "Fix this, then retry.",
        )

    def find_last_intact_backup(self) -> backups.Baseline | None:
        """Return the newest backup that any member has listed, apart from those after a sharp drop in size."""
        listings = {
            host: result.snapshots or []
            for host in self.deployment.instance_hosts
            if (result := self.results.get(Register.REDIS_RESTORED, RestoreResult, host))
        }
        intact = (each for each in listing.merge_backup_listings(listings) if not each.shrunk)
        return next(
            (backups.Baseline(id=each.original_id, keys=each.keys) for each in intact if each.keys is not None), None
        )

    def format_backup_list(self) -> list[str]:
        """Return one output line for each Redis backup that is available to restore."""
        if listings := self.build_restore_task_options().listings:
            return format_backups(listing.merge_backup_listings(listings))
        return format_backups(self.results.require(Register.REDIS_RESTORED, RestoreResult).snapshots or [])


def build_key_filters(names: str, declared: object) -> KeyFilters:
    """Convert a comma-separated list of cache key families to key filters for a partial restore.

    In `names`, a family with a leading "-" is excluded. `declared` is the value of cache_families.
    """
    known, filters = policy.resolve_families(declared), KeyFilters([], [], [])
    for word in filter(None, map(str.strip, names.split(","))):
        name = word.removeprefix("-")
        if name in known:
            patterns = filters.include_patterns if name == word else filters.exclude_patterns
            patterns.append(Pattern(known[name].key).build_regex().decode())
        else:
            problem = f"there is no key family {name}{format_spelling_hint(name, known)}"
            filters.errors.append(Finding("RESTORE_UNKNOWN_FAMILY", problem, subject="redis_restore_families"))
    return filters


def build_source(backup: spec.Backup) -> backups.Source:
    """Convert a deployment's redis_backup to the `source` option of the redis_restore module."""
    key = backup.ssh_key.strip()
    return backups.Source(
        repository=backup.repository,
        password=f"{backup.password}\n",
        environment={name: str(value) for name, value in backup.environment.items()},
        known_hosts=backup.known_hosts,
        # A lone newline would count as a secret, and Ansible would mask every newline in the result.
        ssh_key=f"{key}\n" if key else "",
    )


def format_backups(found: Sequence[backups.Backup]) -> list[str]:
    """Return one line for each backup."""
    return [_format_backup(each) for each in found] or [str(Finding("BACKUP_REPOSITORY_EMPTY", "there is no backup"))]


def _format_backup(backup: backups.Backup) -> str:
    since, until = (time.strftime("%H:%M:%S", time.gmtime(at or 0)) for at in (backup.aof_since, backup.aof_until))
    details = [
        f"{'?' if backup.keys is None else backup.keys} keys",
        f"{(backup.bytes or 0) / (1 << 20):.1f} MiB",
        f"Redis {backup.redis or '?'} of {backup.host or '?'}",
        f"point-in-time recovery from {since} to {until}" if backup.aof_since else "",
        "verified" if backup.verified else "",
        "kept to roll back a restore" if backup.kept else "",
        f"stored on {backup.stored_on}" if backup.stored_on else "",
        f"shrunk: {backup.shrunk}" if backup.shrunk else "",
        f"shards copied up to {backup.spread / 60:.0f} minutes apart" if backup.spread > NOTABLE_SPREAD_SECONDS else "",
        f"incomplete: missing {slots.format_ranges(backup.missing_slots)}" if backup.missing_slots else "",
    ]
    return f"{backup.original_id}  {format_timestamp(backup.at)}  {', '.join(filter(None, details))}"
