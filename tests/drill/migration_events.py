"""The drill event that migrates from Redis to Valkey."""

import json
import tempfile
from pathlib import Path

import yaml
from deployment import SentinelDeployment
from event import SWITCHOVER, Events

EVENTS = Events()


class Migrating(SentinelDeployment):
    """A deployment that moves from Redis machines to Valkey machines. `nodes` are its current members."""

    def __init__(self, inventory, playbook):
        super().__init__(inventory, playbook)
        self.directory = tempfile.TemporaryDirectory(prefix="cistern-drill-")
        self.machines, self.declared = self.nodes, yaml.safe_load(Path(inventory).read_text())["all"]
        self.old, self.new = (
            [name for name, node in self.machines.items() if node.flavor == flavor] for flavor in ("redis", "valkey")
        )
        self.set_members(self.old)

    def set_members(self, names):
        """Replace the inventory with one that has only these hosts."""
        self.nodes = {name: self.machines[name] for name in names}
        declared = self.declared["children"]["redis"]["hosts"]
        hosts = {
            name: {key: value for key, value in node.vars.items() if key.startswith("ansible_")} | declared[name]
            for name, node in self.nodes.items()
        }
        path = Path(self.directory.name, "hosts.json")
        path.write_text(json.dumps({"redis": {"vars": self.declared["vars"], "hosts": hosts}}))
        self.playbook.inventory = str(path)

    def list_sentinel_endpoints(self):
        return [(node.address, node.sentinel_port) for node in self.machines.values()]


@EVENTS.event("migration", "migration from Redis 7.0 to Valkey; killed while adding Valkey, and resumed", 0, SWITCHOVER)
def migrate(cache):
    cache.set_members([*cache.old, *cache.new])
    cache.kill_run(lambda: any(cache.nodes[name].role() for name in cache.new))
    cache.run()
    cache.wait_until_healthy()
    cache.run_operation("redis_switchover", redis_switchover_to=cache.new[0])
    cache.wait_until_healthy()
    cache.run({"cistern_target": ",".join(cache.old)}, "redis_remove")
    cache.set_members(cache.new)
    assert [cache.machines[name].role() for name in cache.old] == [""] * 3, "a Redis server is still running"
