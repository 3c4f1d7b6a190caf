"""Server certificate replacement and client certificate authentication on a running primary and replica."""

import shutil
import socket
import ssl
import uuid
from pathlib import Path

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import REISSUED
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_instance import RedisInstance
from certificates import HOUR, Authority
from local_deployment import Deployment
from local_host import USER, ModuleFailed
from local_redis import PASSWORD
from messages import Message, raises, strip_error_code
from redis.backoff import NoBackoff
from redis.retry import Retry
from waiting import wait_for

DIRECTORY = "/etc/ssl/cistern-redis/cache"
TLS_PORT = 7379
DAY = 24 * HOUR


class TlsDeployment(Deployment):
    """A primary and a replica that require mTLS and use externally issued certificates."""

    def __init__(self, network):
        self.authority, self.ca_dir = Authority.unknown("test CA"), network.directory / "pki"
        (self.ca_dir / "issued").mkdir(parents=True)
        (self.ca_dir / "ca.crt").write_text(self.authority.pem())
        tls = {"redis_tls": "required", "redis_tls_clients": "mtls", "redis_tls_port": TLS_PORT}
        super().__init__(network, 2, redis_mode="replication", redis_ca_dir=str(self.ca_dir), **tls)
        self.client_pair = self.sign("tests")
        for server in self.instances:
            server.host.run("managed_files", {"files": records.dump(RedisInstance(server.role_variables()).tls_files)})
            self.issue(server)
            install_client_certificate(server, self.sign("programs"))

    def sign(self, name, **options):
        """Return the paths {sslcert, sslkey} of a new certificate."""
        directory = self.network.directory / uuid.uuid4().hex
        return self.authority.certificate_for(directory, name, **{"until": 90 * DAY, **options})

    def issue(self, server):
        """Put a new server certificate into the CA directory and stage its key on the host. Return its paths."""
        pair = self.sign(server.name, address=server.address)
        shutil.copy(pair["sslcert"], self.ca_dir / f"issued/{server.name}.crt")
        shutil.copy(pair["sslkey"], server.host.path(f"{DIRECTORY}/redis.key.new"))
        return pair

    def connect(self, server, pair):
        """Return a client with the correct password that presents this certificate, or none."""
        options = {"ssl_certfile": pair["sslcert"], "ssl_keyfile": pair["sslkey"]} if pair else {}
        options |= {"ssl": True, "ssl_ca_certs": self.ca_dir / "ca.crt", "retry": Retry(NoBackoff(), 0)}
        return redis.Redis(server.address, TLS_PORT, password=PASSWORD, socket_timeout=60, **options)

    def fetch_certificate(self, server):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(self.ca_dir / "ca.crt")
        context.load_cert_chain(*self.client_pair.values())
        connection = socket.create_connection((server.address, TLS_PORT), timeout=60)
        with connection, context.wrap_socket(connection, server_hostname=server.address) as stream:
            return ssl.DER_cert_to_PEM_cert(stream.getpeercert(binary_form=True))


def install_client_certificate(server, pair):
    shutil.copy(pair["sslkey"], server.host.path(f"{DIRECTORY}/client.key.new"))
    paths = {"certificate": f"{DIRECTORY}/client.crt", "key": f"{DIRECTORY}/client.key"}
    server.host.run("client_certificate", {**paths, "content": Path(pair["sslcert"]).read_text(), "owner": USER})


@pytest.fixture(scope="module")
def deployment(module_network):
    return TlsDeployment(module_network).converge()


@pytest.mark.parametrize("interrupted", [False, True])
def test_loads_reissued_certificate_without_restart(deployment, interrupted):
    replica = deployment.instances[1]
    client = deployment.connect(replica, deployment.client_pair)
    before = client.client_id(), replica.service.pid
    pair = deployment.issue(replica)
    if interrupted:
        # An earlier run wrote both files and was killed before the server reloaded them.
        shutil.copyfile(pair["sslcert"], replica.host.path(f"{DIRECTORY}/redis.crt"))
        shutil.copyfile(pair["sslkey"], replica.host.path(f"{DIRECTORY}/redis.key"))

    install = [] if interrupted else [Message("TLS_INSTALL_CERTIFICATE", strip_error_code(REISSUED))]
    assert replica.configure()["steps"] == [*install, Message("TLS_RELOAD_CERTIFICATES")]
    assert deployment.fetch_certificate(replica) == Path(pair["sslcert"]).read_text()
    assert deployment.connect(replica, deployment.client_pair).ping()
    assert (client.client_id(), replica.service.pid) == before
    assert not replica.configure(check=True)["changed"]
    # The primary must also accept the new certificate on a new replication link.
    assert client.client_kill_filter(_type="master") == 1
    wait_for(lambda: client.info("replication")["master_link_status"] == "up", 60)


@pytest.mark.parametrize("problem", ["missing", "untrusted", "expired"])
def test_rejects_correct_password_without_valid_client_certificate(deployment, tmp_path, problem):
    primary = deployment.instances[0]
    pairs = {
        "missing": None,
        "untrusted": Authority.unknown("test CA").certificate_for(tmp_path / "other", "tests"),
        "expired": deployment.sign("tests", since=-2 * HOUR, until=-HOUR),
    }
    assert deployment.connect(primary, deployment.client_pair).ping()
    with pytest.raises(redis.ConnectionError):
        deployment.connect(primary, pairs[problem]).ping()


def test_switches_tls_client_authentication_without_restart(deployment, monkeypatch):
    primary = deployment.instances[0]
    pid = primary.service.pid
    with monkeypatch.context() as patch:
        patch.setitem(deployment.variables, "redis_tls_clients", "password")
        deployment.configure()
        assert deployment.connect(primary, None).ping()
    deployment.configure()
    with pytest.raises(redis.ConnectionError):
        deployment.connect(primary, None).ping()
    assert primary.service.pid == pid and not primary.configure()["changed"]


def test_tls_port_changes_on_the_replica_but_not_on_the_primary(network):
    deployment = TlsDeployment(network).converge()
    primary, replica = deployment.instances
    deployment.variables["redis_tls_port"] = TLS_PORT + 1
    with raises(ModuleFailed, "TLS_PRIMARY_ENDPOINT_CHANGED", TLS_PORT + 1, f"redis_tls_port: {TLS_PORT}"):
        deployment.validate()
    primary.variables["redis_tls_port"] = TLS_PORT
    deployment.converge()
    assert deployment.connect(primary, deployment.client_pair).info()["slave0"]["port"] == TLS_PORT + 1
    assert not primary.observe().differs and not replica.observe().differs


def test_client_certificates_become_mandatory_only_with_a_confirmation_while_clients_are_connected(network):
    deployment = TlsDeployment(network).converge()
    deployment.variables["redis_tls_clients"] = "password"
    client = deployment.converge().connect(deployment.instances[0], None)
    client.get("key")
    deployment.variables["redis_tls_clients"] = "mtls"
    with raises(ModuleFailed, "ACCESS_IN_USE", "require client certificates"):
        deployment.validate()


def test_disabling_tls_waits_for_the_clients_of_the_tls_port(network):
    deployment = TlsDeployment(network)
    deployment.variables |= {"redis_tls": "both", "redis_tls_clients": "password"}
    deployment.converge().variables["redis_tls"] = "off"
    with deployment.connect(deployment.instances[0], None) as client:
        client.ping()
        assert deployment.validate().deployments["cache"].tls == "both"
    assert deployment.validate().deployments["cache"].tls == "off"


def test_server_that_closes_tls_connections_at_maxclients_is_not_taken_for_stopped(network):
    deployment = TlsDeployment(network).converge()
    primary = deployment.instances[0]
    with deployment.connect(primary, deployment.client_pair) as client:
        client.config_set("maxclients", 1)
        with raises(ModuleFailed, "REDIS_CONNECTION_CLOSED"):
            primary.configure()
        assert client.ping()
