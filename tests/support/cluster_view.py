"""Inspect and populate a Redis Cluster without the collection's code, on lab hosts or on loopback."""

import workload
from cluster_load import ClusterLoad
from content import MIGRATION_DELAY_MS
from waiting import wait_for


class ClusterView:
    """`nodes` have an address and a port, `connect(node)` returns a client, and `login` is passed to ClusterLoad."""

    def __init__(self, nodes, connect, **login):
        self.nodes, self.connect, self.login = nodes, connect, login

    def call(self, node, *command):
        with self.connect(node) as client:
            return client.execute_command(*command)

    def load(self):
        """Return a light workload that runs during a `with` block."""
        return ClusterLoad([(node.address, node.port) for node in self.nodes], writers=2, rate=60, **self.login)

    def client(self):
        return self.load().client(30)

    def members(self, node):
        """Return a node's CLUSTER NODES output as lists of fields."""
        return [line.split() for line in self.call(node, "CLUSTER", "NODES").splitlines()]

    def slots(self, node):
        """Return the slots that a node serves."""
        [own] = [fields for fields in self.members(node) if "myself" in fields[2]]
        ranges = [field.partition("-") for field in own[8:] if not field.startswith("[")]
        return [slot for first, _dash, last in ranges for slot in range(int(first), int(last or first) + 1)]

    def primaries(self):
        return [node for node in self.nodes if self.call(node, "ROLE")[0] == "master"]

    def replica_of(self, primary):
        return next(node for node in self.nodes if self.call(node, "ROLE")[1:3] == [primary.address, primary.port])

    def wait_until_healthy(self):
        """Wait until all nodes agree on the topology, none is marked as failed, and all replicas are connected."""

        def is_healthy():
            topologies = set()
            for node in self.nodes:
                members = self.members(node)
                topologies.add(frozenset((fields[0], fields[3], *fields[8:]) for fields in members))
                if (
                    len(members) != len(self.nodes)
                    or any("fail" in fields[2] or fields[7] != "connected" for fields in members)
                    or "cluster_state:ok" not in self.call(node, "CLUSTER", "INFO")
                    or self.call(node, "INFO", "replication").get("master_link_status", "up") != "up"
                ):
                    return False
            return len(topologies) == 1

        wait_for(is_healthy, 120)

    def wait_for_replication(self):
        """Wait until the replicas have received all writes so far."""

        def offset(node):
            return self.call(node, "INFO", "replication")["master_repl_offset"]

        targets = {self.replica_of(primary): offset(primary) for primary in self.primaries()}
        wait_for(lambda: all(offset(replica) >= target for replica, target in targets.items()), 60)

    def open_slot(self, slot, source, target):
        """Mark a slot as migrating, as an interrupted resharding does."""
        self.call(target, "CLUSTER", "SETSLOT", slot, "IMPORTING", self.call(source, "CLUSTER", "MYID"))
        self.call(source, "CLUSTER", "SETSLOT", slot, "MIGRATING", self.call(target, "CLUSTER", "MYID"))

    def acl_rules(self):
        """Return each node's ACL rules, without the default flag that ACL SETUSER reset makes explicit."""
        rules = {node: self.call(node, "ACL", "LIST") for node in self.nodes}
        return {node: sorted(rule.replace(" sanitize-payload", "") for rule in rules[node]) for node in rules}

    def flush(self):
        for primary in self.primaries():
            self.call(primary, "FLUSHALL")

    def populate(self, count):
        """Replace all keys with the workload, and return dump()."""
        self.flush()
        content = workload.write(map(self.connect, self.primaries()), count)
        self.wait_for_replication()
        return content

    def dump(self):
        """Return the Content of all shards."""
        return workload.read(map(self.connect, self.primaries()))

    def assert_data(self, expected, ignore=()):
        """Assert that the primaries have exactly the content of an earlier dump(), except for these key prefixes."""
        primaries = map(self.connect, self.primaries())
        workload.assert_content(primaries, expected, ignore=ignore, tolerance_ms=MIGRATION_DELAY_MS)
