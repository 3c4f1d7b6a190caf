"""Redis deployments on loopback with an application host, as sites for the table of incidents."""

import contextlib
import functools
import itertools
import re
import shlex
import shutil
import subprocess
import uuid
from unittest import mock

import redis
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.redis import login
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import apply
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import dotenv
from ansible_collections.cistern.core.plugins.plugin_utils.model.doctor import Doctor
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_instance import RedisInstance
from certificates import HOUR, Authority
from cluster_view import ClusterView
from incidents import WAIT_SECONDS, Site
from local_deployment import Deployment
from local_doctor import diagnose_deployment, run_suggested_command
from local_host import ModuleFailed
from local_proxy import PORT as PROXY_PORT
from local_proxy import ProxiedDeployment
from local_sentinel import SentinelDeployment
from local_services import find_program
from redis.backoff import NoBackoff
from redis.retry import Retry
from waiting import wait_for

USER, PASSWORD = "shop", "password-of-the-shop-0123456789"
TLS_DIRECTORY, TLS_PORT, SENTINEL_TLS_PORT = "/etc/ssl/cistern-redis/cache", 7379, 27379
# One for each of three shards.
TAGS = ("b", "c", "a")
# The replies that show that a runbook's command could not do its job.
UNUSABLE = r"Could not connect|max number of clients|NOAUTH|WRONGPASS|NOPERM|unknown (sub)?command|^BUSY|not found"


class _WithApplication:
    """Adds the host app1 to a deployment. It shares a machine with the first instance, which listens on loopback."""

    @property
    def hostvars(self):
        return {**super().hostvars, "app1": {"ansible_host": self.instances[0].address, "app_env_redis_user": USER}}


class _Plain(_WithApplication, Deployment):
    pass


class _Monitored(_WithApplication, SentinelDeployment):
    pass


class RedisSite(Site):
    """With `proxy`, the application host has a proxy and no .env file. `variables` are group variables."""

    def __init__(self, network, mode, size=3, tls=False, proxy=False, **variables):
        self.mode, self.has_proxy, self.numbers, self.tls = mode, proxy, itertools.count(), {}
        variables = {"redis_users": [{"name": USER, "password": PASSWORD}], "redis_config": {}, **variables}
        if tls:
            self.authority, self.ca_dir = Authority.unknown("test CA", 365 * 24 * HOUR), network.directory / "pki"
            (self.ca_dir / "issued").mkdir(parents=True)
            (self.ca_dir / "ca.crt").write_text(self.authority.pem())
            self.tls = {"ssl": True, "ssl_ca_certs": str(self.ca_dir / "ca.crt")}
            variables |= {"redis_tls": "required", "redis_ca_dir": str(self.ca_dir), "redis_tls_port": TLS_PORT}
            variables |= {"redis_sentinel_tls_port": SENTINEL_TLS_PORT}
        if proxy:
            self.deployment = ProxiedDeployment(network, **variables)
            self.app = self.deployment.app
            self.deployment.proxy_variables["app_env_redis_user"] = USER
        else:
            variables |= {"groups": {"app": ["app1"]}}
            monitored = mode == "sentinel"
            self.deployment = (
                _Monitored(network, **variables) if monitored else _Plain(network, size, redis_mode=mode, **variables)
            )
            self.app = network.add_host("app1")
        self.instances, self.sentinels = self.deployment.instances, self.deployment.sentinels
        if tls:
            self._install_certificates()
        self.deployment.converge()
        self.sentinel_password = self.sentinels[0].passwords[1] if self.sentinels else ""
        self.wait_until_healthy()
        self.deployment.start_proxy() if proxy else self._write_env_file()

    def _install_certificates(self):
        for server in self.instances:
            files = records.dump(RedisInstance(server.role_variables()).tls_files)
            for host in (server.host, self.app):
                host.run("managed_files", {"files": files})
            self.issue_certificate(server)
        for servers, port in ((self.instances, TLS_PORT), (self.sentinels, SENTINEL_TLS_PORT)):
            for server in servers:
                # The tests must reach a server whose certificate has expired.
                options = {"ssl": True, "ssl_cert_reqs": "none", "ssl_check_hostname": False}
                server.client = functools.partial(server.client, port=port, **options)

    def sign(self, server, **validity):
        directory = self.deployment.network.directory / uuid.uuid4().hex
        validity = {"until": 90 * 24 * HOUR, **validity}
        return self.authority.certificate_for(directory, server.name, address=server.address, **validity)

    def issue_certificate(self, server):
        """Provide a new certificate for a host, and stage its key as the role does."""
        pair = self.sign(server)
        shutil.copy(pair["sslcert"], self.ca_dir / f"issued/{server.name}.crt")
        for name in ("redis", "sentinel") if self.sentinels else ("redis",):
            shutil.copy(pair["sslkey"], server.host.path(f"{TLS_DIRECTORY}/{name}.key.new"))

    def _write_env_file(self):
        expected = Doctor(self.instances[0].role_variables().inventory["app1"]).describe_probe().app
        assert expected.secrets["REDIS_PASSWORD"] == PASSWORD
        self.app.make_directory("/srv/app")
        path = self.app.path(expected.path)
        path.write_text("\n".join(dotenv.format_lines(self.app.relocate(expected.values | expected.secrets))))
        path.chmod(0o600)

    def get_port(self, server):
        return (SENTINEL_TLS_PORT if server in self.sentinels else TLS_PORT) if self.tls else server.port

    @property
    def primary(self):
        return next(each for each in self.instances if each.is_primary())

    @property
    def replicas(self):
        return [each for each in self.instances if not each.is_primary()]

    # -- The application

    def connect(self, number=0):
        """Return the application's client for the key of a number."""
        options = {"socket_timeout": 1, "socket_connect_timeout": 1, "retry": Retry(NoBackoff(), 0), "protocol": 2}
        options |= self.tls
        login = {"username": USER, "password": PASSWORD, **options}
        if self.has_proxy:
            return redis.Redis(self.app.address, PROXY_PORT, **login)
        if self.sentinels:
            endpoints = [(each.address, self.get_port(each)) for each in self.sentinels]
            discovery = {**options, "password": self.sentinel_password}
            return redis.Sentinel(endpoints, sentinel_kwargs=discovery).master_for("cache", **login)
        server = self.instances[number % len(TAGS) if self.mode == "cluster" else 0]
        return redis.Redis(server.address, self.get_port(server), **login)

    def _list_keys(self, number):
        return enumerate(f"order:{{{tag}}}:{number}" for tag in (TAGS if self.mode == "cluster" else TAGS[:1]))

    def write(self, number):
        for shard, key in self._list_keys(number):
            with self.connect(shard) as client:
                client.set(key, number)

    def find_missing(self, numbers):
        with contextlib.ExitStack() as stack:
            clients = [stack.enter_context(self.connect(shard)) for shard, _key in self._list_keys(0)]
            keys = [each for number in numbers for each in self._list_keys(number)]
            return [key for shard, key in keys if not clients[shard].exists(key)]

    # -- The operator

    def wait_until_healthy(self):
        if self.mode == "cluster":
            ClusterView(self.instances, lambda node: node.client()).wait_until_healthy()
            return
        if self.sentinels:
            wait_for(self.deployment.wait_until_healthy, WAIT_SECONDS)
        primary = wait_for(lambda: self.primary, WAIT_SECONDS)
        offset = primary.call("INFO", "replication")["master_repl_offset"]

        def has_caught_up(replica):
            return replica.is_replica_of(primary) and replica.call("INFO")["slave_repl_offset"] >= offset

        wait_for(lambda: all(has_caught_up(each) for each in self.instances if each is not primary), WAIT_SECONDS)

    def diagnose(self):
        return diagnose_deployment(self.deployment, hidden=[PASSWORD])

    def run_playbook(self, is_patient=True):
        with contextlib.ExitStack() as stack:
            if not is_patient:
                wait = functools.partial(apply.wait_for_replica_link, seconds=2)
                stack.enter_context(mock.patch.multiple(login, SILENCE_SECONDS=1, LOGIN_TIMEOUT_SECONDS=2))
                stack.enter_context(mock.patch.object(apply, "wait_for_replica_link", wait))
            try:
                self.deployment.converge(restarts_sentinels=True)
            except ModuleFailed as error:
                return str(error)
        return ""

    def run_fix(self, command, host):
        servers = self.sentinels if "sentinel" in command else self.instances
        return run_suggested_command(command, next(each for each in servers if each.name == host))

    def check_runbook_command(self, command, server):
        """Run a command on the affected server or, if that is down on purpose, on another."""
        if not command.removeprefix("sudo ").startswith(("redis-cli ", "ss ", "timeout ")):
            return
        is_for_sentinel = "-p 26379" in command
        servers = [server, *self.instances] if server in self.instances else self.instances
        running = [each for each in (self.sentinels if is_for_sentinel else servers) if each.service.pid]
        if not running:
            return
        target, port = running[0], str(self.get_port(running[0]))
        cli = [find_program("redis-cli"), "-h", target.address, "-p", port]
        cli += ["--tls", "--cacert", self.tls["ssl_ca_certs"]] if self.tls else []
        filled = command.removeprefix("sudo ").replace(" -p 26379", "").replace("<deployment>", "cache")
        filled = re.sub(r"\b6379\b|<port>", port, filled).replace("redis-cli", shlex.join(cli))
        password = self.sentinel_password if is_for_sentinel else target.password
        environment = {"REDISCLI_AUTH": password, "PATH": "/usr/bin:/usr/sbin:/bin:/sbin"}
        done = subprocess.run(["sh", "-c", filled], env=environment, capture_output=True, text=True, timeout=30)
        output = done.stdout + done.stderr
        # With `timeout`, the runbook expects a failure, and draws its conclusion from the kind.
        assert command.startswith("timeout ") or not re.search(UNUSABLE, output, re.MULTILINE), f"{command}: {output}"
        assert not command.startswith("ss ") or self.app.address in output
