"""Steps that use the connection to the local server, which a restart replaces."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import Link
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import apply
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel import apply as sentinel


class Server:
    def __init__(self):
        self.commands = []

    def execute_command(self, *words):
        self.commands.append(words)


@pytest.fixture
def link():
    made = Link()
    made.client = Server()
    return made


def test_replicas_switch_to_the_tls_port_one_at_a_time(link, monkeypatch):
    """If all replicas disconnected at once, the primary would refuse writes."""
    nodes = [{"address": f"10.0.0.{n}", "port": 7379} for n in (1, 2, 3)]
    seen = [["10.0.0.2 6379"], [], ["10.0.0.1 7379"]]

    def observe_node(node, _passwords):
        assert node["address"] == "10.0.0.3" and link.client.commands == []
        return {"answers": True, "replicas": seen.pop(0)}

    monkeypatch.setattr(apply.redis_topology, "query_instance_state", observe_node)
    want = {"deployment": {"me": "10.0.0.2 7379", "nodes": nodes}}
    step = {"do": "replicate", "of": "10.0.0.3 7379", "have": "10.0.0.3 6379"}
    apply.apply_instance_step(step, want, {"passwords": []}, link)
    assert seen == [] and link.client.commands == [("REPLICAOF", "10.0.0.3", "7379")]


def test_reconnects_to_a_sentinel_after_its_restart(link, monkeypatch):
    old, new = link.client, Server()
    monkeypatch.setattr(sentinel.unit_start, "start_or_restart_unit", lambda *_words, **_options: None)
    monkeypatch.setattr(sentinel.systemd, "run_systemctl", lambda *_words: None)
    monkeypatch.setattr(sentinel, "_update_config_file", lambda _want, _have: "")
    monkeypatch.setattr(sentinel, "_get_log_path", lambda _want: "")
    monkeypatch.setattr(sentinel, "_reconnect_to_sentinel", lambda _want: new)
    monkeypatch.setattr(sentinel, "check_quorum", lambda client, _name: "" if client in (old, new) else "nobody")
    have = {"monitors": {"cache": {}}, "version": "7.0.15", "running_version": "7.0.15"}
    want = {"unit": "redis-sentinel.service", "files": []}
    sentinel.apply_sentinel_step(
        {"do": "restart", "phase": "restart", "unit": want["unit"], "why": []}, want, have, link
    )
    assert old.commands == [("SENTINEL", "FLUSHCONFIG")] and link.client is new
    sentinel.apply_sentinel_step({"do": "unmonitor", "phase": "change", "name": "cache"}, {}, have, link)
    assert new.commands == [("SENTINEL", "REMOVE", "cache")]
