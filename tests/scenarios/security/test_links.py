"""The service users replace every path that a playbook touches with a link to a file of root.

Each playbook runs once, undisturbed, while recorder.py saves its module calls and the paths that root passes to the
file layer; a unit test ensures that no code bypasses that layer. attacker.py then replays each call with links at its
paths. The deployments are those of links.yml. The tests run in order, and leave them damaged.
"""

import json
import shlex
import subprocess
import sys
from pathlib import Path

import apt_archive
import pytest
from attacker import CHANGING_VALUE, SECRET
from doctor_run import RELAXED_THRESHOLDS
from instances import ROOT, read_instances
from recorder import CONSUMED, RECORDING

INVENTORY = str(ROOT / "molecule/security/links.yml")
SITE = "/usr/lib/python3/dist-packages"
CACHE, CHAT = {"cistern_target": "cache"}, {"cistern_target": "chat"}
CHANGE = {"redis_config": {"slowlog-max-len": CHANGING_VALUE}, "citus_config": {"lock_timeout": f"{CHANGING_VALUE}ms"}}
# {name: (playbook, extra variables, options)}
OPERATIONS = {
    "check_mode": ("site", {}, ["--check", "--diff"]),
    "converge": ("site", {}, ["--diff"]),
    "doctor": ("doctor", {"doctor_thresholds": RELAXED_THRESHOLDS}, []),
    "redis_backup": ("redis_backup", CACHE, []),
    "redis_restore": ("redis_restore", CACHE | {"redis_restore_to": "latest"}, []),
    "citus_backup": ("citus_backup", CHAT, []),
    "citus_restore": ("citus_restore", CHAT | {"citus_restore_to": "latest"}, []),
}
# PostgreSQL exits if a link hides pg_control from a checkpoint.
START_POSTGRESQL = "systemctl start postgresql@15-citus"


@pytest.fixture(scope="module")
def playbook_of_links(playbook):
    return type(playbook)(INVENTORY)


@pytest.fixture(scope="module")
def hosts():
    found = read_instances(INVENTORY, "all")
    for host in found.values():
        for name in ("attacker.py", "recorder.py"):
            apt_archive.run_with_input(host, f"tee {SITE}/{name}", Path(__file__).with_name(name).read_bytes())
    subprocess.run([sys.executable, ROOT / "tests/support/citus_archive.py", INVENTORY], check=True)
    return found


def run_on_all(hosts, command):
    for host in hosts.values():
        host.run(command)


def run_attacker(host, *arguments):
    return json.loads(host.run(shlex.join(["python3", "-S", f"{SITE}/attacker.py", *arguments])))


def record(hosts, playbook, name, operation):
    play, variables, options = operation
    run_on_all(hosts, f"mkdir -p {RECORDING}; rm -rf /root/{name}; echo import recorder > {SITE}/recorder.pth")
    try:
        playbook.run(CHANGE | variables, options, name=play)
    finally:
        run_on_all(hosts, f"mv {RECORDING} /root/{name}")


@pytest.fixture(scope="module")
def recorded(hosts, playbook_of_links):
    """Record the operations before any attack can disturb them."""
    playbook_of_links.run(name="site")
    for name, operation in OPERATIONS.items():
        record(hosts, playbook_of_links, name, operation)


def attack(hosts, name, repair=START_POSTGRESQL, phased_module=None):
    """Attack an operation's calls in their original order. Each call of `phased_module` prepares the next one."""
    calls = {call: host for host in hosts.values() for call in host.run(f"find /root/{name} -name call.json").split()}
    reached = set()
    for call, host in sorted(calls.items()):
        module, attempts = run_attacker(host, "attack", call, repair)
        for attempt in attempts:
            output = attempt.pop("output")
            print(host, module, attempt)
            assert attempt["followed"] == [] and not attempt["has_crashed"] and SECRET not in output, output
            reached.update(attempt["reached"])
        if module == phased_module:
            print(host, module, "without links:", run_attacker(host, "replay", call)["output"][:300])
    assert reached, "no replayed call has reached a link"


def test_postgresql_tools_follow_no_link_when_a_cluster_is_deleted_and_created(hosts, playbook_of_links):
    """pg_dropcluster and pg_createcluster use paths that are not in Cistern's code."""
    nodes, log = read_instances(INVENTORY, "citus"), "/var/log/postgresql/postgresql-15-citus.log"
    variables = {"citus_data_dir": "/srv/pg/data"}

    def run_with_link(path, extra_vars, **options):
        assert all(run_attacker(node, "plant", path) for node in nodes.values())
        try:
            return playbook_of_links.run(extra_vars, **options)
        finally:
            assert [run_attacker(node, "clean") for node in nodes.values()] == [[], []]

    playbook_of_links.run(variables, name="citus")
    removal = CHAT | {"cistern_confirm": "chat", "citus_remove_data": True}
    run_with_link("/etc/postgresql/15/citus/log", variables | removal, name="citus_remove")
    run_on_all(nodes, "test ! -e /srv/pg/data && rm -rf /srv/backup/*")
    assert log in run_with_link(log, None, fails=True, name="citus").output


def test_markers_reveal_a_followed_link(hosts, recorded):
    host, path = hosts["app1"], "/etc/redis/sentinel.conf.unused"
    for command in ("cat", "chown redis", "chmod 644", "true"):
        assert list(run_attacker(host, "plant", path, "/etc/passwd")) == [path]
        host.run(f"{command} {path}")
        assert run_attacker(host, "clean") == ([path] if command != "true" else [])


@pytest.mark.parametrize("name", ["check_mode", "converge", "doctor", "redis_restore", "redis_backup"])
def test_root_follows_no_link_of_a_service_user(hosts, recorded, name):
    attack(hosts, name)


def test_redis_removal_follows_no_link(hosts, recorded, playbook_of_links):
    # tar exits with 1 if a server writes to a file meanwhile.
    run_on_all(hosts, f"mkdir {RECORDING}; tar -cf {RECORDING}/{CONSUMED} /etc/redis /var/lib/redis* || test $? = 1")
    removal = CACHE | {"cistern_confirm": "cache", "redis_remove_data": True}
    record(hosts, playbook_of_links, "redis_remove", ("redis_remove", removal, []))
    attack(hosts, "redis_remove")


def test_citus_restore_follows_no_link(hosts, recorded):
    # Without these traces of the recorded restore, each phase has its work to do again.
    run_on_all(hosts, "find /var/lib/cistern -name journal.json -delete; rm -rf /var/lib/postgresql/15/citus.before-*")
    attack(hosts, "citus_restore", repair="true", phased_module="citus_restore")


def test_citus_backup_follows_no_link(hosts, recorded):
    """This follows the restore, because new backups expire the one that the restore uses."""
    attack(hosts, "citus_backup")
