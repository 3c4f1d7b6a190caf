"""The application's .env file: quoting, content and validation."""

import datetime
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from urllib.parse import urlsplit

import dotenv
import local_role
import psycopg
import pytest
import redis
import yaml
from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Family, Policy, Warming
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.findings import format_all
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import delivery, env_file
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import dotenv as env
from ansible_collections.cistern.core.plugins.plugin_utils.app_env.spec import Services
from ansible_collections.cistern.core.plugins.plugin_utils.citus.result import CitusCheck
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import Deployment
from env_values import VALUES
from issued_certificates import create_authority, issue_certificate
from messages import Message, extract_codes, raises

LOGIN = "default:it%27s%20sixteen%20letters@"

# Quoting


def read_with_dotenv(path, keys):
    found = dotenv.dotenv_values(path)
    return {key: found.get(key) for key in keys}


def make_shell_reader(shell):
    program = "import json, os, sys; print(json.dumps({key: os.environ.get(key) for key in sys.argv[1:]}))"

    def read(path, keys):
        script = f'set -eu; set -a; . "{path}"; set +a; exec "$0" -c "$@"'
        command = [shutil.which(shell), "-c", script, sys.executable, program, *keys]
        environment = {"PATH": os.environ["PATH"], "HOME": "/home/of-the-test", "LC_ALL": "C.UTF-8"}
        process = subprocess.run(command, capture_output=True, text=True, env=environment, check=False)
        assert process.returncode == 0 and process.stderr == "", process.stderr
        return json.loads(process.stdout)

    return read


READERS = {"python-dotenv": read_with_dotenv, "dash": make_shell_reader("dash"), "bash": make_shell_reader("bash")}


def read_back(reader, values, directory, lines=env.format_lines):
    path = directory / ".env"
    path.write_text("# a comment\n" + "\n".join(lines(values)) + "\n", encoding="utf-8")
    return READERS[reader](path, list(values))


@pytest.mark.parametrize("reader", READERS)
def test_env_file_values_are_read_back_unchanged_by_every_parser(reader, tmp_path):
    found = read_back(reader, VALUES, tmp_path)
    assert {key: (value, found[key]) for key, value in VALUES.items() if found[key] != value} == {}


@pytest.mark.parametrize("reader", READERS)
@pytest.mark.parametrize("value", ["'", "'\\", "'$", "'`", "${A}"])
def test_env_values_with_quotes_or_shell_characters_are_read_back_unchanged(reader, value, tmp_path):
    assert read_back(reader, {"ONE": value}, tmp_path) == {"ONE": value}
    assert list(dotenv.dotenv_values(tmp_path / ".env")) == ["ONE"], "pydantic-settings rejects further keys"


# Plausible but wrong quoting methods, and the readers that misread them.
BROKEN = {
    "no quotes": (str, {"python-dotenv", "dash", "bash"}),
    "single quotes": (lambda text: "'" + text.replace("'", "'\\''") + "'", {"python-dotenv"}),
    "single quotes, escaped": (
        lambda text: "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'",
        {"dash", "bash"},
    ),
    "a shell's double quotes": (
        lambda text: '"' + "".join("\\" * (c in '"\\$`') + c for c in text) + '"',
        {"python-dotenv"},
    ),
    "python-dotenv's double quotes": (
        lambda text: '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"',
        {"dash", "bash"},
    ),
}


@pytest.mark.parametrize("name", BROKEN)
def test_env_file_round_trip_check_fails_for_wrongly_quoted_values(name, tmp_path):
    quote, failing_readers = BROKEN[name]

    def differs(reader):
        try:
            values = {
                key: value for key, value in VALUES.items() if value in ("it's", "'\\", "'$HOME", "${HOME}", "a b")
            }
            return (
                read_back(reader, values, tmp_path, lambda _: [f"{k}={quote(v)}" for k, v in values.items()]) != values
            )
        except AssertionError:
            return True

    assert failing_readers <= {reader for reader in READERS if differs(reader)}


def test_env_values_are_quoted_only_when_necessary():
    plain = {"A": "redis://10.0.0.1:6379/0", "B": 20, "C": True, "D": False, "E": 0.5}
    assert env.format_lines(plain) == ["A=redis://10.0.0.1:6379/0", "B=20", "C=true", "D=false", "E=0.5"]
    assert env.format_lines({"A": "a$b`"}) == ["A='a$b`'"]


def test_env_file_separates_trailing_backslash_from_closing_quote():
    """python-dotenv 1.2.2 misreads it as an escaped quote, even if the installed version does not."""
    assert env.format_lines({"A": "'\\"}) == ['A="\'\\\\${CISTERN_UNSET:-}"']


@pytest.mark.parametrize("value", ["a\nb", "a\rb", "a\0b", "\n", ["a"], {"a": 1}, None, "\udc80"])
def test_rejects_unsupported_env_values_without_printing_them(value):
    error = env.validate_value(value)
    assert extract_codes(error) and repr(value) not in str(error)
    with pytest.raises(ValueError):
        env.format_lines({"A": value})


@pytest.mark.parametrize("key", ["A", "_A", "a1", "PATH", "UIDS"])
def test_accepts_valid_env_variable_names(key):
    assert env.validate_variable_name(key) is None


@pytest.mark.parametrize(
    "key", ["", "1A", "A-B", "A B", "Ä", "A\n", 1, None, "_", "UID", "PPID", "BASH_VERSINFO", "CISTERN_UNSET"]
)
def test_rejects_invalid_env_variable_names(key):
    assert env.validate_variable_name(key)


def test_bash_fails_on_an_env_file_that_sets_a_read_only_variable(tmp_path):
    """This is why special shell variables are rejected: bash stops reading the file."""
    with pytest.raises(AssertionError, match="readonly"):
        read_back("bash", {"UID": "1", "ONE": "1"}, tmp_path)


# Content


def inventory(mode="standalone", **own):
    """Return the arguments of build() for app1: a deployment `cache` of redis1, redis2 and redis3."""
    names = ["redis1", "redis2", "redis3"]
    nodes = [{"host": name, "address": f"10.0.0.{number}", "port": 6379} for number, name in enumerate(names, 1)]
    deployment = {"name": "cache", "mode": mode, "initial_primary": "redis2", "nodes": nodes, "sentinels": []}
    if mode == "standalone":
        deployment.update(initial_primary="redis1", nodes=nodes[:1])
    if mode == "sentinel":
        deployment["sentinels"] = [{**node, "port": 26379} for node in nodes]
    hostvars = {
        node["host"]: {
            "ansible_host": node["address"],
            "redis_password": "it's sixteen letters",
            "redis_bind": ["127.0.0.1", node["address"]],
        }
        for node in nodes
    }
    hostvars["app1"] = {"ansible_host": "10.0.0.9", **own}
    return "app1", hostvars, {"cache": deployment}


def load_services(deployments, cluster, policies):
    citus = records.load(CitusCheck, cluster) if cluster else None
    return Services(records.load(dict[str, Deployment], deployments), citus, policies or {})


def build(host, hosts, deployments, cluster=None, policies=None):
    variables = local_role.resolve_host_variables("app_env", host, hosts)
    return env_file.build_env_file(variables, load_services(deployments, cluster, policies))


def find_errors(names, hosts, deployments, policies=None):
    found = local_role.resolve_host_variables("app_env", names[0], hosts).inventory
    return format_all(env_file.find_env_variable_errors(names, found, load_services(deployments, None, policies)))


def values(*arguments):
    return build(*arguments).values


def collect_errors(arguments):
    host, *others = arguments
    with pytest.raises(env_file.InvalidVariables) as wrong:
        build(host, *others)
    assert find_errors([host], *others) == [f"{text} [{host}]" for text in wrong.value.args]
    return format_all(wrong.value.args)


def test_standalone_redis_url_points_to_the_server():
    file = build(*inventory())
    url, password = f"redis://{LOGIN}10.0.0.1:6379/0", "it's sixteen letters"
    assert file.values == {"REDIS_URL": url, "REDIS_PASSWORD": password}
    assert (file.settings.path, file.settings.owner, file.settings.group) == ("/srv/app/.env", "", "")
    assert (file.notes, file.ca, file.policy, file.tls_deployment) == ([], "", None, None)


@pytest.mark.parametrize("primary, url, replicas", [(None, "2", "13"), ("redis3", "3", "12")])
def test_env_file_lists_primary_and_replicas_in_replication_mode(primary, url, replicas):
    file = build(*inventory("replication", app_env_primary=primary))
    assert file.values["REDIS_URL"] == f"redis://{LOGIN}10.0.0.{url}:6379/0"
    assert file.values["REDIS_REPLICAS"] == ",".join(f"10.0.0.{number}:6379" for number in replicas)
    assert "app_env_primary" in " ".join(file.notes)


@pytest.mark.parametrize("mode", ["standalone", "replication", "sentinel"])
@pytest.mark.parametrize("number", [0, 15, "3"])
def test_redis_url_has_the_database_of_the_inventory(mode, number):
    default, chosen = build(*inventory(mode)), build(*inventory(mode, app_env_redis_database=number))
    assert chosen.values == {**default.values, "REDIS_URL": f"{default.values['REDIS_URL'][:-1]}{number}"}
    assert (default.protected_urls, chosen.protected_urls) == (["REDIS_URL"], [])


@pytest.mark.parametrize(
    ("mode", "number", "code"),
    [
        *(("standalone", each, "VAR_WRONG_TYPE") for each in (-1, "cache", True, 1.5, [1])),
        ("standalone", 16, "VAR_OUT_OF_RANGE"),
        ("cluster", 1, "CLUSTER_MULTIPLE_DATABASES"),
    ],
)
def test_rejects_an_unusable_redis_database(mode, number, code):
    assert collect_errors(inventory(mode, app_env_redis_database=number)) == [Message(code, "app_env_redis_database")]


def test_redis_database_must_exist_on_every_server():
    arguments = inventory("sentinel", app_env_redis_database=20)
    for name in ("redis1", "redis2"):
        arguments[1][name]["redis_config"] = {"databases": 21}
    assert collect_errors(arguments) == [Message("VAR_OUT_OF_RANGE", "redis3")]
    arguments[1]["redis3"]["redis_config"] = {"databases": 21}
    assert values(*arguments)["REDIS_URL"].endswith("/cache/20")


def test_cluster_accepts_database_0():
    assert values(*inventory("cluster", app_env_redis_database=0)) == values(*inventory("cluster"))


def test_env_file_lists_all_sentinels_in_sentinel_mode():
    arguments = inventory("sentinel")
    ends = "10.0.0.1:26379,10.0.0.2:26379,10.0.0.3:26379"
    assert values(*arguments) == {
        "REDIS_URL": f"redis+sentinel://{LOGIN}{ends}/cache/0",
        "REDIS_PASSWORD": "it's sixteen letters",
        "REDIS_SENTINELS": ends,
        "REDIS_SENTINEL_MASTER": "cache",
        "REDIS_SENTINEL_PASSWORD": "it's sixteen letters",
    }
    arguments[1]["redis1"]["redis_sentinel_password"] = "another one"
    assert values(*arguments)["REDIS_SENTINEL_PASSWORD"] == "another one"


def test_sentinel_password_in_the_env_file_comes_from_the_first_sentinel_host():
    """The order is its redis_sentinel_password, its redis_password, then the deployment's redis_password."""
    arguments = inventory("sentinel")
    _host, hostvars, deployments = arguments
    deployments["cache"]["sentinels"][0] = {"host": "watch1", "address": "10.0.0.8", "port": 26379}
    hostvars["watch1"] = {}
    hostvars["redis1"]["redis_password"] = "of the first"
    assert values(*arguments)["REDIS_PASSWORD"] == values(*arguments)["REDIS_SENTINEL_PASSWORD"] == "of the first"
    hostvars["watch1"]["redis_password"] = "of another"
    assert values(*arguments)["REDIS_SENTINEL_PASSWORD"] == "of another"
    hostvars["watch1"]["redis_sentinel_password"] = "its own"
    assert values(*arguments)["REDIS_SENTINEL_PASSWORD"] == "its own"
    assert values(*arguments)["REDIS_PASSWORD"] == "of the first"


def test_env_file_has_no_sentinel_password_with_anonymous_discovery():
    arguments = inventory("sentinel")
    arguments[1]["redis1"]["redis_sentinel_anonymous_discovery"] = "yes"
    assert values(*arguments)["REDIS_SENTINEL_PASSWORD"] == ""


@pytest.mark.parametrize(
    ("secret", "code"),
    [("of the Sentinels", "APP_SENTINEL_PASSWORD_SHARED"), ("of the cart", "ACL_ADMIN_PASSWORD_REUSED")],
)
def test_env_file_of_an_acl_user_never_contains_the_password_of_another_deployment(secret, code):
    arguments = inventory("sentinel", app_env_redis_user="cart", app_env_deployment="cache")
    _host, hostvars, deployments = arguments
    hostvars["redis1"]["redis_users"] = [{"name": "cart", "password": "of the cart"}]
    hostvars["redis1"]["redis_sentinel_password"] = "of the Sentinels"
    deployments["sessions"], hostvars["other"] = (
        {**deployments["cache"], "nodes": [{"host": "other", "address": "10.0.0.7", "port": 6379}]},
        {"redis_password": secret},
    )
    assert collect_errors(arguments) == [Message(code, "sessions")]


def test_env_file_lists_all_nodes_in_cluster_mode():
    arguments = inventory("cluster")
    ends = "10.0.0.1:6379,10.0.0.2:6379,10.0.0.3:6379"
    assert values(*arguments) == {"REDIS_CLUSTER_NODES": ends, "REDIS_PASSWORD": "it's sixteen letters"}
    assert "cart:{7}:items" in " ".join(build(*arguments).notes)
    assert collect_errors(inventory("cluster", app_env_primary="redis1")) == [Message("APP_PRIMARY_NOT_APPLICABLE")]
    assert collect_errors(inventory("cluster", app_env={"REDIS_CLUSTER_NODES": ends})) == [
        Message("APP_ENV_KEY_COMPUTED")
    ]


def test_env_file_contains_the_credentials_of_the_application_acl_user():
    arguments = inventory("sentinel", app_env_redis_user="cart")
    first = arguments[1]["redis1"]
    assert collect_errors(arguments) == [Message("APP_REDIS_USER_UNKNOWN", "cart", "redis_users", "redis1")]
    first["redis_users"] = [{"name": "cart", "state": "absent"}, {"name": "card", "password": "of the cards"}]
    assert collect_errors(arguments) == [Message("APP_REDIS_USER_UNKNOWN", ["cart", "card"])]
    first["redis_users"] = [{"name": "cart", "password": "of the cart"}]
    assert collect_errors(arguments) == [Message("APP_SENTINEL_PASSWORD_SHARED", "redis_sentinel_password")]
    first["redis_sentinel_password"] = "of the Sentinels"
    found = values(*arguments)
    assert (found["REDIS_USERNAME"], found["REDIS_PASSWORD"]) == ("cart", "of the cart")
    assert found["REDIS_URL"].startswith("redis+sentinel://cart:of%20the%20cart@")
    assert "sixteen" not in str(found)


@pytest.mark.parametrize("password", ["p@ss/w:rd #%41?&+ü", "'\"\\${HOME}`[]"])
def test_redis_py_needs_only_the_url(password):
    arguments = inventory(app_env_redis_user="a:b@c")
    arguments[1]["redis1"]["redis_users"] = [{"name": "a:b@c", "password": password}]
    arguments[2]["cache"].update(name="cache", tls="linked", clients="yes")
    found = values(*arguments)
    connection = redis.ConnectionPool.from_url(found["REDIS_URL"]).make_connection()
    assert (connection.host, connection.username, connection.password) == ("10.0.0.1", "a:b@c", password)
    files = [found[f"REDIS_TLS_{name}"] for name in ("CA", "CERT", "KEY")]
    assert [connection.ca_certs, connection.certfile, connection.keyfile] == files


def test_env_file_has_no_password_for_a_certificate_authenticated_user():
    arguments = inventory(app_env_redis_user="cart")
    host, hostvars, deployments = arguments
    hostvars["redis1"]["redis_users"] = [{"name": "cart", "rules": "+get"}]
    assert collect_errors(arguments) == [Message("APP_REDIS_USER_NO_CREDENTIALS", "cart")]
    deployments["cache"].update(name="cache", tls="linked", clients="yes")
    file = build(*arguments)
    # With a user name, the client would send AUTH with an empty password.
    assert not {"REDIS_USERNAME", "REDIS_PASSWORD"} & {*file.values} and "@" not in file.values["REDIS_URL"]
    assert file.values["REDIS_TLS_CERT"].endswith("/application.crt")
    assert "REDIS_TLS_CERT" in file.notes[-1] and "cart" in file.notes[-1]


def test_env_file_puts_ipv6_addresses_in_brackets():
    arguments = inventory("sentinel")
    arguments[2]["cache"]["sentinels"][0]["address"] = "2001:db8::1"
    assert values(*arguments)["REDIS_SENTINELS"].startswith("[2001:db8::1]:26379,")
    arguments = inventory()
    arguments[2]["cache"]["nodes"][0]["address"] = "2001:db8::1"
    assert values(*arguments)["REDIS_URL"] == f"redis://{LOGIN}[2001:db8::1]:6379/0"


@pytest.mark.parametrize("bind", [None, ["127.0.0.1"], ["-::1", "localhost"]])
def test_redis_bound_to_loopback_is_accepted_only_for_an_app_on_the_same_machine(bind):
    arguments = inventory()
    arguments[1]["redis1"]["redis_bind"] = bind
    [error] = collect_errors(arguments)
    assert error == Message("APP_REDIS_LOOPBACK_ONLY", "redis_bind", ["redis1", "app1", "10.0.0.1"])
    arguments[1]["app1"]["ansible_host"] = "10.0.0.1"
    assert values(*arguments)["REDIS_URL"] in (f"redis://{LOGIN}127.0.0.1:6379/0", f"redis://{LOGIN}[::1]:6379/0")


def test_inventory_can_add_keys_and_omit_generated_keys():
    file = build(*inventory(app_env={"REDIS_PASSWORD": None, "UNKNOWN": None, "MORE": False}))
    assert list(file.values) == ["REDIS_URL", "MORE"] and file.values["MORE"] is False
    assert file.omitted == ["REDIS_PASSWORD"]


@pytest.mark.parametrize("key", ["DATABASE_URL", "CACHE_POLICY", "CACHE_USER_TTL", "REDIS_SENTINELS", "REDIS_TLS_CA"])
def test_key_that_is_not_generated_for_this_inventory_is_the_operators(key):
    assert values(*inventory(app_env={key: "mine"}))[key] == "mine"


POLICIES = {"cache": Policy("cache", ttls={"CACHE_USER_TTL": 900, "CACHE_NEWS_TTL": 60})}


def test_env_file_exports_ttls_from_the_cache_policy():
    found = build(*inventory(), policies=POLICIES).values
    assert (found["CACHE_USER_TTL"], found["CACHE_NEWS_TTL"]) == (900, 60)
    other = build(*inventory(), policies={"sessions": POLICIES["cache"]}).values
    assert "CACHE_USER_TTL" not in other, "TTLs of another deployment must not be exported"


def test_cache_ttls_cannot_be_overridden_through_the_app_env_variable():
    host, *others = inventory(app_env={"CACHE_USER_TTL": 5})
    [error] = find_errors([host], *others, policies=POLICIES)
    assert error == Message("APP_ENV_KEY_COMPUTED", "CACHE_USER_TTL", "app_env", "cache_ttls", "[app1]")


def test_cache_key_families_are_exported_to_a_json_file_for_the_application():
    family = {"key": "news:{id}", "ttl": 60, "jitter": 0, "type": "string", "description": "", "invalidated_by": {}}
    policy = Policy("cache", {"news": Family(**family, warm=Warming("SELECT 1"))}, events={"a": ["id"]})
    file = build(*inventory(), policies={"cache": policy})
    assert file.values["CACHE_POLICY"] == file.policy.path == "/srv/app/cache-policy.json"
    content = json.loads(file.policy.content)
    assert (content["deployment"], content["events"]) == ("cache", {"a": ["id"]})
    assert content["families"] == {"news": family}, "cache warming settings must not be exported"
    assert build(*inventory(app_env={"CACHE_POLICY": None}), policies={"cache": policy}).policy is None
    host, *others = inventory(app_env={"CACHE_POLICY": "x"})
    [error] = find_errors([host], *others, policies={"cache": policy})
    assert error == Message("APP_ENV_KEY_COMPUTED", "CACHE_POLICY", "app_env", "cache_families")


@pytest.mark.parametrize(
    "own, expected",
    [
        ({"app_env": {"REDIS_URL": "x"}}, Message("APP_ENV_KEY_COMPUTED", "REDIS_URL", "app_env_deployment")),
        ({"app_env": {"REDIS_PASSWORD": "x"}}, Message("APP_ENV_KEY_COMPUTED", "REDIS_PASSWORD", "redis_password")),
        ({"app_env": {"A-B": 1}}, Message("APP_ENV_NAME_INVALID", "A-B", "app_env")),
        ({"app_env": {"A": "secret\n"}}, Message("VAR_LINE_BREAK", "A", "app_env")),
        ({"app_env": {"A": [1]}}, Message("VAR_WRONG_TYPE", "A", "app_env")),
        ({"app_env": {"A": datetime.date(2026, 1, 2)}}, Message("VAR_YAML_UNQUOTED_DATE", "A", "2026-01-02")),
        ({"app_env": "A=1"}, Message("VAR_WRONG_TYPE", "app_env")),
        ({"app_env_deployment": "cahce"}, Message("APP_DEPLOYMENT_UNKNOWN", ["cahce", "cache", "cache"])),
        ({"app_env_deployment": "x"}, Message("APP_DEPLOYMENT_UNKNOWN", "app_env_deployment", ["x", "cache"])),
        ({"app_env_primary": "redis2"}, Message("APP_PRIMARY_UNKNOWN", "app_env_primary", ["redis2", "redis1"])),
        ({"app_env_path": ".env"}, Message("VAR_INVALID_FORMAT", "app_env_path", "/srv/app/.env")),
        ({"app_env_path": "/srv/"}, Message("VAR_INVALID_FORMAT", "app_env_path")),
        ({"app_env_owner": 1000}, Message("VAR_INVALID_FORMAT", "app_env_owner")),
        ({"app_env_group": "a b"}, Message("VAR_INVALID_FORMAT", "app_env_group")),
        ({"app_env_database_urls": "asyncpg"}, Message("VAR_WRONG_TYPE", "app_env_database_urls")),
        ({"app_env_database_urls": {"DB": "secret"}}, Message("VAR_INVALID_CHOICE", "DB", "sqlalchemy_asyncpg")),
        ({"app_env_database_urls": {"A-B": "libpq"}}, Message("APP_ENV_NAME_INVALID", "A-B")),
        ({"app_env_database_urls": {"REDIS_URL": "libpq"}}, Message("APP_ENV_NAME_RESERVED", "REDIS_URL")),
        ({"app_env_pth": "/a"}, Message("VAR_UNKNOWN", ["app_env_pth", "app_env_path"])),
    ],
)
def test_invalid_app_env_variable_gives_exactly_one_error(own, expected):
    [error] = collect_errors(inventory(**own))
    assert error == expected and "secret" not in error


def test_all_app_env_errors_are_reported_together():
    own = {"app_env": {"A": [], "A-B": 1}, "app_env_deployment": "x", "app_env_path": "x", "app_env_user": "x"}
    assert len(collect_errors(inventory(**own))) == 5


def test_app_must_name_its_redis_deployment_if_the_inventory_has_several():
    arguments = inventory()
    arguments[2]["sessions"] = arguments[2]["cache"]
    assert collect_errors(arguments) == [Message("VAR_MISSING", "app_env_deployment", "cache, sessions")]


def test_app_must_name_its_redis_server_if_there_are_several_standalone_servers():
    arguments = inventory("replication")
    arguments[2]["cache"]["mode"] = "standalone"
    [error] = collect_errors(arguments)
    assert error == Message("VAR_MISSING", "app_env_primary", "redis1, redis2, redis3")
    arguments[1]["app1"]["app_env_primary"] = "redis3"
    assert values(*arguments)["REDIS_URL"] == f"redis://{LOGIN}10.0.0.3:6379/0"


def test_rejects_the_app_env_primary_variable_if_the_deployment_uses_sentinel():
    assert collect_errors(inventory("sentinel", app_env_primary="redis1")) == [Message("APP_PRIMARY_NOT_APPLICABLE")]


def test_identical_app_env_errors_of_several_hosts_are_merged():
    _host, hostvars, *others = inventory(app_env_path="x")
    hostvars["app2"] = hostvars["app1"]
    [error] = find_errors(["app1", "app2"], hostvars, *others)
    assert error.endswith("[app1, app2]")


def test_rejects_two_applications_with_the_same_env_file():
    _host, hostvars, *others = inventory()
    hostvars["app1"]["ansible_host"] = "10.0.0.9"
    hostvars["app2"] = dict(hostvars["app1"])
    assert find_errors(["app1", "app2"], hostvars, *others) == [
        Message("APP_ENV_PATH_CONFLICT", "app_env_path", "/srv/app/.env", "10.0.0.9", "[app1, app2]")
    ]


@pytest.mark.parametrize(("port", "same"), [(22, True), (23, False), (2222, False)])
def test_inventory_hosts_with_the_same_address_and_ssh_port_count_as_one_machine(port, same):
    """The default port is 22."""
    _host, hostvars, *others = inventory()
    hostvars["app2"] = {**hostvars["app1"], "ansible_port": port}
    assert bool(find_errors(["app1", "app2"], hostvars, *others)) is same


def test_accepts_different_env_files_on_one_machine():
    _host, hostvars, *others = inventory()
    hostvars["app2"] = {**hostvars["app1"], "app_env_path": "/srv/other/.env"}
    hostvars["app3"] = {**hostvars["app1"], "ansible_host": "10.0.0.8"}
    assert find_errors(["app1", "app2", "app3"], hostvars, *others) == []
    hostvars["app2"]["app_env_path"] = "/srv/./app/.env"
    [error] = find_errors(["app1", "app2", "app3"], hostvars, *others)
    assert error.endswith("[app1, app2]")


# Database and delivery


COORDINATOR = {
    "host": "db1",
    "address": "10.0.0.9",
    "port": 5432,
    "state": "present",
    "is_coordinator": True,
    "group": None,
}
CLUSTER = {
    "coordinator": COORDINATOR,
    "nodes": [COORDINATOR],
    "database": "chat",
    "role": "chat_app",
    "roles": ["chat_app", "chat_app_b"],
    "ha": False,
}


@pytest.mark.parametrize(
    ("mode", "options", "ca"),
    [
        (None, "?sslmode=verify-full&sslrootcert=/srv/app/citus-ca.crt", "/srv/app/citus-ca.crt"),
        ("require", "?sslmode=require", ""),
    ],
)
def test_env_file_contains_the_citus_database_url(mode, options, ca):
    host, hostvars, deployments = inventory(
        app_env_database_user="chat_app", **({"app_env_database_sslmode": mode} if mode else {})
    )
    hostvars["db1"] = {"citus_password": "it's: sixteen/@ lett?rs #"}
    file = build(host, hostvars, deployments, CLUSTER)
    secret = "it%27s%3A%20sixteen%2F%40%20lett%3Frs%20%23"
    assert file.values["DATABASE_URL"] == f"postgresql://chat_app:{secret}@10.0.0.9:5432/chat{options}"
    assert file.ca == ca and file.values["REDIS_URL"]
    assert psycopg.conninfo.conninfo_to_dict(file.values["DATABASE_URL"])["password"] == "it's: sixteen/@ lett?rs #"


def test_database_url_lists_the_coordinator_and_its_standbys_except_those_being_removed():
    host, hostvars, deployments = inventory()
    hostvars |= {f"db{number}": {"citus_password": "sixteen letters."} for number in range(1, 5)}
    member = {**COORDINATOR, "is_coordinator": True, "state": "present"}
    nodes = [
        member,
        {**member, "host": "db2", "address": "2001:db8::2", "port": 5433},
        {**member, "host": "db3", "state": "absent"},
        {**member, "host": "db4", "is_coordinator": False},
    ]
    file = build(host, hostvars, deployments, {**CLUSTER, "ha": True, "nodes": nodes})
    options = psycopg.conninfo.conninfo_to_dict(file.values["DATABASE_URL"])
    assert (options["host"], options["port"]) == ("10.0.0.9,2001:db8::2", "5432,5433")
    assert options["target_session_attrs"] == "read-write" and "tcp_user_timeout" not in options
    # Frameworks use a general URL parser, which raises ValueError for a list of ports.
    assert urlsplit(file.values["DATABASE_URL"]).port is None


def build_proxied_database_url(certificate_names="", directory=None, **application):
    """Return the DATABASE_URL of a host with a proxy. With `certificate_names`, the CA is external."""
    host, hostvars, deployments = inventory()
    hostvars[host] |= {"citus_proxy_port": "5433", **application}
    hostvars["db1"] = {"citus_password": "sixteen letters.", "citus_ca_dir": str(directory or "/nonexistent")}
    if certificate_names:
        (directory / "issued").mkdir(exist_ok=True)
        create_authority(directory, "ca")
        issue_certificate(directory, "ca", certificate_names, "db1")
    nodes = [{**COORDINATOR, "is_coordinator": True, "state": "present"}]
    return build(host, hostvars, deployments, {**CLUSTER, "ha": True, "nodes": nodes}).values["DATABASE_URL"]


def test_database_url_has_only_the_local_proxy_and_verifies_the_certificate():
    options = psycopg.conninfo.conninfo_to_dict(build_proxied_database_url())
    assert (options["host"], options["port"], options["sslmode"]) == ("127.0.0.1", "5433", "verify-full")
    assert {*options} == {"user", "password", "host", "port", "dbname", "sslmode", "sslrootcert"}


def test_rejects_an_external_certificate_that_clients_of_the_proxy_could_not_verify(tmp_path):
    with raises(env_file.InvalidVariables, "TLS_CERT_NAME_MISMATCH", "db1"):
        build_proxied_database_url("IP:10.0.0.9", tmp_path)
    assert build_proxied_database_url("IP:10.0.0.9", tmp_path, app_env_database_sslmode="verify-ca")
    assert build_proxied_database_url("IP:10.0.0.9,IP:127.0.0.1,DNS:localhost", tmp_path)


def test_env_file_has_only_the_database_url_without_redis():
    host, hostvars, _deployments = inventory()
    hostvars["db1"] = {"citus_password": "sixteen letters."}
    values = build(host, hostvars, {}, CLUSTER).values
    assert "REDIS_URL" not in values and values["DATABASE_URL"].startswith("postgresql://cistern-data:")


def test_rejects_sslmode_that_allows_plain_text():
    host, hostvars, deployments = inventory(app_env_database_sslmode="prefer")
    with raises(
        env_file.InvalidVariables,
        "VAR_INVALID_CHOICE",
        "app_env_database_sslmode",
        "require",
        "verify-ca",
        "verify-full",
    ):
        build(host, hostvars, deployments, CLUSTER)


def test_application_that_omits_the_database_url_needs_no_ca_and_may_share_a_citus_machine():
    host, hostvars, deployments = inventory(app_env={"DATABASE_URL": None})
    hostvars["db1"] = {"citus_password": "sixteen letters.", "ansible_host": hostvars[host]["ansible_host"]}
    file = build(host, hostvars, deployments, CLUSTER)
    assert (file.omitted, file.ca) == (["DATABASE_URL"], "")


@pytest.mark.parametrize("environment", ["dev", "lab", "lab-all", "staging", "production"])
def test_shipped_inventories_have_the_settings_of_the_redis_setup_guide(environment):
    [path] = (Path(__file__).parents[3] / f"inventories/{environment}/group_vars/app").glob("app*.yml")
    own = yaml.safe_load(path.read_text(encoding="utf-8"))["app_env"]
    assert own["REDIS_MAX_CONNECTIONS"] == (50 if environment == "production" else 20)
    assert own["REDIS_RETRY_ON_TIMEOUT"] is True and own["CACHE_ENABLED"] is True


def test_restart_does_not_end_the_grace_period_if_the_operator_maintains_a_login():
    registers = {"a": {"__app_env_restarted": {"rc": 0}, "__app_env_written": {"own_logins": ["REDIS_URL"]}}}
    variables = local_role.resolve_host_variables("", "a", {"a": {}}, {"app": ["a"]}, registers)
    assert delivery.check_env_files_are_deployed(variables.inventory) == delivery.Delivery([], restarted=False)


@pytest.mark.parametrize(
    ("results", "deployments", "missing", "restarted"),
    [
        ({"a": {"rc": 0}, "b": {"rc": 0}}, None, [], True),
        # Without a restart, the application may not have read the file.
        ({"a": {"rc": 0}, "b": {"skipped": True}}, None, [], False),
        # Unreachable earlier, unreachable at the end, and a failed restart.
        ({"a": {"rc": 0}, "b": None}, None, ["b"], False),
        ({"a": {"rc": 0}, "b": {"unreachable": True}}, None, ["b"], False),
        ({"a": {"rc": 0}, "b": {"rc": 1, "failed": True}}, None, ["b"], False),
        # Applications of other deployments are ignored.
        ({"a": {"rc": 0}, "b": None}, ["cache"], [], True),
        ({"a": None, "b": {"rc": 0}}, ["sessions"], [], True),
        ({}, None, [], False),
    ],
)
def test_reports_app_hosts_whose_env_file_update_or_restart_failed(results, deployments, missing, restarted):
    hosts = {"a": {"app_env_deployment": "cache"}, "b": {"app_env_deployment": "sessions"}}
    registers = {host: {"__app_env_restarted": result} for host, result in results.items() if result}
    variables = local_role.resolve_host_variables("", "a", hosts, {"app": list(results)}, registers)
    assert delivery.check_env_files_are_deployed(variables.inventory, deployments) == delivery.Delivery(
        missing, restarted
    )
