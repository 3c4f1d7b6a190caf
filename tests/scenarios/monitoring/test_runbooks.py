"""Every command in the alert runbooks works as written on the host that the alert names."""

import re
import shlex

import instances
import plays
import pytest
from runbooks import HOST_COMMANDS, PLAYBOOKS, RUNBOOKS_BY_COMMAND, run_runbook_command

# Commands that cannot run on a lab host, with the reason.
UNSUPPORTED_COMMANDS = {
    "timedatectl timesync-status": "containers use the host's clock and run no time synchronization service",
    "journalctl --boot -1": "lab hosts have no persistent journal",
    "ping": "ping is not installed on lab hosts",
    "journalctl --dmesg": "containers cannot read the kernel log",
}
# These commands search for symptoms, so they may exit with a nonzero status on a healthy host.
MAY_FIND_NOTHING = re.compile(r"\bgrep\b|--grep|systemctl status .* 2> /dev/null")
# Omits the doctor, which test_doctor.py runs, and each command that another one repeats with more options.
DISTINCT_PLAYBOOKS = [
    command
    for command in PLAYBOOKS
    if not command.endswith(".doctor") and not any(other.startswith(f"{command} ") for other in PLAYBOOKS)
]


@pytest.fixture(scope="module", autouse=True)
def sample_data(all_instances, ensure_redis_backups):
    """Provide keys and backups for the commands to inspect."""
    [primary] = instances.list_primaries(all_instances)
    primary.redis().mset({f"user_profile:{number}": "x" for number in range(20)})
    ensure_redis_backups()
    yield
    primary.redis().flushall()


@pytest.fixture(scope="module")
def hosts(machines, prometheus_host):
    """Return {prefix of the alert name: host on which the runbook's commands run}."""
    return {
        "CertificateExpiring": machines["coordinator"],
        **dict.fromkeys(("Redis", "Cache", "Node"), machines["redis1"]),
        **dict.fromkeys(("Citus", "Postgresql", "Pgbouncer"), machines["coordinator"]),
        **dict.fromkeys(("Alertmanager", "Prometheus", "Monitoring", "Watchdog"), prometheus_host),
    }


@pytest.mark.parametrize("command", HOST_COMMANDS)
def test_runbook_command_succeeds_on_its_host(hosts, prometheus_host, command):
    reason = next((reason for prefix, reason in UNSUPPORTED_COMMANDS.items() if command.startswith(prefix)), None)
    if reason:
        pytest.skip(reason)
    page = RUNBOOKS_BY_COMMAND[command][0]
    host = next(host for name, host in hosts.items() if page.startswith(name))
    if command.startswith("promtool"):
        host = prometheus_host
    done = run_runbook_command(host, command)
    allowed_exit_codes = (0, 1, 3, 4) if MAY_FIND_NOTHING.search(command) else (0,)
    assert done.returncode in allowed_exit_codes and not done.stderr.strip(), f"{page}: {done}"


@pytest.mark.parametrize("command", DISTINCT_PLAYBOOKS)
def test_playbook_commands_in_runbooks_succeed(inventory, command, tmp_path):
    arguments = shlex.split(
        command.replace("inventories/<environment>", inventory)
        .replace("<deployment>", "cache")
        .replace("<database>", "chat")
    )
    play = plays.Play([*arguments[1:], "-e", f"cache_report_dir={tmp_path}"])
    output = play.communicate(timeout=300)[0]
    assert play.returncode == 0, output
