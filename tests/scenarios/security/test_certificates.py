"""Certificate renewal and CA replacement through the playbooks, while the servers keep running."""

import re
import shutil
import socket
import ssl
import subprocess
from pathlib import Path

import certificates
import faults
import instances
import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import EXPIRED, OTHER_CA, ROTATION_REQUESTED
from messages import Message, strip_error_code
from tls_fallback import TlsFallbackClient, build_connection_options
from waiting import wait_for

DAY = 24 * certificates.HOUR
DIRECTORY = "/etc/ssl/cistern-redis/feed"


@pytest.fixture
def ca_dir(primary):
    return Path(primary.vars["redis_ca_dir"])


@pytest.fixture
def authority(primary, ca_dir):
    return certificates.Authority.from_directory(ca_dir, primary.vars["redis_ca_passphrase"])


@pytest.fixture
def new_ca_dir(primary, ca_dir, tmp_path):
    """The directory of a new CA, with the current CA in trusted/."""
    path = tmp_path / "another"
    (path / "trusted").mkdir(parents=True)
    shutil.copy(ca_dir / "ca.crt", path / "trusted/before.crt")
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -days 99 -subj /CN=another"
    command += " -addext keyUsage=critical,keyCertSign,cRLSign -keyout ca.key -out ca.crt -passout"
    passphrase = f"pass:{primary.vars['redis_ca_passphrase']}"
    subprocess.run([*command.split(), passphrase], cwd=path, check=True, capture_output=True)
    return path


def fetch_certificate(server, name=None):
    """Return the server's certificate as PEM, after verifying it for `name` or the server's address."""
    context = ssl.create_default_context(cafile=server.ca)
    context.load_cert_chain(*server.shown().values())
    connection = socket.create_connection((server.address, server.port), timeout=30)
    with connection, context.wrap_socket(connection, server_hostname=name or server.address) as stream:
        return ssl.DER_cert_to_PEM_cert(stream.getpeercert(binary_form=True))


def link_statuses(all_instances, password, ca):
    clients = [
        redis.Redis(**build_connection_options(server, server.user, password, ssl_ca_certs=ca)[0])
        for server in all_instances.values()
    ]
    return {client.info("replication").get("master_link_status") for client in clients}


def test_certificates_are_renewed_without_a_restart_when_expiring_or_on_request(
    all_instances, playbook, authority, tmp_path
):
    server, other = all_instances["feed1"], all_instances["feed2"]
    clients = [server.direct(seconds=30), other.direct(seconds=30)]
    client_ids, previous, pid = [client.client_id() for client in clients], fetch_certificate(other), server.pid()
    # The client certificate that the run itself uses has expired too, and the CA file is damaged.
    for name, address in {"redis": server.address, "client": None}.items():
        expired = authority.certificate_for(tmp_path / name, "feed1", since=-2 * DAY, until=-DAY, address=address)
        for suffix, path in {"crt": expired["sslcert"], "key": expired["sslkey"]}.items():
            faults.run_on_host(server, f"cat > {DIRECTORY}/{name}.{suffix} <<'END'\n{Path(path).read_text()}END")
    clients[0].config_set("tls-cert-file", f"{DIRECTORY}/redis.crt")
    faults.run_on_host(server, f"echo damaged > {DIRECTORY}/ca.crt")
    with pytest.raises(redis.ConnectionError, match="expired"):
        server.direct(seconds=30).ping()

    run = playbook.run({"redis_rotate_certificates": "feed"})
    assert Message("TLS_INSTALL_CERTIFICATE", strip_error_code(EXPIRED)) in run.steps("feed1"), run.output
    assert Message("TLS_INSTALL_CERTIFICATE", strip_error_code(ROTATION_REQUESTED)) in run.steps("feed2"), run.output
    assert server.direct(seconds=30).ping() and fetch_certificate(other, "feed.example.org") != previous
    # redis-py reconnects transparently, so compare the connection IDs.
    assert [client.client_id() for client in clients] == client_ids
    assert server.pid() == pid and playbook.run().changed == 0


def test_rejects_a_ca_change_under_limit_and_rejects_certificate_login_before_redis_8_6(
    all_instances, primary, playbook, new_ca_dir
):
    [replica] = {*all_instances.values()} - {primary}
    previous, version = fetch_certificate(primary), primary.redis().info("server")["redis_version"]
    variables = {"redis_ca_dir": str(new_ca_dir), "redis_tls_clients": "certificate"}
    run = playbook.run(variables, ["--limit", primary.name], fails=True)
    assert Message("TLS_CA_CHANGE_PARTIAL", "--limit", replica.name) in run.messages, run.output
    assert Message("TLS_CERT_LOGIN_UNSUPPORTED", "8.6", version) in run.messages, run.output
    assert Message("INVENTORY_INVALID") in run.messages and run.changed == 0
    assert fetch_certificate(primary) == previous and replica.redis().client_kill_filter(_type="master") == 1
    wait_for(lambda: replica.redis().info("replication")["master_link_status"] == "up")


@pytest.fixture
def restored_ca_dir(all_instances, authority, ca_dir, new_ca_dir, tmp_path):
    """A copy of the original CA directory that trusts the new CA and has an externally issued certificate for feed2."""
    path = shutil.copytree(ca_dir, tmp_path / "restored")
    for name in ("trusted", "issued"):
        (path / name).mkdir()
    shutil.copy(new_ca_dir / "ca.crt", path / "trusted")
    pair = authority.certificate_for(
        tmp_path / "external", "feed2", until=90 * DAY, address=all_instances["feed2"].address
    )
    shutil.copy(pair["sslcert"], path / "issued/feed2.crt")
    shutil.copy(pair["sslkey"], path / "issued/feed2.key")
    return path


def test_changes_ca_and_password_without_failed_requests(all_instances, primary, playbook, new_ca_dir, restored_ca_dir):
    application = instances.read_instances(playbook.inventory, "app")["app1"]
    bundle = new_ca_dir.parent / "bundle.crt"
    bundle.write_text((restored_ca_dir / "ca.crt").read_text() + (new_ca_dir / "ca.crt").read_text())
    clients = [server.direct(seconds=30) for server in all_instances.values()]
    client_ids = [client.client_id() for client in clients]
    changed = {"redis_ca_dir": str(new_ca_dir), "redis_password": "another throw-away"}
    with TlsFallbackClient(primary, ssl_ca_certs=str(bundle)) as load:
        run = playbook.run(changed)
        assert Message("TLS_INSTALL_CERTIFICATE", strip_error_code(OTHER_CA)) in run.steps("feed1"), run.output
        assert link_statuses(all_instances, changed["redis_password"], str(bundle)) == {None, "up"}
        playbook.run(changed, name="app_env")
        issuer = application.run(f"openssl x509 -noout -issuer -in {DIRECTORY}/application.crt")
        assert re.fullmatch("issuer=CN ?= ?another", issuer.strip())

        playbook.run({"redis_ca_dir": str(restored_ca_dir)})
        assert link_statuses(all_instances, primary.vars["redis_password"], primary.ca) == {None, "up"}
        assert fetch_certificate(all_instances["feed2"]) == (restored_ca_dir / "issued/feed2.crt").read_text()
        playbook.run()
    assert load.failed == [] and load.succeeded > 0
    assert [client.client_id() for client in clients] == client_ids and primary.direct(seconds=30).ping()
