"""Adopt servers that were configured by hand, and apply the resulting inventory with the collection's modules."""

import base64
import hashlib
import json
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from unittest import mock

import pytest
import redis
import tally_module
import workload
from adopted_inventory import read_host_variables
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.adoption.state import HostInspection
from ansible_collections.cistern.core.plugins.plugin_utils.redis import adoption, adoption_files
from local_deployment import Deployment, ManagedInstance, ManagedSentinel
from local_host import ModuleFailed
from local_redis import PASSWORD, start_cluster, start_cluster_node, start_replica, start_sentinels, start_server
from local_services import find_program
from messages import Message, extract_codes, raises
from redis_specs import build_inventory
from sentinel_health import is_healthy, read_monitors
from waiting import wait_for

USER_PASSWORD = "password-of-the-orders-user"
# The role always sets these directives, and its rolling restart changes the primary. See docs/integration/adopt.md.
ROLE_DIRECTIVES = ("pidfile", "masterauth", "announce-ip", "announce-port", "replicaof", "slaveof")
# The servers' addresses and paths, which validation rejects only because this is a test.
LOOPBACK_ERRORS = {"REDIS_ADDRESS_LOOPBACK", "REDIS_PATH_OUTSIDE_SANDBOX"}


def adopt(servers, password="", **variables):
    """Inspect the servers' hosts and return an adoption.Adopted."""
    hosts, given = {}, {}
    for server in servers:
        result = server.host.run("redis_inspect", {"directory": "/etc/redis/", "password": password})
        state = json.loads(base64.b64decode(result["state"]))
        hosts[server.name] = records.load(HostInspection, state)
        given[server.name] = {"ansible_host": server.address, **variables}
    # A simulated host has its directories below a temporary one.
    with mock.patch.object(adoption, "USUAL_PATH", re.compile(f".*{adoption.USUAL_PATH.pattern}")):
        return adoption.describe_deployment("cache", hosts, given)


def validate(adopted):
    return adoption.validate_variables(adopted, build_inventory(dict.fromkeys(adopted.hosts)).source)


def manage(network, adopted, servers, sentinels=()):
    """Return a Deployment of the running servers whose only variables are those in the generated files."""
    assert {*extract_codes(validate(adopted))} <= LOOPBACK_ERRORS
    variables = read_host_variables(adoption_files.format_files(adopted, encrypt=str))
    deployment = Deployment(network, 0)
    deployment.variables = {"redis_mode": variables[servers[0].name]["redis_mode"]}
    for running, kind, managed in (
        (servers, ManagedInstance, deployment.instances),
        (sentinels, ManagedSentinel, deployment.sentinels),
    ):
        for server in running:
            del server.host.services[server.unit]
            managed.append(kind(deployment, server.host, variables[server.name]))
            server.service.hook = managed[-1].service.hook
            server.host.services[server.unit] = managed[-1].service = server.service
    return deployment


def read_settings(server):
    settings = server.client().config_get("*")
    return {name: value for name, value in settings.items() if not name.endswith(ROLE_DIRECTIVES)}


def read_users(server):
    """Return each user's rules as a set, because their order differs between processes."""
    return {line.split()[1]: {*line.split()} - {"sanitize-payload"} for line in server.client().acl_list()}


def read_files(host):
    return {path: path.read_bytes() for path in host.path("/etc").rglob("*") if path.is_file()}


@pytest.mark.parametrize("arguments", [None, "", " state"], ids=["not loaded", "loaded", "loaded with arguments"])
def test_first_run_keeps_the_packaged_modules_as_they_are(network, arguments):
    server = start_server(network)
    path = tally_module.install(server.host)
    if arguments is not None:
        server.config_file.write_text(f"loadmodule {path}{arguments}\n{server.config_file.read_text()}")
        server.service.restart()
        server.call("TALLY.SET", "visits", 7)
    modules, expected = server.client().module_list(), workload.write(server)
    adopted = adopt([server])
    assert ("loadmodule" in adopted.hosts[server.name]["redis_host_config"]) == bool(arguments)
    [instance] = manage(network, adopted, [server]).converge().instances
    instance.configure("restart", force_restart=True)
    assert server.client().module_list() == modules
    workload.assert_content(server, expected)


def test_adopts_a_server_with_an_aof_and_a_relative_log_file(network):
    server = start_server(network)
    server.config_file.write_text(f"{server.config_file.read_text()}\nlogfile redis.log\nappendonly yes\n")
    server.service.restart()
    expected, adopted = workload.write(server), adopt([server])
    assert Message("ADOPT_NOT_EXPRESSED", "redis.log") in adopted.notes
    assert adopted.hosts[server.name]["redis_host_config"]["maxmemory-policy"] == "noeviction"
    manage(network, adopted, [server]).converge().configure("restart")
    assert server.client().config_get("logfile")["logfile"].endswith("/var/log/redis/redis-server.log")
    workload.assert_content(server, expected)


def test_first_run_keeps_a_module_of_another_package_with_its_directives_and_acl_rules(network):
    server = start_server(network)
    path = tally_module.install(server.host, package="redis-tally")
    server.config_file.write_text(f"loadmodule {path}\n{server.config_file.read_text()}")
    server.service.restart()
    [directive] = server.client().config_get("tally*limit")
    server.call("CONFIG", "SET", directive, 5)
    server.call("ACL", "SETUSER", "reader", "on", f">{USER_PASSWORD}", "~*", "+tally.get")
    server.call("CONFIG", "REWRITE")
    server.call("TALLY.SET", "visits", 7)
    [instance] = manage(network, adopt([server]), [server]).converge().instances
    instance.configure("restart", force_restart=True)
    assert server.client().config_get(directive) == {directive: "5"}
    assert server.client(username="reader", password=USER_PASSWORD).execute_command("TALLY.GET", "visits") == 7


def test_first_run_keeps_settings_users_and_keys_of_a_standalone_server(network):
    digest = hashlib.sha256(b"unknown").hexdigest()
    server = start_server(
        network,
        {
            "save": "900 1 300 10",
            "maxmemory": "100mb",
            "appendonly": "yes",
            "appendfsync": "no",
            "databases": 4,
            "notify-keyspace-events": "Ex",
            "client-output-buffer-limit": "pubsub 1mb 1mb 5",
            "hash-max-ziplist-entries": 99,
            "key-load-delay": 1,
            "rename-command": 'FLUSHALL ""',
            "user orders": f"on >{USER_PASSWORD} ~orders:* &events +@read +set",
            "user legacy": f"on #{digest} ~* +get",
        },
    )
    included = server.config_file.with_name("tuning.conf")
    included.write_text("hz 25\n")
    server.config_file.write_text(f"include {included}\n{server.config_file.read_text()}")
    server.service.restart()
    server.call("CONFIG SET", "slowlog-max-len", 7)
    server.call("SET", "orders:1", "kept")
    before, files = (read_settings(server), read_users(server)), read_files(server.host)

    adopted = adopt([server])
    assert (read_settings(server), read_users(server)) == before and read_files(server.host) == files
    assert server.call("ACL LOG") == []
    assert adopted.notes == [Message("ADOPT_USER_UNMANAGED", "legacy"), Message("ADOPT_NOT_EXPRESSED", included)]
    assert [user["name"] for user in adopted.hosts[server.name]["redis_users"]] == ["orders"]

    deployment = manage(network, adopted, [server])
    assert "UNIT_RESTART" in extract_codes(deployment.configure("restart", check=True)[0]["steps"])
    pid = server.service.pid
    deployment.converge().configure("restart")
    assert server.service.pid != pid
    assert (read_settings(server), read_users(server)) == before
    assert server.call("GET", "orders:1") == "kept" and server.get_config("key-load-delay") == "1"
    assert "flushall" in server.config_file.read_text().lower()
    assert not deployment.configure()[0]["changed"]


@pytest.mark.parametrize("password", [PASSWORD, None], ids=["auth", "anonymous"])
def test_first_run_keeps_settings_keys_and_the_monitor_of_a_sentinel_deployment(network, password):
    directives = {"save": "900 1", "maxmemory-policy": "volatile-ttl"}
    primary = start_server(network, directives)
    replicas = [start_replica(network, primary, directives | {"replica-priority": number}) for number in (10, 20)]
    servers = [*replicas, primary]
    settings = {"down-after-milliseconds": 20000, "parallel-syncs": 2}
    sentinels = start_sentinels([each.host for each in servers], primary, "Legacy.Main", settings, password)
    wait_for(lambda: all(is_healthy(each.client(), "Legacy.Main") for each in sentinels), 60)
    primary.call("SET", "key", "kept")

    def read_state():
        options = ("quorum", "down-after-milliseconds", "failover-timeout", "parallel-syncs")
        monitors = [read_monitors(each.client()) for each in sentinels]
        values = [{name: [each[key] for key in options] for name, each in found.items()} for found in monitors]
        return [read_settings(server) for server in servers], values

    before = read_state()
    with raises(Refused, "ADOPT_MEMBER_MISSING", replicas[0].address):
        adopt(servers[1:])
    adopted = adopt(servers)
    assert adopted.notes == [] and adopted.sentinels == [each.name for each in servers]

    deployment = manage(network, adopted, servers, sentinels)
    deployment.validate()
    with mock.patch("signal.signal"):  # The switchover would replace pytest's signal handlers.
        for phase in ("change", "join", "restart", "verify"):
            deployment.configure(phase)
    for phase in ("change", "rotate", "restart", "finish", "verify"):
        for sentinel in deployment.sentinels:
            sentinel.configure(phase)
    assert read_state() == before
    assert [server.call("GET", "key") for server in servers] == ["kept"] * 3
    assert [each.configure(check=True)["steps"] for each in deployment.instances + deployment.sentinels] == [[]] * 6
    for sentinel in sentinels:
        with pytest.raises(redis.exceptions.NoPermissionError):
            sentinel.call("SENTINEL", "REMOVE", "Legacy.Main")


def test_first_run_keeps_the_nodes_and_slots_of_a_cluster_created_with_redis_cli(network):
    nodes = [start_cluster_node(network, {"save": "900 1", "cluster-node-timeout": 15000}) for _ in range(6)]
    command = [find_program("redis-cli"), "--cluster", "create", *(f"{node.address}:{node.port}" for node in nodes)]
    environment = {**os.environ, "REDISCLI_AUTH": PASSWORD}
    subprocess.run([*command, "--cluster-replicas", "1", "--cluster-yes"], env=environment, check=True, timeout=120)
    wait_for(lambda: all(node.call("CLUSTER", "NODES").count("slave") == 3 for node in nodes), 60)
    wait_for(lambda: nodes[0].call("SET", "b", "kept"), 60)  # Slot 3300.

    def read_state():
        return [(node.call("CLUSTER", "MYID"), node.is_primary(), read_settings(node)) for node in nodes]

    before = read_state()
    with raises(Refused, "ADOPT_MEMBER_MISSING", nodes[-1].address):
        adopt(nodes[:-1])
    deployment = manage(network, adopt(nodes), nodes)
    deployment.validate()
    deployment.configure()
    assert not deployment.configure_cluster()["changed"]
    deployment.instances[-1].configure("restart")
    assert read_state() == before and nodes[0].call("GET", "b") == "kept"


def test_refuses_cluster_whose_nodes_would_lose_their_identity(network):
    nodes = start_cluster(network, directives={"cluster-config-file": "nodes-6379.conf"})
    with raises(Refused, "ADOPT_CLUSTER_FILE_UNSUPPORTED", "nodes-6379.conf"):
        adopt(nodes)


def test_refuses_user_that_exists_only_in_memory_unless_its_password_is_given(network):
    server = start_server(network)
    server.call("ACL", "SETUSER", "orders", "on", f">{USER_PASSWORD}", "~*", "+get")
    with raises(Refused, "ADOPT_STATE_UNSAVED", "orders"):
        adopt([server])
    adopted = adopt([server], redis_users=[{"name": "orders", "password": USER_PASSWORD}])
    assert adopted.hosts[server.name]["redis_users"][0]["password"] == USER_PASSWORD
    server.call("CONFIG REWRITE")
    assert adopt([server]).notes == [Message("ADOPT_USER_UNMANAGED", "orders")]


def test_adopts_a_saved_user_whose_name_contains_unicode_whitespace(network):
    server = start_server(network)
    server.call("ACL", "SETUSER", "a\u2029b", "off")
    server.call("CONFIG REWRITE")
    assert adopt([server]).notes == [Message("ADOPT_USER_UNMANAGED")]


def test_needs_the_password_if_the_acl_file_has_only_its_hash(network):
    path = network.directory / "users.acl"
    path.write_text(f"user default on #{hashlib.sha256(PASSWORD.encode()).hexdigest()} ~* &* +@all\n")
    server = start_server(network, {"requirepass": None, "aclfile": path})
    with raises(ModuleFailed, "ADOPT_LOGIN_FAILED", "redis_password"):
        adopt([server])
    variables = adopt([server], PASSWORD).hosts[server.name]
    assert (variables["redis_password"], variables["redis_host_config"]["aclfile"]) == (PASSWORD, str(path))


def test_inventory_of_a_server_without_password_fails_validation(network):
    adopted = adopt([start_server(network, {"requirepass": None})])
    assert adopted.notes == [Message("ADOPT_PASSWORD_REQUIRED", "redis_password")]
    assert Message("VAR_PASSWORD_TOO_SHORT", "redis_password") in validate(adopted)


@pytest.mark.parametrize(("enabled", "code"), [(True, "ADOPT_SERVER_STOPPED"), (False, "ADOPT_SERVICE_UNSUPPORTED")])
def test_refuses_host_without_a_running_packaged_unit(network, enabled, code):
    server = start_server(network)
    server.service.stop()
    server.service.enabled = enabled
    with raises(ModuleFailed, code, server.unit):
        adopt([server])


def test_refuses_server_with_only_a_unix_socket(network):
    server = start_server(network)
    server.config_file.write_text(f"{server.config_file.read_text()}port 0\n")
    with raises(ModuleFailed, "ADOPT_NO_TCP_PORT", server.unit):
        adopt([server])


def test_refuses_server_without_the_config_command(network):
    with raises(ModuleFailed, "REDIS_COMMAND_UNAVAILABLE", "CONFIG"):
        adopt([start_server(network, {"rename-command": 'CONFIG ""'})])


@pytest.mark.root
def test_refuses_data_directory_that_the_service_user_does_not_own(network):
    server = start_server(network, {"enable-protected-configs": "yes"})
    directory = server.host.make_directory("/etc/cron.d")
    server.call("CONFIG SET", "dir", str(directory))
    assert Message("ADOPT_PATH_CUSTOM", directory) in adopt([server]).notes
    shutil.chown(directory, "nobody")
    with raises(Refused, "ADOPT_PATH_NOT_OWNED", directory):
        adopt([server])


@pytest.mark.root
@pytest.mark.parametrize(("directive", "line"), [("include", "requirepass {}"), ("aclfile", "user default on >{}")])
def test_reads_only_files_that_the_service_user_can_read(network, monkeypatch, directive, line):
    """The server accepts the password in the file, so a login shows that the file was read."""
    server = start_server(network)
    monkeypatch.setitem(server.host.overrides, "module_utils.redis.flavors.USER", "nobody")
    with tempfile.TemporaryDirectory() as directory:
        config, secret = Path(directory, "redis.conf"), Path(directory, "secret")
        secret.write_text(line.format(PASSWORD))
        config.write_text(f"bind {server.address}\nport {server.port}\n{directive} {secret}\n")
        for path, mode in ((config.parent, 0o755), (config, 0o644), (secret, 0o644)):
            path.chmod(mode)
        # After the login, the module finds that the server has another configuration file.
        with raises(ModuleFailed, "ADOPT_SERVICE_UNSUPPORTED", config):
            server.host.run("redis_inspect", {"directory": directory})
        secret.chmod(0o640)
        with raises(
            ModuleFailed, *(["ADOPT_LOGIN_FAILED"] if directive == "include" else ["ADOPT_FILE_UNREADABLE", secret])
        ):
            server.host.run("redis_inspect", {"directory": directory})
