"""Certificates of servers that serve: one that has ended, and one that somebody else has issued."""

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
from either_way import EitherWay
from waiting import wait_for

DAY = 24 * certificates.HOUR
FOLDER = "/etc/ssl/cistern-redis/feed"


@pytest.fixture
def authority(everyone):
    [where] = {(each.vars["redis_ca_dir"], each.vars["redis_ca_passphrase"]) for each in everyone.values()}
    return certificates.Authority.of_folder(*where)


@pytest.fixture
def issued(everyone):
    """The folder in which the operator puts certificates."""
    folder = Path(everyone["feed2"].vars["redis_ca_dir"], "issued")
    folder.mkdir()
    yield folder
    shutil.rmtree(folder)


def shown(instance, name=None):
    """Return the certificate that a client gets who calls the server by this name, else by its address, as PEM."""
    context = ssl.create_default_context(cafile=instance.ca)
    context.load_cert_chain(*instance.shown().values())
    link = socket.create_connection((instance.address, instance.port), timeout=5)
    with link, context.wrap_socket(link, server_hostname=name or instance.address) as stream:
        return ssl.DER_cert_to_PEM_cert(stream.getpeercert(binary_form=True))


def put(pair, server, name):
    """Write a certificate and its key over those of this name on a host."""
    for kind, path in {"crt": pair["sslcert"], "key": pair["sslkey"]}.items():
        faults.inside(server, f"cat > {name}.{kind} <<'END'\n{Path(path).read_text()}END")


def test_one_that_has_ended_shuts_clients_out_until_the_next_run(everyone, playbook, authority, tmp_path):
    """Nobody heard the alert, and no run came for a month. That run is to make new ones for the others too."""
    server, other = everyone["feed1"], everyone["feed2"]
    stays, had = [(each, each.client_id()) for each in (server.direct(), other.direct())], shown(other)
    hours = {"since": -2 * certificates.HOUR, "until": -certificates.HOUR}
    # that of the run, and of the programs there, has ended too
    for name, address in {"redis": server.address, "client": None}.items():
        ended = authority.certificate_for(tmp_path / name, "feed1", address=address, **hours)
        put(ended, server, f"{FOLDER}/{name}")
    stays[0][0].config_set("tls-cert-file", f"{FOLDER}/redis.crt")
    faults.inside(server, f"echo damaged > {FOLDER}/ca.crt")
    with pytest.raises(redis.ConnectionError, match="expired"):
        server.direct().ping()
    before = server.pid()
    run = playbook.run({"redis_rotate_certificates": "feed"})
    assert "install a new certificate: its certificate has ended" in run.steps("feed1"), run.output
    assert "install a new certificate: a new one is asked for" in run.steps("feed2"), run.output
    assert server.direct().ping() and shown(other, "feed.example.org") != had
    # a client of redis-py would connect anew, and nobody would notice
    assert [each.client_id() for each, _was in stays] == [was for _each, was in stays]
    assert server.pid() == before and playbook.run().changed == 0


def test_one_that_somebody_else_has_issued_is_taken_up_while_it_runs(everyone, playbook, authority, issued, tmp_path):
    server, had = everyone["feed2"], shown(everyone["feed2"])
    before, stays = server.pid(), server.direct()
    connected = stays.client_id()
    for number, address in enumerate(["192.0.2.7", server.address, server.address]):
        made = authority.certificate_for(tmp_path / str(number), "feed2", until=90 * DAY, address=address)
        for kind, path in {"crt": made["sslcert"], "key": made["sslkey"]}.items():
            shutil.copy(path, issued / f"feed2.{kind}")
        if address != server.address:
            refused = playbook.run(fails=True)
            assert f"does not name {server.address}" in " ".join(refused.output.split())
            assert "No host was touched" in refused.output and shown(server) == had
            continue
        wanted = "install a new certificate: another one lies on the controller"
        if number == 2:
            # as a run leaves it that is killed before it has told the server
            put(made, server, f"{FOLDER}/redis")
            wanted = "make the server read its certificates again"
        assert wanted in playbook.run().steps("feed2")
        assert shown(server) == Path(made["sslcert"]).read_text()
        assert server.direct().ping() and stays.client_id() == connected and server.pid() == before
        assert playbook.check().changed == 0
    wait_for(lambda: server.direct().info("replication")["master_link_status"] == "up")


def made(folder, passphrase, trusts):
    """Make a folder of another CA, whose key has this passphrase, and which trusts one more."""
    (folder / "trusted").mkdir(parents=True)
    shutil.copy(trusts, folder / "trusted/before.crt")
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -days 99 -subj /CN=another"
    command += " -addext keyUsage=critical,keyCertSign,cRLSign"
    files = ["-passout", f"pass:{passphrase}", "-keyout", folder / "ca.key", "-out", folder / "ca.crt"]
    subprocess.run([*command.split(), *files], check=True, capture_output=True)
    return folder


def test_another_ca_takes_over_and_gives_back_while_clients_come(everyone, playbook, inventory, tmp_path):
    """Each time the CA of before lies in trusted/, so that who shows a certificate of it is served."""
    server, application = everyone["feed1"], instances.read(inventory, "app")["app1"]
    ours = Path(server.vars["redis_ca_dir"])
    another = made(tmp_path / "another", server.vars["redis_ca_passphrase"], ours / "ca.crt")
    back = shutil.copytree(ours, tmp_path / "back")
    (back / "trusted").mkdir()
    shutil.copy(another / "ca.crt", back / "trusted")
    both = tmp_path / "both.crt"
    both.write_text((ours / "ca.crt").read_text() + (another / "ca.crt").read_text())
    stays = server.direct()
    connected = stays.client_id()
    with EitherWay(server, ssl_ca_certs=str(both)) as client:
        run = playbook.run({"redis_ca_dir": str(another)})
        assert "install a new certificate: its certificate is of another CA" in run.steps("feed1"), run.output
        # although the servers still take the one that it may have
        playbook.run({"redis_ca_dir": str(another)}, name="app_env")
        issuer = "openssl x509 -noout -issuer -in /etc/ssl/cistern-redis/feed/application.crt"
        assert application.run(issuer).strip() == "issuer=CN = another"
        playbook.run({"redis_ca_dir": str(back)})
        playbook.run()
    assert client.failed == [] and client.came > 100
    assert stays.client_id() == connected and server.direct().ping()


def test_no_server_moves_to_another_ca_without_its_peers(everyone, playbook, tmp_path):
    """The link that stands would go on, and the replica would refuse its primary at the next connection."""
    primary, replica = everyone["feed1"], everyone["feed2"]
    ours, had = Path(primary.vars["redis_ca_dir"]), shown(primary)
    another = made(tmp_path / "another", primary.vars["redis_ca_passphrase"], ours / "ca.crt")
    run = playbook.run({"redis_ca_dir": str(another)}, ["--limit", "feed1"], fails=True)
    assert "--limit leaves out feed2" in " ".join(run.output.split()) and run.changed == 0, run.output
    assert shown(primary) == had and replica.direct().client_kill_filter(_type="master") == 1
    wait_for(lambda: replica.direct().info("replication")["master_link_status"] == "up")
    playbook.settled = True


def test_a_damaged_file_of_a_ca_is_told_before_a_host_is_touched(everyone, playbook, tmp_path):
    ours = everyone["feed1"].vars["redis_ca_dir"]
    damaged = shutil.copytree(ours, tmp_path / "damaged")
    (damaged / "trusted").mkdir()
    (damaged / "trusted/new.crt").write_text((damaged / "ca.crt").read_text()[:300])
    run = playbook.run({"redis_ca_dir": str(damaged)}, fails=True)
    assert "trusted/new.crt is damaged" in " ".join(run.output.split()) and "No host was touched" in run.output
    playbook.settled = True
