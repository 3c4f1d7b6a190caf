"""A working proxy keeps its configuration if the servers do not have the new settings yet."""

import dataclasses
import socket

import local_role
import pytest
from ansible_collections.cistern.core.plugins.module_utils.doctor import proxy_trial
from ansible_collections.cistern.core.plugins.module_utils.host import haproxy, records
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.files import File
from ansible_collections.cistern.core.plugins.module_utils.units.spec import ProxyTrial
from local_proxy import ProxiedDeployment
from local_services import find_program
from messages import raises
from waiting import wait_for

CODE = "PROXY_SERVERS_NOT_READY"


def try_text(trial, text):
    proxy_trial.refuse_regressions(trial, [File(trial.config, "root", "root", "0640", text)])


def try_inventory(cache, seconds):
    model = cache.build_model()
    [file] = records.dump(model.describe_installed_files().files)
    trial = dataclasses.replace(model.describe_trial(), user="nobody", timeout_seconds=seconds)
    try_text(trial, local_role.render_file("proxy", model.variables, file)["content"])


def test_redis_proxy_waits_for_its_servers(network, monkeypatch):
    cache = ProxiedDeployment(network).converge().wait_until_healthy().start_proxy()
    monkeypatch.setattr(haproxy, "format_socket_path", lambda _service: str(cache.socket))
    client = cache.connect()
    identity = client.client_id()
    cache.variables["redis_sentinel_password"] = "throw-away-other-1"
    try_inventory(cache, 20)

    with monkeypatch.context() as patch, raises(Refused, CODE, "no majority"):
        patch.setitem(cache.variables, "redis_sentinel_port", 26999)
        try_inventory(cache, 4)

    cache.variables["redis_password"] = "throw-away-server-1"
    with pytest.raises(Refused, match="login") as refusal:
        try_inventory(cache, 2)
    assert cache.build_model().describe_routes()["routes"][0].password not in str(refusal.value)
    assert client.client_id() == identity

    for each in cache.instances:
        each.service.kill()
    wait_for(lambda: "REDIS_PROXY_NO_PRIMARY" in cache.list_problems())
    try_inventory(cache, 2)
    cache.socket.unlink()
    try_inventory(cache, 2)


def test_citus_proxy_waits_for_the_port_that_clients_use(network, monkeypatch):
    app = network.add_host("app1")
    config = app.make_directory("/etc/cistern-citus-proxy") / "haproxy.cfg"
    stats = app.make_directory("/run/cistern-citus-proxy") / "stats"
    monkeypatch.setattr(haproxy, "format_socket_path", lambda _service: str(stats))
    trial = ProxyTrial("citus", str(config), "nobody", timeout_seconds=3)

    def render(port):
        server = f"server db1 {app.address}:{port} port 8108 check inter 500ms"
        return f"global\n    stats socket {stats}\nbackend citus:primary\n    {server}\n"

    config.write_text(render(5532))
    with socket.create_server((app.address, 8108)):
        app.services.define("cistern-citus-proxy.service", [find_program("haproxy"), "-Ws", "-f", config]).restart()
        wait_for(lambda: stats.exists() and haproxy.query_servers("citus")[0].is_up)
        # The proxy is already broken.
        try_text(trial, render(6532))
        with socket.create_server((app.address, 5532)):
            with raises(Refused, CODE, "6532"):
                try_text(trial, render(6532))
            with socket.create_server((app.address, 6532)):
                try_text(trial, render(6532))
