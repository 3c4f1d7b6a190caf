"""A start is refused if the unit lacks a path or its sandbox denies one. The texts are from `systemctl show`."""

import os
import pwd

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import startup, systemd, unit_paths
from ansible_collections.cistern.core.plugins.module_utils.host.files import File
from ansible_collections.cistern.core.plugins.module_utils.host.startup import Need

UNIT, USER = "redis-server.service", pwd.getpwuid(os.getuid()).pw_name
DROP_IN = f"/etc/systemd/system/{UNIT}.d/cistern.conf"
COMMON = "ProtectHome=yes\nPrivateTmp=yes\nRuntimeDirectory=redis\nReadWritePaths=-/var/lib/redis -/var/log/redis"
# Debian 12 and later; Debian 11 and packages.redis.io.
PACKAGED = [f"ProtectSystem=strict\n{COMMON} -/etc/redis", f"ProtectSystem=yes\nReadOnlyPaths=/\n{COMMON} -/etc/redis"]


def parse(text):
    return unit_paths.parse(systemd._parse_properties(text))


def is_denied(text, need, wanted=()):
    return bool(startup.check_sandbox(USER, [need], UNIT, parse(text), wanted))


@pytest.mark.parametrize("text", PACKAGED)
@pytest.mark.parametrize(
    ("need", "expected"),
    [
        (Need("/var/lib/redis/a", "create files in"), False),
        (Need("/var/log/redis/a.log", "write", True), False),
        (Need("/etc/redis/sentinel.conf", "write"), False),
        (Need("/var/run/redis", "create files in"), False),
        (Need("/tmp", "create files in"), False),
        (Need("/tmp/a.log", "write", True), False),
        (Need("/opt/module.so"), False),
        (Need("/var/log/redis2", "create files in"), True),
        (Need("/run/other", "create files in"), True),
        (Need("/home/a/module.so"), True),
        (Need("/var/tmp/a/a.log", "write", True), True),
        (Need("/tmp/module.so"), True),
    ],
)
def test_packaged_sandbox(text, need, expected):
    assert is_denied(text, need) is expected


@pytest.mark.parametrize(
    ("text", "path", "expected"),
    [
        ("", "/srv/a", False),
        ("ProtectSystem=full", "/srv/a", False),
        ("ProtectSystem=full", "/etc/a", True),
        ("ProtectSystem=strict\nProtectHome=no", "/home/a", False),
        ("ProtectHome=read-only", "/home/a", True),
        ("ProtectHome=read-only\nReadWritePaths=/home/a", "/home/a", False),
        ("ProtectHome=yes\nReadWritePaths=/home/a", "/home/a", True),
        ("ProtectHome=tmpfs\nBindPaths=/home/a:/home/a:rbind", "/home/a", False),
        ('ProtectSystem=strict\nReadWritePaths="-+/srv/a b"', "/srv/a b", False),
        ("ProtectSystem=strict\nLogsDirectory=a", "/var/log/a", False),
        ("ReadWritePaths=/srv\nReadOnlyPaths=/srv/a", "/srv/a", True),
        ("InaccessiblePaths=-/srv", "/srv/a", True),
    ],
)
def test_changed_sandbox(text, path, expected):
    assert is_denied(text, Need(path, "create files in")) is expected


def test_follows_links_in_needs_and_in_settings(tmp_path):
    (tmp_path / "logs").mkdir()
    (tmp_path / "logs/a.log").symlink_to("/srv/a.log")
    (tmp_path / "data").symlink_to("/srv/data")
    text = f"ProtectSystem=strict\nReadWritePaths={tmp_path}/logs {tmp_path}/data"
    assert is_denied(text, Need(f"{tmp_path}/logs/a.log", "write", True))
    assert not is_denied(text, Need(f"{tmp_path}/data", "create files in"))


def test_accepts_a_path_that_the_run_makes_writable():
    wanted = [File(DROP_IN, "root", "root", "0644", "[Service]\nReadWritePaths=/srv/a\n")]
    assert not is_denied(PACKAGED[0], Need("/srv/a", "create files in"), wanted)
    assert is_denied(PACKAGED[0], Need("/srv/b", "create files in"), wanted)


def format_command(path, ignores="no"):
    return f"ExecStartPre={{ path={path} ; argv[]={path} a ; ignore_errors={ignores} ; start_time=[n/a] ; pid=0 }}\n"


@pytest.mark.parametrize(
    ("text", "pending", "missing"),
    [
        ("EnvironmentFiles=/gone (ignore_errors=no)\nEnvironmentFiles=/b (ignore_errors=yes)", [], ["/gone"]),
        ("EnvironmentFiles=/etc/passw* (ignore_errors=no)", [], []),
        (format_command("/gone") + format_command("/b", "yes") + format_command("true"), [], ["/gone"]),
        (format_command("/etc/passwd"), [], ["/etc/passwd"]),
        ("ReadWritePaths=-/a /etc /gone /run/gone\nRuntimeDirectory=gone", [], ["/gone"]),
        ("ReadWritePaths=/gone", ["/gone"], []),
        ("ReadWritePaths=/gone", [DROP_IN], []),
        ("BindPaths=/gone:/a:rbind -/b:/b:rbind\nWorkingDirectory=!/c", [], ["/gone"]),
        ("WorkingDirectory=/gone", [], ["/gone"]),
    ],
)
def test_finds_missing_paths_of_a_unit(text, pending, missing):
    check = startup.check_start(USER, [], {UNIT: systemd.UnitState("loaded", paths=parse(text))}, pending=pending)
    assert [each.values["path"] for each in check.obstacles] == missing
