"""Deployments without Sentinel: a standalone server with mTLS and an ACL user, and a cluster."""

import asyncio
import json
import signal
import subprocess

import pytest
from servers import Redis, find_free_port, wait_for

from app.cache import Cache
from app.chat import PAGES
from app.policy import Policy
from app.presence import Presence
from app.server import CacheServer
from app.settings import Settings

PASSWORD = "sixteen letters."
SLOTS = 16384


def start_tls_server(directory):
    make = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
    subprocess.run(f"{make} -keyout {directory}/key -out {directory}/ca".split(), check=True, stderr=subprocess.DEVNULL)
    port = find_free_port()
    directives = ["port 0", f"tls-port {port}", f"tls-cert-file {directory}/ca", f"tls-key-file {directory}/key"]
    # The commands that `redis_users` grants to an application.
    directives += [f"tls-ca-cert-file {directory}/ca", "tls-auth-clients yes"]
    directives += [f'user chat on ~* &* -@all +@read +@write +@connection +eval +info "#{hash_password()}"']
    certificates = {
        "ssl_ca_certs": f"{directory}/ca",
        "ssl_certfile": f"{directory}/ca",
        "ssl_keyfile": f"{directory}/key",
    }
    server = Redis(directory / "server", "127.0.0.1", port, PASSWORD, more=directives, ssl=True, **certificates)
    env = {"REDIS_URL": f"rediss://127.0.0.1:{port}/0", "REDIS_USERNAME": "chat"}
    tls = {"REDIS_TLS_CA": f"{directory}/ca", "REDIS_TLS_CERT": f"{directory}/ca", "REDIS_TLS_KEY": f"{directory}/key"}
    return [server.start()], env | tls


def hash_password():
    import hashlib

    return hashlib.sha256(PASSWORD.encode()).hexdigest()


def start_cluster(directory):
    servers = []
    for number in (0, 1):
        port = find_free_port()
        more = ["cluster-enabled yes", f"cluster-port {find_free_port()}"]
        servers.append(Redis(directory / str(number), "127.0.0.1", port, PASSWORD, more=more).start())
        slots = range(SLOTS * number // 2, SLOTS * (number + 1) // 2)
        servers[-1].client.execute_command("CLUSTER ADDSLOTS", *slots)
    one, other = servers
    bus = other.client.config_get("cluster-port")["cluster-port"]
    one.client.execute_command("CLUSTER MEET", "127.0.0.1", other.port, bus)
    for server in servers:
        wait_for(lambda at=server.client: at.cluster("info")["cluster_state"] == "ok", "the cluster")
    return servers, {"REDIS_CLUSTER_NODES": f"127.0.0.1:{one.port}"}


@pytest.mark.parametrize("start_servers", [start_tls_server, start_cluster])
def test_app_caches_and_invalidates_keys_with_tls_and_with_redis_cluster(
    start_servers, env, directory, tmp_path, monkeypatch
):
    servers, redis_env = start_servers(tmp_path)
    values = {"DATABASE_URL": "x", "SESSION_KEY": PASSWORD, "REDIS_PASSWORD": PASSWORD, **redis_env}
    values["CACHE_POLICY"] = f"{directory}/srv/cache-policy.json"
    (tmp_path / ".env").write_text("".join(f"{key}={json.dumps(value)}\n" for key, value in values.items()))
    monkeypatch.chdir(tmp_path)

    async def main():
        async def load(rows):
            return [row["user_id"] for row in rows]

        settings = Settings()
        server = CacheServer(settings, Policy(settings.cache_policy, PAGES))
        cache, presence, users = Cache(server), Presence(server), [{"user_id": number} for number in range(1, 30)]
        await server.probe()
        for _each in range(2):
            assert await cache.get_many("user_profile", users, load) == [*range(1, 30)]
        await presence.set(7, True)
        assert await presence.online() == [7] == await presence.online([6, 7])
        # This event deletes both exact keys and keys found by SCAN.
        async with cache.change("user_deleted", user_id=7):
            pass
        assert (cache.hits["user_profile"], cache.misses["user_profile"]) == (29, 29)
        await cache.get_many("user_profile", users, load)
        assert cache.misses["user_profile"] == 30 and await presence.online() == []
        assert not server.unavailable_reason and len(cache.stats()["primary"]) == len(servers)
        await server.client.aclose()

    asyncio.run(main())
    for server in servers:
        server.stop(signal.SIGKILL)
