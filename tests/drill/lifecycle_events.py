"""Drill events for adoption, upgrade and migration to Valkey. Each runs once, in order, and is killed and resumed."""

import json
import tempfile
from pathlib import Path

import plays
import redis_archive
import yaml
from deployment import SentinelDeployment
from event import SWITCHOVER, Events

LIFECYCLE, MIGRATION = Events(), Events()
BACKUP = {"repository": "/srv/backup/cache", "password": "throw-away-of-the-backup", "schedule": "yearly"}


class TemporaryInventories(SentinelDeployment):
    """A Sentinel deployment whose events need other inventories than the one that describes its hosts."""

    def __init__(self, inventory, playbook):
        super().__init__(inventory, playbook)
        self.directory = tempfile.TemporaryDirectory(prefix="cistern-drill-")

    def write(self, name, content):
        """Write a temporary JSON file and return its path."""
        path = Path(self.directory.name, name)
        path.write_text(json.dumps(content))
        return str(path)

    def read_connection_vars(self, node):
        return {name: value for name, value in node.vars.items() if name.startswith("ansible_")}


class HandBuilt(TemporaryInventories):
    """The deployment that the scenario `redis_packages` builds without the collection."""

    def provision(self):
        inventory = self.playbook.inventory
        play = plays.Play([str(Path(inventory).with_name("build_by_hand.yml")), "--inventory", inventory])
        output = play.communicate(600)[0]
        assert play.returncode == 0, output
        # The scenario's inventory has this setting, which is in no file.
        for node in self.nodes.values():
            node.direct().config_set("slowlog-max-len", 64)


class Migrating(TemporaryInventories):
    """A deployment that moves from Redis machines to Valkey machines. `nodes` are its current members."""

    def __init__(self, inventory, playbook):
        super().__init__(inventory, playbook)
        self.machines, self.declared = self.nodes, yaml.safe_load(Path(inventory).read_text())["all"]
        self.old, self.new = (
            [name for name, node in self.machines.items() if node.flavor == flavor] for flavor in ("redis", "valkey")
        )
        self.set_members(self.old)

    def set_members(self, names):
        """Replace the inventory with one that has only these hosts."""
        self.nodes = {name: self.machines[name] for name in names}
        declared = self.declared["children"]["redis"]["hosts"]
        hosts = {name: {**self.read_connection_vars(node), **declared[name]} for name, node in self.nodes.items()}
        self.playbook.inventory = self.write("hosts.json", {"redis": {"vars": self.declared["vars"], "hosts": hosts}})

    def list_sentinel_endpoints(self):
        return [(node.address, node.sentinel_port) for node in self.machines.values()]


def kill_after_first_restart(cache, more=None, name=None):
    before = cache.run_ids()
    cache.kill_run(lambda: cache.restarted_since(before), more, name)
    cache.wait_until_healthy()


@LIFECYCLE.event("adoption", "adoption; first run killed after one restart, and resumed", lost=0, gap=SWITCHOVER)
def adopt(cache):
    scenario, adopted = cache.playbook.inventory, f"{cache.directory.name}/adopted"
    hosts = {name: cache.read_connection_vars(node) for name, node in cache.nodes.items()}
    cache.options = ["--vault-password-file", cache.write("password", "throw-away")]
    cache.playbook.inventory = cache.write("hosts.json", {"all": {"hosts": hosts}})
    cache.run_operation("redis_adopt", redis_adopt_dir=adopted)
    cache.playbook.inventory = adopted
    kill_after_first_restart(cache)
    cache.run()
    cache.playbook.inventory, cache.options = scenario, []


def prepare_upgrade(cache):
    """Configure backups, then select Redis 8.0 for all later runs."""
    cache.options = ["--extra-vars", json.dumps({"redis_backup": BACKUP})]
    cache.run()
    cache.options += ["--extra-vars", json.dumps(redis_archive.publish(cache.nodes["life1"], cache.nodes.values()))]


@LIFECYCLE.event(
    "upgrade", "upgrade from 7.0 to 8.0; killed after one restart, and resumed", 0, SWITCHOVER, before=prepare_upgrade
)
def upgrade(cache):
    kill_after_first_restart(cache, {"cistern_target": cache.name}, "redis_upgrade")
    cache.run_operation("redis_upgrade")
    assert cache.versions().startswith("8.0.") and "," not in cache.versions(), cache.versions()
    snapshots = [node.run(f"ls {BACKUP['repository']}/snapshots") for node in cache.nodes.values()]
    assert any(snapshots), "no backup was taken before the upgrade"


@MIGRATION.event(
    "migration", "migration from Redis 7.0 to Valkey; killed while adding Valkey, and resumed", 0, SWITCHOVER
)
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
