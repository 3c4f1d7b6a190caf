"""Backups and cache scans select exactly one instance of a deployment that uses TLS."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.info import Info
from ansible_collections.cistern.core.plugins.module_utils.redis.job_instance import (
    make_replica_sync_check,
    select_job_instance,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Node
from certificates import Authority
from local_redis import PASSWORD, start_replica, start_server

TLS_PORT = 7479


@pytest.mark.parametrize("has_password", [True, False])
def test_only_the_first_replica_is_chosen_to_take_the_backup_when_tls_is_enabled(network, tmp_path, has_password):
    authority = Authority.unknown(has_key_usage=False)
    files = authority.certificate_for(tmp_path / "server")
    tls = {
        "tls-port": TLS_PORT,
        "tls-auth-clients": "no",
        "tls-cert-file": files["sslcert"],
        "tls-key-file": files["sslkey"],
    }
    primary = start_server(network)
    replicas = [start_replica(network, primary, tls) for _ in range(2)]
    nodes = [Node(**primary.member), *(Node(replica.name, replica.address, TLS_PORT) for replica in replicas)]
    trusted = primary.host.make_directory("/etc/ssl/cistern-redis/cache")
    (trusted / "ca.crt").write_text(authority.pem())
    (trusted / "endpoints").write_text("".join(f"{replica.address} {TLS_PORT}\n" for replica in replicas))
    probe = make_replica_sync_check(PASSWORD) if has_password else None
    with primary.host.activated():
        selected = [
            select_job_instance(
                Info.from_parsed(replica.call("INFO", "replication")), replica.name, nodes, probe
            ).is_selected
            for replica in replicas
        ]
    assert selected == [True, False]
