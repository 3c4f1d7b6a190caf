"""A local deployment of three instances and three Sentinels."""

from unittest import mock

from ansible_collections.cistern.core.plugins.module_utils.host import records
from load import Load
from local_deployment import Deployment
from sentinel_health import is_healthy, read_monitors
from waiting import wait_for


class SentinelDeployment(Deployment):
    def __init__(self, network, **variables):
        defaults = {"redis_mode": "sentinel", "redis_sentinel_password": r"throw-away#2\of$the{Sentinels}"}
        super().__init__(network, 3, **defaults | variables)

    @property
    def monitor(self):
        return self.variables.get("redis_sentinel_master_name") or self.name

    @property
    def primary(self):
        [primary] = [instance for instance in self.instances if instance.service.pid and instance.is_primary()]
        return primary

    @property
    def replicas(self):
        primary = self.primary
        return [instance for instance in self.instances if instance is not primary]

    def configure_sentinels(self, phase="change", check=False):
        """Run one phase of redis_sentinel on each host and return the results."""
        return [sentinel.configure(phase, check) for sentinel in self.sentinels]

    def assert_sentinels_unchanged(self):
        for result in self.configure_sentinels():
            assert (result["changed"], result["steps"], result["phases"]) == (False, [], []), result

    def assert_unchanged(self):
        """Assert that configuring the instances and Sentinels again changes nothing."""
        for result in self.configure() + self.configure("join"):
            assert not result["changed"] and not result.get("pending"), result
        self.assert_sentinels_unchanged()

    def read_monitor_values(self, option):
        """Return the set of values that the Sentinels report for an option of the monitor."""
        return {read_monitors(sentinel.client())[self.monitor][option] for sentinel in self.sentinels}

    def wait_until_healthy(self):
        """Wait until all Sentinels agree on the primary and reach every server. Return self."""
        clients, counts = [each.client() for each in self.sentinels], (len(self.instances) - 1, len(self.sentinels) - 1)
        for client in clients:
            # Poll INFO every second instead of every ten, and do not enter TILT mode on an overloaded machine.
            client.execute_command("SENTINEL", "DEBUG", "INFO-PERIOD", 1000, "TILT-TRIGGER", 60000)

        def has_converged():
            primaries = {instance.address for instance in self.instances if instance.is_primary()}
            agreed = len(primaries) == 1 and self.read_monitor_values("ip") == primaries
            return agreed and all(is_healthy(client, self.monitor, *counts) for client in clients)

        wait_for(has_converged, 120)
        return self

    def create_load(self):
        """Return a Load that finds the primary through the Sentinels."""
        instance, endpoints = self.instances[0], [(sentinel.address, sentinel.port) for sentinel in self.sentinels]
        return Load(endpoints, self.monitor, instance.password, self.sentinels[0].passwords[1], user=instance.username)

    def switchover_arguments(self, target=None):
        return {
            "deployment": records.dump(self.describe().for_module()),
            "to": target.name if target else "",
            "password": self.instances[0].password,
            "sentinel_passwords": self.sentinels[0].passwords if self.sentinels else [],
        }

    def switch_over(self, target=None, check=False, **options):
        """Run redis_switchover and return its result. Without a target, Sentinel chooses the replica."""
        with mock.patch("signal.signal"):  # The module would replace pytest's signal handlers.
            return self.instances[0].host.run("redis_switchover", self.switchover_arguments(target) | options, check)
