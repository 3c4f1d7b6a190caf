"""cluster-bus-port-protected-mode is turned off only on servers that have it."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.files import File
from ansible_collections.cistern.core.plugins.module_utils.redis import configuration, flavors, temporary_server
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import conf
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.spec import InstanceSpec

NAME = "cluster-bus-port-protected-mode"


@pytest.mark.parametrize(
    ("version", "default", "text", "values"),
    [
        ("8.12.0", "yes", "cluster-enabled yes\n", [["no"]]),
        ("8.2.10", "no", "cluster-enabled yes\n", [["no"]]),
        ("8.2.9", None, "cluster-enabled yes\n", []),
        ("7.0.15", None, "cluster-enabled yes\n", []),
        ("8.12.0", "yes", "port 6379\n", []),
        ("8.12.0", "yes", f"cluster-enabled yes\n{NAME} yes\n", [["yes"]]),
    ],
)
def test_cluster_node_may_start_without_tls(monkeypatch, version, default, text, values):
    monkeypatch.setattr(flavors, "read_installed_version", lambda: version)
    monkeypatch.setattr(temporary_server, "parse_settings", lambda _text: {NAME: default} if default else {})
    file = File("/etc/redis/redis.conf", "redis", "redis", "0640", text)
    spec = InstanceSpec("a", "cache", "redis-server.service", file, ["127.0.0.1"], 6379, "secret", True, False)
    assert configuration.list_arguments(conf.adapt_to_host(spec).conf_text, NAME) == values
