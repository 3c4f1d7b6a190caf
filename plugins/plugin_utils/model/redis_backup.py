"""The backup jobs of one Redis instance, and the requests to take, restore and test a backup.

The jobs run as systemd units; module_utils/backup/ contains their code.
"""

import functools
import json
import time

from ...module_utils.backup import shrink
from ...module_utils.backup.redis import listing
from ...module_utils.cache.key_patterns import Pattern
from ...module_utils.host.formatting import format_spelling_hint
from ...module_utils.redis.cluster import slots
from ..cache import policy
from ..redis import backup
from .base import (
    build_file_spec,
    build_python_package_file_specs,
    get_python_package_install_directory,
    list_installed_python_module_globs,
)
from .redis_instance import RedisInstance

DEFAULTS = {
    "schedule": "hourly",
    "keep": {"hourly": 24, "daily": 14, "weekly": 8},
    "verify": "weekly",
    "environment": {},
    "ssh_key": "",
    "known_hosts": "",
    "repository": "",
    "password": "",
}
METRICS_DIRECTORY = "/var/lib/prometheus/node-exporter"
PROGRAM_DIRECTORY = get_python_package_install_directory("backup")
# The listing mentions the time between the first and the last shard of a backup if it exceeds this.
NOTABLE_SPREAD_SECONDS = 600


class Backup(RedisInstance):
    @functools.cached_property
    def options(self):
        return {**DEFAULTS, **(self["redis_backup"] or {})}

    @property
    def job_unit(self):
        """The name prefix of the systemd units that back up this Redis instance."""
        return f"cistern-redis-backup-{self.name}"

    @property
    def state_directory(self):
        return f"/var/lib/cistern/redis-backup/{self.name}"

    @property
    def has_local_repository(self):
        return self.options["repository"].startswith("/")

    @property
    def nodes(self):
        """All Redis instances of this host's deployment, or only this host's instance in standalone mode."""
        return self.deployment["nodes"] if self.mode.linked else [self.node]

    @property
    def copies_aof(self):
        """Whether backups include the AOF for point-in-time recovery: appendonly and aof-timestamp-enabled are on."""
        values = (self.settings.get(name) for name in ("appendonly", "aof-timestamp-enabled"))
        return all(str(value).lower() in ("true", "yes") for value in values)

    @property
    def job(self):
        """The configuration of this instance's backup jobs, without secrets."""
        is_one_series = self.mode.linked or len(self.deployment["nodes"]) == 1
        aof = {
            "folder": f"{self['redis_data_dir']}/{self.settings.get('appenddirname') or 'appendonlydir'}",
            "file": self.settings.get("appendfilename") or "appendonly.aof",
        }
        return {
            "host": self.host,
            "deployment": self.deployment_name,
            "series": self.deployment_name if is_one_series else self.host,
            "addresses": self["redis_bind"],
            "port": self.port,
            "user": "cistern-backup",
            "nodes": self.nodes,
            "sentinels": self.mode.has_sentinels,
            "slots": self.mode.has_slots,
            "shown": backup.redact_repository_credentials(self.options["repository"]),
            "modules": self.modules,
            "aof": aof if self.copies_aof else {},
            **{key: self.options[key] for key in ("keep", "schedule", "verify")},
            "metrics": f"{METRICS_DIRECTORY}/{self.job_unit}.prom" if self.is_monitored else "",
        }

    @property
    def template_vars(self):
        return {
            "job": self.job,
            "name": self.name,
            "unit": self.job_unit,
            "server_unit": self.unit,
            "local_repository": self.options["repository"] if self.has_local_repository else "",
            "metrics_directory": METRICS_DIRECTORY if self.is_monitored else "",
            "client_key": self.client_key,
            "has_ssh_key": self.options["ssh_key"] != "",
        }

    def describe_systemd_units(self, is_removed=False):
        """Return the systemd_units options that install the backup jobs, or remove them if backups are disabled."""
        options, absent = self.options, is_removed or not self.is_backed_up
        conf, units = f"/etc/cistern/redis-backup-{self.name}", f"/etc/systemd/system/{self.job_unit}"
        values = {} if absent else self.template_vars
        repository = {key: options[key] for key in ("repository", "environment", "known_hosts")}
        if self.mode.has_slots:
            repository["cluster_password"] = self.backup_cluster_password

        def build_template_file_spec(path, name, mode="0644", absent=absent, **more):
            return build_file_spec(path, mode, template=f"etc/{name}.j2", vars={**values, **more}, absent=absent)

        def build_secret_file_spec(suffix, content, absent=absent):
            return build_file_spec(f"{conf}.{suffix}", "0600", content=content, secret=True, absent=absent)

        def build_timer_file_spec(operation, description, calendar, **more):
            name = "systemd/system/cistern-redis-backup@.timer"
            more |= {"does": description, "calendar": calendar}
            return build_template_file_spec(f"{units}@{operation}.timer", name, absent=absent or not calendar, **more)

        secrets = [
            build_secret_file_spec("password", f"{options['password']}\n"),
            build_secret_file_spec("repository", json.dumps(repository)),
            build_secret_file_spec("ssh-key", f"{options['ssh_key'].strip()}\n", absent or options["ssh_key"] == ""),
        ]
        timers = [
            # All shards of a cluster are copied at the same time.
            build_timer_file_spec(
                "take", "Take a backup", options["schedule"], spread="0" if self.mode.has_slots else "60s"
            ),
            build_timer_file_spec("verify", "Verify the newest backup", options["verify"]),
        ]
        files = [
            build_template_file_spec(f"{conf}.json", "cistern/redis-backup.json", "0600"),
            *secrets,
            build_template_file_spec(
                f"/etc/tmpfiles.d/{self.job_unit}.conf",
                "tmpfiles.d/cistern-redis-backup.conf",
                absent=absent or not self.has_local_repository,
            ),
            build_template_file_spec(f"{units}@.service", "systemd/system/cistern-redis-backup@.service"),
            build_template_file_spec(
                f"{units}-repository.service", "systemd/system/cistern-redis-backup-repository.service"
            ),
            build_template_file_spec(f"{units}-clean.service", "systemd/system/cistern-redis-backup-clean.service"),
            *timers,
        ]
        # The instances of a machine share these files, so they are never removed.
        if not absent:
            files += [build_template_file_spec("/etc/sysusers.d/cistern-backup.conf", "sysusers.d/cistern-backup.conf")]
            files += build_python_package_file_specs(PROGRAM_DIRECTORY, "backup")
        if self.is_monitored and not absent:
            files += [build_template_file_spec("/etc/tmpfiles.d/cistern-report.conf", "tmpfiles.d/cistern-report.conf")]
        else:
            files += [build_file_spec(f"{METRICS_DIRECTORY}/{self.job_unit}.prom", absent=True)]
        # The first unit creates the repository. If it fails, no timer starts.
        services = [
            {"name": f"{self.job_unit}-repository.service", "files": [f["path"] for f in secrets], "absent": absent},
            *({"name": f["path"].rpartition("/")[2], "files": [f["path"]], "absent": f["absent"]} for f in timers),
        ]
        if absent:
            return {"files": files, "units": services, "users": [], "remove_unlisted": [], "checks": [], "packages": []}
        optional = {"openssh-client": options["repository"].startswith("sftp:"), "acl": self.is_monitored}
        optional["python3-prometheus-client"] = self.is_monitored
        return {
            "files": files,
            "units": services,
            "users": ["cistern-backup"],
            "remove_unlisted": list_installed_python_module_globs(PROGRAM_DIRECTORY),
            "checks": [
                {"command": ["systemd-analyze", "calendar", f["vars"]["calendar"] or "weekly"], "files": [f["path"]]}
                for f in timers
            ],
            "packages": ["restic", "python3-redis", *(name for name, is_needed in optional.items() if is_needed)],
        }

    def build_backup_task_options(self):
        """Return whether the backup tasks must run, and the redis_backup module's unit name and state directory."""
        # Without an observation, the module has to look for jobs of a previous configuration.
        programs = self.observed.get("facts", {}).get("programs", [f"{self.job_unit}@"])
        has_jobs = self.is_backed_up or any(f"{self.job_unit}@" in path for path in programs)
        return {
            "is_needed": has_jobs and not (self.plan and self.is_halted),
            "unit": self.job_unit,
            "state": self.state_directory,
        }

    # Requests

    @functools.cached_property
    def deployments_with_backups(self):
        members = self.check["members"].items()
        return [name for name, each in members if any(self.inventory[one]["redis_backup"] for one in each["instances"])]

    def validate_backup_request(self):
        """Return an error unless cistern_target names a Redis deployment that has backups configured."""
        target, choices = self["cistern_target"], self.deployments_with_backups
        if not choices:
            return ["[BACKUP_NOT_CONFIGURED] No deployment has redis_backup; set it in the deployment's group_vars"]
        problem = f"'{target}' is not a deployment with redis_backup; use {' or '.join(choices)}"
        return [] if target in choices else [f"[BACKUP_TARGET_INVALID] cistern_target: {problem}"]

    def validate_restore_request(self):
        """Return the errors in a restore request: in cistern_target and in the redis_restore_* variables."""
        choices, external = self.deployments_with_backups, self.variables.get("redis_restore_backup")
        source, errors = self.variables.get("redis_restore_source"), self._select_key_families_to_restore()["errors"]
        if self["cistern_target"] not in choices:
            errors.append(
                f"[BACKUP_NOT_CONFIGURED] cistern_target: {self['cistern_target']} has no redis_backup setting. Set "
                "it and run playbooks/redis_backup.yml, which installs the programs that a restore needs"
            )
        if external and (missing := [key for key in ("repository", "password") if key not in external]):
            errors.append(f"[VAR_MISSING] redis_restore_backup: has no `{'` and no `'.join(missing)}` key")
        if source and not external and source not in choices:
            errors.append(
                f"[RESTORE_SOURCE_INVALID] redis_restore_source: {source} is not a deployment with redis_backup; "
                f"use {' or '.join(choices)}"
            )
        return errors

    def validate_restore_test_request(self):
        """Return the errors in a restore test request: in cistern_target and in redis_restore_test_source."""
        target, source = (self.variables.get("cistern_target", ""), self.variables.get("redis_restore_test_source", ""))
        hosts = [host for host in self.groups["redis"] if self.inventory[host]["redis_deployment"] == target]
        if not hosts:
            return [
                "[RESTORE_TARGET_INVALID] cistern_target: is missing or not a deployment; name a Redis deployment "
                "whose data the restore test may overwrite"
            ]
        if others := [host for host in hosts if host not in self.groups["redis_restore_test"]]:
            return [
                f"[RESTORE_TARGET_NOT_DISPOSABLE] cistern_target: {', '.join(others)} is not in the group "
                "redis_restore_test. A restore test overwrites the data of its target, so it runs only on hosts in "
                "that group"
            ]
        if source in ("", target):
            return [
                "[RESTORE_SOURCE_INVALID] redis_restore_test_source: is missing or equals cistern_target; "
                "name the deployment "
                "whose backup is tested"
            ]
        return []

    def _select_key_families_to_restore(self):
        return build_partial_restore_key_filters(self.variables.get("redis_restore_families"), self["cache_families"])

    @property
    def restore_source(self):
        """The repository settings for restoring another deployment's backup, or None to use the usual repository."""
        options, name = self.variables.get("redis_restore_backup"), self.variables.get("redis_restore_source")
        if not options and name and name != self.deployment_name:
            options = self.inventory[self.check["members"][name]["instances"][0]]["redis_backup"]
        return build_restore_source_option(options) if options else None

    def build_restore_task_options(self):
        """Return the redis_restore module's options for this host, and the conditions of the restore tasks."""
        if self.mode.linked:
            deployment = {**self.deployment, "me": self.node["endpoint"]}
        else:
            # A standalone instance may listen on loopback only.
            node = {"host": self.host, "address": self["redis_bind"][0].removeprefix("-"), "port": self.port}
            endpoint = "{address} {port}".format(**node)
            deployment = {"name": self.deployment_name, "mode": self["redis_mode"], "nodes": [node], "sentinels": []}
            deployment |= {"me": endpoint, "initial": endpoint}
        members = [node["host"] for node in self.deployment["nodes"] if node["host"] in self["ansible_play_hosts_all"]]
        results = {host: self.get_registered_result("__redis_restored", host) for host in members}
        source, families = self.restore_source, self._select_key_families_to_restore()
        # A local directory contains only the backups that its own host took.
        is_per_member = self.has_local_repository and self.mode.replicated and len(self.nodes) > 1 and source is None
        listings = {host: result["snapshots"] for host, result in results.items() if "snapshots" in result}
        # A member that has failed has already reported the real cause.
        has_failed = not {*members} <= {*self["ansible_play_hosts"]}
        is_restored = any(result.get("performed") for result in results.values())
        return {
            "deployment": deployment,
            "unit": self.job_unit,
            "state": self.state_directory,
            "source": source,
            "modules": self.modules,
            "include_patterns": families["include_patterns"],
            "exclude_patterns": families["exclude_patterns"],
            "sentinel_passwords": self.sentinel_passwords if self.mode.replicated else [],
            "is_per_member": is_per_member,
            "listings": listings if is_per_member else None,
            "prints_listing": not self.mode.linked or self.is_leader,
            "error": "" if is_restored or has_failed else self._explain_why_no_host_restored(results.values()),
        }

    def _explain_why_no_host_restored(self, results):
        if not self.mode.has_slots:
            return (
                f"[RESTORE_NO_PRIMARY] {self.deployment_name} has no reachable primary, so nothing was restored. "
                "Run playbooks/doctor.yml to find the cause, then retry."
            )
        reasons = [
            each["reason"] for each in results if "reason" in each and "RESTORE_ON_OTHER_HOST" not in each["reason"]
        ]
        return (
            f"[RESTORE_NOT_PERFORMED] No host has restored the backup into {self.deployment_name}: "
            f"{'; '.join(dict.fromkeys(reasons))}. Fix this, then retry."
        )

    def format_backup_list(self):
        """Return one output line for each Redis backup that is available to restore."""
        listings = self.variables.get("__redis_restore_listings")
        return format_backups(
            listing.merge_backup_listings(listings)
            if listings
            else self.get_registered_result("__redis_restored")["snapshots"]
        )


def build_partial_restore_key_filters(names, declared):
    """Convert a comma-separated list of cache key families to key filters for a partial restore.

    In `names`, a family with a leading "-" is excluded. `declared` is the value of cache_families. Return
    {include_patterns, exclude_patterns, errors}. The patterns are regular expressions that match Redis keys.
    """
    known = policy.merge_key_families_with_defaults(declared)
    selection: dict = {"include_patterns": [], "exclude_patterns": [], "errors": []}
    for word in filter(None, map(str.strip, str(names or "").split(","))):
        name = word.removeprefix("-")
        if name in known:
            selection["include_patterns" if name == word else "exclude_patterns"].append(
                Pattern(known[name]["key"]).build_regex().decode()
            )
        else:
            selection["errors"].append(
                f"[RESTORE_UNKNOWN_FAMILY] redis_restore_families: there is no key family {name}"
                f"{format_spelling_hint(name, known)}"
            )
    return selection


def build_restore_source_option(options):
    """Convert another deployment's redis_backup settings to the `source` option of the redis_restore module."""
    key = options.get("ssh_key", "").strip()
    return {
        "repository": options["repository"],
        "environment": options.get("environment") or {},
        "known_hosts": options.get("known_hosts", ""),
        "repository.password": f"{options['password']}\n",
        # A lone newline would count as a secret, and Ansible would mask every newline in the result.
        "ssh.key": f"{key}\n" if key else "",
    }


def format_backups(snapshots):
    """Return one line for each backup."""
    return [_format_backup(each) for each in snapshots] or ["[BACKUP_REPOSITORY_EMPTY] there is no backup"]


def _format_backup(snapshot):
    at = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(snapshot["at"]))
    counts = f"{snapshot.get('keys', '?')} keys, {snapshot.get('bytes', 0) / (1 << 20):.1f} MiB"
    since, until = (time.strftime("%H:%M:%S", time.gmtime(snapshot.get(f"aof_{end}", 0))) for end in ("since", "until"))
    pitr_window = f", point-in-time recovery from {since} to {until}" if snapshot.get("aof_since") else ""
    details = pitr_window + (", verified" if snapshot.get("verified") else "")
    details += ", kept to roll back a restore" if snapshot.get("kept") else ""
    details += f", stored on {snapshot['stored_on']}" if "stored_on" in snapshot else ""
    details += f", shrunk: {shrink.describe_size_drop(snapshot['shrunk'])}" if snapshot.get("shrunk") else ""
    # Only cluster backups have these fields.
    if snapshot.get("spread", 0) > NOTABLE_SPREAD_SECONDS:
        details += f", shards copied up to {snapshot['spread'] / 60:.0f} minutes apart"
    if snapshot.get("lacks"):
        details += f", incomplete: missing {slots.format_ranges(snapshot['lacks'])}"
    return (
        f"{snapshot['id']}  {at}  {counts}, Redis {snapshot.get('redis', '?')} of {snapshot.get('host', '?')}{details}"
    )
