"""The endpoints of the exporters and cache jobs are read back from the files that their roles write."""

import fnmatch

import pytest
from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Family, Policy, Warming
from ansible_collections.cistern.core.plugins.module_utils.host import dependents, records
from ansible_collections.cistern.core.plugins.module_utils.host.claims.processes import Listener
from ansible_collections.cistern.core.plugins.module_utils.host.dependents import Dependent
from ansible_collections.cistern.core.plugins.plugin_utils.cache.spec import CacheCheck
from ansible_collections.cistern.core.plugins.plugin_utils.model import cache, monitoring
from local_role import render_file, resolve_host_variables

MACHINE = {
    "is_owner": True,
    "address": "10.0.0.1",
    "runs_prometheus": False,
    "redis_hosts": [],
    "redis": ["rediss://[::1]:7379", "redis://127.0.0.1:26379", "redis://127.0.0.1:1"],
    "postgresql": {"port": 5432, "database": "chat"},
    "listen": {"node": "10.0.0.1:9100", "redis": "10.0.0.1:9121", "postgresql": "10.0.0.1:9187"},
}


@pytest.fixture
def read_back(monkeypatch):
    """A function that returns the dependents in a role's files. Every port except 1 has a listener."""

    def read(role, variables, units):
        rendered = [render_file(role, variables, file) for file in records.dump(units.files)]
        texts = {file["path"]: file.get("content") or "" for file in rendered}
        monkeypatch.setattr(dependents.fs, "read_text_or_empty", lambda path: texts.get(path, ""))
        monkeypatch.setattr(dependents.fs, "glob", lambda pattern: fnmatch.filter(texts, pattern))
        monkeypatch.setattr(
            dependents.processes,
            "list_listening_sockets",
            lambda ports: [Listener(port, "", "") for port in ports if port != 1],
        )
        return dependents.list_dependents()

    return read


@pytest.mark.parametrize("uses_mtls", [False, True])
def test_reads_the_exporters(read_back, uses_mtls):
    machine = {**MACHINE, "client_certificate": "/etc/ssl/client" if uses_mtls else ""}
    check = {"machines": {"a": machine}, "claims": {}, "prometheus_addresses": []}
    variables = resolve_host_variables("monitoring", "a", {"a": {}}, {}, {"a": {"__monitoring_check": check}})
    assert read_back("monitoring", variables, monitoring.SPECS["units"](variables)) == [
        Dependent("monitoring", "redis", 7379, "::1", uses_mtls),
        Dependent("monitoring", "redis", 26379, "127.0.0.1", uses_mtls),
        Dependent("monitoring", "postgresql", 5432),
    ]


@pytest.mark.parametrize("uses_mtls", [False, True])
def test_reads_the_warming_and_metrics_jobs(read_back, monkeypatch, uses_mtls):
    declared = {"redis_instance": "two", "redis_bind": ["0.0.0.0"], "redis_tls": "required"}
    declared["redis_tls_clients"] = "mtls" if uses_mtls else "password"
    variables = resolve_host_variables("cache", "a", {"a": declared}, {"redis": ["a"]})
    services = cache.Services(variables)
    monkeypatch.setattr(CacheCheck, "list_nodes", lambda _check, _deployment: [])
    services.check, services.is_monitored = CacheCheck(), True
    services.policy = Policy("cache", {"a": Family("a", 1, "string", warm=Warming(file="/a.jsonl", every="1h"))})
    expected = Dependent("cache", "redis", 7379, "127.0.0.1", uses_mtls, "redis-two")
    assert read_back("cache", variables, services.describe_systemd_units()) == [expected, expected]
