"""The service users replace every path that a playbook touches with a link to a file of root.

Each operation first runs undisturbed, while the hosts record the paths that root passes to the file layer; a unit test
ensures that no code bypasses that layer. The operation is then repeated with links at those paths and their parents.
A refusal stops a run at one link and would hide the others, so that link is dropped and the run is repeated.
Some links also break the service user's own programs, such as pgBackRest. They are found by bisection.
"""

import base64
import itertools
import json
import shlex
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path, PurePosixPath

import instances
import pytest
from attacker import SECRET
from trace_paths import TRACE

HERE = Path(__file__).parent
SITE = "/usr/lib/python3/dist-packages"
NUMBERS = itertools.count(20)
CACHE, CHAT = {"cistern_target": "cache"}, {"cistern_target": "chat"}
REPEATED_RESTORE = {**CHAT, "citus_restore_to": "latest", "cistern_confirm": "chat"}


def change_redis():
    """Return settings that differ from those of any earlier run, so that the files are written."""
    return {"redis_config": {"hz": next(NUMBERS)}}


def change_citus():
    return {"citus_config": {"work_mem": f"{next(NUMBERS)}MB"}}


# {name: (inventory group, playbook, function that returns extra variables, options)}
OPERATIONS = {
    "redis check mode": ("redis", "redis", change_redis, ["--check", "--diff"]),
    "redis converge": ("redis", "redis", change_redis, ["--diff"]),
    "redis doctor": ("redis", "doctor", dict, ["--limit", "redis"]),
    "redis backup": ("redis", "redis_backup", lambda: CACHE, []),
    "redis restore": ("redis", "redis_restore", lambda: {**CACHE, "redis_restore_to": "latest"}, []),
    "citus check mode": ("citus", "citus", change_citus, ["--check", "--diff"]),
    "citus converge": ("citus", "citus", change_citus, ["--diff"]),
    "citus doctor": ("citus", "doctor", dict, ["--limit", "citus"]),
    "citus backup": ("citus", "citus_backup", lambda: CHAT, []),
    "citus restore": ("citus", "citus_restore", lambda: REPEATED_RESTORE, []),
    "redis removal": (
        *("redis", "redis_remove"),
        *(lambda: {**CACHE, "cistern_confirm": "cache", "redis_remove_data": True}, []),
    ),
}


class Hosts:
    """The hosts of an inventory group, which are attacked together."""

    def __init__(self, inventory, group):
        self.hosts = list(instances.read_instances(inventory, group).values())
        for name, target in (("attacker.py", "/root/attacker.py"), ("trace_paths.py", f"{SITE}/trace_paths.py")):
            self.run(f"echo {base64.b64encode((HERE / name).read_bytes()).decode()} | base64 -d >{target}")
        self.run(f"echo 'import trace_paths' >{SITE}/trace_paths.pth")

    def run(self, command):
        with ThreadPoolExecutor() as pool:
            return list(pool.map(lambda host: host.run(command), self.hosts))

    def attack(self, command, paths=()):
        """Run a command of attacker.py, and return the paths that any host reports."""
        outputs = self.run(shlex.join(["python3", "-I", "-S", "/root/attacker.py", command, *sorted(paths)]))
        return {path for output in outputs for path in json.loads(output)}

    def trace(self, operation):
        """Run an operation, and return the paths that root has touched, with their parents."""
        self.run(f": >{TRACE}")
        try:
            operation()
        finally:
            outputs = self.run(
                f"sort -u {TRACE} | grep -v '^/\\(proc\\|tmp\\)/' | xargs -rd '\\n' realpath -m; rm {TRACE}"
            )
        paths = [PurePosixPath(line) for output in outputs for line in output.splitlines()]
        return {str(each) for path in paths for each in (path, *path.parents)} - {"/", "/tmp"}


@pytest.fixture(scope="module")
def groups(inventory, playbook):
    yield {group: Hosts(inventory, group) for group in ("redis", "citus")}
    playbook.run(name="site")


def test_markers_reveal_a_followed_link(groups):
    hosts, path = groups["redis"], "/etc/redis/sentinel.conf.unused"
    for command in ("cat", "chown redis", "chmod 644", "true"):
        assert hosts.attack("plant", [path, "/etc/passwd"]) == {path}
        hosts.run(f"{command} {path}")
        assert hosts.attack("clean") == ({path} if command != "true" else set())


@pytest.mark.parametrize("name", OPERATIONS)
def test_root_follows_no_link_of_a_service_user(playbook, groups, name):
    group, play, make_variables, options = OPERATIONS[name]
    hosts = groups[group]

    def run():
        process = playbook.start(make_variables(), options, play)
        return process.communicate(timeout=1800)[0], process.returncode

    def run_undisturbed():
        output, code = run()
        assert code == 0, output

    touched = hosts.trace(run_undisturbed)
    if play == "redis_remove":
        playbook.run(name="redis")
    pending = hosts.attack("select", touched)
    assert pending, touched
    print(f"{name}: links at {', '.join(sorted(pending))}")
    limit = None
    while pending:
        # A link in place of a directory hides the paths below it, which get their turn later.
        outermost = (path for path in pending if not pending & set(map(str, PurePosixPath(path).parents)))
        links = set(sorted(outermost)[:limit])
        hosts.attack("plant", links)
        output, code = run()
        assert hosts.attack("clean") == set(), output
        assert SECRET not in output and "Traceback" not in output, output
        if group == "citus" and play != "citus_restore":
            # PostgreSQL exits if a link hides pg_control from a checkpoint. A restore starts the servers itself.
            hosts.run("systemctl start postgresql@15-citus")
        refused = {path for path in links if code != 0 and repr(path) in output}
        if code != 0 and not refused and len(links) > 1:
            limit = len(links) // 2
            continue
        outcome = "refused" if refused else "harmless" if code == 0 else "breaks the server"
        print(f"  {outcome}: {', '.join(sorted(refused or links))}")
        pending -= refused or links
        limit = limit if code == 0 else None
        if play == "redis_remove" and code == 0:
            playbook.run(name="redis")
    if play == "citus_restore":
        # A refusal may have interrupted the last restore.
        run_undisturbed()


def test_postgresql_tools_follow_no_link_when_a_cluster_is_deleted_and_created(playbook, groups):
    """pg_dropcluster and pg_createcluster use paths that are not in Cistern's code."""
    hosts, log = groups["citus"], "/var/log/postgresql/postgresql-15-citus.log"
    variables = {"citus_data_dir": "/srv/pg/data"}
    removal = {**CHAT, "cistern_confirm": "chat", "citus_remove_data": True}
    assert hosts.attack("plant", ["/etc/postgresql/15/citus/log"])
    playbook.run(removal, name="citus_remove")
    assert hosts.attack("clean") == set()
    hosts.run("test ! -e /var/lib/postgresql/15/citus && rm -rf /srv/backup/*")
    assert hosts.attack("plant", [log])
    run = playbook.run(variables, fails=True, name="citus")
    assert hosts.attack("clean") == set() and log in run.output
    playbook.run(variables, name="citus")
    playbook.run(removal | variables, name="citus_remove")
    hosts.run("test ! -e /srv/pg/data && rm -rf /srv/backup/*")
