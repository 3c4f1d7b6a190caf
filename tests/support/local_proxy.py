"""A local deployment with an application host, whose HAProxy runs the role's own configuration."""

import contextlib
import signal
import socket
import time
from pathlib import Path
from unittest import mock

import local_role
import redis
from ansible_collections.cistern.core.plugins.module_utils.doctor.proxies import check_proxies
from ansible_collections.cistern.core.plugins.module_utils.host import haproxy, records
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus_proxy import Server as CitusServer
from ansible_collections.cistern.core.plugins.plugin_utils.model.haproxy import Common
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_proxy import RedisProxy
from certificates import NODE
from local_sentinel import SentinelDeployment
from local_services import find_program
from waiting import wait_for

PORT, READ_PORT = 6579, 6580


class ProxiedDeployment(SentinelDeployment):
    """`app` is the application's host, and `proxy_variables` are its variables."""

    def __init__(self, network, **variables):
        self.app = network.add_host("app1")
        self.proxy_variables = {
            "ansible_host": self.app.address,
            "redis_proxy_bind": self.app.address,
            "redis_proxy_listeners": [{"deployment": "cache", "port": PORT, "read_port": READ_PORT}],
        }
        super().__init__(network, groups={"app": ["app1"]}, **variables)
        self.config = self.app.make_directory("/etc/cistern-redis-proxy") / "haproxy.cfg"
        self.socket = self.app.make_directory("/run/cistern-redis-proxy") / "stats"
        command = [find_program("haproxy"), "-Ws", "-C", self.config.parent, "-f", self.config]
        self.proxy = self.app.services.define("cistern-redis-proxy.service", command)

    @property
    def hostvars(self):
        return {**super().hostvars, "app1": self.proxy_variables}

    def build_model(self):
        return RedisProxy(self.instances[0].role_variables().inventory["app1"])

    def start_proxy(self):
        """Write the configuration, restart HAProxy and wait until it is healthy. Return self."""
        model = self.build_model()
        for file in records.dump(model.describe_installed_files().files):
            content = local_role.render_file("proxy", model.variables, file)["content"]
            self.config.with_name(Path(file["path"]).name).write_text(self.app.relocate(content))
        self.proxy.restart()
        wait_for(lambda: self.list_problems() == [], 60)
        return self

    def reload_proxy(self):
        """HAProxy ignores the signal for a moment after its start, so repeat it until a reload begins."""
        before = self.proxy.journal.read_text().count("Reloading")

        def reload():
            self.proxy.process.send_signal(signal.SIGUSR2)
            return self.proxy.journal.read_text().count("Reloading") > before

        wait_for(reload)

    def list_problems(self):
        with mock.patch.object(haproxy, "format_socket_path", lambda _service: str(self.socket)):
            return [each.code for each in check_proxies(self.build_model().describe_health_check())]

    def connect(self, port=PORT):
        """Return a client of the proxy that does not reconnect. Its timeout only keeps a failed test from hanging."""
        first = self.instances[0]
        return first.client(host=self.app.address, port=port, socket_timeout=60, single_connection_client=True)

    def open_socket(self, port=PORT):
        return socket.create_connection((self.app.address, port), timeout=40)

    def find_server(self, port=PORT):
        """Return the instance that a new connection reaches, or None if the proxy closes it."""
        with contextlib.suppress(redis.ConnectionError), self.connect(port) as client:
            [address] = client.config_get("bind").values()
            return next(each for each in self.instances if each.address == address)
        return None


def start_citus_proxy(network, members):
    """Start the Citus proxy for these members of a LocalPatroni. Return (its host, its service)."""
    app, tls = network.add_host("db-app1"), members[0].tls
    config = app.make_directory("/etc/cistern-citus-proxy") / "haproxy.cfg"
    # Patroni requires a client certificate, because the inventory of LocalPatroni has no proxy.
    pair = config.with_name("client.pem")
    pair.write_text(Path(tls["certificate"]).read_text() + Path(tls["key"]).read_text())
    stats = app.make_directory("/run/cistern-citus-proxy") / "stats"
    values = {
        "listener": f"{app.address}:{PORT}",
        "servers": [CitusServer(each.name, f"{each.address}:{each.port}", 8008, NODE) for each in members],
        "ca_file": f"{tls['ca']} crt {pair}",
        "common": Common(str(stats), 100, 1, None),
    }
    file = {"template": "etc/cistern-citus-proxy/haproxy.cfg.j2", "vars": values}
    config.write_text(local_role.render_file("proxy", {}, file)["content"])
    service = app.services.define("cistern-citus-proxy.service", [find_program("haproxy"), "-Ws", "-f", config])
    service.restart()
    wait_for(lambda: stats.exists() and any(each.is_up for each in haproxy.query_servers("citus", str(stats))))
    return app, service


def starve(processes, pauses):
    """Stop the processes for each of the `pauses` in seconds, and let them run only briefly in between."""
    for pause in pauses:
        try:
            for process in processes:
                process.send_signal(signal.SIGSTOP)
            time.sleep(pause)
        finally:
            for process in processes:
                process.send_signal(signal.SIGCONT)
        time.sleep(0.1)
