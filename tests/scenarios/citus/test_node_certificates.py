"""Replacement of the node certificates and their CA while the application writes."""

import shutil
import subprocess
from pathlib import Path

import certificates
import citus_load
import psycopg
import pytest
import states
from messages import Message


def certificate_values(nodes, field):
    return {node.run(f"openssl x509 -noout -{field} -in /etc/ssl/cistern-citus/node.crt") for node in nodes}


def create_external_ca(directory, nodes):
    """Create a CA directory with issued node certificates and without the CA's key."""
    (directory / "issued").mkdir(parents=True)
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -days 99 -subj /CN=external"
    command += " -addext keyUsage=critical,keyCertSign,cRLSign -keyout ca.key -out ca.crt"
    subprocess.run(command.split(), cwd=directory, check=True, capture_output=True)
    authority = certificates.Authority.from_directory(directory, "")
    (directory / "ca.key").unlink()
    for node in nodes:
        until = 90 * 24 * certificates.HOUR
        pair = authority.certificate_for(directory.parent / node.name, node.name, until=until, address=node.address)
        shutil.copy(pair["sslcert"], directory / f"issued/{node.name}.crt")
        shutil.copy(pair["sslkey"], directory / f"issued/{node.name}.key")
    return directory


def test_citus_nodes_migrate_to_an_external_ca_and_back(playbook, cluster, coordinator, application, tables, tmp_path):
    """The next test removes the external CA from the trusted ones."""
    nodes = cluster.values()
    external = create_external_ca(tmp_path / "external", nodes)
    original = shutil.copytree(Path(coordinator.vars["citus_ca_dir"]), tmp_path / "original")
    for directory, other in ((external, original), (original, external)):
        (directory / "trusted").mkdir(exist_ok=True)
        shutil.copyfile(other / "ca.crt", directory / "trusted/other.crt")
    playbook.run({"citus_ca_dir": str(original)}, name="app_env")
    bundle = tmp_path / "bundle.crt"
    bundle.write_bytes(application.file("/srv/app/citus-ca.crt").content)
    issuers = certificate_values(nodes, "issuer")

    with citus_load.assert_uninterrupted_writes({**coordinator.place(), "sslrootcert": str(bundle)}):
        partial = playbook.run({"citus_ca_dir": str(external)}, ["--limit", "!worker1"], fails=True)
        assert Message("TLS_CA_CHANGE_PARTIAL", "worker1") in partial.messages
        assert certificate_values(nodes, "issuer") == issuers

        run = playbook.run({"citus_ca_dir": str(external)})
        assert run.steps("worker1")[-2:] == [Message("TLS_INSTALL_CERTIFICATE", "different CA"), states.RELOAD]
        [issuer] = certificate_values(nodes, "issuer")
        assert issuer.endswith("external") and states.is_fully_connected(coordinator, len(nodes))

        playbook.run({"citus_ca_dir": str(original)})
        assert certificate_values(nodes, "issuer") == issuers and states.is_fully_connected(coordinator, len(nodes))
    with pytest.raises(psycopg.OperationalError, match="certificate verify failed"):
        coordinator.connect(sslrootcert=str(external / "ca.crt"))


def test_citus_node_certificates_rotate_without_restart(playbook, cluster, coordinator, tables):
    nodes = cluster.values()
    serials, before = certificate_values(nodes, "serial"), states.start_times(nodes)
    with citus_load.assert_uninterrupted_writes(coordinator.place()):
        playbook.run({"citus_rotate_certificates": "chat"})
        assert states.is_fully_connected(coordinator, len(nodes))
    assert not serials & certificate_values(nodes, "serial") and states.start_times(nodes) == before
