"""Query a deployment's servers and Sentinels for a switchover. Connections are reused to keep write downtime short."""

import time

from .. import connection, topology
from ..connection import RedisError, WrongPassword, parse_pairs
from ..topology import Deployment, View
from .contract import Have, Step
from .hazards import plan_and_check_data_safety
from .plan import LAG, PING, REPLICAS, SentinelsNotReady

ERRORS = (RedisError, WrongPassword, OSError)


class Servers:
    """Network connections to the instances and Sentinels of a deployment, by endpoint."""

    def __init__(self, deployment: Deployment, passwords, sentinel_passwords):
        self.deployment: Deployment = {**deployment, "me": None}
        self.hosts = topology.map_endpoints_to_hosts(deployment)
        self.sentinels = {topology.get_endpoint(each): each["host"] for each in deployment["sentinels"]}
        self._passwords = passwords
        self._sentinel_passwords = sentinel_passwords
        self._clients: dict = {}

    def wait_until_ready_and_plan_switchover(self, target, seconds=20) -> tuple[Have, list[Step]]:
        """Return the deployment's state and the switchover steps, waiting up to `seconds` for a Sentinel to be ready.

        After a restart, the Sentinels must first discover the replicas.
        """
        until = time.monotonic() + seconds
        while True:
            have = self.query_state_after_pending_failover()
            try:
                return have, plan_and_check_data_safety({"deployment": self.deployment, "target": target}, have)
            except SentinelsNotReady:
                if time.monotonic() > until:
                    raise
                time.sleep(0.5)

    # -- Single servers

    def _get_client(self, endpoint, sentinel=False):
        if endpoint not in self._clients:
            self._clients[endpoint] = self.connect(endpoint, topology.TIMEOUT, sentinel)
        return self._clients[endpoint]

    def connect(self, endpoint, seconds, sentinel=False):
        """Return a new connection with a timeout of `seconds`."""
        passwords = self._sentinel_passwords if sentinel else self._passwords
        address, port = endpoint.rsplit(" ", 1)
        client = connection.connect_remote(address, port, passwords, seconds, sentinel)
        return connection.require_sentinel_admin(client) if sentinel else client

    def _call_with_retry(self, endpoint, sentinel, command):
        """Call `command(client)`, and retry once on a new connection. A role change closes client connections."""
        try:
            return command(self._get_client(endpoint, sentinel))
        except RedisError:
            raise
        except ERRORS:
            self._clients.pop(endpoint, None)
            return command(self._get_client(endpoint, sentinel))

    def command(self, endpoint, *words):
        return self._call_with_retry(endpoint, False, lambda client: client.execute_command(*words))

    def query_instance_state(self, endpoint):
        return topology.parse_node_state(self._call_with_retry(endpoint, False, lambda client: client.info()))

    def execute_transaction(self, endpoint, *commands):
        """Run commands in one transaction, so that a killed run applies all or none. Raises the first error reply."""
        self._call_with_retry(endpoint, False, lambda client: client.execute_transaction(*commands))

    def read_setting(self, endpoint, name):
        answer = parse_pairs(self.command(endpoint, "CONFIG", "GET", name))
        return int(answer[name])

    def run_sentinel_command(self, endpoint, *words):
        return self._call_with_retry(endpoint, True, lambda client: client.execute_command("SENTINEL", *words))

    def query_reported_primary(self, endpoint):
        """Return the primary's endpoint as this Sentinel reports it to clients (SENTINEL GET-MASTER-ADDR-BY-NAME).

        During a failover, the reply changes as soon as the Sentinel sees that a replica was promoted.
        """
        address = self.run_sentinel_command(
            endpoint, "GET-MASTER-ADDR-BY-NAME", topology.get_monitor_name(self.deployment)
        )
        return topology.normalize_endpoint(*address) if address else None

    def query_sentinel_master(self, endpoint):
        state = parse_pairs(self.run_sentinel_command(endpoint, "MASTER", topology.get_monitor_name(self.deployment)))
        return {"flags": state["flags"], "failover_timeout": int(state["failover-timeout"]) / 1000}

    def list_known_replicas(self, endpoint):
        """Return the replicas that a Sentinel knows, with their priority, flags and the age of their last INFO reply.

        The result is {endpoint: {priority, age, flags}}. `age` is in milliseconds.
        """
        known = [
            parse_pairs(each)
            for each in self.run_sentinel_command(endpoint, "REPLICAS", topology.get_monitor_name(self.deployment))
        ]
        return {
            topology.normalize_endpoint(each["ip"], each["port"]): {
                "priority": int(each["slave-priority"]),
                "age": int(each["info-refresh"]),
                "flags": each["flags"].split(","),
            }
            for each in known
        }

    # -- The whole deployment

    def query_deployment_state(self) -> View:
        return topology.query_deployment_state(self.deployment, self._passwords, self._sentinel_passwords)

    def query_state_after_pending_failover(self, seconds=30) -> Have:
        """Return the state of all instances and Sentinels, after waiting up to `seconds` for any failover to finish."""
        seen, decision = topology.wait_for_primary(self.query_deployment_state, self.deployment, seconds)
        for endpoint, state in seen["nodes"].items():
            if state["answers"]:
                # INFO reports the priority only for replicas.
                state["priority"] = self.read_setting(endpoint, "replica-priority")
                state["settings"] = {name: self.read_setting(endpoint, name) for name in (REPLICAS, LAG, PING)}
        for endpoint, sentinel in seen["sentinels"].items():
            if sentinel["answers"] and sentinel["primary"]:
                sentinel.update(self._query_sentinel_failover_readiness(endpoint))
        return {**seen, "primary": decision.primary, "settled": decision.settled, "why": decision.why}

    def _query_sentinel_failover_readiness(self, endpoint):
        """Return whether a Sentinel is ready for a failover: its quorum check, TILT mode and known replicas.

        The result is {quorum, tilt, knows}. `quorum` is an error message, or "".
        """
        try:
            self.run_sentinel_command(endpoint, "CKQUORUM", topology.get_monitor_name(self.deployment))
            quorum = ""
        except RedisError as error:
            quorum = str(error)
        info = self._call_with_retry(endpoint, True, lambda client: client.info("sentinel"))
        return {"quorum": quorum, "tilt": bool(int(info["sentinel_tilt"])), "knows": self.list_known_replicas(endpoint)}
