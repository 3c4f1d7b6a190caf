"""Backup configuration: secrets, a wrong repository password, and removal."""

import re

import pytest
from keys import replace_with_new_values
from leaks import has_secret
from messages import Message
from waiting import wait_for

LIMIT = ["--limit", "orders"]
RECORD_COMMAND_LINES = """
import glob, os, time
seen = set()
while not os.path.exists("/run/seen.end"):
    for path in glob.glob("/proc/[0-9]*/cmdline"):
        try:
            seen.add(open(path, "rb").read())
        except OSError:
            pass
    time.sleep(0.005)
open("/run/seen", "wb").write(b"\\n".join(each.replace(b"\\0", b" ") for each in seen))
"""


def list_secrets(units):
    settings = units.instance.vars["redis_backup"]
    values = [
        settings["password"],
        units.instance.vars["redis_password"],
        units.sh("cat /etc/cistern/cistern-backup.password"),
        settings.get("environment", {}).get("AWS_SECRET_ACCESS_KEY", ""),
        *settings.get("ssh_key", "").split("\n")[1:-1],
    ]
    return [value for value in values if len(value) > 10]


@pytest.mark.parametrize("deployment", ["orders", "media"])
def test_backup_secrets_are_absent_from_arguments_units_and_logs(request, deployment):
    units = request.getfixturevalue(deployment)
    replace_with_new_values(units.instance, 500)
    units.sh(f"rm -f /run/seen*; cat > /run/record.py << 'END'\n{RECORD_COMMAND_LINES}\nEND")
    units.sh("systemd-run --quiet --unit=cistern-test-record python3 /run/record.py")
    for operation in ("take", "verify"):
        units.run(operation)
    units.sh("touch /run/seen.end; while systemctl is-active -q cistern-test-record; do sleep .1; done")
    commands = units.sh("cat /run/seen")
    assert re.search(r"^/usr/bin/restic (-o .*)?backup ", commands, re.MULTILINE) and "redis-cli" in commands
    output = units.sh(f"systemctl show '{units.unit}*'; systemctl cat '{units.unit}*'; journalctl -o cat --since -1h")
    assert [secret for secret in list_secrets(units) if secret in commands + output] == []
    assert set(units.sh("find /etc/cistern -name '*backup*' -printf '%m %u\\n'").splitlines()) == {"600 root"}
    for user in ("nobody", "redis"):
        as_user = f"setpriv --reuid {user} --clear-groups"
        units.sh(f"! {as_user} cat /etc/cistern/*backup* 2> /dev/null && ! {as_user} ls {units.state} 2> /dev/null")


def test_rejects_wrong_repository_password(orders, playbook, override):
    replace_with_new_values(orders.instance, 500)
    settings = orders.instance.vars["redis_backup"]
    wrong = {**settings, "password": "of-another-repository", "schedule": "daily"}
    options = [*LIMIT, *override(["debian12"], {"redis_backup": wrong})]
    show_timer = f"systemctl show --property ActiveEnterTimestampMonotonic {orders.unit}@take.timer"
    timer_started = orders.sh(show_timer)

    run = playbook.run(None, [*options, "--diff"], fails=True, name="redis_backup")
    assert Message("BACKUP_WRONG_PASSWORD") in run.messages and run.changed == 0
    for password in (settings["password"], wrong["password"]):
        assert not has_secret(run.output, password)
    assert orders.sh(show_timer) == timer_started
    assert orders.run("take")["took"]


def test_disabling_backups_removes_units_and_keeps_repository(orders, playbook, override):
    replace_with_new_values(orders.instance, 500)
    orders.run("now")
    # In a container, systemd can miss the exit of a service's last process and wait for the stop timeout.
    drop_in = f"/run/systemd/system/{orders.unit}@now.service.d"
    orders.sh(f"mkdir {drop_in}; printf '[Service]\\nTimeoutStopSec=1' > {drop_in}/test.conf; systemctl daemon-reload")
    # A job without a timer is still running. Only its main process is frozen, so restic finishes.
    orders.begin("now")
    orders.sh(
        f"timeout 60 sh -c 'until pgrep -f ^/usr/bin/restic.*[[:space:]]backup; do sleep .02; done' && "
        f"kill -STOP $(systemctl show --property MainPID --value {orders.unit}@now)"
    )
    wait_for(lambda: not orders.sh("pgrep --runstates R,S,D -x restic; true"), 60)
    assert "copy" in orders.leftovers()
    snapshots, keys = orders.snapshots(), orders.list_repository_files("keys")

    playbook.run(options=[*LIMIT, *override(["debian12"], {"redis_backup": {}})])
    orders.sh(f"rm -r {drop_in}")
    files = "/etc/cistern/redis-backup* /etc/systemd/system/*redis-backup* /etc/systemd/system/*/*redis-backup*"
    units = f"systemctl list-units --plain --no-legend --state=active,activating,failed '{orders.unit}*'"
    assert orders.sh(f"ls -d {files} 2> /dev/null; {units}") == ""
    assert orders.leftovers() == []
    assert "cistern-backup" not in orders.instance.redis().acl_users()
    assert orders.snapshots() == snapshots

    playbook.run(options=LIMIT)
    assert orders.run("take")["took"]
    assert set(snapshots) & set(orders.snapshots())
    assert orders.list_repository_files("keys") == keys
