"""A local Redis deployment of any mode with the whole of docs/getting-started/production-checklist.md turned on."""

import itertools
import shutil
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import workload
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_instance import RedisInstance
from certificates import HOUR, Authority
from cluster_view import ClusterView
from local_backups import build_backup_settings, install_backups
from local_deployment import Deployment
from local_redis import can_replicate_over_tls, is_redis_6
from sentinel_health import is_healthy, read_monitors
from waiting import wait_for

SIZES = {"standalone": 1, "replication": 2, "sentinel": 3, "cluster": 6}
APPLICATION = {"username": "shop", "password": "the password of the application"}


class ProductionDeployment(Deployment):
    """A running store with an AOF, TLS and backups, in which only an ACL user writes and `default` is disabled.

    `jobs` are the BackupJobs by host name.
    """

    def __init__(self, network, mode, name="store", size=None, **variables):
        self.mode, self._authority, self._ca_dir = mode, Authority.unknown("test CA"), network.directory / f"pki-{name}"
        (self._ca_dir / "issued").mkdir(parents=True)
        (self._ca_dir / "ca.crt").write_text(self._authority.pem())
        # A Cluster of Redis 6 cannot use TLS.
        if (mode != "cluster" or not is_redis_6()) and (mode == "standalone" or can_replicate_over_tls()):
            self.tls_options = {"ssl": True, "ssl_ca_certs": self._ca_dir / "ca.crt"}
        self._minutes = itertools.count()
        directives = {"appendonly": True, "maxmemory-policy": "noeviction", "maxmemory": "1gb"}
        checklist = {
            "redis_mode": mode,
            "redis_config": directives | ({} if is_redis_6() else {"aof-timestamp-enabled": True}),
            "redis_default_user": False,
            "redis_users": [{"name": APPLICATION["username"], "password": APPLICATION["password"]}],
            "redis_tls": "required" if self.tls_options else "off",
            "redis_ca_dir": str(self._ca_dir),
            "redis_tls_port": 7479,
            "redis_sentinel_tls_port": 27579,
            "redis_sentinel_password": "the-password-of-the-sentinels",
            "redis_backup": build_backup_settings(network, name),
        }
        super().__init__(network, size or SIZES[mode], name, **checklist | variables)
        for instance in self.instances:
            self.install_certificate(instance)
        self.converge().wait_until_ready()
        self.jobs = install_backups(self)

    def install_certificate(self, instance):
        """Issue a certificate, and stage its key on the host as the role does."""
        if not self.tls_options:
            return
        instance.host.run("managed_files", {"files": records.dump(RedisInstance(instance.role_variables()).tls_files)})
        directory = self.network.directory / uuid.uuid4().hex
        pair = self._authority.certificate_for(directory, instance.name, until=2400 * HOUR, address=instance.address)
        shutil.copy(pair["sslcert"], self._ca_dir / f"issued/{instance.name}.crt")
        for name in ("redis", "sentinel"):
            shutil.copy(pair["sslkey"], instance.host.path(f"/etc/ssl/cistern-redis/{self.name}/{name}.key.new"))

    @property
    def primaries(self):
        return [instance for instance in self.instances if instance.is_primary()]

    @property
    def replicas(self):
        return [instance for instance in self.instances if not instance.is_primary()]

    def wait_until_ready(self):
        """Wait until all members agree on the topology and the replicas have received all writes so far."""
        if self.mode == "cluster":
            ClusterView(self.instances, lambda node: node.client()).wait_until_healthy()
        wait_for(self._is_replicating, 120)
        wait_for(lambda: all(map(self._is_monitoring, self.sentinels)), 120)

    def _is_replicating(self):
        infos = {each.address: each.call("INFO", "replication") for each in self.primaries}
        if len(infos) > 1 and self.mode != "cluster":
            return False
        for replica in self.replicas:
            info = replica.call("INFO", "replication")
            if info["master_link_status"] != "up" or info["master_host"] not in infos:
                return False
            if info["slave_repl_offset"] < infos[info["master_host"]]["master_repl_offset"]:
                return False
        online = [each[f"slave{n}"]["state"] for each in infos.values() for n in range(each["connected_slaves"])]
        return online == ["online"] * len(self.replicas)

    def _is_monitoring(self, sentinel):
        with sentinel.client() as client:
            if not is_redis_6():
                # Poll INFO every second instead of every ten, and do not enter TILT mode on an overloaded machine.
                client.execute_command("SENTINEL", "DEBUG", "INFO-PERIOD", 1000, "TILT-TRIGGER", 60000)
            has_primary = [read_monitors(client)[self.name]["ip"]] == [each.address for each in self.primaries]
            return has_primary and is_healthy(client, self.name)

    def write(self, *arguments, **options):
        """Write the workload as the application, wait for the replicas, and return the deployment's Content."""
        content = workload.write(self.primaries, *arguments, login=APPLICATION, **options)
        self.wait_until_ready()
        return content

    def clear(self):
        """Delete all keys and function libraries."""
        for primary in self.primaries:
            primary.call("FLUSHALL")
            if not is_redis_6():
                primary.call("FUNCTION", "FLUSH")

    def assert_content(self, expected, tolerance_ms=0):
        """Assert that every member has this Content."""
        __tracebackhide__ = True
        self.wait_until_ready()
        workload.wait_for_content(self.instances, expected, 0, tolerance_ms=tolerance_ms)

    def rewrite_aof(self):
        for instance in self.instances:
            wait_for(lambda instance=instance: instance.call("BGREWRITEAOF"), 60)
        self.wait_for_disks()

    def wait_for_disks(self):
        """Wait until each AOF has all writes so far. A slow fsync or a synchronization postpones that."""
        fields = ("aof_rewrite_in_progress", "aof_rewrite_scheduled", "aof_buffer_length")
        for instance in self.instances:
            wait_for(lambda instance=instance: not any(map(instance.call("INFO", "persistence").get, fields)), 120)

    def restart(self):
        """Restart one instance at a time, replicas first, as cistern.core.redis_restart does."""
        for instance in self.replicas + self.primaries:
            pid = instance.service.pid
            instance.configure("restart", force_restart=True)
            assert instance.service.pid not in (0, pid)

    def fail_power(self):
        """Kill all servers and Sentinels, and boot all machines at the same time."""
        self.wait_until_ready()
        self.wait_for_disks()
        services = [server.service for server in self.sentinels + self.instances]
        for service in services:
            service.freeze()
        for service in services:
            service.kill(power_loss=True)
        with ThreadPoolExecutor(len(services)) as pool:
            list(pool.map(lambda service: service.start(), services))

    def run_jobs(self, operation):
        """Start a backup job on all hosts at once, as their timers do. Return the results of those that did work."""
        with ThreadPoolExecutor(len(self.jobs)) as pool:
            return [each for each in pool.map(lambda job: job.run(operation), self.jobs.values()) if each["took"]]

    def back_up(self):
        """Take a backup and return its ID."""
        # The shards' jobs form one backup if they start in the same schedule interval.
        self.variables["redis_backup"] |= {"schedule": f"*-01-01 00:{next(self._minutes):02}", "keep": {"last": 99}}
        for job in self.jobs.values():
            job.configure()
        assert len(self.run_jobs("take")) == len(self.primaries)
        return self.jobs[self.instances[0].name].list()[0]["id"]

    def restore(self, backup, **request):
        """Run redis_restore on the host that performs it, and return its result."""
        host = self.instances[0] if self.mode == "cluster" else self.primaries[0]
        result = self.jobs[host.name].restore(backup, **request)
        assert result["performed"]
        return result

    def list_denials(self):
        """Return (host, user, command or key) for each entry of the ACL logs that is not a failed login."""
        return [
            (instance.name, entry["username"], entry["object"])
            for instance in self.instances + ([] if is_redis_6(minor=0) else self.sentinels)
            for entry in instance.client().acl_log(128)
            if entry["reason"] != "auth"
        ]


def wait_for_next_second():
    """Return a Unix time in whole seconds that is after all earlier writes and before all later ones."""
    moment = int(time.time()) + 1
    wait_for(lambda: time.time() > moment + 1)
    return moment
