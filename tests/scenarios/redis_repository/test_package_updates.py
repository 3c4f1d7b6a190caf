"""The doctor's findings about package updates, and their remedies, on a machine with a pin and a hold."""

import subprocess

import doctor_run
import instances
import pytest

QUERY = "dpkg-query --show --showformat '${Version} ${db:Status-Want}\\n' redis-server redis-tools"
# Lower the versions in dpkg's database, so that the installed packages become their own update.
BACKDATE = r"""
sed -i -E '/^Package: redis(-server|-sentinel|-tools)?$/,/^$/ {
    s/^Version: .*/&~old/
    s/(redis-[a-z]+ \(= [^)]*)/\1~old/g
}' /var/lib/dpkg/status
"""
UPDATES = ("REDIS_UPGRADE_AVAILABLE", "REDIS_SECURITY_UPDATE_AVAILABLE")


def run_on_controller(command):
    done = subprocess.run(command, shell=True, cwd=instances.ROOT, input="", capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.fixture
def diagnose(playbook, inventory, tmp_path):
    """Return a function that runs the doctor and returns its findings about updates and restarts."""

    def run():
        findings = doctor_run.run_doctor(playbook, inventory, tmp_path / "doctor.json").document["findings"]
        return [each for each in findings if each["id"] in (*UPDATES, "REDIS_RESTART_PENDING")]

    return run


@pytest.fixture
def servers(all_instances):
    """The instances on the first machine."""
    address = next(iter(all_instances.values())).address
    return [each for each in all_instances.values() if each.address == address]


def test_remedy_installs_a_pending_update_and_restarts_the_servers(diagnose, servers):
    packages = servers[0].run(QUERY)
    pids = [each.pid() for each in servers]
    for each in servers:
        each.redis().set("before-update", 1)
    servers[0].run(BACKDATE)
    [update] = diagnose()
    assert update["id"] in UPDATES
    run_on_controller(update["fix"])
    assert diagnose() == []
    assert servers[0].run(QUERY) == packages
    for each, pid in zip(servers, pids):
        assert each.pid() != pid and each.redis().delete("before-update") == 1


def test_remedy_restarts_servers_whose_binary_an_update_replaced(diagnose, servers):
    servers[0].run(BACKDATE)
    [update] = diagnose()
    installation, _separator, _restart = update["fix"].rpartition(" && ")
    run_on_controller(installation)
    findings = diagnose()
    assert {(each["id"], each["host"]) for each in findings} == {
        ("REDIS_RESTART_PENDING", each.name) for each in servers
    }
    for finding in findings:
        run_on_controller(finding["fix"])
    assert diagnose() == []
