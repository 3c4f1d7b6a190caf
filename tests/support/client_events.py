"""The hosts of tests/clients, and the events that the stage `clients` and tests/drill/clients.py cause on them."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import apt_archive
import citus_groups
import client_programs
import faults
import instances
import nodes
from citus_groups import COORDINATORS
from client_programs import CITUS, CLIENTS, PROGRESS, REDIS, ApplicationHost, Client
from waiting import wait_for

INVENTORY = str(client_programs.SOURCE / "inventory.yml")
TIMEOUT_SECONDS = 150
# Above the drill's limits, but too short for psycopg's default connect timeout of 130 s to hide a hung connection.
RECOVERY_SECONDS = 90


def run_script(path: str, *arguments: str) -> None:
    subprocess.run([sys.executable, path, *arguments], cwd=instances.ROOT, check=True)


def run_playbook(name: str, *options: str) -> None:
    command = [
        sys.executable,
        "-m",
        "ansible",
        "playbook",
        f"--inventory={INVENTORY}",
        f"playbooks/{name}.yml",
        *options,
    ]
    done = subprocess.run(command, cwd=instances.ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def provision() -> None:
    run_script("lab/hosts.py", "up", "--inventory", INVENTORY)
    run_script("tests/support/citus_archive.py", INVENTORY)
    run_script("tests/support/patroni_archive.py", INVENTORY)
    run_playbook("site")
    run_playbook("app_env")


@contextlib.contextmanager
def open_lab(is_provisioned: bool, keeps_hosts: bool = False):
    """Yield a Lab with the clients installed. Unless `is_provisioned`, create the hosts first and remove them after."""
    node_packages = client_programs.fetch_node_packages()
    with contextlib.ExitStack() as cleanup:
        if not is_provisioned:
            run_script("lab/hosts.py", "down", "--inventory", INVENTORY)
            if not keeps_hosts:
                cleanup.callback(run_script, "lab/hosts.py", "down", "--inventory", INVENTORY)
            provision()
        lab = Lab()
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda host: host.install(node_packages), lab.hosts))
        cleanup.callback(lab.stop_clients)
        lab.prepare()
        yield lab


@dataclasses.dataclass(frozen=True)
class Outcome:
    """`seconds` is the time from the promotion until the end of the first request or job that began after it.

    If the client did not recover, `seconds` is None, `problem` is "exits" or "hangs", and `log` is its output.
    """

    host: ApplicationHost
    client: Client
    seconds: float | None
    problem: str = ""
    log: str = ""

    @property
    def has_failed(self) -> bool:
        return bool(self.problem) and not (self.problem == "exits" and self.client.may_exit)

    def describe_problem(self) -> str:
        return f"{self.client.name} on {self.host} {self.problem}:\n{self.log}"


class Lab:
    """`servers` is {name: Redis instance}, `cluster` is the Citus cluster, and `hosts` run the clients."""

    def __init__(self) -> None:
        self.servers = instances.read_instances(INVENTORY)
        self.cluster = citus_groups.Cluster(inventories=[INVENTORY])
        self.hosts = [ApplicationHost(each) for each in apt_archive.read_hosts(INVENTORY, "app")]

    def prepare(self) -> None:
        with self.restore_health().connect() as connection:
            if not connection.execute("SELECT to_regclass('visits')").fetchone()[0]:
                connection.execute("CREATE TABLE visits (name text)")
                connection.execute("SELECT create_distributed_table('visits', 'name', shard_count => 2)")

    def stop_clients(self) -> None:
        for host in self.hosts:
            host.stop(CLIENTS)

    def restore_health(self) -> nodes.Node:
        """End all faults and wait until both services can fail over. Return the node that has both primaries."""
        self.cluster.clear_faults()
        primary = self.cluster.wait_until_redundant()[COORDINATORS]
        if wait_for(self._find_redundant_redis_primary, TIMEOUT_SECONDS).name != primary.name:
            run_playbook("redis_switchover", "-e", f"cistern_target=jobs redis_switchover_to={primary.name}")
            wait_for(self._find_redundant_redis_primary, TIMEOUT_SECONDS)
        return primary

    def _find_redundant_redis_primary(self) -> instances.Instance | None:
        primaries = instances.list_primaries(self.servers)
        for server in self.servers.values():
            seen = server.sentinel().sentinel_master("jobs")
            replicas = [
                (each["flags"], each["role-reported"], each["master-link-status"])
                for each in server.sentinel().sentinel_slaves("jobs")
            ]
            if [each.address for each in primaries] != [seen["ip"]] or replicas != [("slave", "slave", "ok")] * 2:
                return None
        return primaries[0]

    def start_clients(self) -> None:
        """Start the clients that are not running, and wait until all clients work."""
        began = time.time()
        for host in self.hosts:
            pids = host.read_pids()
            host.start([client for client in CLIENTS if len(pids[client.name]) < len(client.commands)])
            host.run(f"rm -f {PROGRESS}/fault")
        outcomes = self.wait_for_clients(dict.fromkeys((REDIS, CITUS), began), began)
        assert not (problems := [each.describe_problem() for each in outcomes if each.problem]), "\n\n".join(problems)

    def wait_for_clients(
        self, since: dict[str, float], log_since: float, seconds: int = TIMEOUT_SECONDS
    ) -> list[Outcome]:
        """Wait until each client has exited, or has completed a request that began after `since[its server]`."""
        deadline = time.monotonic() + seconds
        while True:
            outcomes = [each for host in self.hosts for each in _read_outcomes(host, since)]
            if time.monotonic() > deadline or all(each.problem != "hangs" for each in outcomes):
                return [
                    dataclasses.replace(each, log=each.host.read_log(each.client, log_since)) if each.problem else each
                    for each in outcomes
                ]
            time.sleep(2)

    def try_multi_host_url(self) -> dict[str, bool]:
        """Return {client name: whether it works} for the DATABASE_URL that Cistern writes without the Citus proxy."""
        clients = [client for client in CLIENTS if client.server == CITUS]
        host, env_file = self.hosts[0], "/srv/direct/.env"
        # The first host in the URL is a standby, which the clients must skip.
        if self.restore_health().name == "node1":
            run_playbook("citus_switchover", "-e", "cistern_target=node1")
        variables = {"citus_proxy_port": 0, "app_env_path": env_file}
        run_playbook("app_env", "--limit", host.name, "-e", json.dumps(variables))
        began = time.time()
        host.start(clients, env_file)

        def has_result(client):
            return host.read_progress()[client.name] or "error" in host.read_log(client, began).lower()

        for client in clients:
            wait_for(lambda client=client: has_result(client), TIMEOUT_SECONDS)
            print(host.read_log(client, began))
        host.stop(clients)
        return {client.name: bool(host.read_progress()[client.name]) for client in clients}

    def run_event(self, event: Event) -> list[Outcome]:
        """Return each client's outcome. A fault lasts until the clients have recovered without the former primary."""
        self.restore_health()
        primary, standby = self.cluster.find_roles(COORDINATORS)
        self.start_clients()
        pids = [host.read_pids() for host in self.hosts]
        self._let_rq_become_idle()
        began = time.time()
        with ThreadPoolExecutor() as pool:
            promotions = {
                REDIS: pool.submit(self._wait_for_redis_promotion, primary.name),
                CITUS: pool.submit(_wait_for_citus_promotion, standby),
            }
            event.cause(self, primary, standby)
        promoted_at = {server: promotion.result() for server, promotion in promotions.items()}
        print(
            f"{event.title}:",
            ", ".join(f"{name} promoted after {at - began:.1f} s" for name, at in promoted_at.items()),
        )
        outcomes = self.wait_for_clients(promoted_at, began, RECOVERY_SECONDS)
        for outcome in outcomes:
            print(f"  {outcome.client.name} on {outcome.host}: {outcome.problem or f'{outcome.seconds:.1f} s'}")
            if outcome.problem:
                outcome.host.stop([outcome.client])
        # The return of the former primary must not stop a client either.
        self.restore_health()
        return self._confirm_outcomes(outcomes, dict(zip(self.hosts, pids)), began)

    def _confirm_outcomes(self, outcomes: list[Outcome], pids: dict, began: float) -> list[Outcome]:
        later = self.wait_for_clients(dict.fromkeys((REDIS, CITUS), time.time()), began)
        pids_now = {host: host.read_pids() for host in self.hosts}
        for each in later:
            assert each.problem or pids_now[each.host][each.client.name] == pids[each.host][each.client.name], each
        return [second if second.problem and not first.problem else first for first, second in zip(outcomes, later)]

    def _let_rq_become_idle(self) -> None:
        """Suspend the producer of `rq-idle` until the promotion; see tests/clients/programs/use_rq.py."""
        for host in self.hosts:
            host.run(f"touch {PROGRESS}/fault")
        for host in self.hosts:
            wait_for(lambda host=host: time.time() - host.read_progress()["rq-idle"][-1][1] > 3, TIMEOUT_SECONDS)

    def _wait_for_redis_promotion(self, former: str) -> float:
        others = {name: server for name, server in self.servers.items() if name != former}
        wait_for(lambda: instances.list_primaries(others), 2 * TIMEOUT_SECONDS)
        promoted_at = time.time()
        for host in self.hosts:
            host.run(f"rm {PROGRESS}/fault")
        return promoted_at


def _wait_for_citus_promotion(standby: nodes.Node) -> float:
    with standby.connect() as connection:
        wait_for(lambda: connection.execute("SELECT NOT pg_is_in_recovery()").fetchone()[0], 2 * TIMEOUT_SECONDS)
    return time.time()


def _read_outcomes(host: ApplicationHost, since: dict[str, float]) -> list[Outcome]:
    progress, pids = host.read_progress(), host.read_pids()
    outcomes = []
    for client in CLIENTS:
        start = since[client.server]
        ends = [ended for began, ended in progress[client.name] if began > start]
        if len(pids[client.name]) < len(client.commands):
            outcomes.append(Outcome(host, client, None, "exits"))
        else:
            outcomes.append(Outcome(host, client, min(ends) - start) if ends else Outcome(host, client, None, "hangs"))
    return outcomes


def switch_over(lab: Lab, primary: nodes.Node, standby: nodes.Node) -> None:
    run_playbook("redis_switchover", "-e", f"cistern_target=jobs redis_switchover_to={standby.name}")
    run_playbook("citus_switchover", "-e", f"cistern_target={primary.name}")


def kill_processes(lab: Lab, primary: nodes.Node, _standby: nodes.Node) -> None:
    faults.kill_service(lab.servers[primary.name], stays_down=True)
    faults.kill_service(primary, stays_down=True)


def kill_machine(_lab: Lab, primary: nodes.Node, _standby: nodes.Node) -> None:
    # Without the partition, the machine's kernel would close the connections of the killed processes.
    faults.partition_host(primary)
    faults.power_off(primary)


def _reload_proxies(host: ApplicationHost) -> None:
    """Return when both proxies have a new process. The clients' connections stay with the previous ones."""

    def list_processes() -> set[str]:
        return set(host.run("pgrep --exact haproxy").split())

    previous = list_processes()
    host.run("systemctl reload cistern-redis-proxy cistern-citus-proxy")
    wait_for(lambda: len(list_processes() - previous) >= 2)


def reload_and_partition(lab: Lab, primary: nodes.Node, _standby: nodes.Node) -> None:
    with ThreadPoolExecutor() as pool:
        list(pool.map(_reload_proxies, lab.hosts))
    faults.partition_host(primary)


@dataclasses.dataclass(frozen=True)
class Event:
    """`cause` takes the Lab, the node with both primaries, and its standby. Only the drill applies `limit_seconds`."""

    title: str
    cause: Callable[[Lab, nodes.Node, nodes.Node], None]
    limit_seconds: int = 15


EVENTS = {
    "switchover": Event("Switchover", switch_over),
    "process-killed": Event("Killed process", kill_processes),
    "machine-dead": Event("Dead machine", kill_machine),
    "reload-partition": Event("Reload, then partition", reload_and_partition, 60),
}
