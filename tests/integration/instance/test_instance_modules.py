"""Redis modules: those in the server's package, and those in redis_config."""

import pytest
import tally_module
from ansible_collections.cistern.core.plugins.module_utils.redis import data_files
from ansible_collections.cistern.core.plugins.module_utils.redis.configuration import read_settings
from local_deployment import Deployment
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
