"""Detection of connected applications from CLIENT LIST, on old and new Redis versions."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.claims import ports
from ansible_collections.cistern.core.plugins.module_utils.redis import connected

OWN = "id=1 addr=10.0.0.1:5001 laddr=10.0.0.1:6379 name= flags=N user=default cmd=client|list"
REPLICA = "id=2 addr=10.0.0.2:5002 laddr=10.0.0.1:6379 name= flags=S user=default cmd=replconf"
SENTINEL = "id=3 addr=10.0.0.3:5003 laddr=10.0.0.1:6379 name=sentinel-1a-cmd flags=N user=default cmd=ping"
NO_COMMAND = "id=4 addr=10.0.0.4:5004 laddr=10.0.0.1:6379 name= flags=N user=default cmd=NULL"
ACTIVE = "id=5 addr=10.0.0.5:5005 laddr=10.0.0.1:6379 name= flags=N user=default cmd=get"
IDLE = "id=6 addr=10.0.0.6:5006 laddr=10.0.0.1:6380 name= flags=N user=default cmd=ping"
CART = "id=7 addr=[fd00::7]:5007 laddr=[fd00::1]:6379 name= flags=N user=cart cmd=get"


class Server:
    """Returns the next of `lists` for each CLIENT LIST, and then repeats the last one."""

    def __init__(self, *lists):
        self.lists = list(lists)

    def execute_command(self, *words):
        if words == ("CLIENT", "ID"):
            return 1
        assert words == ("CLIENT", "LIST")
        return "\n".join([OWN, *(self.lists.pop(0) if len(self.lists) > 1 else self.lists[0])])


@pytest.fixture(autouse=True)
def sleeps(monkeypatch):
    found = []
    monkeypatch.setattr(connected.time, "sleep", found.append)
    return found


def test_ignores_replicas_sentinels_and_connections_without_a_command():
    """An unauthenticated connection, such as a health check, is listed as the user `default`."""
    server = Server([REPLICA, SENTINEL, NO_COMMAND, ACTIVE, CART])
    assert connected.by_user(server) == {"default": ["10.0.0.5"], "cart": ["fd00::7"]}


@pytest.mark.parametrize(
    "lists, found, polls",
    [
        ([[NO_COMMAND, CART]], [], 1),
        ([[ACTIVE]], ["10.0.0.5"], 1),
        # A module on another host queried the server and disconnected.
        ([[IDLE], []], [], 2),
        # An application's connection pool sent the same command and stays connected.
        ([[IDLE], [IDLE]], ["10.0.0.6"], 2),
        # Each poll finds a different new connection. Only one that runs a data command counts.
        ([[IDLE], [IDLE.replace("id=6", "id=8")]], [], 2),
        ([[IDLE], [ACTIVE]], ["10.0.0.5"], 2),
    ],
)
def test_distinguishes_applications_from_short_lived_probes(lists, found, polls, sleeps):
    assert connected.working_as(Server(*lists), "default") == found
    assert len(sleeps) == polls - 1


def test_filters_clients_by_port_with_and_without_laddr(monkeypatch):
    """CLIENT LIST has no laddr before 6.2."""
    old = [" ".join(word for word in line.split() if word[:6] != "laddr=") for line in (ACTIVE, IDLE, CART)]
    monkeypatch.setattr(ports, "peers", lambda port: {6379: {("10.0.0.5", 5005), ("fd00::7", 5007)}}[port])
    for lines in ([ACTIVE, IDLE, CART], old):
        assert connected.by_user(Server(lines), 6379) == {"default": ["10.0.0.5"], "cart": ["fd00::7"]}
