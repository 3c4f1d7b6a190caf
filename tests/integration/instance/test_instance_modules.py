"""Redis modules: those in the server's package, and those in redis_config."""

import hashlib

import local_services
import pytest
import redis
import tally_module
from ansible_collections.cistern.core.plugins.module_utils.redis import data_files
from ansible_collections.cistern.core.plugins.module_utils.redis.configuration import read_settings
from local_deployment import Deployment, ManagedInstance
from local_host import ModuleFailed
from messages import Message, raises


def list_modules(server):
    return [module["name"] for module in server.client().module_list() if module["path"].startswith("/")]


def converge(instance):
    return [step for phase in ("change", "restart") for step in instance.configure(phase)["steps"]]


@pytest.fixture
def packaged(network):
    """A running instance whose package has a module, with one key of that module."""
    [instance] = Deployment(network).instances
    tally_module.install(instance.host)
    instance.configure()
    instance.call("TALLY.SET", "visits", 7)
    return instance


def test_packaged_modules_stay_loaded_across_runs_and_rewrites(packaged):
    assert converge(packaged) == []
    packaged.call("CONFIG", "REWRITE")
    assert converge(packaged) == []
    packaged.configure("restart", force_restart=True)
    assert packaged.call("TALLY.GET", "visits") == 7


def test_cluster_node_converges_although_a_module_has_other_commands_outside_a_cluster(network):
    instance = Deployment(network, 3, redis_mode="cluster").instances[0]
    tally_module.install(instance.host)
    instance.configure()
    assert list_modules(instance) == ["tally"] and converge(instance) == []


def test_keys_of_a_snapshot_are_estimated_behind_the_state_of_a_module(instance):
    instance.variables["redis_config"] = {"loadmodule": [f"{tally_module.install(instance.host)} state"]}
    converge(instance)
    instance.client().mset({f"key:{number}": number for number in range(700)})
    instance.call("SAVE")
    found = data_files.inspect_rdb_and_aof_files({"dir": str(instance.data_directory)})
    assert (found.exact, found.keys) == (False, 700)


def test_modules_that_an_upgrade_adds_are_loaded(instance):
    path = tally_module.install(instance.host)
    assert str(path) in instance.configure(check=True)["diff"][0]["after"]
    assert converge(instance)[-1] == Message("UNIT_RESTART", "loadmodule")
    assert list_modules(instance) == ["tally"]


def test_modules_of_other_packages_and_of_redis_conf_are_not_loaded(instance):
    original, path = instance.config_file.read_text(), tally_module.install(instance.host, package="redis-tally")
    instance.config_file.write_text(f"{original}loadmodule {path}\n")
    converge(instance)
    assert instance.config_file.read_text() == original and list_modules(instance) == []


def test_own_loadmodule_line_replaces_that_of_the_packaged_file(packaged, network):
    own = tally_module.install(network.add_host())
    packaged.variables["redis_config"] = {"loadmodule": [f"{own} state"]}
    converge(packaged)
    [module] = [each for each in packaged.client().module_list() if each["name"] == "tally"]
    assert (module["path"], module["args"], packaged.call("TALLY.GET", "visits")) == (str(own), ["state"], 7)


def test_second_copy_of_a_packaged_module_is_refused_with_a_remedy_that_works(packaged, network):
    copy = tally_module.install(network.add_host())
    packaged.variables["redis_config"] = {"loadmodule": [str(copy.rename(copy.with_name("libtally.so")))]}
    with raises(ModuleFailed, "REDIS_CONFIG_REJECTED", "redis_packaged_modules"):
        converge(packaged)
    packaged.variables["redis_packaged_modules"] = False
    converge(packaged)
    assert packaged.call("TALLY.GET", "visits") == 7


def test_directives_and_acl_rules_of_packaged_modules_are_applied(packaged):
    [directive] = packaged.client().config_get("tally*limit")
    packaged.variables["redis_config"] = {directive: 5}
    packaged.variables["redis_users"] = [{"name": "reader", "rules": "~* +tally.get", "password": "of-the-reader-0123"}]
    converge(packaged)
    assert packaged.get_config(directive) == "5"
    assert packaged.client(username="reader", password="of-the-reader-0123").execute_command("TALLY.GET", "visits") == 7


@pytest.mark.parametrize("state", ["running", "stopped", "stopped with an invalid file"])
@pytest.mark.smoke
def test_refuses_to_unload_a_module_from_a_server_with_data(packaged, state):
    if state != "running":
        packaged.service.stop()
    if "invalid" in state:
        packaged.config_file.write_text(packaged.config_file.read_text() + "nonsense 1\n")
    before = packaged.config_file.read_text(), packaged.service.pid
    packaged.variables["redis_packaged_modules"] = False
    for check in (True, False):
        with raises(ModuleFailed, "REDIS_MODULE_UNLOADED", "tally", "cistern_confirm=cache"):
            packaged.configure(check=check)
    assert (packaged.config_file.read_text(), packaged.service.pid) == before


def test_restart_refuses_to_drop_a_module_that_was_loaded_at_runtime(network):
    [instance] = Deployment(network, redis_config={"enable-module-command": "yes"}).converge().instances
    instance.call("MODULE", "LOAD", str(tally_module.install(instance.host, package="redis-tally")))
    instance.call("TALLY.SET", "visits", 7)
    with raises(ModuleFailed, "REDIS_MODULE_UNLOADED", "tally"):
        instance.configure("restart", force_restart=True)


@pytest.mark.parametrize("appendonly", [False, True])
def test_confirmed_unload_rolls_back_until_the_keys_of_the_module_are_deleted(packaged, appendonly):
    packaged.variables["redis_config"] = {"appendonly": appendonly}
    converge(packaged)
    packaged.call("SET", "plain", 1)
    packaged.variables |= {"redis_packaged_modules": False, "cistern_confirm": ["cache"]}
    assert Message("REDIS_DATA_KEPT", "--loadmodule") in packaged.configure()["steps"]
    with raises(ModuleFailed, "REDIS_CONFIG_ROLLED_BACK"):
        packaged.configure("restart")
    assert packaged.call("TALLY.GET", "visits") == 7
    packaged.call("DEL", "visits")
    converge(packaged)
    assert (list_modules(packaged), packaged.call("GET", "plain")) == ([], "1")


def test_unloading_from_an_empty_server_needs_no_confirmation(packaged):
    packaged.call("DEL", "visits")
    packaged.variables["redis_packaged_modules"] = False
    converge(packaged)
    assert list_modules(packaged) == []


def test_rollback_removes_a_new_module_with_its_directives(instance, packaged):
    [directive] = packaged.client().config_get("tally*limit")
    tally_module.install(instance.host)
    instance.variables["redis_config"] = {directive: 5, "unixsocket": "/var/lib/redis/."}
    with raises(ModuleFailed, "REDIS_CONFIG_ROLLED_BACK"):
        converge(instance)
    assert list_modules(instance) == []


def test_keys_of_packaged_modules_are_counted_in_data_files(packaged):
    packaged.service.stop()
    with packaged.host.activated():
        found = data_files.inspect_rdb_and_aof_files({"dir": str(packaged.data_directory)}, count_keys=True)
    assert (found.exact, found.keys) == (True, 1)


def test_start_guard_names_the_packaged_modules_in_its_recovery_command(packaged):
    packaged.service.stop()
    with packaged.host.activated():
        message = data_files.make_safety_copy(read_settings(packaged.config_file))
    assert message == Message("REDIS_DATA_KEPT", f"--loadmodule {packaged.host.path(tally_module.PACKAGED)}")


def test_directive_that_a_module_has_only_in_a_cluster_is_applied_and_reset(network) -> None:
    instance = Deployment(network, redis_mode="cluster").instances[0]
    tally_module.install(instance.host)
    instance.configure()
    [directive] = instance.client().config_get("tally*threads")
    for config, expected in (({directive: 4}, "4"), ({}, "1")):
        instance.variables["redis_config"] = config
        assert directive in str(instance.configure()["pending"])
        # The role's restart would wait for a cluster.
        instance.service.stop()
        instance.configure()
        assert instance.get_config(directive) == expected and converge(instance) == []
    for config in ({directive: 10}, {directive + "s": 1}):
        instance.variables["redis_config"] = config
        with raises(ModuleFailed, "REDIS_CONFIG_REJECTED"):
            instance.configure()


# -- The default rules of an application's user

APPLICATION = {"name": "app", "password": "of-the-application-0123"}


def call_as_application(instance: ManagedInstance, *words: object) -> object:
    return instance.client(username="app", password=instance.variables["redis_users"][0]["password"]).execute_command(
        *words
    )


@pytest.fixture(params=["redis.conf", "aclfile"])
def with_application(request: pytest.FixtureRequest, instance: ManagedInstance) -> ManagedInstance:
    """A running instance without modules that has an application's user, in one of the two places."""
    instance.variables |= {"redis_users": [APPLICATION], "redis_config": {}}
    if request.param == "aclfile":
        path, digest = instance.host.path("/etc/redis/users.acl"), hashlib.sha256(instance.password.encode())
        path.write_text(f"user default on #{digest.hexdigest()} ~* &* +@all\n")
        instance.variables["redis_config"] = {"aclfile": str(path)}
    converge(instance)
    return instance


def test_application_gets_the_commands_of_a_module_while_it_is_loaded(with_application: ManagedInstance) -> None:
    instance = with_application
    tally_module.install(instance.host)
    # The running server lacks the module, and must still accept the new password.
    instance.variables["redis_users"] = [{**APPLICATION, "password": "another-of-the-application"}]
    assert instance.configure()["pending"] and not instance.configure()["changed"]
    assert call_as_application(instance, "PING")
    instance.configure("restart")
    assert call_as_application(instance, "FT.CREATE") is None and converge(instance) == []
    with pytest.raises(redis.exceptions.NoPermissionError):
        call_as_application(instance, "SEARCH.CLUSTERSET")

    instance.variables["redis_packaged_modules"] = False
    converge(instance)
    assert list_modules(instance) == [] and call_as_application(instance, "PING") and converge(instance) == []


def test_rollback_of_a_new_module_revokes_its_commands(with_application: ManagedInstance) -> None:
    instance = with_application
    tally_module.install(instance.host)
    instance.variables["redis_config"] |= {"unixsocket": "/var/lib/redis/."}
    with raises(ModuleFailed, "REDIS_CONFIG_ROLLED_BACK"):
        converge(instance)
    assert list_modules(instance) == [] and call_as_application(instance, "PING")


def test_user_with_its_own_rules_gets_no_further_commands(packaged: ManagedInstance) -> None:
    packaged.variables["redis_users"] = [{**APPLICATION, "rules": "~* +get +select +client +hello"}]
    converge(packaged)
    with pytest.raises(redis.exceptions.NoPermissionError):
        call_as_application(packaged, "FT.CREATE")


@pytest.mark.newest_server
def test_application_can_use_vector_sets(network, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(local_services, "NEWEST", "redis")
    [instance] = Deployment(network).instances
    instance.variables["redis_users"] = [APPLICATION]
    instance.configure()
    assert call_as_application(instance, "VADD", "points", "VALUES", 2, 1, 0, "east") == 1
    assert call_as_application(instance, "VSIM", "points", "VALUES", 2, 1, 1) == ["east"]
    commands = instance.client().command_list(module="vectorset")
    rules = instance.client().acl_getuser("app")["commands"]
    assert len(commands) >= 13 and {f"+{name.lower()}" for name in commands} <= {*rules}
    assert converge(instance) == []
