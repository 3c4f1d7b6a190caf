"""Shared fixtures: local servers, and the `.env` file that playbooks/app_env.yml writes for them."""

import os
import re
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import pytest
import yaml
from servers import ROOT, Application, Postgres, Redis, find_free_port, wait_for

PASSWORD, DATABASE_PASSWORD = "$ecret-`of\\the-cache", "it's a $ecret: of the database"
ADDRESSES = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]


@pytest.fixture(scope="session")
def directory():
    path = Path(tempfile.mkdtemp(prefix="chat-"))
    path.chmod(0o755)
    yield path
    shutil.rmtree(path)


@pytest.fixture(scope="session")
def ports():
    return {"redis": find_free_port(ADDRESSES), "sentinel": find_free_port(ADDRESSES), "postgres": find_free_port()}


@pytest.fixture(scope="session")
def env(directory, ports):
    """Return the generated `.env`. Validation rejects loopback addresses, so they are substituted afterwards."""
    hosts = {f"cache{n}": {"ansible_host": f"192.0.2.{n}", "redis_address": f"192.0.2.{n}"} for n in (1, 2, 3)}
    cache = {"redis_deployment": "cache", "redis_mode": "sentinel", "redis_password": PASSWORD}
    cache |= {"redis_port": ports["redis"], "redis_sentinel_port": ports["sentinel"]}
    cache |= yaml.safe_load((ROOT / "inventories/lab/group_vars/cache/cache.yml").read_text(encoding="utf-8"))
    citus = {
        "citus_database": "chat",
        "citus_user": "chat_app",
        "citus_password": DATABASE_PASSWORD,
        "citus_port": ports["postgres"],
        "citus_client_networks": ["192.0.2.0/24"],
    }
    app = {"app_env_path": f"{directory}/srv/.env", "app_env": {"SESSION_KEY": "sixteen letters."}}
    app |= {
        "app_env_database_sslmode": "require",
        "app_env_migration_owner": "",
        "app_env_owner": directory.owner(),
        "app_env_group": directory.group(),
    }
    groups = {
        "redis": {"children": {"cache": {"hosts": hosts, "vars": cache}}},
        "citus": {
            "vars": citus,
            "children": {
                "citus_coordinator": {"hosts": {"db1": {"ansible_host": "192.0.2.1", "citus_address": "192.0.2.1"}}}
            },
        },
        "app": {"hosts": {"app1": app}},
    }
    (directory / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": groups}}), encoding="utf-8")
    python = ROOT / ".venv/bin/python"
    command = [python.with_name("ansible-playbook"), "-i", directory / "hosts.yml", "-c", "local"]
    command += ["-e", f"ansible_python_interpreter={python} ansible_become=false", ROOT / "playbooks/app_env.yml"]
    done = subprocess.run(command, cwd=ROOT, env={**os.environ, "ANSIBLE_NOCOLOR": "1"}, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return (directory / "srv/.env").read_text(encoding="utf-8").replace("192.0.2.", "127.0.0.")


@pytest.fixture(scope="session")
def database(directory, ports, env):
    [data_password] = re.findall(r"//cistern-data:(\w+)@", env)
    server = Postgres(directory / "postgres", ports["postgres"], DATABASE_PASSWORD, data_password)
    yield server
    server.stop(signal.SIGQUIT)


def has_discovered_all(state):
    return state["num-other-sentinels"] == state["num-slaves"] == 2


class Caches:
    """A primary with two replicas, and their Sentinels."""

    def __init__(self, directory, ports):
        first, port = ADDRESSES[0], ports["redis"]
        self.servers = {
            address: Redis(directory / f"redis-{address}", address, port, PASSWORD, address != first and first)
            for address in ADDRESSES
        }
        self.sentinels = [
            Redis(directory / f"sentinel-{address}", address, ports["sentinel"], PASSWORD, monitors=(first, port))
            for address in ADDRESSES
        ]

    def start(self):
        for server in self.servers.values():
            server.start()
        # Sentinel discovers replicas every ten seconds. Attach them before its first poll.
        first = self.servers[ADDRESSES[0]].client
        wait_for(lambda: first.info("replication")["connected_slaves"] == 2, "the replicas")
        for sentinel in self.sentinels:
            sentinel.start()
        for sentinel in self.sentinels:
            wait_for(lambda at=sentinel.client: has_discovered_all(at.sentinel_master("cache")), "the Sentinels")

    def is_healthy(self):
        """Return whether the Sentinels agree on a primary that has both replicas. Earlier tests may cause failovers."""
        seen = [sentinel.client.sentinel_master("cache") for sentinel in self.sentinels]
        agreed = len({each["ip"] for each in seen}) == 1 and all(each["flags"] == "master" for each in seen)
        state = self.primary().client.info("replication")
        return agreed and state["role"] == "master" and state["connected_slaves"] == 2

    def primary(self):
        """Return the primary according to the first Sentinel."""
        return self.servers[self.sentinels[0].client.sentinel_get_master_addr_by_name("cache")[0].decode()]


@pytest.fixture(scope="session")
def caches(directory, ports):
    deployment = Caches(directory, ports)
    deployment.start()
    yield deployment
    for program in [*deployment.sentinels, *deployment.servers.values()]:
        program.stop(signal.SIGKILL)


@pytest.fixture(scope="session")
def url(request):
    """Return CHAT_URL if it is set, or else the URL of a locally started application."""
    yield os.environ.get("CHAT_URL") or request.getfixturevalue("started")


@pytest.fixture(scope="session")
def started(directory, env, database, caches):
    program = Application(directory / "application", env).start()
    yield program.url
    program.stop()
    print(program.log())
