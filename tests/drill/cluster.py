"""The Redis Cluster under test, and its state as reported by the nodes."""

import collections
import dataclasses

import instances
import redis
from cluster_load import SLOTS, ClusterLoad
from deployment import Deployment


class Cluster(Deployment):
    """A Redis Cluster on three machines. joined.yml adds a shard on a fourth machine."""

    name = "feed"
    timeout = "cluster-node-timeout"

    def __init__(self, inventory, playbook):
        super().__init__(inventory, playbook)
        joined = str(inventory.resolve().parent / "joined.yml")
        self._joining = ["--inventory", joined]
        self._base_nodes = self.nodes
        self._all_nodes = {**instances.read_instances([str(inventory), joined]), **self.nodes}
        self.new = [node for name, node in self._all_nodes.items() if name not in self._base_nodes]

    def set_extra_shard(self, has_joined):
        """Include or exclude the extra shard in the inventory of later runs."""
        self.options = self._joining if has_joined else []
        self.nodes = self._all_nodes if has_joined else self._base_nodes

    def new_load(self):
        first_node = next(iter(self.nodes.values()))
        endpoints = [(node.address, node.port) for node in self._base_nodes.values()]
        # Group the slots by their current owner, so that downtime is measured per shard.
        slot_owners = None if self.find_problems() else self.owners()
        credentials = {"ca": first_node.ca, "user": first_node.user, "shown": first_node.shown()}
        self.load = ClusterLoad(endpoints, first_node.vars["redis_password"], slot_owners, **credentials)
        return self.load

    def views(self):
        """Return {node: View}. Raise RedisError if a node is unreachable."""
        return {node: View.of(node) for node in self.nodes.values()}

    def primaries(self):
        """Return {primary: [replica]} for the primaries that own slots."""
        views = self.views()
        found = {node: [] for node, view in views.items() if view.slots}
        by_id = {view.me: node for node, view in views.items()}
        for node, view in views.items():
            if view.primary:
                found[by_id[view.primary]].append(node)
        return found

    def owners(self):
        """Return {slot: node ID}, as reported by each owner."""
        return {slot: view.me for view in self.views().values() for slot in view.slots}

    def find_problems(self):
        """Return a description of each health problem; an empty list means healthy."""
        try:
            views = self.views()
            all_ids = {view.me for view in views.values()}
            found = [f"{node} {problem}" for node, view in views.items() for problem in view.find_problems(all_ids)]
            served = collections.Counter(slot for view in views.values() for slot in view.slots)
            if len(served) != SLOTS or served.total() != SLOTS:
                found.append(f"{len(served)} slots are covered, with {served.total()} assignments in total")
            found += [f"{node} has no replica" for node, replicas in self.primaries().items() if not replicas]
        except (redis.RedisError, KeyError, ValueError) as error:
            found = [str(error) or repr(error)]
        return found

    def settle(self):
        """If failovers have left one machine with half of the primaries, run redis.yml to redistribute them."""
        machines = collections.Counter(node.address for node in self.primaries())
        if 2 * max(machines.values()) >= machines.total():
            self.run()
            self.wait_until_healthy()

    def settings(self):
        """Return the Redis version and the settings that affect data loss and downtime."""
        names = (self.timeout, "min-replicas-to-write", "cluster-require-full-coverage", "appendonly", "save")
        node = next(iter(self.nodes.values()))
        return {"redis": self.versions(), **{name: node.direct().config_get(name)[name] for name in names}}


@dataclasses.dataclass
class View:
    """A node's view of the cluster.

    `primary` is the ID of its primary, or "". `members` is {node ID: flags} from CLUSTER NODES.
    """

    me: str
    primary: str
    slots: set
    has_open_slots: bool
    members: dict
    is_linked: bool
    is_ok: bool

    @classmethod
    def of(cls, node):
        client = node.direct()
        lines = [line.split() for line in client.execute_command("CLUSTER", "NODES").splitlines()]
        [myself] = [line for line in lines if "myself" in line[2]]
        slots = set()
        for first, _dash, last in (each.partition("-") for each in myself[8:] if not each.startswith("[")):
            slots |= set(range(int(first), int(last or first) + 1))
        return cls(
            me=myself[0],
            primary=myself[3].strip("-"),
            slots=slots,
            has_open_slots=any(each.startswith("[") for each in myself[8:]),
            members={line[0]: line[2] for line in lines},
            is_linked=client.info("replication").get("master_link_status", "up") == "up",
            is_ok="cluster_state:ok" in str(client.execute_command("CLUSTER", "INFO")),
        )

    def find_problems(self, all_ids):
        """Yield the health problems that this node sees. `all_ids` are the IDs of all expected members."""
        if set(self.members) != all_ids:
            yield f"lists {len(self.members)} members of {len(all_ids)}"
        if any("fail" in flags or "handshake" in flags for flags in self.members.values()):
            yield "cannot reach all members"
        if self.has_open_slots:
            yield "has slots in the migrating or importing state"
        if not self.is_linked:
            yield "has no link to its primary"
        if not self.is_ok:
            yield "reports cluster_state:fail"
