"""From any state of a simulated cluster the plans, taken one after the other, end in what is declared.

Each of the states is that of a cluster which has been through something: hosts that are new, leave, or are replaced,
servers that were killed, slots left half way, runs that were cut off. With few slots, which are as good as many.
"""

import collections
import random

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import hazards, placement
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.plan import Silent, plan
from simulated_cluster import Server, SimulatedCluster

STATES, SLOTS = 500, 40
# Rounds of one run of the module, and runs that an operator starts.
ROUNDS, RUNS = 8, 12


@pytest.fixture(autouse=True)
def few_slots(monkeypatch):
    monkeypatch.setattr(redis_slots, "COUNT", SLOTS)


def member(number, machine, zones):
    address = f"192.0.2.{number}"
    where = {"machine": f"m{machine}", "zone": f"z{machine % zones}" if zones else ""}
    node = {"host": f"r{number}", "address": address, "port": 6379, "bus_port": 16379}
    return {**node, "endpoint": f"{address} 6379", **where}


class State:
    """A cluster as it may be found, what is wanted of it, and what must hold until that is reached."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.replicas = self.random.choice([0, 1, 1, 1, 1, 2, 2])
        machines, zones = self.random.randint(3, 5), self.random.choice([0, 0, 2, 3])
        count = 3 * (self.replicas + 1) + self.random.choice([0, 0, 1, 2, 3])
        self.members = [member(number, number % machines, zones) for number in range(1, count + 4)]
        nodes, spare = self.members[:count], self.members[count:]
        self.want = {"name": "feed", "nodes": nodes, "replicas": self.replicas, "rebalance": self.random.random() < 0.9}
        self.want["leaving"] = []
        self.undeclared = []
        self.cluster = SimulatedCluster([self.server(each) for each in nodes])
        if self.random.random() < 0.9:
            self.made()
            changes = [self.nothing, self.grows, self.shrinks, self.is_taken_out]
            # what dies for good has to have a replica
            changes += [self.is_replaced, self.has_a_new_disk] if self.replicas else []
            self.random.choice(changes)(spare)
            for _number in range(self.random.choice([0, 1, 2, 4])):
                accidents = [self.fails_over, self.opens_a_slot, self.is_forgotten, self.loses_slots, self.is_killed]
                self.random.choice([*accidents, self.is_detached, self.follows_a_replica, self.collides])()
        self.cluster.gossip()
        self.keys = self.present()
        self.served = set()
        # {slot that was served once and is not: how many steps were whole then}
        self.unserved = {}

    def server(self, member):
        return Server(f"{self.random.randrange(16**8):08x}", member["endpoint"])

    def made(self):
        servers = list(self.cluster.servers.values())
        for each in servers:
            each.knows = {other.id for other in servers} - {each.id}
        primaries = self.random.sample(servers, len(servers) // (self.replicas + 1))
        for number, each in enumerate(primaries):
            each.epoch = number + 1
        for slot in range(SLOTS):
            # most have a range, some are anywhere
            anywhere, in_order = self.random.choice(primaries), primaries[slot * len(primaries) // SLOTS]
            owner = anywhere if self.random.random() < 0.1 else in_order
            owner.slots.add(slot)
            if self.random.random() < 0.5:
                owner.data[slot] = {f"{slot}-{each}": "old" for each in range(self.random.randint(1, 3))}
        others = [each for each in servers if each not in primaries]
        for number, each in enumerate(others):
            each.of = primaries[number % len(primaries)].id

    # -- what the inventory declares anew

    def nothing(self, spare):
        pass

    def grows(self, spare):
        self.add(spare[: self.random.randint(1, 3)])

    def add(self, members):
        self.want["nodes"] = [*self.want["nodes"], *members]
        for each in members:
            server = self.server(each)
            self.cluster.servers[server.id] = server

    def shrinks(self, spare):
        most = len(self.want["nodes"]) - 3 * (self.replicas + 1)
        if most < 1:
            self.add(spare[:2])
            most = 2
        leaving = self.random.sample(self.want["nodes"], self.random.randint(1, most))
        self.want |= {"nodes": [each for each in self.want["nodes"] if each not in leaving], "leaving": leaving}

    def is_taken_out(self, spare):
        """One is no longer in the inventory, and nobody has emptied it."""
        gone = self.random.choice(self.want["nodes"])
        self.want["nodes"] = [each for each in self.want["nodes"] if each is not gone]
        self.undeclared = [gone["endpoint"]]
        self.add(spare[: self.random.randint(1, 3)])
        if self.replicas and self.random.random() < 0.5:
            self.kill(gone)

    def is_replaced(self, spare):
        dead = self.random.choice(self.want["nodes"])
        self.kill(dead)
        self.want["nodes"] = [each for each in self.want["nodes"] if each is not dead]
        self.want["leaving"] = [dead]
        self.add(spare[:1])

    def has_a_new_disk(self, spare):
        member = self.random.choice(self.want["nodes"])
        self.kill(member)
        server = self.server(member)
        self.cluster.servers[server.id] = server

    def kill(self, member):
        self.cluster.at(member["endpoint"]).up = False
        if self.random.random() < 0.7:
            self.cluster.elapse()

    # -- what happens to it

    def primaries(self):
        return [each for each in self.cluster.up() if each.slots and not each.of]

    def fails_over(self):
        replicas = [each for each in self.cluster.up() if each.of and self.cluster.servers[each.of].up]
        if replicas:
            heir = self.random.choice(replicas)
            former = self.cluster.servers[heir.of]
            if not former.of and not former.marks:
                self.cluster.promote(heir, former)

    def opens_a_slot(self):
        """A slot is marked somehow, and some of its keys are with whom imports it."""
        # what a stranger has open is between him and nobody that is asked
        ours = [each for each in self.cluster.up() if each.endpoint not in self.undeclared and not each.of]
        owner = self.random.choice([each for each in ours if each.slots] or [None])
        if owner is None:
            return
        slot = self.random.choice(sorted(owner.slots))
        others = [each for each in ours if each is not owner and each.id in owner.knows]
        if not others:
            return
        target = self.random.choice(others)
        marks = self.random.choice(["importing", "migrating", "both", "crossed"])
        if marks != "migrating":
            target.marks[slot] = ("importing", owner.id)
            for key in list(owner.data.get(slot, {})):
                if self.random.random() < 0.5:
                    target.data.setdefault(slot, {})[key] = "new"
                    if self.random.random() < 0.9:
                        del owner.data[slot][key]
        if marks != "importing":
            owner.marks[slot] = ("migrating", (self.random.choice(others) if marks == "crossed" else target).id)

    def is_forgotten(self):
        """A replica is unknown to some, as after a run that was cut off."""
        replicas = [each for each in self.cluster.up() if each.of]
        if replicas:
            name = self.random.choice(replicas).id
            for each in self.cluster.up():
                if self.random.random() < 0.7:
                    each.knows.discard(name)
                    each.banned.add(name)

    def loses_slots(self):
        """Somebody took slots from all; the keys are still there."""
        if self.undeclared:
            # nobody asks one of those what it has
            return
        owner = self.random.choice(self.primaries())
        marked = {slot for each in self.cluster.servers.values() for slot in each.marks}
        owner.slots -= {*self.random.sample(sorted(owner.slots), len(owner.slots) // 2)} - marked

    def is_killed(self):
        declared = [each["endpoint"] for each in self.want["nodes"]]
        up = [each for each in self.cluster.up() if each.endpoint in declared and not each.marks]
        if up:
            self.random.choice(up).up = False
        if self.random.random() < 0.5:
            self.cluster.elapse()

    def is_detached(self):
        replicas = [each for each in self.cluster.up() if each.of and self.cluster.servers[each.of].up]
        if replicas:
            self.random.choice(replicas).of = ""

    def follows_a_replica(self):
        replicas = [each for each in self.cluster.up() if each.of]
        if len(replicas) > 1:
            one, other = self.random.sample(replicas, 2)
            if other.of != one.id and self.cluster.servers[one.of].up:
                one.of = other.id

    def collides(self):
        for each in self.primaries()[:2]:
            each.epoch = 7

    # -- what must hold

    def present(self):
        """Return {key: value that clients see} of all that is there."""
        found = {}
        for serving in (False, True):
            for each in self.cluster.servers.values():
                for slot, keys in each.data.items():
                    if (slot in each.slots) == serving and not each.of:
                        found.update(keys)
        return found

    def hold(self, steps_taken):
        """After each command no slot has two owners, and none that was served is without one for longer than a step."""
        served, taking = set(), set()
        for each in self.cluster.up():
            if each.slots and not each.of:
                here = {slot for slot in each.slots if each.marks.get(slot, ("",))[0] != "migrating"}
                assert not here & taking, f"two owners of {here & taking}"
                taking |= here
                served |= each.slots
        self.served |= served
        self.unserved = {slot: self.unserved.get(slot, steps_taken) for slot in self.served - served}
        assert all(steps_taken - since <= 1 for since in self.unserved.values()), f"nobody serves {self.unserved}"

    def run(self, commands=None):
        """Take what the module would in one run; return whether nothing is left. It is cut off after so many."""
        for _round in range(ROUNDS):
            have = self.cluster.observe(self.want)
            steps = plan(self.want, have)
            hazards.guard(steps, self.want, have)
            if not steps:
                return True
            self.unserved.clear()
            for taken in self.cluster.take(steps):
                self.hold(taken)
                commands = None if commands is None else commands - 1
                if commands == 0:
                    self.cluster.gossip()
                    if self.random.random() < 0.5:
                        self.cluster.elapse()
                    return False
        raise AssertionError("something is left each time")

    def finish(self, commands):
        """Run until nothing changes any more, as an operator would. The first run is cut off after so many commands."""
        is_quiet = False
        for _run in range(RUNS):
            try:
                whole = self.run(commands)
            except Silent:
                whole = False
            except LosesData:
                raise
            except Refused:
                # of one whose replica takes over after a while
                whole = False
                self.cluster.elapse()
            commands = None
            # the role starts a server that does not run
            started = [self.cluster.start(each["endpoint"]) for each in self.want["nodes"]]
            if not whole or any(started):
                continue
            leaving = [each["endpoint"] for each in self.want["leaving"]]
            left = [each for each in self.cluster.up() if each.endpoint in leaving]
            if is_quiet and not left:
                return
            for each in left:
                assert not each.slots, f"{each.endpoint} is to be stopped and serves slots"
                each.up = False
            self.cluster.elapse()
            is_quiet = True
        raise AssertionError("it takes too many runs")

    def is_declared(self):
        """Hold the end against what is declared, by what the servers are and not by what the planner thinks."""
        declared = {each["endpoint"]: each for each in self.want["nodes"]}
        servers = {self.cluster.at(endpoint).id: self.cluster.at(endpoint) for endpoint in declared}
        assert self.present() == self.keys
        assert sorted(slot for each in self.primaries() for slot in each.slots) == list(range(SLOTS))
        for each in self.primaries():
            assert {slot for slot, keys in each.data.items() if keys} <= each.slots
        assert not any(each.marks for each in servers.values())
        strangers = {each.id for each in self.cluster.servers.values() if each.endpoint in self.undeclared}
        for name, each in servers.items():
            assert each.knows - strangers == {*servers} - {name}
        if strangers or not self.want["rebalance"]:
            # the servers arrange themselves around what is not ours to move
            return
        primaries = [each for each in servers.values() if not each.of]
        assert len(primaries) == len(declared) // (self.replicas + 1)
        assert all(each.slots for each in primaries)
        copies = collections.Counter(each.of for each in servers.values() if each.of)
        assert {*copies} <= {each.id for each in primaries}
        assert min(copies.values(), default=0) >= self.replicas
        follows = {each.endpoint: servers[each.of].endpoint for each in servers.values() if each.of}
        possible = placement.replicas(self.want["nodes"], [each.endpoint for each in primaries], self.replicas, {})
        for what in ("machine", "zone"):
            beside = placement.beside(self.want["nodes"], follows, what)
            assert len(beside) <= len(placement.beside(self.want["nodes"], possible, what))


@pytest.mark.parametrize("part", range(10))
def test_each_state_ends_in_what_is_declared(part):
    for seed in range(part, STATES, 10):
        commands = random.Random(seed).randint(1, 60) if seed % 4 else None
        state = State(seed)
        try:
            state.finish(commands)
            state.is_declared()
            assert not plan(state.want, state.cluster.observe(state.want))
        except Exception as error:
            error.add_note(f"in the state of the seed {seed}, cut off after {commands} commands")
            raise
