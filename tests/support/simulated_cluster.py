"""An in-memory model of a Redis Cluster that executes the steps of a plan one command at a time.

It reproduces the behaviour observed on Redis 7.0: resetting a replica discards its data, a primary that loses its last
slot replicates from the new owner, a failover clears open slots, and the higher epoch wins a slot conflict. Each
command yields, so that tests can interrupt a run between any two commands.
"""

from __future__ import annotations

import dataclasses

from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import steps as cluster_steps
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.apply import select_migrations_to_mark
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.nodes import NodeEntry, OpenSlot
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.state import ClusterState, NodeView
from ansible_collections.cistern.core.plugins.module_utils.redis.successor import WriteLimits


class Error(Exception):
    """A command that a real server would reject."""


@dataclasses.dataclass
class Server:
    id: str
    endpoint: str
    up: bool = True
    # the ID of its primary, or '' for a primary
    of: str = ""
    epoch: int = 0
    slots: set[int] = dataclasses.field(default_factory=set)
    # {slot: (importing or migrating, ID of the other node)}
    marks: dict[int, tuple[str, str]] = dataclasses.field(default_factory=dict)
    # {slot: {key: value}}; replicas use their primary's data
    data: dict[int, dict[str, str]] = dataclasses.field(default_factory=dict)
    knows: set[str] = dataclasses.field(default_factory=set)
    # forgotten nodes, whose gossip is ignored for one minute
    banned: set[str] = dataclasses.field(default_factory=set)
    # whether the other nodes have marked it as failed
    failed: bool = False
    limits: WriteLimits = dataclasses.field(default_factory=WriteLimits)


class SimulatedCluster:
    def __init__(self, servers):
        self.servers: dict[str, Server] = {each.id: each for each in servers}

    def at(self, endpoint) -> Server:
        found = [each for each in self.servers.values() if each.endpoint == endpoint and each.up]
        if not found:
            raise Error(f"{endpoint} does not answer")
        return found[0]

    def up(self):
        return [each for each in self.servers.values() if each.up]

    def replicas(self, name):
        return [each for each in self.servers.values() if each.of == name]

    # -- Automatic behaviour of the servers

    def gossip(self):
        """Propagate membership and slot ownership between the nodes that know each other."""
        up = self.up()
        changed = True
        while changed:
            changed = False
            for each in up:
                for other in up:
                    new_members = other.knows - each.knows - each.banned - {each.id}
                    if new_members and other.id in each.knows and each.id in other.knows:
                        each.knows |= new_members
                        changed = True
        while any(
            self._settle(one, other) for one in up if one.slots for other in up if one is not other and other.slots
        ):
            pass

    def _settle(self, one, other):
        """Resolve a slot conflict in favour of the higher epoch. On a tie, the node with the smaller ID increments."""
        both = one.slots & other.slots
        if not both or one.of or other.of or other.id not in one.knows or one.id not in other.knows:
            return False
        if one.epoch == other.epoch:
            min(one, other, key=lambda each: each.id).epoch = self._epoch() + 1
        loser, winner = sorted((one, other), key=lambda each: each.epoch)
        for slot in both:
            self._lose(loser, slot, winner)
        return True

    def _epoch(self):
        return max(each.epoch for each in self.servers.values())

    def _lose(self, loser, slot, winner):
        loser.slots.discard(slot)
        loser.marks.pop(slot, None)
        loser.data.pop(slot, None)
        self._follow(loser, winner)

    def _follow(self, loser, winner):
        """Make a primary that has lost its last slot, and its replicas, replicate from the slot's new owner."""
        if loser.slots:
            return
        for each in self.replicas(loser.id):
            if each.up and each is not winner and winner.id in each.knows:
                each.of = winner.id
        if loser.up and winner.id in loser.knows:
            loser.of, loser.data, loser.marks = winner.id, {}, {}

    def elapse(self):
        """Simulate one minute: failed primaries are replaced, and the ban on forgotten nodes expires."""
        for each in self.servers.values():
            each.banned.clear()
            each.failed = not each.up
        serving = [each for each in self.servers.values() if each.slots and not each.of]
        if 2 * sum(each.up for each in serving) > len(serving):
            for each in [each for each in serving if not each.up]:
                candidates = [replica for replica in self.replicas(each.id) if replica.up and each.id in replica.knows]
                if candidates:
                    self.promote(candidates[0], each)
        self.gossip()

    def promote(self, replica, old_primary):
        replica.of, replica.epoch, replica.marks = "", self._epoch() + 1, {}
        replica.data, replica.slots = (
            {slot: dict(keys) for slot, keys in old_primary.data.items()},
            set(old_primary.slots),
        )
        for each in self.replicas(old_primary.id):
            if each.up and replica.id in each.knows:
                each.of = replica.id
        old_primary.slots, old_primary.data, old_primary.marks = set(), {}, {}
        old_primary.of = replica.id

    def start(self, endpoint):
        """Start the newest server at an endpoint and return whether it was stopped. Replaced servers stay down."""
        *_older, server = [each for each in self.servers.values() if each.endpoint == endpoint]
        if server.up:
            return False
        server.up, server.failed = True, False
        # Drop the slots that other nodes took over while it was down.
        server.slots = server.slots.difference(*(each.slots for each in self.up() if each is not server))
        self.gossip()
        return True

    # -- Observation

    def observe(self, want):
        """Return the cluster state in the format that the redis_cluster module observes."""
        slots = {
            name: [] if each.of else redis_slots.convert_to_ranges(each.slots) for name, each in self.servers.items()
        }
        up = {each.endpoint: each for each in self.up()}
        observed = [up[each.endpoint] for each in want.members if each.endpoint in up]
        doubtful = set(range(redis_slots.COUNT)).difference(*(each.slots for each in self.servers.values()))
        doubtful |= {slot for server in observed for slot in server.marks}
        down = NodeView(reachable=False, error="Connection refused")
        return ClusterState(
            {each: self._view(up[each], slots, doubtful) if each in up else down for each in want.hosts}
        )

    def _data(self, server):
        seen = set()
        while server.of in self.servers and server.id not in seen:
            seen.add(server.id)
            server = self.servers[server.of]
        return server.data

    def _view(self, server, slots, doubtful):
        entries = {name: self._line(self.servers[name], slots[name]) for name in sorted({server.id, *server.knows})}
        if not server.knows:
            # A server learns its own address from other nodes.
            entries[server.id] = dataclasses.replace(entries[server.id], endpoint=" 6379")
        data = self._data(server)
        return NodeView(
            reachable=True,
            id=server.id,
            ok=True,
            epoch=self._epoch(),
            entries=entries,
            open_slots=[OpenSlot(slot, state, node) for slot, (state, node) in server.marks.items()],
            keys=sum(map(len, data.values())),
            link_up=bool(server.of) and self.servers[server.of].up,
            version="7.0.15",
            memory=1,
            limits=server.limits,
            open_slot_keys={slot: len(keys) for slot, keys in sorted(data.items()) if keys and slot in doubtful},
        )

    def _line(self, other, slots):
        flags = ["slave" if other.of else "master"]
        if not other.up:
            flags.append("fail" if other.failed else "fail?")
        # A replica reports the epoch of its primary.
        epoch = self.servers[other.of].epoch if other.of in self.servers else other.epoch
        return NodeEntry(other.endpoint, flags, other.of, epoch, other.up, slots)

    # -- Steps, as the commands that the module sends

    def take(self, steps):
        """Execute the steps. After each command, yield the number of completed steps."""
        commands = {
            cluster_steps.SetEpochs: self._number,
            cluster_steps.AssignSlots: self._assign,
            cluster_steps.Meet: lambda step: self._meet(step.seed.endpoint, [each.endpoint for each in step.nodes]),
            cluster_steps.FailOver: self._fail_over,
            cluster_steps.DetachReplica: self._detach,
            cluster_steps.Replicate: self._replicate,
            cluster_steps.MoveSlots: self._move,
            cluster_steps.ReturnKeys: self._take_back,
            cluster_steps.CloseSlots: self._close,
            cluster_steps.ForgetNode: self._forget,
        }
        for number, step in enumerate(steps):
            for move in select_migrations_to_mark(steps, number):
                slot = redis_slots.expand_ranges(move.slots)[-1]
                self._mark(move.target.endpoint, slot, "importing", self.at(move.source.endpoint))
                yield number
            for _command in commands[type(step)](step):
                yield number
            self.gossip()
            yield number + 1

    def _number(self, step):
        for epoch, endpoint in enumerate((node.endpoint for node in step.nodes), 1):
            server = self.at(endpoint)
            if server.epoch or server.knows:
                raise Error(f"{endpoint} has an epoch, or knows others")
            server.epoch = epoch
            yield

    def _assign(self, step):
        server, slots = self.at(step.node.endpoint), set(redis_slots.expand_ranges(step.slots))
        known = [server, *(self.servers[name] for name in server.knows)]
        if server.of or any(slots & each.slots for each in known):
            raise Error(f"{server.endpoint} is a replica, or a slot is already busy")
        server.slots |= slots
        yield

    def _meet(self, seed_endpoint, joining):
        seed = self.at(seed_endpoint)
        for endpoint in joining:
            server = self.at(endpoint)
            server.knows.add(seed.id)
            seed.knows.add(server.id)
            for one, other in ((server, seed), (seed, server)):
                one.banned.discard(other.id)
            yield
        # The module waits until all nodes know each other, which outlasts any ban.
        for server in self.up():
            server.banned.clear()
        self.gossip()
        yield

    def _fail_over(self, step):
        replica, old_primary = self.at(step.replica.endpoint), self.at(step.primary.endpoint)
        if replica.of != old_primary.id:
            raise Error(f"{replica.endpoint} is no replica of {old_primary.endpoint}")
        self.promote(replica, old_primary)
        yield

    def _detach(self, step):
        server = self.at(step.replica.endpoint)
        if not server.of and server.data:
            raise Error("CLUSTER RESET at a primary with keys")
        server.of, server.data, server.slots, server.marks, server.knows = "", {}, set(), {}, set()
        yield
        seed = next(each for each in self.up() if each is not server and server.id in each.knows)
        yield from self._meet(seed.endpoint, [server.endpoint])

    def _replicate(self, step):
        server, primary = self.at(step.replica.endpoint), self.at(step.primary.endpoint)
        if primary.id not in server.knows or primary.of or primary is server:
            raise Error(f"{server.endpoint} cannot follow {primary.endpoint}")
        if not server.of and (server.slots or any(server.data.values())):
            raise Error(f"{server.endpoint} has slots or keys")
        server.of, server.marks = primary.id, {}
        yield

    def _mark(self, endpoint, slot, state, other):
        server = self.at(endpoint)
        if server.of or (slot in server.slots) != (state == "migrating") or other.id not in server.knows:
            raise Error(f"{endpoint} cannot mark {slot} as {state}")
        server.marks[slot] = (state, other.id)

    def _ends(self, step):
        """Return (source, target). A node that imports a slot from a former primary reports CLUSTERDOWN."""
        servers = [self.at(each.endpoint) for each in (step.source, step.target)]
        for server in servers:
            for slot, (state, name) in server.marks.items():
                if state == "importing" and not (name in self.servers and slot in self.servers[name].slots):
                    raise Error(f"{server.endpoint}: CLUSTERDOWN Hash slot {slot} not served")
        return servers

    def _move(self, step):
        source, target = self._ends(step)
        for slot in redis_slots.expand_ranges(step.slots):
            self._mark(step.target.endpoint, slot, "importing", source)
            yield
            self._mark(step.source.endpoint, slot, "migrating", target)
            yield
            for key in list(source.data.get(slot, {})):
                target.data.setdefault(slot, {})[key] = source.data[slot].pop(key)
                yield
            source.data.pop(slot, None)
            target.marks.pop(slot)
            target.slots.add(slot)
            target.epoch = self._epoch() + 1
            yield
            source.slots.discard(slot)
            source.marks.pop(slot, None)
            self._follow(source, target)
            yield

    def _take_back(self, step):
        source, target = self._ends(step)
        for slot in redis_slots.expand_ranges(step.slots):
            target.marks.pop(slot, None)
            self._mark(step.source.endpoint, slot, "importing", target)
            yield
            for key in list(source.data.get(slot, {})):
                # Keep the slot owner's value, which is the one that clients see.
                target.data.setdefault(slot, {}).setdefault(key, source.data[slot][key])
                del source.data[slot][key]
                yield
            source.data.pop(slot, None)
            source.marks.pop(slot)
            yield

    def _close(self, step):
        for slot in redis_slots.expand_ranges(step.slots):
            self.at(step.node.endpoint).marks.pop(slot, None)
            yield

    def _forget(self, step):
        for server in self.up():
            if server.id == step.node_id:
                continue
            if server.of == step.node_id:
                raise Error("Can't forget my master!")
            server.knows.discard(step.node_id)
            server.banned.add(step.node_id)
            yield
