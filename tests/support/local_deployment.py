"""Redis deployments on local hosts, configured by the collection's modules from the role's variables and templates.

    deployment = Deployment(network, 2, redis_mode="replication")
    deployment.converge()
    primary, replica = deployment.instances
    deployment.variables["redis_config"] = {"hz": 20}
    assert replica.configure(check=True)["changed"]
    primary.service.kill()

System paths in the variables, such as /etc/redis/users.acl, refer to the host's root directory. validate() and
converge() run the role's validation, but tolerate the errors that it finds without inspecting the hosts: loopback
addresses and temporary directories are among them.
"""

import functools
import gc
from unittest import mock

import local_role
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.module_utils.redis.inspection.spec import RedisObservation
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.conf import adapt_to_host
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.drift import detect_instance_drift
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.spec import InstanceSpec
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.drift import detect_sentinel_drift
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.spec import SentinelSpec
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import verdict
from ansible_collections.cistern.core.plugins.plugin_utils.model import redis_host, redis_instance, redis_sentinel
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments, module_args
from ansible_collections.cistern.core.plugins.plugin_utils.redis.check import Check, Request
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Spec
from local_host import ModuleFailed
from local_redis import PASSWORD, PORT, SENTINEL_PORT, Sentinel, Server, is_redis_6
from local_start_guard import run_start_guard

# The machine has room for any maxmemory.
FACTS = Facts(memory_mb=1 << 30)


class _Managed(Server):
    """A server that a module configures. `variables` are its host variables; client() follows the inventory."""

    def __init__(self, deployment, host, variables):
        super().__init__(host)
        self.deployment, self.variables = deployment, variables

    @property
    def hostvars(self):
        addresses = dict.fromkeys(("ansible_host", "redis_address"), self.address)
        addresses |= dict.fromkeys(("redis_bind", "redis_sentinel_bind"), [self.address])
        return {"inventory_hostname": self.name, **addresses, **self.deployment.variables, **self.variables}

    def client(self, **options):
        return super().client(**self.deployment.tls_options | options)

    def role_variables(self, **play):
        """Return the variables that the role's model receives on this host, with these play variables."""
        registers = dict.fromkeys(self.deployment.hostvars, {"__redis_check": self.deployment.check_result()})
        return self.deployment.build_inventory(registers, **play)[self.name]

    def arguments(self):
        """Return the arguments that the role passes to the module."""
        variables = self.role_variables()
        unrendered = records.dump(self.describe_desired_state(variables))

        def render(_action, _task_vars, files, role):
            files = [local_role.render_file(role, variables, file) for file in files]
            for file in files:
                if file.pop("secret", False) and not file["absent"]:
                    file["secret_content"] = file.pop("content")
            return files

        with mock.patch.object(module_args, "render_file_templates", render):
            arguments = getattr(module_args, f"build_{self.kind}_args")(None, variables, unrendered)
        return self.host.relocate(arguments)

    def configure(self, phase="change", check=False, **options):
        """Run one phase of the module and return its result, or raise ModuleFailed."""
        playing = (
            {"hosts_in_play": list(self.deployment.hostvars)} if phase == "verify" or self.kind == "sentinel" else {}
        )
        return self.host.run(self.module, {**self.arguments(), "phase": phase, **playing, **options}, check)


class ManagedInstance(_Managed):
    module, kind = "redis_config", "instance"

    def __init__(self, deployment, host, variables):
        super().__init__(deployment, host, variables)
        self.service.hook = functools.partial(run_start_guard, self)

    def describe_desired_state(self, variables):
        return redis_instance.RedisInstance(variables).describe_desired_instance_state()

    @property
    def port(self):
        return self.hostvars["redis_tls_port" if self.deployment.tls_options else "redis_port"]

    @property
    def username(self):
        return None if self.hostvars.get("redis_default_user", True) else "cistern-admin"

    @property
    def password(self):
        return self.hostvars["redis_password"]

    def observe(self):
        """Return the InstanceReport that the role's first task finds, without gathering the machine's facts."""
        spec = records.load(InstanceSpec, self.arguments())
        with self.host.activated():
            return detect_instance_drift(adapt_to_host(spec))


class ManagedSentinel(_Managed, Sentinel):
    module, kind = "redis_sentinel", "sentinel"

    def describe_desired_state(self, variables):
        return redis_sentinel.Sentinel(variables).describe_desired_sentinel_state()

    @property
    def port(self):
        return self.hostvars["redis_sentinel_tls_port" if self.deployment.tls_options else "redis_sentinel_port"]

    @property
    def username(self):
        """A Sentinel of Redis 6.0 has no ACL users."""
        return None if is_redis_6(minor=0) else "cistern-admin"

    @property
    def password(self):
        return self.passwords[0 if self.username else 1]

    @property
    def passwords(self):
        """[password of cistern-admin, password of the clients]. client() logs in as cistern-admin."""
        return redis_host.RedisHost(self.role_variables()).get_sentinel_passwords(self.deployment.describe())

    def observe(self):
        spec = records.load(SentinelSpec, self.arguments())
        with self.host.activated():
            return detect_sentinel_drift(spec)


class Deployment:
    """An inventory of `size` hosts, named cache1, cache2, ... `variables` are their group variables.

    In Sentinel mode each host also has a Sentinel. Nothing runs before converge() or configure().
    """

    # The redis-py options with which client() connects to the TLS ports instead.
    tls_options = {}
    # The codes that validate() ignores. Most tests with an AOF never reach maxmemory.
    ignored_codes = ("REDIS_EVICTION_POLICY_MISSING",)

    def __init__(self, network, size=1, name="cache", **variables):
        self.network, self.name, self.instances, self.sentinels = network, name, [], []
        self.variables = {
            "redis_deployment": name,
            "redis_mode": "standalone",
            "redis_password": PASSWORD,
            "redis_port": PORT,
            "redis_sentinel_port": SENTINEL_PORT,
            "redis_tune_kernel": False,
            "redis_start_guard_timeout": 1,
            # By default, Redis delays each full synchronization by five seconds.
            "redis_group_config": {"repl-diskless-sync-delay": 0},
            **variables,
        }
        for _ in range(size):
            self.add_instance()

    def add_instance(self, name=None, **variables):
        """Add a host to the inventory and return its instance."""
        host = self.network.add_host(name or f"{self.name}{len(self.instances) + 1}")
        self.instances.append(ManagedInstance(self, host, variables))
        if self.variables["redis_mode"] == "sentinel":
            self.sentinels.append(ManagedSentinel(self, host, variables))
        return self.instances[-1]

    @property
    def hostvars(self):
        return {server.name: server.hostvars for server in self.instances + self.sentinels}

    def build_inventory(self, registers=None, **play):
        """Return the Inventory, with these registered results by host and these play variables."""
        hosts = self.hostvars
        servers = {"redis": self.instances, "redis_sentinel": self.sentinels}
        groups = {name: [each.name for each in members] for name, members in servers.items()}
        groups |= self.variables.get("groups", {})
        play["inventory_dir"] = str(self.network.directory)
        return local_role.resolve_host_variables("redis", next(iter(hosts)), hosts, groups, registers, **play).inventory

    def describe(self):
        """Return the deployments.Deployment that redis_check reports."""
        return deployments.build_deployments(Spec.read(self.build_inventory()))[self.name]

    def check_result(self):
        """Return what redis_check registers."""
        return redis_specs.check(self.build_inventory())

    def configure(self, phase="change", check=False, **options):
        """Run one phase of redis_config on each instance in inventory order, and return the results."""
        return [instance.configure(phase, check, **options) for instance in self.instances]

    def configure_cluster(self, check=False, **options):
        """Run redis_cluster once on the first host and return its result."""
        first = self.instances[0]
        cluster = records.dump(redis_instance.RedisInstance(first.role_variables()).build_connection_args().cluster)
        return first.host.run("redis_cluster", {"cluster": cluster, "password": first.password, **options}, check)

    def observe(self):
        """Return {host: RedisObservation}."""
        gc.collect()  # On a real host, a module's connections end with its process.
        reports = {name: {} for name in self.hostvars}
        for server in self.instances + self.sentinels:
            reports[server.name][server.kind] = server.observe()
        return {name: RedisObservation(FACTS, **each) for name, each in reports.items()}

    def validate(self, operation="", excluded=()):
        """Inspect all servers and run redis_check. Return its CheckResult, or raise ModuleFailed with its `errors`."""
        first = Check(self.build_inventory(), Request())
        tolerated, result = set(first.find_problems()), first.build_result()
        registers = {
            name: records.dump({"__redis_check": result, "__redis_observed": observed})
            for name, observed in self.observe().items()
        }
        confirmed = self.instances[0].arguments()["confirm"]
        request = Request(machines=True, operation=operation, excluded=excluded, confirmed=confirmed)
        second = Check(self.build_inventory(registers), request)
        problems = [each for each in second.find_problems() if each.code not in self.ignored_codes]
        if errors := [each for each in problems if each.is_critical and each not in tolerated]:
            raise ModuleFailed({"msg": "\n".join(map(str, errors)), "errors": errors})
        return second.build_result()

    def health(self, timeout=0):
        """Return the Verdict of the run's final health check. A run waits up to 30 seconds for problems to clear."""
        names, registers = ("host", "addresses", "port", "password", "sentinel_passwords", "deployment"), {}
        for instance in self.instances if self.variables["redis_mode"] == "standalone" else self.instances[-1:]:
            arguments = {name: value for name, value in instance.arguments().items() if name in names}
            result = instance.host.run("redis_health", {**arguments, "timeout": timeout})
            registers[instance.name] = {"__redis_verified": result}
        return verdict.decide(verdict.read_host_health(self.build_inventory(registers).results, registers))

    def converge(self, restarts_sentinels=False):
        """Start or reconfigure all servers, without restarts, and wait until they are connected. Return self.

        A refusal raises ModuleFailed before any server changes. Set `variables["cistern_confirm"]` to confirm a risk.
        """
        moved = self.validate().selected.moved_primaries
        for instance in self.instances:
            if instance.name in moved.values():
                instance.configure()
        results = self.configure()
        if self.variables["redis_mode"] == "cluster":
            self.configure_cluster(confirm=self.instances[0].arguments()["confirm"])
        elif len(self.instances) > 1:
            self.configure("join")
        for instance, result in zip(self.instances, results):
            if result["awaits_replicas"]:
                instance.configure("protect")
        for phase in ("change", "restart", "verify") if restarts_sentinels else ("change", "verify"):
            for sentinel in self.sentinels:
                sentinel.configure(phase)
        return self
