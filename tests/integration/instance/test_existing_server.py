"""Only the inventory changes how a server in use behaves."""

import re

import pytest
import workload
import yaml
from ansible_collections.cistern.core.plugins.plugin_utils.common.check import build_failure_result
from ansible_collections.cistern.core.plugins.plugin_utils.redis.check import Check, Request
from local_deployment import Deployment, ManagedInstance, ManagedSentinel
from local_host import ModuleFailed
from local_redis import PASSWORD, start_replica, start_sentinels, start_server
from messages import extract_codes, raises

CODE = "REDIS_DEFAULT_CHANGES_SERVER"
# Cistern owns these.
OWNED = ("pidfile", "logfile", "masterauth", "primaryauth", "supervised")


class _Loader(yaml.SafeLoader):
    pass


_Loader.add_constructor("!unsafe", _Loader.construct_scalar)


def install_by_hand(network, lines=""):
    """Return a deployment whose server runs with its own redis.conf, and that server."""
    deployment = Deployment(network, redis_group_config={})
    [server] = deployment.instances
    server.config_file.write_text(
        f"bind {server.address}\nport {server.port}\nrequirepass {PASSWORD}\ndir {server.data_directory}\n"
        f"supervised auto\nsave 900 1\nsave 300 10\nsave 60 10000\n{lines}"
    )
    server.service.enabled = True
    server.service.start()
    return deployment, server


def read_printed_variables(deployment):
    """Return the variables in each refusal, as an operator would paste them."""
    with raises(ModuleFailed, CODE) as failure:
        deployment.validate()
    printed = build_failure_result([each for each in failure.value.result["errors"] if each.code == CODE])
    blocks = [re.findall("`(.*?)`", text) for texts in printed["validation_errors"].values() for text in texts]
    return [yaml.load("\n".join(lines), _Loader) for lines in blocks]  # noqa: S506 - a SafeLoader


def read_settings(server):
    return {name: value for name, value in server.call("CONFIG GET", "*").items() if name not in OWNED}


@pytest.mark.parametrize(
    ("lines", "is_stopped"),
    [
        pytest.param("", False, marks=pytest.mark.smoke),
        ("", True),
        ("notify-keyspace-events Ex\nmaxmemory 1gb\nmaxmemory-policy volatile-ttl\nappendonly yes\n", False),
        ('databases 64\nunixsocketperm 770\nslave-read-only no\nsyslog-ident "{{ 1 }} #, x"\ntimeout 7\n', False),
    ],
)
def test_printed_variables_keep_all_settings_and_data(network, lines, is_stopped):
    deployment, server = install_by_hand(network, lines)
    expected, settings = workload.write(server), read_settings(server)
    if is_stopped:
        server.service.stop()
    [variables] = read_printed_variables(deployment)
    assert {"maxmemory", "maxmemory-policy", "timeout"} <= variables["redis_host_config"].keys()
    server.variables |= variables
    deployment.converge()
    server.configure("restart")
    assert read_settings(server) == settings
    workload.assert_content(server, expected)


def test_server_without_keys_gets_the_defaults_unless_it_has_clients(network):
    deployment, server = install_by_hand(network)
    with server.client().pubsub() as subscriber:
        subscriber.subscribe("events")
        assert subscriber.get_message(timeout=30)
        assert read_printed_variables(deployment)
        assert server.call("CLIENT KILL", "TYPE", "pubsub") == 1
    deployment.converge()
    assert server.get_config("maxmemory-policy") == "allkeys-lru"


def test_inventory_or_confirmation_changes_a_server_in_use(network):
    deployment, server = install_by_hand(network, 'rename-command FLUSHALL "secret-name"\n')
    workload.write(server)
    server.variables["redis_config"] = {"maxmemory": "128mb", "timeout": None}
    [variables] = read_printed_variables(deployment)
    assert variables["redis_host_config"]["rename-command"] == "(hidden)"
    assert not {"maxmemory", "timeout"} & variables["redis_host_config"].keys()
    server.variables["cistern_confirm"] = deployment.name
    deployment.converge()
    assert server.get_config("maxmemory-policy") == "allkeys-lru"


def test_deleting_the_eviction_policy_does_not_turn_a_store_into_a_cache(network):
    deployment = Deployment(network, redis_config={"maxmemory-policy": "noeviction", "hz": 20}).converge()
    [server] = deployment.instances
    workload.write(server)
    deployment.variables["redis_config"] = {}
    assert read_printed_variables(deployment) == [{"redis_host_config": {"maxmemory-policy": "noeviction"}}]
    deployment.variables["redis_config"] = {"maxmemory-policy": "allkeys-lru"}
    deployment.converge()
    assert (server.get_config("maxmemory-policy"), server.get_config("hz")) == ("allkeys-lru", "10")


@pytest.mark.parametrize("password", [PASSWORD, None], ids=["password", "anonymous"])
def test_defaults_do_not_change_an_existing_sentinel(network, password):
    primary = start_server(network)
    servers = [primary, start_replica(network, primary), start_replica(network, primary)]
    hosts = [each.host for each in servers]
    sentinels = start_sentinels(hosts, primary, settings={"down-after-milliseconds": 20000}, password=password)
    deployment = Deployment(network, 0, redis_mode="sentinel", cistern_confirm="cache")
    for running, kind, managed in (
        (servers, ManagedInstance, deployment.instances),
        (sentinels, ManagedSentinel, deployment.sentinels),
    ):
        for server in running:
            del server.host.services[server.unit]
            managed.append(kind(deployment, server.host, {}))
            server.host.services[server.unit] = managed[-1].service = server.service
    variables = {"redis_sentinel_config": {"down-after-milliseconds": 20000, "failover-timeout": 180000}}
    variables |= {} if password else {"redis_sentinel_anonymous_discovery": True}
    assert read_printed_variables(deployment) == [variables]
    deployment.variables |= variables
    deployment.validate()


@pytest.mark.parametrize("value", [True, "YES", "included"])
def test_aof_requires_an_eviction_policy_and_the_message_keeps_the_running_one(network, value):
    code, deployment = "REDIS_EVICTION_POLICY_MISSING", Deployment(network)
    [server] = deployment.instances
    included = server.config_file.with_name("aof.conf")
    included.write_text("appendonly yes\n")
    config = server.variables["redis_host_config"] = (
        {"include": str(included)} if value == "included" else {"appendonly": value}
    )
    offline = Check(deployment.build_inventory(), Request(offline=True)).find_problems()
    assert (code in extract_codes([*offline])) == (value != "included")
    # Status, the doctor and restores validate without an inspection.
    assert code not in extract_codes([*Check(deployment.build_inventory(), Request()).find_problems()])
    deployment.ignored_codes = ()
    with raises(ModuleFailed, code, "`maxmemory-policy: noeviction`"):
        deployment.validate()

    deployment.configure()  # As the previous release would have.
    server.call("CONFIG SET", "maxmemory-policy", "allkeys-lfu")
    with raises(ModuleFailed, code, "`maxmemory-policy: allkeys-lfu`"):
        deployment.validate()
    deployment.validate("redis_rotate")
    if value == "included":
        included.write_text("appendonly yes\nmaxmemory-policy allkeys-lfu\n")
    else:
        config["maxmemory-policy"] = "allkeys-lfu"
    assert deployment.converge().instances[0].get_config("maxmemory-policy") == "allkeys-lfu"
