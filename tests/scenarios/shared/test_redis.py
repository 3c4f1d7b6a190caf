"""Each Redis server matches the inventory."""

import re
import shlex

import exposure
import pytest
import redis
import sentinels as suite
from ansible_collections.cistern.core.plugins.plugin_utils.redis.conf_syntax import parse_size
from leaks import count_occurrences

# The minimum Redis version of baseline directives. The role omits them on older servers.
MINIMUM_VERSIONS = {"cluster-ping-interval": (7, 2), "replica-ignore-disk-write-errors": (7, 0)}


@pytest.mark.smoke
def test_redis_rejects_wrong_password(instance):
    with pytest.raises(
        (redis.AuthenticationError, redis.ResponseError),
        match="NOAUTH|WRONGPASS|Authentication required|invalid username-password",
    ):
        instance.redis(password="not the password").ping()


@pytest.mark.smoke
def test_acl_users_reject_wrong_password_and_absent_users_are_deleted(instance):
    client = instance.redis(single_connection_client=True)
    for user in instance.vars["redis_users"]:
        if user.get("state") == "absent":
            assert user["name"] not in instance.redis().acl_users()
            continue
        with pytest.raises(redis.AuthenticationError):
            client.execute_command("AUTH", user["name"], "not the password")


def test_redis_listens_only_on_declared_addresses(instance):
    actual = list_listen_addresses(instance.run, instance.pid())
    wanted = {f"[{address}]" if ":" in address else address for address in instance.vars["redis_bind"]}
    assert actual == {f"{address.lstrip('-')}:{port}" for address in wanted for port in instance.ports()}


@pytest.mark.smoke
def test_every_declared_directive_is_in_effect_on_the_running_server(instance):
    client = instance.redis()
    version = tuple(map(int, client.info("server")["redis_version"].split(".")))
    supported = {
        name: value for name, value in instance.directives().items() if version >= MINIMUM_VERSIONS.get(name, ())
    }
    actual = {name: client.config_get(name).get(name) for name in supported}
    wanted = {name: format_config_value(name, value) for name, value in supported.items()}
    # Redis reports all client classes, also those that the inventory omits.
    if limits := wanted.pop("client-output-buffer-limit", None):
        reported = parse_output_limits(actual.pop("client-output-buffer-limit"))
        assert parse_output_limits(limits).items() <= reported.items()
    # Redis reports the directory with symbolic links resolved.
    assert actual == {**wanted, "dir": instance.run(f"realpath {wanted['dir']}")}


def parse_output_limits(text):
    groups = re.findall(r"(\w+) (\w+) (\w+) (\w+)", text.replace("slave", "replica"))
    return {kind: [*map(parse_size, numbers)] for kind, *numbers in groups}


def format_config_value(name, value):
    """Return an inventory value in the format of CONFIG GET."""
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, list):
        return " ".join(map(str, value))
    if isinstance(value, str) and re.fullmatch(r"(?i)\d+([kmg]b?|b)", value):
        return str(parse_size(value))
    return str(value)


def test_config_file_matches_running_configuration(instance):
    """A restart must not change any setting."""
    client = instance.redis()
    lines = [
        line.split(None, 1)
        for line in instance.run(f"cat {instance.conf}").splitlines()
        if line and not line.startswith("#")
    ]
    names = {name for name, *_rest in lines} - {"replicaof", "user", "include", "loadmodule", "rename-command"}
    assert {"port", "dir", "requirepass"} <= names
    plain = {name: rest[0] for name, *rest in lines if name in names and rest and re.fullmatch(r"[\w./-]+", rest[0])}
    assert {name: client.config_get(name).get(name) for name in plain} == {
        name: format_config_value(name, text) for name, text in plain.items()
    }


def test_redis_files_have_expected_owners_and_modes(instance):
    expected = {
        instance.conf: (instance.flavor, instance.flavor, 0o640),
        instance.vars["redis_data_dir"]: (instance.flavor, instance.flavor, 0o750),
        f"/etc/systemd/system/{instance.unit}.d/cistern.conf": ("root", "root", 0o644),
    }
    lines = instance.run(f"stat --dereference --format '%U %G %a' {shlex.join(expected)}").splitlines()
    found = [(user, group, int(mode, 8) & 0o777) for user, group, mode in map(str.split, lines)]
    assert dict(zip(expected, found, strict=True)) == expected


def test_server_runs_as_redis_user(instance):
    assert instance.run(f"stat --format %U /proc/{instance.pid()}") == instance.flavor


def test_open_file_limit_covers_maxclients(instance):
    limits = instance.run(f"cat /proc/{instance.pid()}/limits")
    allowed = int(re.search(r"Max open files\s+\d+\s+(\d+)", limits).group(1))
    machine = int(instance.run("cat /proc/1/limits | sed -n 's/^Max open files *[0-9]* *\\([0-9]*\\).*/\\1/p'"))
    assert allowed >= min(int(instance.redis().config_get("maxclients")["maxclients"]) + 32, machine)


def test_redis_unit_is_sandboxed_more_strictly_than_the_packaged_unit(instance):
    assert exposure.is_lower_than_packaged(instance.run, instance.unit)


def list_listen_addresses(run, pid):
    """Return a process's listening addresses. In a container, only the socket's owner may see its process."""
    command = "ss --listening --tcp --numeric --processes --no-header"
    rows = [line.split() for line in run(f"{command}; runuser -u $(stat -c %U /proc/{pid}) -- {command}").splitlines()]
    return {row[3] for row in rows if f"pid={pid}," in row[-1]}


def test_kernel_settings_are_applied_and_persistent(instance):
    if not instance.vars["redis_tune_kernel"]:
        assert not instance.host.file("/etc/sysctl.d/60-redis.conf").exists
        return
    assert "vm.overcommit_memory = 1" in instance.run("cat /etc/sysctl.d/60-redis.conf")
    assert "transparent_hugepage/enabled - - - - madvise" in instance.run("cat /etc/tmpfiles.d/redis-hugepages.conf")
    backlog = int(instance.redis().config_get("tcp-backlog")["tcp-backlog"])
    assert (
        int(re.search(r"net.core.somaxconn = (\d+)", instance.run("cat /etc/sysctl.d/60-redis.conf")).group(1))
        >= backlog
    )
    if instance.host.run("systemd-detect-virt --container --quiet").rc != 0:
        assert instance.run("cat /proc/sys/vm/overcommit_memory") == "1"
        assert int(instance.run("cat /proc/sys/net/core/somaxconn")) >= backlog
        assert "[always]" not in instance.run("cat /sys/kernel/mm/transparent_hugepage/enabled")


def test_systemd_restarts_a_crashed_redis_after_a_delay_that_allows_a_failover(instance):
    properties = read_unit_properties(
        instance.run, instance.unit, "StartLimitIntervalUSec", "TimeoutStartUSec", "Restart", "RestartUSec"
    )
    assert properties["StartLimitIntervalUSec"] == "0" and properties["Restart"] == "always"
    assert properties["TimeoutStartUSec"] == "infinity", "loading a large dataset can take arbitrarily long"
    # The restart must wait for a failover: one timeout to detect the failure and another to promote a replica.
    detection_ms = {**suite.BASELINE, **instance.vars["redis_sentinel_config"]}["down-after-milliseconds"]
    if instance.vars["redis_mode"] == "cluster":
        detection_ms = instance.directives()["cluster-node-timeout"]
    restart_delay = parse_time_span(properties["RestartUSec"])
    if instance.vars["redis_mode"] in ("sentinel", "cluster"):
        assert 2 * int(detection_ms) / 1000 <= restart_delay < 2 * int(detection_ms) / 1000 + 1
    else:
        assert restart_delay == 1


def read_unit_properties(run, unit, *properties):
    """Return {property: value} from `systemctl show`."""
    lines = run(f"systemctl show --property {','.join(properties)} {unit}").splitlines()
    return dict(line.split("=", 1) for line in lines)


def parse_time_span(text):
    """Convert a systemd time span such as "1min 30s" to seconds."""
    units = {"h": 3600, "min": 60, "s": 1, "ms": 0.001, "us": 0.000001}
    parts = re.findall(r"([\d.]+)(h|min|s|ms|us)\b", text)
    assert parts, text
    return sum(float(number) * units[unit] for number, unit in parts)


def test_logrotate_keeps_twelve_rotated_redis_log_files(instance):
    if instance.vars["redis_log_file"]:
        assert count_log_rotations(instance.run, instance.vars["redis_log_file"]) == 12


def count_log_rotations(run, log):
    """Return the number of rotations that logrotate keeps of a log file."""
    plan = run("logrotate --debug /etc/logrotate.conf 2>&1")
    rules = re.split(r"^rotating pattern: ", plan, flags=re.MULTILINE)[1:]
    [rule] = [each for each in rules if re.search(rf"^considering log {re.escape(log)}$", each, re.MULTILINE)]
    kept = re.search(r"\((\d+) rotations\)", rule.splitlines()[0])
    return int(kept.group(1)) if kept else 0


LEAK_SOURCES = {
    "arguments and environments": "cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null | tr '\\0' '\\n'",
    "the journal": "journalctl --all --no-pager --quiet",
    "units": "systemctl cat 'redis*' 'valkey*' --no-pager",
    "logs": "find /var/log -path '*/redis/*.log' -exec cat {} + -o -path '*/valkey/*.log' -exec cat {} +",
    "files that others can read": (
        "find /etc /var /run /tmp /opt /srv /home -xdev -type f -perm /o+r -size -2M -exec cat {} + 2>/dev/null"
    ),
}


def list_leaks(instance, password):
    """Return the LEAK_SOURCES that contain a password."""
    return [place for place, command in LEAK_SOURCES.items() if count_occurrences(instance, password, command)]


def test_redis_password_does_not_leak(instance):
    leaks = list_leaks(instance, instance.vars["redis_password"])
    assert leaks == []


def test_redis_user_can_write_data_directory_and_log(instance):
    """Test as the redis user, because a parent directory may deny access."""
    paths = [instance.vars["redis_data_dir"], instance.vars["redis_log_file"]]
    for path in filter(None, paths):
        instance.run(f"runuser -u {instance.flavor} -- test -w {path}")
