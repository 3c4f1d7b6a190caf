"""The inventories on which playbooks.py times the playbooks, and the playbooks for each."""

import os
import subprocess
import sys
from collections.abc import Sequence
from typing import NamedTuple

import provisioners
import redis

MEMBERS = 3
LARGE_DEPLOYMENTS = 10
DATA_ROWS, DATA_VALUE_BYTES = 1_000_000, 200
FAMILY = {"key": "message:{message_id}", "ttl": 3600}
NEVER = dict.fromkeys(("full", "differential", "restore_point", "verify"), "yearly")


class Case(NamedTuple):
    # A playbook of the collection, or "role:" and a role, which is then applied in a play that gathers facts.
    playbook: str
    # The argument of -e, as a format string for the result of Stack.find_roles().
    variables: str = ""
    # Check mode and the real run. A real run is omitted if it would time APT or a boot, or could not be repeated.
    modes: tuple[bool, ...] = (True, False)
    # Further options of ansible-playbook.
    options: tuple[str, ...] = ()


def real_runs(*playbooks: str) -> list[Case]:
    return [Case(playbook, modes=(False,)) for playbook in playbooks]


def checked(playbook: str, variables: str = "", *options: str) -> Case:
    return Case(playbook, variables, modes=(True,), options=options)


class Stack:
    """An inventory. The last machine is the application's."""

    name = ""
    machines = MEMBERS + 1
    # The keys of playbooks.CONDITIONS that apply.
    conditions: Sequence[str] = ("small", "delay")
    # The playbooks that precede the measurement.
    setup: Sequence[Case] = real_runs("site", "app_env")
    cases: Sequence[Case] = ()

    def __init__(self, is_large: bool = False) -> None:
        self.is_large = is_large
        self.addresses = [f"{provisioners.SUBNET}.{177 + number}" for number in range(self.machines)]
        self.inventory = provisioners.INVENTORY / f"playbooks-{self.name}.yml"
        self.rotations = 0

    @property
    def password(self) -> str:
        return f"{provisioners.PASSWORD}-{self.rotations}"

    def build_groups(self) -> dict[str, object]:
        raise NotImplementedError

    def build_app_group(self, **variables: object) -> dict[str, object]:
        file = {"app_env_path": "/srv/app/.env", "app_env_owner": "ops", "app_env_group": "ops"}
        return {"hosts": {"app1": {"ansible_host": self.addresses[-1]}}, "vars": file | variables}

    def write_inventory(self) -> None:
        variables = {
            "lab_network": "bench",
            "lab_subnet": f"{provisioners.SUBNET}.0/24",
            "lab_shared_dir": "/srv/shared",
        }
        provisioners.write_json(self.inventory, {"all": {"vars": variables, "children": self.build_groups()}})

    def prepare_hosts(self) -> None:
        """Give the new hosts what a user's would have."""

    def find_roles(self) -> dict[str, str]:
        """Return the values of the placeholders in the cases' variables."""
        return {}

    def fill(self) -> None:
        """Write DATA_ROWS keys or rows."""
        raise NotImplementedError


class Sentinel(Stack):
    """A Sentinel deployment with backups. The large inventory has ten of them on the same machines."""

    name = "sentinel"
    conditions = ("small", "large", "data", "delay")
    setup = real_runs("redis", "app_env", "redis_backup")
    cases = (
        *real_runs("validate", "status", "verify", "doctor", "insight"),
        *map(Case, ("role:redis", "redis", "site", "app_env")),
        Case("redis_switchover", "cistern_target=bench"),
        Case("redis_restart", "cistern_target=bench"),
        Case("redis_rotate", "cistern_target=bench redis_rotate_grace_seconds=0"),
        Case("redis_backup", "cistern_target=bench"),
        Case("redis_restore", "cistern_target=bench redis_restore_to=latest cistern_confirm=bench"),
        checked("redis_upgrade", "cistern_target=bench redis_version=7.0"),
        checked("redis_remove", "cistern_target=bench cistern_confirm=bench"),
        checked("patch"),
        checked("reboot", "reboot_force=true"),
    )

    def build_groups(self) -> dict[str, object]:
        backup = {"repository": "/srv/shared/redis", "password": f"{provisioners.PASSWORD}-backup"}
        deployments = {"bench": {"redis_password": self.password, "redis_backup": backup}}
        for number in range(1, LARGE_DEPLOYMENTS if self.is_large else 1):
            deployments[f"other{number}"] = {"redis_instance": f"other{number}", "redis_port": 6379 + number}
        children = {
            name: {
                "hosts": {f"{name}-{index}": {"ansible_host": each} for index, each in enumerate(self.addresses[:-1])},
                "vars": {"redis_deployment": name, "redis_sentinel_master_name": name, **variables},
            }
            for name, variables in deployments.items()
        }
        shared = {
            "redis_mode": "sentinel",
            "redis_password": provisioners.PASSWORD,
            "redis_sentinel_password": f"{provisioners.PASSWORD}-sentinel",
            "redis_bind": ["127.0.0.1", "{{ ansible_host }}"],
            "redis_config": {"maxmemory": "1gb"},
        }
        return {
            "redis": {"children": children, "vars": shared},
            "app": self.build_app_group(app_env_deployment="bench"),
        }

    def fill(self) -> None:
        servers = [redis.Redis(address, password=self.password) for address in self.addresses[:-1]]
        [primary] = [server for server in servers if server.info("replication")["role"] == "master"]
        for start in range(0, DATA_ROWS, 1000):
            primary.mset({f"message:{n}": os.urandom(DATA_VALUE_BYTES) for n in range(start, start + 1000)})
        primary.wait(MEMBERS - 1, 0)


class Services(Stack):
    """A Cluster, a replicated cache, its follower and a scratch server, with the firewall, a proxy and monitoring."""

    name = "services"
    conditions = ("small",)
    # The follower's source must exist first.
    setup = (Case("redis", '{{"redis_external_primary": {{}}}}'), *real_runs("site", "app_env", "redis_backup"))
    cases = (
        *map(Case, ("site", "firewall", "monitoring", "redis_proxy", "cache", "cache_warm")),
        Case("cache_invalidate", "cache_family=message"),
        Case("cache_report", f"cache_report_dir={provisioners.STATE}/reports", modes=(False,)),
        Case("redis_rebalance", "cistern_target=feed"),
        Case("redis_restore_test", "cistern_target=scratch redis_restore_test_source=bench cistern_confirm=scratch"),
        checked(
            "redis_adopt",
            f"cistern_target=adopted redis_adopt_dir={provisioners.STATE}/adopted",
            "--limit=scratch",
            f"--vault-password-file={provisioners.STATE}/vault-password",
        ),
        checked("redis_promote", "cistern_target=follower"),
        checked("monitoring_remove", "cistern_target=all"),
    )

    def build_groups(self) -> dict[str, object]:
        first, second, third = self.addresses[:-1]
        (provisioners.STATE / "vault-password").write_text(provisioners.PASSWORD)
        rows = provisioners.STATE / "messages.jsonl"
        rows.write_text("".join(f'{{"message_id": {number}, "value": "text"}}\n' for number in range(1000)))
        backup = {"repository": "/srv/shared/redis", "password": f"{provisioners.PASSWORD}-backup"}
        families = {"message": {**FAMILY, "type": "string", "warm": {"file": str(rows)}}}
        source = {"host": first, "password": provisioners.PASSWORD}
        feed = {"redis_deployment": "feed", "redis_mode": "cluster", "redis_cluster_replicas": 0}
        cache = {"redis_deployment": "bench", "redis_mode": "replication", "redis_backup": backup}
        hosts = {
            "bench-0": {"ansible_host": first, "cache_families": families, **cache},
            "bench-1": {"ansible_host": second, "cache_families": families, **cache},
            "follower": {"ansible_host": third, "redis_deployment": "follower", "redis_external_primary": source},
            "scratch": {"ansible_host": second, "redis_deployment": "scratch", "redis_instance": "scratch"},
        }
        hosts["scratch"] |= {"redis_port": 6381, "redis_backup": {**backup, "repository": "/srv/shared/scratch"}}
        for index, address in enumerate(self.addresses[:-1]):
            hosts[f"feed-{index}"] = {"ansible_host": address, "redis_instance": "feed", "redis_port": 6380, **feed}
        shared = {"redis_password": provisioners.PASSWORD, "redis_bind": ["127.0.0.1", "{{ ansible_host }}"]}
        features = {"cistern_monitoring": True, "cistern_firewall": True, "firewall_allow": [third]}
        return {
            "redis": {"hosts": hosts, "vars": shared},
            "redis_restore_test": {"hosts": {"scratch": {}}},
            "monitoring": {"hosts": {"app1": {}}},
            "app": self.build_app_group(app_env_deployment="bench", redis_proxy_listeners=[{"deployment": "bench"}]),
            "everything": {"children": {"redis": {}, "app": {}}, "vars": features},
        }


class Citus(Stack):
    """A coordinator and a worker, each with a standby, with backups and a proxy."""

    name = "patroni"
    machines = 5
    conditions = ("small", "data", "delay")
    setup = real_runs("citus", "app_env", "citus_backup")
    cases = (
        *real_runs("status", "doctor", "insight"),
        *map(Case, ("role:citus", "citus", "citus_proxy", "citus_backup", "citus_rebalance")),
        Case("citus_rebuild", "cistern_target={standby}"),
        Case("citus_switchover", "cistern_target={primary}"),
        Case("citus_restart", "cistern_target=chat"),
        Case("citus_rotate", "cistern_target=chat citus_rotate_grace_seconds=0"),
        Case("citus_restore", "cistern_target=chat citus_restore_to=latest cistern_confirm=chat"),
        checked("citus_upgrade", "cistern_target=chat"),
        checked("citus_remove", "cistern_target=chat cistern_confirm=chat"),
    )

    def build_groups(self) -> dict[str, object]:
        names = ("coord1", "coord2", "worker1a", "worker1b")
        hosts = [(name, {"ansible_host": address}) for name, address in zip(names, self.addresses, strict=False)]
        variables = {
            **provisioners.build_citus_variables(self.name, self.addresses[-1]),
            "citus_ha": True,
            "citus_password": self.password,
            "citus_backup": {"repository": {"path": "/srv/shared/chat"}, "password": provisioners.PASSWORD, **NEVER},
        }
        children = {
            "citus_coordinator": {"hosts": dict(hosts[:2])},
            "citus_worker": {"hosts": dict(hosts[2:]), "vars": {"citus_group": 1}},
        }
        return {
            "citus": {"children": children, "vars": variables},
            "citus_etcd": {"hosts": dict.fromkeys(names[:3])},
            "archive": {"hosts": {"app1": {}}},
            "app": self.build_app_group(citus_proxy_port=5432),
        }

    def prepare_hosts(self) -> None:
        for script in provisioners.HighlyAvailableCitus.archive_scripts:
            publish = [sys.executable, provisioners.ROOT / "tests/support" / script, self.inventory]
            subprocess.run(publish, check=True, stdout=subprocess.DEVNULL)

    def query(self, host: str, statement: str) -> str:
        psql = ["runuser", "-u", "postgres", "--", "psql", "--dbname=chat", "-qAt", "-v", "ON_ERROR_STOP=1"]
        command = [provisioners.ROOT / "lab/podman", "exec", "--workdir=/", f"cistern-bench-{host}", *psql]
        return subprocess.check_output([*command, "--command", statement], text=True).strip()

    def find_roles(self, members: Sequence[str] = ("worker1a", "worker1b")) -> dict[str, str]:
        """Return the hosts that are the `primary` and the `standby` of a group."""
        return {
            "standby" if self.query(host, "SELECT pg_is_in_recovery()") == "t" else "primary": host for host in members
        }

    def fill(self) -> None:
        body = f"left(repeat(md5(id::text), 8), {DATA_VALUE_BYTES})"
        for statement in (
            "CREATE TABLE public.messages (id bigint PRIMARY KEY, body text)",
            "SELECT create_distributed_table('public.messages', 'id')",
            f"INSERT INTO public.messages SELECT id, {body} FROM generate_series(1, {DATA_ROWS}) id",
        ):
            self.query(self.find_roles(("coord1", "coord2"))["primary"], statement)


STACKS = {stack.name: stack for stack in (Sentinel, Services, Citus)}
