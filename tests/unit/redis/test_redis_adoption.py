"""Deriving an inventory from inspected servers, and writing its files."""

import pytest
from adopted_inventory import read_host_variables
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.adoption.state import HostInspection
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel import conf
from ansible_collections.cistern.core.plugins.plugin_utils.redis import adoption, adoption_files, directives, schema
from deep_merge import deep_merge
from messages import Message, raises
from redis_specs import build_inventory

PASSWORD = "sixteen-letters."
KNOWN = schema.load_directives()
DEFAULTS = {name: directives.get_default(name, KNOWN, "7.0") or "" for name in KNOWN}
DEFAULTS = {name: text for name, text in DEFAULTS.items() if directives.is_supported_by_version(name, KNOWN, "7.0")}


def describe_host(number, has_sentinel=True):
    """Return a member of a healthy deployment of three hosts, whose primary is number 1."""
    replicas = ["192.0.2.2 6379", "192.0.2.3 6379"]
    state = {"role": "primary", "upstream": None, "replicas": replicas, "is_link_up": False}
    if number > 1:
        state = {"role": "replica", "upstream": "192.0.2.1 6379", "replicas": [], "is_link_up": True}
    instance = {
        "settings": {**DEFAULTS, "dir": "/var/lib/redis", "logfile": "/var/log/redis/redis-server.log"},
        "defaults": DEFAULTS,
        "packaged_modules": [],
        "lines": {"include": [], "loadmodule": [], "rename-command": [], "cluster-config-file": []},
        "password": PASSWORD,
        "users": {"default": {"rules": ["on", "#hash", "~*", "&*", "+@all"], "is_saved": False, "passwords": []}},
        "state": {**state, "run_id": f"server{number}", "version": "7.0.15"},
        "cluster": None,
        "sentinels": 3 * has_sentinel,
    }
    options = {**conf.DEFAULTS, "name": "main", "runid": "server1", "quorum": "2"}
    peers = [f"192.0.2.{other} 26379" for other in (1, 2, 3) if other != number]
    monitor = {"options": options, "primary": "192.0.2.1 6379", "peers": peers}
    sentinel = {"settings": {}, "options": {}, "monitors": {"main": monitor}, "password": PASSWORD}
    return {
        "instance": instance,
        "sentinel": {**sentinel, "version": "7.0.15", "run_id": f"sentinel{number}"} if has_sentinel else None,
        "is_held": False,
    }


def adopt(has_sentinel=True, name="cache", **changes):
    hosts = {f"old{number}": describe_host(number, has_sentinel) for number in (1, 2, 3)}
    given = {f"old{number}": {"ansible_host": f"192.0.2.{number}"} for number in (1, 2, 3)}
    return adoption.describe_deployment(
        name, records.load(dict[str, HostInspection], deep_merge(hosts, changes)), given
    )


def validate(adopted):
    # The variables of the running play must not matter.
    play = build_inventory(dict.fromkeys(adopted.hosts), redis_port="invalid")
    return adoption.validate_variables(adopted, play.source)


def change_monitor(**options):
    return {"sentinel": {"monitors": {"main": {"options": options}}}}


@pytest.mark.parametrize(("has_sentinel", "mode"), [(True, "sentinel"), (False, "replication")])
def test_inventory_of_a_healthy_deployment_is_valid_and_overrides_every_default_of_the_role(has_sentinel, mode):
    adopted = adopt(has_sentinel)
    assert (adopted.notes, validate(adopted)) == ([], [])
    variables = adopted.hosts["old2"]
    assert (variables["redis_mode"], variables["redis_initial_primary"]) == (mode, "old1")
    assert set(variables["redis_host_config"]) == set(schema.get_baseline(mode))
    assert variables["redis_host_config"]["maxmemory"] == 0


def test_sentinel_without_bind_gets_wildcards_that_it_keeps_in_its_file():
    assert adopt().hosts["old1"]["redis_sentinel_bind"] == ["0.0.0.0", "-::"]


def test_sentinel_without_password_keeps_anonymous_discovery():
    adopted = adopt(**{name: {"sentinel": {"password": ""}} for name in ("old1", "old2", "old3")})
    assert (adopted.notes, validate(adopted)) == ([], [])
    assert adopted.hosts["old1"]["redis_sentinel_anonymous_discovery"] is True


def test_sentinel_6_0_without_password_does_not_silently_get_that_of_the_servers():
    adopted = adopt(**{name: {"sentinel": {"password": "", "version": "6.0.16"}} for name in ("old1", "old2", "old3")})
    assert Message("VAR_PASSWORD_TOO_SHORT", "redis_sentinel_password") in validate(adopted)


def test_keeps_the_package_hold():
    assert adopt(old1={"is_held": True}).hosts["old1"]["redis_package_hold"]


@pytest.mark.parametrize(
    ("change", "value"),
    [
        ({"instance": {"settings": {"masteruser": "replicator"}}}, "replicator"),
        (
            {"instance": {"settings": {"logfile": "/var/log/a.log"}, "foreign_paths": ["/var/log/a.log"]}},
            "/var/log/a.log",
        ),
        ({"instance": {"users": {"default": {"rules": ["on", "#hash", "~*", "+@all", "-flushall"]}}}}, "default"),
        ({"instance": {"settings": {"logfile": "../redis.log"}}}, "../redis.log"),
        ({"sentinel": {"settings": {"logfile": ["sentinel.log"]}}}, "sentinel.log"),
        (change_monitor(quorum="3"), "quorum"),
        (change_monitor(**{"notification-script": "/opt/page"}), "/opt/page"),
    ],
)
def test_reports_state_that_the_first_run_changes(change, value):
    adopted = adopt(old2=change)
    assert adopted.notes == [Message("ADOPT_NOT_EXPRESSED", "old2", value)]
    assert "masteruser" not in adopted.hosts["old2"]["redis_host_config"]
    assert "redis_log_file" not in adopted.hosts["old2"]


@pytest.mark.parametrize("name", ["dir", "logfile", "aclfile", "unixsocket", "tls-key-file"])
def test_reports_paths_outside_the_directories_of_the_package(name):
    assert adopt(old2={"instance": {"settings": {name: "/srv/a/b"}}}).notes == [
        Message("ADOPT_PATH_CUSTOM", "/srv/a/b")
    ]
    assert adopt(old2={"instance": {"settings": {name: "/var/lib/redis/b"}}}).notes == []


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ({"old3": {"instance": {"state": {"upstream": "192.0.2.2 6379"}}}}, "ADOPT_TOPOLOGY_UNSUPPORTED"),
        ({"old3": {"instance": {"state": {"is_link_up": False}}}}, "ADOPT_TOPOLOGY_UNSUPPORTED"),
        ({"old3": {"instance": {"state": {"role": "primary", "upstream": None}}}}, "ADOPT_TOPOLOGY_UNSUPPORTED"),
        ({"old3": change_monitor(name="other")}, "ADOPT_TOPOLOGY_UNSUPPORTED"),
        ({"old3": {"sentinel": {"monitors": {"main": {"peers": ["192.0.2.9 26379"]}}}}}, "ADOPT_MEMBER_MISSING"),
        ({"has_sentinel": False, "old1": {"instance": {"sentinels": 3}}}, "ADOPT_MEMBER_MISSING"),
        ({"old1": {"instance": {"settings": {"loadmodule": "search"}}}}, "ADOPT_STATE_UNSAVED"),
        ({"old1": {"instance": {"settings": {"aclfile": "/a"}, "foreign_paths": ["/a"]}}}, "ADOPT_PATH_NOT_OWNED"),
    ],
)
def test_refuses_incomplete_or_unsupported_deployment(changes, code):
    with raises(Refused, code):
        adopt(**changes)


@pytest.mark.parametrize("name", ["cache", "redis", "my-cache"])
def test_files_keep_the_variables_of_each_host_and_only_the_vault_file_has_secrets(name):
    renamed = {"instance": {"lines": {"rename-command": [["KEYS", "secret-name"]]}, "password": "another-password"}}
    adopted = adopt(name=name, old2=renamed, old3={"instance": None}, old1={"instance": {"state": {"replicas": []}}})
    files = adoption_files.format_files(adopted, encrypt=str)
    for host, variables in read_host_variables(files).items():
        if host in adopted.instances:
            variables["redis_host_config"] = variables.pop("redis_group_config") | variables.get(
                "redis_host_config", {}
            )
        assert variables == adopted.hosts[host]
    public = "".join(text for path, text in files.items() if path != adoption_files.VAULT_FILE)
    assert not any(secret in public for secret in (PASSWORD, "another-password", "secret-name"))


@pytest.mark.parametrize(
    ("name", "directory", "code"), [("A b", "new", "VAR_INVALID_FORMAT"), ("a", "", "VAR_MISSING")]
)
def test_rejects_invalid_options(name, directory, code):
    with raises(Refused, code):
        adoption_files.validate_options(name, directory, has_vault_password=True)


def test_does_not_replace_a_directory_that_appeared_after_validation(tmp_path):
    (tmp_path / "inventory").mkdir()
    (tmp_path / "inventory/hosts.yml").write_text("mine")
    with raises(Refused, "ADOPT_WRITE_FAILED"):
        adoption_files.create_directory(str(tmp_path / "inventory"), {"hosts.yml": "generated"})
    assert [path.read_text() for path in tmp_path.rglob("*.yml")] == ["mine"]


def test_adopted_member_keeps_announcing_its_dns_name():
    hosts = {f"old{number}": describe_host(number, has_sentinel=False) for number in (1, 2, 3)}
    for name in ("old2", "old3"):
        hosts[name]["instance"]["state"]["upstream"] = "old1 6379"
    given = {"old1": {}, "old2": {"ansible_host": "192.0.2.2"}, "old3": {"ansible_host": "192.0.2.3"}}
    adopted = adoption.describe_deployment("cache", records.load(dict[str, HostInspection], hosts), given)
    assert [each.get("redis_address") for each in adopted.hosts.values()] == ["old1", None, None]
