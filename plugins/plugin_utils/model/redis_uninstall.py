"""The components to remove after the servers and backup jobs of a whole Redis deployment have been removed.

Packages, APT sources, system users, the jobs' Python code, logs and backups are always kept.
"""

import glob

from ...module_utils.redis import tls
from . import cache, monitoring
from .base import build_file_spec
from .redis_instance import RedisInstance, describe_local_service_acl_user
from .redis_sentinel import HOOKS

# The files that the instances of a machine share.
INSTANCE_FILES = (
    "/etc/sysctl.d/60-redis.conf",
    "/etc/tmpfiles.d/redis-hugepages.conf",
    *(describe_local_service_acl_user(f"cistern-{name}", "")["path"] for name in ("backup", "report", "warm")),
)
REMOVAL_REGISTERS = ("__redis_removed", "__redis_sentinel_removed")


class Uninstall(RedisInstance):
    def plan_uninstall(self):
        """Return the conditions of tasks/uninstall.yml, and `components`: [{name, service: systemd_units options}].

        A server that has not stopped still needs its certificate and firewall rules. So nothing is removed after a
        failure, or on a machine that was unreachable.
        """
        leaving = self.check["leaving"]
        members = self.select_hosts_on_machine(host for hosts in leaving["deployments"].values() for host in hosts)
        results = (self.get_registered_result(name, host) for name in REMOVAL_REGISTERS for host in members)
        is_reachable = not any(result.get("unreachable") for result in results)
        components = {}
        if is_reachable and self.host in members and self.host in leaving["instances"]:
            components["cache jobs"] = cache.describe_service_removal(self.variables)
        if is_reachable and members[:1] == [self.host]:
            components |= self._describe_exporter_removals()
            components["certificates and shared files"] = self._describe_file_removal(members)
        has_firewall = "machines" in self.get_registered_result("__firewall_check")
        return {
            "is_needed": not self.failed_hosts and (bool(members) or self.host in self.groups["monitoring"]),
            "is_reachable": is_reachable,
            "components": [{"name": name, "service": {"files": [], **each}} for name, each in components.items()],
            "updates_firewall": is_reachable and has_firewall and bool(members),
            "updates_monitoring": is_reachable and self.is_monitored,
        }

    @property
    def has_remaining_redis(self):
        """Whether this machine keeps a Redis instance or a Sentinel."""
        return bool(self.select_hosts_on_machine([*self.check["instances"], *self.check["sentinels"]]))

    def _describe_exporter_removals(self):
        """Return {name: systemd_units options} for the monitoring services that this machine no longer needs."""
        if not self.is_monitored or self.has_remaining_redis:
            return {}
        removals = {"Redis exporter": monitoring.REDIS_EXPORTER_REMOVAL}
        if self.select_hosts_on_machine(self.groups["citus"]):
            return removals
        removals["certificate metrics"] = monitoring.CERTIFICATE_METRICS_REMOVAL
        if not self.select_hosts_on_machine(self.groups["monitoring"]):
            removals["node exporter"] = monitoring.NODE_EXPORTER_REMOVAL
        return removals

    def _describe_file_removal(self, members):
        """Return the systemd_units options that delete the certificates and the files that no server here needs."""
        leaving = self.check["leaving"]
        paths = [] if self.select_hosts_on_machine(self.check["instances"]) else [*INSTANCE_FILES]
        if self.select_hosts_on_machine(leaving["sentinels"]):
            paths += [path for _variable, path in HOOKS.values()]
        if not self.has_remaining_redis:
            paths += [file["path"] for file in self.upgrade_exclusion_files]
        patterns = [f"{tls.DIRECTORY}/{glob.escape(name)}/*" for name in leaving["deployments"]]
        if self.is_enabled("redis_remove_data"):
            # These files describe the data as the server left it.
            names = [self.inventory[host]["redis_instance"] for host in members if host in leaving["instances"]]
            units = map(self.flavor.format_unit_name, names)
            patterns += [f"/var/lib/cistern-start-guard/{glob.escape(unit)}.*" for unit in units]
        return {"files": [build_file_spec(path, absent=True) for path in paths], "remove_unlisted": patterns}


SPECS = {"plan": lambda variables: Uninstall(variables).plan_uninstall()}
