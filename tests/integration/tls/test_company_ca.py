"""With a company's CA chain in ca.crt, each server accepts client certificates only from the signing CA."""

import contextlib
import re
import shlex
import shutil
import socket
import ssl
import uuid
from pathlib import Path
from unittest import mock

import citus_specs
import local_role
import psycopg2
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server import settings
from ansible_collections.cistern.core.plugins.module_utils.etcd.spec import DATA_DIR, TLS_DIR, UNIT_FILE
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.citus import check
from ansible_collections.cistern.core.plugins.plugin_utils.common import client_cas
from ansible_collections.cistern.core.plugins.plugin_utils.model import citus_certificates, etcd
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_instance import RedisInstance
from certificates import HOUR, Authority
from citus_servers import build_spec
from local_deployment import Deployment
from local_host import USER
from local_postgres import OS_USER, LocalPostgres
from local_redis import start_server
from local_sentinel import SentinelDeployment
from local_services import Service, find_program
from waiting import wait_for

REDIS_DIR = "/etc/ssl/cistern-redis/cache"


class Company:
    """A root with several intermediate CAs. `own` signs, and `previous` is in trusted/, as during a CA rotation."""

    ACCEPTED = {"own": True, "previous": True, "sibling": False, "policy": False, "root": False}

    def __init__(self, directory):
        self.directory, self.ca_dir = directory, directory / "pki"
        self.root = Authority.unknown("root")
        self.policy = self.root.create_intermediate("policy")
        self.own, self.sibling = map(self.policy.create_intermediate, ("own", "sibling"))
        self.previous = self.root.create_intermediate("previous")
        for name in ("trusted", "issued"):
            (self.ca_dir / name).mkdir(parents=True)
        (self.ca_dir / "ca.crt").write_text(self.own.chain())
        (self.ca_dir / "trusted/old.crt").write_text(self.previous.chain())

    def sign(self, issuer, name, address=None):
        """Return the paths (certificate, key). A CA other than `own` appends its chain, as an attacker would."""
        authority, directory = getattr(self, issuer), self.directory / uuid.uuid4().hex
        certificate, key = authority.certificate_for(directory, name, until=2400 * HOUR, address=address).values()
        if issuer != "own":
            Path(certificate).write_text(Path(certificate).read_text() + authority.chain())
        return certificate, key

    def probe(self, address, port, request, name="client"):
        """Return {issuer: whether the server responds to a client with a certificate from it}."""
        return {each: self._is_accepted(address, port, request, self.sign(each, name)) for each in self.ACCEPTED}

    def _is_accepted(self, address, port, request, pair):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(self.ca_dir / "ca.crt")
        context.load_cert_chain(*pair)
        with (
            contextlib.suppress(OSError),
            socket.create_connection((address, port), timeout=60) as connection,
            context.wrap_socket(connection, server_hostname=address) as stream,
        ):
            stream.sendall(request)
            return bool(stream.recv(1))
        return False


@pytest.fixture
def company(network):
    return Company(network.directory)


def test_etcd_accepts_only_its_own_intermediate_ca(company, network):
    address, directory = f"{network.prefix}.1", network.directory
    values = {"citus_ha": True, "citus_group": 0, "citus_ca_dir": str(company.ca_dir), "etcd_address": address}
    cluster = citus_specs.build_cluster({"db1": values}, etcd=["db1"])
    registers = {"db1": {"__citus_check": records.dump(check._describe_cluster(cluster, check.Request()))}}
    variables = citus_specs.build_inventory({"db1": values}, etcd=["db1"], registers=registers)["db1"]
    member = records.dump(etcd.EtcdModel(variables).describe_member())
    files = {file["path"]: local_role.render_file("etcd", variables, file)["content"] for file in member["files"]}
    for path in filter(lambda each: each.startswith(TLS_DIR), files):
        (directory / Path(path).name).write_text(files[path])
    for source, name in zip(company.sign("own", etcd.COMMON_NAME, address), ("member.crt", "member.key")):
        shutil.copy(source, directory / name)
    options = re.search(r"ExecStart=\S+(.*)", files[UNIT_FILE].replace("\\\n", ""))[1]
    options = options.replace(TLS_DIR, str(directory)).replace(DATA_DIR, str(directory / "data"))
    service = Service([find_program("etcd"), *shlex.split(options)], directory / "etcd.log", "simple")
    service.start()
    try:
        request = b"GET /version HTTP/1.0\r\n\r\n"
        wait_for(lambda: company.probe(address, 2379, request)["own"], 60)
        for port in (2379, 2380):
            assert company.probe(address, port, request, etcd.COMMON_NAME) == Company.ACCEPTED
    finally:
        service.kill()


def test_postgresql_accepts_only_its_own_intermediate_ca(company):
    with LocalPostgres() as server:
        node = citus_specs.build_node(citus_ca_dir=str(company.ca_dir))
        tls = citus_certificates.describe_certificate(node, str(server.directory), "node", [])
        for path, content in tls.bundles.items():
            Path(path).write_text(content)
        for source, path in zip(company.sign("own", "server", server.address), (tls.certificate, tls.key)):
            shutil.chown(shutil.copy(source, path), OS_USER.pw_uid)
        wanted = settings.compute_mandatory_settings(build_spec(tls=tls), settings.Machine(256, 1, (15, 0)))
        server.configure({name: value for name, value in wanted.items() if name.startswith("ssl")})
        (server.data_dir / "pg_hba.conf").write_text("local all all trust\nhostssl all all 127.0.0.0/8 cert\n")
        server.restart()
        # The server must still send its chain to a client that has only the root.
        (company.directory / "root.crt").write_text(company.root.pem() + company.policy.pem())

        def can_log_in(issuer):
            certificate, key = company.sign(issuer, server.user)
            options = {"sslmode": "verify-full", "sslrootcert": company.directory / "root.crt"}
            try:
                return server.value("SELECT true", host=server.address, sslcert=certificate, sslkey=key, **options)
            except psycopg2.OperationalError:
                return False

        assert {issuer: can_log_in(issuer) for issuer in Company.ACCEPTED} == Company.ACCEPTED


def install_redis_certificates(company, instance):
    instance.host.run("managed_files", {"files": records.dump(RedisInstance(instance.role_variables()).tls_files)})
    certificate, key = company.sign("own", instance.name, instance.address)
    shutil.copy(certificate, company.ca_dir / f"issued/{instance.name}.crt")
    for name in ("redis", "sentinel", "client"):
        shutil.copy(key, instance.host.path(f"{REDIS_DIR}/{name}.key.new"))
    paths = {"certificate": f"{REDIS_DIR}/client.crt", "key": f"{REDIS_DIR}/client.key"}
    instance.host.run("client_certificate", {**paths, "content": Path(certificate).read_text(), "owner": USER})


def test_redis_and_sentinel_accept_only_their_own_intermediate_ca(company, network):
    tls = {"redis_tls": "required", "redis_tls_clients": "mtls", "redis_ca_dir": str(company.ca_dir)}
    deployment = SentinelDeployment(network, redis_tls_port=7379, redis_sentinel_tls_port=27379, **tls)
    primary, replica, _other = deployment.instances
    # The servers start with the whole chain, and must switch to the signing CAs while they run.
    with mock.patch.object(client_cas, "format_client_cas", return_value=""):
        for instance in deployment.instances:
            install_redis_certificates(company, instance)
        deployment.converge()
    for port in (7379, 27379):
        assert company.probe(primary.address, port, b"PING\r\n")["sibling"]
    pids = [instance.service.pid for instance in deployment.instances]

    deployment.converge().configure_sentinels("restart")
    for port in (7379, 27379):
        assert company.probe(primary.address, port, b"PING\r\n") == Company.ACCEPTED
    assert [instance.service.pid for instance in deployment.instances] == pids
    deployment.assert_unchanged()
    replica.service.restart()
    wait_for(lambda: replica.observe().is_linked, 60)

    shutil.rmtree(company.ca_dir / "trusted")
    deployment.converge().configure_sentinels("restart")
    for port in (7379, 27379):
        assert company.probe(primary.address, port, b"PING\r\n") == {**Company.ACCEPTED, "previous": False}


def test_follower_verifies_its_source_with_a_sibling_ca_but_accepts_no_client_from_it(company, network):
    source = start_server(network)
    certificate, key = company.sign("sibling", "source", source.address)
    files = ("tls-cert-file", certificate, "tls-key-file", key, "tls-ca-cert-file", company.ca_dir / "ca.crt")
    source.call("CONFIG SET", *map(str, files), "tls-auth-clients", "no", "tls-port", 7379)
    external = {"host": source.address, "port": 7379, "password": source.password}
    tls = {"redis_tls": "required", "redis_tls_clients": "mtls", "redis_ca_dir": str(company.ca_dir)}
    external["ca_certificate"] = company.sibling.chain()
    deployment = Deployment(network, redis_tls_port=7379, redis_external_primary=external, **tls)
    [follower] = deployment.instances
    install_redis_certificates(company, follower)
    deployment.converge()
    wait_for(lambda: "state" in source.call("INFO", "replication").get("slave0", {}), 60)
    assert company.probe(follower.address, 7379, b"PING\r\n") == Company.ACCEPTED
