"""Check the health of a Sentinel deployment with redis-py clients, independently of the collection's code."""

import redis
from background import Background


def has_quorum(client, name):
    try:
        return client.execute_command("SENTINEL", "CKQUORUM", name).startswith("OK")
    except redis.RedisError:
        return False


def _query_sentinel(client, *words):
    return [dict(zip(entry[::2], entry[1::2], strict=True)) for entry in client.execute_command("SENTINEL", *words)]


def read_monitors(client):
    """Return SENTINEL MASTERS by name, with string values."""
    return {monitor["name"]: monitor for monitor in _query_sentinel(client, "MASTERS")}


def is_healthy(client, name, replicas=2, peers=2):
    """Return whether a Sentinel has a quorum and reaches the primary, its connected replicas and its peers."""
    links = [
        (replica["flags"], replica["role-reported"], replica["master-link-status"])
        for replica in _query_sentinel(client, "REPLICAS", name)
        if replica["port"] != "1"  # The follower of another site.
    ]
    # After a failover, Valkey 9.1 keeps the flag that records a peer's report about the former primary.
    peer_flags = [peer["flags"].replace(",master_down", "") for peer in _query_sentinel(client, "SENTINELS", name)]
    return (
        read_monitors(client)[name]["flags"] == "master"
        and links == [("slave", "slave", "ok")] * replicas
        and peer_flags == ["sentinel"] * peers
        and has_quorum(client, name)
    )


class QuorumProbe(Background):
    """Polls the quorum during a password change. `clients` maps each host to one client per password."""

    def __init__(self, clients, names):
        super().__init__()
        self.clients, self.names, self.checks, self.failures = clients, names, 0, []

    def _run(self):
        while not self._stop.wait(0.2):
            for host, clients in self.clients.items():
                for name in self.names:
                    self.checks += 1
                    if not any(has_quorum(client, name) for client in clients):
                        self.failures.append((host, name))
