"""The Citus model with high availability: Patroni's files, and the order of changes."""

import local_role
import yaml
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni.observe import STANDBY_LIMITS
from ansible_collections.cistern.core.plugins.plugin_utils.citus.node import PREFIXES
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus import SPECS

GROUPS = {"c1": 0, "c2": 0, "w1": 1, "w2": 1}
ETCD = {"e1": {}, "e2": {"ansible_host": "2001:db8::2"}, "e3": {"etcd_client_port": 3379}}
# Both groups have failed over to their second member.
PRIMARIES = ("c2", "w2")


def resolve(host, configured=None, absent=(), unmanaged=(), **play):
    nodes = [
        {"host": name, "address": f"{name}.net", "port": 5432, "group": group, "is_coordinator": group == 0}
        | {"state": "absent" if name in absent else "present"}
        for name, group in GROUPS.items()
    ]
    check = {"nodes": nodes, "roles": ["chat_app", "chat_app_b"], "names": [], "claims": {}, "ha": True}
    registers = {
        name: {
            "__citus_check": check,
            "__citus_validated": {"lost": [], "verifier": "c1"},
            "__citus_observed": {"node": describe_node(name in PRIMARIES, name not in unmanaged)},
            "__citus_configured": (configured or {}).get(name, {}),
        }
        for name in GROUPS
    }
    usual = {"citus_ha": True, "citus_password": "application password", "citus_ca_dir": "/nonexistent"}
    hosts = {name: {"citus_address": f"{name}.net"} for name in GROUPS} | ETCD
    groups = {"citus": [*GROUPS], "citus_etcd": [*ETCD]}
    return local_role.resolve_host_variables("citus", host, hosts, groups, registers, **{**usual, **play})


def describe_node(is_primary, is_managed):
    member = {"role": "primary" if is_primary else "standby", "is_managed": is_managed, "has_databases": True}
    return {
        "member": {**member, "has_standby_signal": not is_primary},
        "differs": False,
        "tls": {"why": "", "trusts": True},
        "facts": {"packages": {}, "files": {}},
        "database": {"exists": False, "owner": None, "role": None, "extensions": {}},
    }


def render(host, suffix, **play):
    variables = resolve(host, **play)
    [file] = [file for file in SPECS["server"](variables)["files"] if file["path"].endswith(suffix)]
    public = {name: variables[name] for name in variables if name.startswith(PREFIXES)}
    return local_role.render_file("citus", {**public, "inventory_hostname": host}, file)["content"]


def test_patroni_configuration_uses_mtls_and_synchronous_replication():
    config = yaml.safe_load(render("w1", ".yml", citus_config={"max_connections": 500, "work_mem": "8MB"}))
    assert (config["scope"], config["name"], config["citus"]) == ("chat", "w1", {"group": 1, "database": "chat"})
    assert config["postgresql"]["listen"] == config["postgresql"]["connect_address"] == "w1.net:5432"
    assert (config["restapi"]["verify_client"], config["etcd3"]["protocol"]) == ("required", "https")
    assert {each["sslmode"] for each in config["postgresql"]["authentication"].values()} == {"verify-full"}
    settings = config["bootstrap"]["dcs"]
    assert settings["synchronous_mode"] is settings["failsafe_mode"] is True
    parameters = settings["postgresql"]["parameters"]
    assert parameters["max_connections"] == "500" and "work_mem" not in parameters
    assert {*STANDBY_LIMITS} <= {*parameters}


def test_patroni_connects_to_the_etcd_group_or_to_the_given_endpoints():
    assert yaml.safe_load(render("w1", ".yml"))["etcd3"]["hosts"] == ["e1:2379", "[2001:db8::2]:2379", "e3:3379"]
    assert yaml.safe_load(render("w1", ".yml", citus_etcd_endpoints=["x:1"]))["etcd3"]["hosts"] == ["x:1"]


def test_patroni_cannot_create_an_empty_cluster():
    bootstrap = yaml.safe_load(render("c1", ".yml"))["bootstrap"]
    assert bootstrap[bootstrap["method"]] == {"command": "/bin/false"}


def test_pg_hba_allows_replication_connections_from_every_citus_node():
    rules = [line.split() for line in render("w1", "pg_hba.conf").splitlines() if "replication,postgres" in line]
    assert [rule[3:5] for rule in rules] == [[f"{name}.net", "cert"] for name in GROUPS]


def test_needrestart_does_not_restart_patroni():
    assert "patroni" in render("w1", "cistern-citus-citus.conf")


def test_database_setup_tasks_run_only_on_the_current_primaries():
    assert tuple(host for host in GROUPS if SPECS["changes"](resolve(host))["needs_database"]) == PRIMARIES
    assert [host for host in GROUPS if SPECS["node"](resolve(host))["is_coordinator"]] == ["c2"]


def test_health_check_runs_on_the_new_primary_coordinator_after_a_switchover():
    assert SPECS["verifier"](resolve("w1")) == "c2"


def test_standbys_restart_first_and_the_coordinator_last():
    configured = {host: {"pending": ["restart"]} for host in GROUPS}
    assert SPECS["changes"](resolve("c1", configured))["restarts"] == ["c1", "w1", "w2", "c2"]
    assert SPECS["restart_targets"](resolve("c1", cistern_target="c2, w1")) == ["w1", "c2"]


def test_primary_restarts_before_its_standbys_if_a_limit_such_as_max_connections_is_lowered():
    configured = {"w2": {"pending": ["restart"], "lowers_limits": True}}
    assert SPECS["changes"](resolve("c1", configured))["restarts"] == ["w2", "w1"]


def test_worker_group_being_removed_is_drained_before_patroni_stops_and_unregistered_afterwards():
    variables = resolve("c2", absent=("w1", "w2"))
    [drained], [removed] = (SPECS[part](variables)["nodes"] for part in ("topology", "final_topology"))
    assert (drained["state"], drained["shards"], removed["state"]) == ("present", False, "absent")


def test_shards_do_not_move_before_a_new_standby_has_started():
    def is_rebalancing(**options):
        variables = resolve("c2", citus_auto_rebalance=True, **{"ansible_check_mode": False, **options})
        return SPECS["topology"](variables)["rebalance"]

    assert is_rebalancing() and not is_rebalancing(unmanaged=("w1",))
    assert is_rebalancing(unmanaged=("w1",), ansible_check_mode=True)


def test_removing_a_standby_does_not_move_shards_off_its_worker_group():
    [worker] = SPECS["final_topology"](resolve("c2", absent=("w1",)))["nodes"]
    assert (worker["host"], worker["group"], worker["state"]) == ("w2", 1, "present")
