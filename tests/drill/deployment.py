"""The deployments under test: a base class, and the Sentinel deployment."""

import contextlib
import time

import faults
import instances
import redis
import workload
from content import MIGRATION_DELAY_MS
from load import Load


class Deployment:
    """The instances of a deployment, and the playbooks that manage them. `options` are passed to every run.

    Subclasses set `name`, and `timeout`, the name of the setting that holds the failure detection time in milliseconds.
    """

    name = timeout = ""

    def __init__(self, inventory, playbook):
        self.playbook = playbook
        self.nodes = {
            node.name: node
            for node in instances.read_instances(inventory).values()
            if node.vars["redis_deployment"] == self.name
        }
        self.options = []
        self.load = None
        self.content = None

    def run_ids(self):
        """Return {name: run_id} for the reachable servers. The run_id changes on every restart."""
        found = {}
        for name, node in self.nodes.items():
            with contextlib.suppress(redis.RedisError):
                found[name] = node.direct().info("server")["run_id"]
        return found

    def restarted_since(self, before):
        return {name for name, now in self.run_ids().items() if now != before[name]}

    def run(self, more=None, name=None):
        return self.playbook.run(more, self.options, name=name)

    def check(self):
        return self.playbook.check(options=self.options)

    def run_operation(self, name, **more):
        return self.run({"cistern_target": self.name, **more}, name)

    def kill_operation(self, reached, name, **more):
        self.kill_run(reached, {"cistern_target": self.name, **more}, name)

    def kill_run(self, reached, more=None, name=None):
        """Start a playbook, and kill it and its remote modules as soon as `reached()` is true."""
        process = self.playbook.start(more, self.options, name)
        while not reached():
            if process.poll() is not None:
                raise AssertionError(f"the playbook exited before it could be killed:\n{process.communicate()[0]}")
            time.sleep(0.01)
        faults.kill_run(process)
        # One instance per machine.
        faults.kill_modules({node.address: node for node in self.nodes.values()}.values())
        process.communicate()

    def provision(self):
        """Provision the deployment on new hosts."""
        self.run()

    def _connect_to_primaries(self):
        return [node.direct(seconds=60) for node in self.primaries()]

    def write_content(self):
        """Write data that no event may change."""
        self.content = workload.write(self._connect_to_primaries(), prefix="content").only("content:")

    def compare_content(self):
        """Return the differences from the data of write_content(). Each slot move delays an expiry."""
        actual = workload.read(self._connect_to_primaries()).only("content:")
        return workload.list_differences(actual, self.content, 10 * MIGRATION_DELAY_MS)

    def settle(self):
        """Apply any changes that are expected after an event, before idempotence is checked."""

    def wait(self, description, reached, within=60):
        """Poll `reached()` for up to `within` seconds, and return its first true result."""
        deadline = time.monotonic() + within
        while not (found := reached()):
            assert time.monotonic() < deadline, f"timed out after {within} s waiting for {description}"
            time.sleep(0.1)
        return found

    def wait_until_healthy(self, within=120):
        try:
            self.wait("a healthy deployment", lambda: not self.find_problems(), within)
        except AssertionError:
            raise AssertionError(f"still degraded after {within} s: {'; '.join(self.find_problems())}") from None

    def end_faults(self):
        for node in self.nodes.values():
            faults.clear_all_faults(node)

    def versions(self):
        servers = [each.direct().info("server") for each in self.nodes.values()]
        return ", ".join(sorted({each.get("valkey_version", each["redis_version"]) for each in servers}))


class SentinelDeployment(Deployment):
    """A primary and its replicas, with Sentinels on the same hosts."""

    name = "cache"
    timeout = "down-after-milliseconds"

    def list_sentinel_endpoints(self):
        return [(node.address, node.sentinel_port) for node in self.nodes.values()]

    def new_load(self):
        sentinels = self.list_sentinel_endpoints()
        first_node = next(iter(self.nodes.values()))
        passwords = {key: first_node.vars[f"redis_{key}"] for key in ("password", "sentinel_password")}
        self.load = Load(sentinels, self.name, ca=first_node.ca, user=first_node.user, **passwords)
        return self.load

    def primaries(self):
        return instances.list_primaries(self.nodes)

    def primary(self):
        found = self.primaries()
        assert len(found) == 1, f"there are {len(found)} primaries: {found}"
        return found[0]

    def replicas(self):
        primary = self.primary()
        return [node for node in self.nodes.values() if node is not primary]

    def find_problems(self):
        """Return a description of each health problem; an empty list means healthy."""
        try:
            primary = self.primary()
            others = len(self.nodes) - 1
            found = []
            attached = primary.direct().info("replication")["connected_slaves"]
            if attached != others:
                found.append(f"{primary} has {attached} replicas")
            for node in self.replicas():
                link = node.direct().info("replication")["master_link_status"]
                if link != "up":
                    found.append(f"the replication link of {node} is {link}")
            for node in self.nodes.values():
                found += [
                    f"the Sentinel on {node} {problem}"
                    for problem in self._find_sentinel_problems(node, primary, others)
                ]
        except (AssertionError, redis.RedisError, KeyError) as error:
            found = [str(error) or repr(error)]
        return found

    def _find_sentinel_problems(self, node, primary, others):
        sentinel = node.sentinel()
        seen = sentinel.sentinel_master(self.name)
        if (seen["ip"], seen["port"]) != (primary.vars["redis_address"], primary.port):
            yield f"reports {seen['ip']}:{seen['port']} as the primary"
        if seen["flags"] != "master":
            yield f"flags the primary as {seen['flags']}"
        for what in ("slaves", "other-sentinels"):
            if seen[f"num-{what}"] != others:
                yield f"knows {seen[f'num-{what}']} {what}"
        for each in sentinel.sentinel_slaves(self.name):
            if each["flags"] != "slave":
                yield f"flags the replica {each['name']} as {each['flags']}"
            # Sentinel polls every ten seconds. If it is isolated with an outdated role, it may demote the new primary.
            if each["role-reported"] != "slave":
                yield f"has not yet seen {each['name']} report the replica role"

    def wait_for_new_primary(self, old):
        """Wait until a node other than `old` is a primary, and return it."""

        def promoted():
            return next((node for node in self.nodes.values() if node is not old and node.role() == "master"), None)

        return self.wait("a new primary", promoted)

    def settings(self):
        """Return the Redis version and the server and Sentinel settings that affect data loss and downtime."""
        node = self.primary()
        names = ("min-replicas-to-write", "min-replicas-max-lag", "appendonly", "save")
        server_settings = {name: node.direct().config_get(name)[name] for name in names}
        seen = node.sentinel().sentinel_master(self.name)
        sentinel_settings = {name: seen[name] for name in ("down-after-milliseconds", "failover-timeout", "quorum")}
        return {"redis": self.versions(), "flavor": node.flavor, **sentinel_settings, **server_settings}
