"""A routine run takes no password, network or port from a client of the database."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection import clients
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.spec import CitusObservation, NodeDrift
from ansible_collections.cistern.core.plugins.module_utils.citus.password.spec import Rotation
from ansible_collections.cistern.core.plugins.module_utils.citus.server.state import DatabaseState
from ansible_collections.cistern.core.plugins.module_utils.host.access import Connection
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.plugin_utils.citus.lockouts import find_lockouts
from citus_specs import build_cluster
from messages import Message

NODES = build_cluster({"a": {"citus_address": "192.0.2.1"}, "b": {"citus_address": "192.0.2.2"}}).nodes
OTHER = {"database": DatabaseState(role=Rotation("app", "app_b", False, has_other_password=True))}
POOLED = {"connections": [Connection("192.0.2.1", 6432, "192.0.2.9")], "pgbouncer_port": 6432}
IN_USE = "ACCESS_IN_USE"


@pytest.mark.parametrize(
    ("host", "report", "run", "expected"),
    [
        ("a", OTHER, {}, [Message("ACCESS_PASSWORD_REVOKED", "right vault", "cistern.core.citus_rotate")]),
        ("a", OTHER, {"confirmed": [NODES[0].database]}, []),
        ("a", OTHER, {"operation": "citus_rotate"}, []),
        ("a", OTHER, {"operation": "citus_restore"}, []),
        ("b", OTHER, {}, []),
        ("a", POOLED, {}, [Message(IN_USE, "192.0.2.1:6432", "192.0.2.9")]),
        ("a", POOLED, {"has_proxies": True}, []),
        ("a", {"connections": [Connection("192.0.2.1", 5432, "192.0.2.9")]}, {}, []),
        ("a", {"connections": [Connection("198.51.100.1", 5432, "192.0.2.9")]}, {}, [Message(IN_USE)]),
        ("a", {"api_clients": ["192.0.2.2"]}, {}, []),
        ("a", {"api_clients": ["192.0.2.2", "192.0.2.9"]}, {}, [Message(IN_USE, "proxy", "192.0.2.9")]),
    ],
)
def test_run_needs_a_confirmation_to_lock_out_clients(host, report, run, expected):
    observed = {host: CitusObservation(Facts(), node=NodeDrift(differs=True, **report))}
    assert find_lockouts(NODES, observed, **{"operation": "", "confirmed": [], "has_proxies": False, **run}) == expected


@pytest.mark.parametrize(
    ("role", "address", "expected"),
    [("app", "192.0.2.9", True), ("app", "192.0.2.7", False), ("other", "192.0.2.9", False), ("app", "::1", False)],
)
def test_first_matching_rule_of_pg_hba_decides(role, address, expected):
    rules = "local all all peer\nhost all all db.example md5\nhost all all 192.0.2.7/32 reject\n"
    rules += "hostssl chat app,app_b 192.0.2.0/24 scram-sha-256\n"
    assert clients.is_admitted(rules, clients.Client(role, address)) == expected
