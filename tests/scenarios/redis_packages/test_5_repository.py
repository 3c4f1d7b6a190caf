"""Redis from a custom APT repository: pinning, holds, upgrades, signatures and packaged modules.

The tests run in file order, because the upgrade cannot be undone.
"""

import re

import pytest
import redis_archive
from messages import Message

KEYS = 1000
# A scheduled backup would interfere with the test.
READ_APT_FILES = "find /etc/apt -type f -exec md5sum {} + | sort"
BACKUP = {"repository": "/srv/backup", "password": "throw-away-of-the-backup", "schedule": "yearly", "verify": "yearly"}
# The same programs under a higher version.
NEW = f"{redis_archive.SERIES}.99"
# Upgrade all packages, using only the test repository.
UPGRADE = """
mkdir -p /root/sources && cp /etc/apt/sources.list.d/cistern-redis.sources /root/sources
DEBIAN_FRONTEND=noninteractive apt-get -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=/root/sources \\
    dist-upgrade -qy
"""
# Root in a lab host lacks CAP_SYS_PTRACE, so needrestart sees only the servers that have their own user namespace.
EXPOSE_TO_NEEDRESTART = """
mkdir -p /run/systemd/system/{unit}.d
printf '[Service]\\nPrivateUsers=true\\n' > /run/systemd/system/{unit}.d/users.conf
systemctl daemon-reload && systemctl restart {unit}
"""
# Run unattended-upgrades and needrestart against the test repository, with the package holds released.
UNATTENDED_UPGRADE = """
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
cat > /etc/apt/apt.conf.d/99night << END
#clear Unattended-Upgrade::Origins-Pattern;
Unattended-Upgrade::Origins-Pattern { "site=127.0.0.1"; };
END
apt-mark unhold redis-server redis-tools
unattended-upgrade --verbose
apt-get install -qy --reinstall "$(dpkg-query --search '*/libssl.so.3' | cut -d: -f1 | head -1)"
unset NEEDRESTART_SUSPEND
needrestart -r a
apt-mark hold redis-server redis-tools
"""


def list_installed_versions(instance):
    return instance.run(
        "dpkg-query --show --showformat '${Version} ${db:Status-Want}\\n' redis-server redis-tools"
    ).splitlines()


def snapshot(all_instances):
    return {name: (list_installed_versions(instance), instance.pid()) for name, instance in all_instances.items()}


@pytest.fixture(scope="module")
def machine(all_instances):
    """The host of both instances, whose repository now offers a newer version."""
    host = all_instances["pinned"]
    redis_archive.publish_version(host, NEW)
    host.run("apt-get update -q")
    return host


def test_apt_hold_keeps_the_redis_version_during_dist_upgrade(machine):
    held = [f"{redis_archive.format_package_version(redis_archive.read_version(machine))} hold"] * 2
    assert list_installed_versions(machine) == held
    machine.run(UPGRADE)
    assert list_installed_versions(machine) == held


def test_apt_signing_key_is_trusted_only_for_the_redis_repository(machine):
    source = machine.run("cat /etc/apt/sources.list.d/cistern-redis.sources")
    assert "Signed-By: /etc/apt/keyrings/cistern-redis.asc" in source
    assert not machine.host.run("ls /etc/apt/trusted.gpg.d | grep -i cistern").stdout


def test_second_run_changes_nothing_and_only_inspects_the_host(machine, playbook):
    run = playbook.run(options=["-vvv"])
    assert run.changed == 0
    # One call for each of the two instances.
    assert re.findall(r"Using module file \S+/(\w+)\.py", run.output) == ["redis_config"] * 2


def test_unattended_upgrades_neither_upgrade_nor_restart_redis(all_instances, machine, playbook):
    for instance in all_instances.values():
        machine.run(EXPOSE_TO_NEEDRESTART.format(unit=instance.unit))
    before = snapshot(all_instances)
    output = machine.run(UNATTENDED_UPGRADE)
    assert "Package redis-server is blacklisted" in output and "restart redis-server.service" in output, output
    run = playbook.check()
    assert snapshot(all_instances) == before
    for name, instance in all_instances.items():
        restarts = [Message("UNIT_RESTART", instance.unit, library) for library in ("libssl.so.3", "libcrypto.so.3")]
        assert run.steps(name)[-1] in restarts, run.output


def test_upgrade_restarts_instances_and_keeps_keys(all_instances, machine, playbook):
    for instance in all_instances.values():
        instance.redis().mset({f"message:{number}": number for number in range(KEYS)})
    pids = {name: instance.pid() for name, instance in all_instances.items()}
    run = playbook.run({"redis_version": NEW})
    assert list_installed_versions(machine) == [f"{redis_archive.format_package_version(NEW)} hold"] * 2
    for name, instance in all_instances.items():
        # The reason is now the executable rather than a library.
        assert run.steps(name)[-1] == Message("UNIT_RESTART", instance.unit) and ".so" not in run.steps(name)[-1]
        assert instance.pid() != pids[name]
        assert instance.redis().dbsize() == KEYS


def test_reuses_the_operators_entry_for_the_repository(machine, playbook, vendor):
    path = "/etc/apt/sources.list.d/redis.list"
    entry = "deb [signed-by=/etc/apt/keyrings/redis.asc] https://packages.redis.io/deb bookworm"
    machine.run(f"install -m 0644 /root/archive.gpg /etc/apt/keyrings/redis.asc && echo '{entry} other' > {path}")
    variables = {**vendor, "redis_version": NEW}
    try:
        run = playbook.run(variables, fails=True)
        assert Message("APT_SOURCE_DUPLICATE", path) in run.messages, run.output
        machine.run(f"apt-cache policy redis-server && echo '{entry} main' > {path}")
        playbook.run(variables)
        assert playbook.run(variables).changed == 0
        assert "packages.redis.io" in machine.run("apt-get update -q --error-on=any && apt-cache policy redis-server")
    finally:
        machine.run(f"rm {path}")
        playbook.run({"redis_version": NEW})


def test_vendor_repository_needs_the_pinned_key_or_its_declared_successor(machine, playbook, vendor):
    """The imitation of packages.redis.io has a valid certificate and signature, but not the vendor's key."""
    before = machine.run(READ_APT_FILES)
    for options in (["--check"], []):
        run = playbook.run({"redis_package_source": "redis.io", "redis_version": NEW}, options, fails=True)
        assert Message("APT_SIGNATURE_INVALID", "redis_apt_repository") in run.messages, run.output
    assert machine.run(READ_APT_FILES) == before

    rotated = {**vendor, "redis_version": NEW}
    playbook.run(rotated)
    assert playbook.run(rotated).changed == 0
    assert "packages.redis.io" in machine.run("apt-get update -q --error-on=any && apt-cache policy redis-server")
    [fingerprint] = vendor["redis_apt_repository"]["fingerprints"]
    assert fingerprint in machine.run("grep Signed-By /etc/apt/sources.list.d/cistern-redis.sources")


def test_rejects_redis_version_that_apt_does_not_offer(machine, all_instances, playbook):
    before = snapshot(all_instances), machine.run(READ_APT_FILES)
    for options in (["--check"], []):
        run = playbook.run({"redis_version": "8.0.777", "redis_config": {"timeout": 777}}, options, fails=True)
        assert Message("APT_VERSION_UNAVAILABLE", "8.0.777") in run.messages, run.output
    assert "777" not in [each.redis().config_get("timeout")["timeout"] for each in all_instances.values()]
    assert (snapshot(all_instances), machine.run(READ_APT_FILES)) == before


def test_backup_with_module_keys_is_verified_and_restored(all_instances, playbook):
    counters = all_instances["pinned-counters"]
    counters.redis().execute_command("TALLY.SET", "visits", 7)
    # This run also restores the inventory's repository and pin.
    playbook.run({"counters_backup": BACKUP})
    jobs = "cistern-redis-backup-redis-counters"
    counters.run(f"systemctl start {jobs}@take && systemctl start {jobs}@verify")
    counters.redis().execute_command("TALLY.SET", "visits", 8)
    restore = {"counters_backup": BACKUP, "cistern_target": "counters", "redis_restore_to": "latest"}
    playbook.run(restore, name="redis_restore")
    [user] = counters.vars["redis_users"]
    assert counters.redis(user["password"], username=user["name"]).execute_command("TALLY.GET", "visits") == 7
    assert counters.redis().config_get("tally-limit") == {"tally-limit": "5"}
