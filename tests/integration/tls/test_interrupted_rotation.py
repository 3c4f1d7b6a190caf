"""A routine run finishes a rotation of the certificates that was interrupted before it reached a server."""

import shutil
import ssl
import uuid
from pathlib import Path

from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import INTERRUPTED
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis import _list_rotated_keys
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_instance import RedisInstance
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_sentinel import Sentinel
from certificates import HOUR, Authority
from local_proxy import ProxiedDeployment

DIRECTORY, PORT = "/etc/ssl/cistern-redis/cache", 27379


def test_routine_run_replaces_the_key_of_a_sentinel_that_the_rotation_did_not_reach(network, monkeypatch):
    authority, ca_dir = Authority.unknown("test CA", 9000 * HOUR), network.directory / "pki"
    ca_dir.mkdir()
    (ca_dir / "ca.crt").write_text(authority.pem())
    tls = {"redis_tls": "required", "redis_tls_clients": "mtls", "redis_ca_dir": str(ca_dir)}
    cache = ProxiedDeployment(network, redis_tls_port=7379, redis_sentinel_tls_port=PORT, **tls)
    monkeypatch.setattr(RedisInstance, "list_certificate_names", lambda model, _bind: [model.spec.address])
    monkeypatch.setattr(Sentinel, "list_certificate_names", lambda model, _bind: [model.spec.address])

    def sign(server, key):
        directory = network.directory / uuid.uuid4().hex
        pair = authority.certificate_for(directory, server.name, until=8000 * HOUR, address=server.address)
        shutil.copy(pair["sslkey"], server.host.path(f"{DIRECTORY}/{key}"))
        return Path(pair["sslcert"]).read_text()

    for server in cache.instances:
        server.host.run("managed_files", {"files": records.dump(RedisInstance(server.role_variables()).tls_files)})
        for name in ("redis", "sentinel", "client"):
            server.host.path(f"{DIRECTORY}/{name}.crt").write_text(sign(server, f"{name}.key"))
    cache.converge()
    sentinel = cache.sentinels[0]
    assert sentinel.observe().certificate.renewal is None

    cache.variables["redis_rotate_certificates"] = "cache"
    plan = records.dump(cache.validate())
    registers = dict.fromkeys(cache.hostvars, {"__redis_check": plan, "__redis_plan": plan})
    keys = _list_rotated_keys(RedisInstance(cache.build_inventory(registers)[sentinel.name]))
    own = [[sentinel.name, f"{DIRECTORY}/{name}.key"] for name in ("redis", "client", "sentinel")]
    assert keys == [*own, ["app1", "/etc/cistern-redis-proxy/cache.crt.key"]]

    del cache.variables["redis_rotate_certificates"]
    sentinel.host.path(f"{DIRECTORY}/sentinel.key.new").touch()
    report = sentinel.observe()
    assert report.differs and report.certificate.renewal == INTERRUPTED

    signed = sign(sentinel, "sentinel.key.new")
    monkeypatch.setattr(Sentinel, "read_signed_certificate", lambda _model, _state: signed)
    for phase in ("change", "restart"):
        sentinel.configure(phase)
    assert ssl.get_server_certificate((sentinel.address, PORT)) == signed
    assert not sentinel.observe().differs
