"""The hosts of one stack, and the separate Ansible project whose inventory the steps edit."""

from __future__ import annotations

import contextlib
import copy
import dataclasses
import functools
import json
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import faults
import yaml
from deep_merge import deep_merge
from plays import Play
from projects import Project
from promises import ROOT, get_entry

HERE = Path(__file__).parent
NETWORKS = {"standalone": "10.213.81", "sentinel": "10.213.82", "cluster": "10.213.83", "citus": "10.213.84"}
# The last part of each machine's address. A step adds the spare machines to the Citus stack.
APP, SPARES = 21, (15, 16)
# The group whose variables the steps edit, by role. The others are set for all hosts.
GROUPS = {"redis": "orders", "cache": "orders", "citus": "citus", "etcd": "citus"}
GROUPS |= dict.fromkeys(("redis_proxy", "citus_proxy", "app_env"), "app")
# These configure a whole machine, so the steps set them for all hosts.
MACHINE_VARIABLES = ("redis_version", "redis_package_hold", "redis_unattended_upgrades", "redis_tune_kernel")
MACHINE_VARIABLES += ("redis_flavor",)
ROUTINE = [{"ansible.builtin.import_playbook": f"cistern.core.{name}"} for name in ("site", "app_env")]
# Files on the controller that variables refer to.
FILES = {
    "countries.jsonl": '{"code": "at", "value": "Austria"}\n',
    "notify.sh": "#!/bin/sh\nexit 0\n",
    "redis.conf.j2": "{% include 'etc/redis/redis.conf.j2' %}\nslowlog-max-len 77\n",
    "rules.yml": "groups: [{name: shop, rules: [{alert: ShopClosed, expr: vector(0) > 1}]}]\n",
}
PROBE = f"python3 - <<'PROBE'\n{(HERE / 'probe.py').read_text(encoding='utf-8')}\nPROBE"
# The settings of the quickstart's ansible.cfg. They are variables, because all stacks share the project.
QUICKSTART = {
    "ansible_pipelining": True,
    "ansible_ssh_args": (
        "-o ControlMaster=auto -o ControlPersist=60s -o ServerAliveInterval=10 -o ServerAliveCountMax=3"
    ),
}
RUN_TIMEOUT_SECONDS = 1800
# Values of an edit: delete the variable or host, or return to the stack's own value.
DELETE, REVERT = "<deleted>", "<reverted>"


def select_group(variable: str) -> str:
    return "all" if variable in MACHINE_VARIABLES else GROUPS.get(get_entry(variable).role, "all")


@dataclasses.dataclass(frozen=True)
class Run:
    """A finished playbook run."""

    code: int
    output: str

    @property
    def changed_hosts(self) -> set[str]:
        """The recap omits a host that changed by delegation, such as a proxy that follows its servers."""
        delegates = set(re.findall(r"^changed: \[\S+ -> ([\w.-]+)", self.output, re.MULTILINE)) - {"localhost"}
        return delegates | set(re.findall(r"^(\S+) +: ok=\d+ +changed=[1-9]", self.output, re.MULTILINE))

    @property
    def steps(self) -> list[str]:
        """The steps that the run took or predicted, as `host: [CODE] text`."""
        return re.findall(r"^  (\S+: \[\w+\] .*)", self.output, re.MULTILINE)

    @property
    def reports(self) -> str:
        """The lines with notes and warnings."""
        return "".join(re.findall(r".*(?:note:|warning:|\[WARNING\]).*\n", self.output))

    @property
    def failure(self) -> str:
        """The results of the first failed task."""
        found = re.search(r"^(?:fatal|failed): .*?(?=^TASK |^PLAY |\Z)", self.output, re.MULTILINE | re.DOTALL)
        return " ".join((found[0] if found else self.output[-1500:]).split())


@dataclasses.dataclass(frozen=True)
class Snapshot:
    """The output of probe.py for all machines. Each fact, server and unit starts with its machine's name."""

    facts: set[str]
    starts: dict[str, str]
    roles: dict[str, str]
    failed: list[str]


@dataclasses.dataclass(frozen=True)
class Machine:
    """A lab host, in the form that tests/support/faults.py accepts."""

    name: str
    address: str
    vars: dict[str, str]

    def run(self, command: str) -> str:
        return faults.run_on_host(self, command)


class Stack:
    """`edits` are the differences from the inventory in stacks/: {variable: value} and {"group/host": variables}."""

    def __init__(self, name: str, project: Project) -> None:
        self.name = name
        self.network = NETWORKS[name]
        self.project = project
        # Has the inventory with its CA, and the log.
        self.directory = ROOT / "lab/.state/changes" / name
        self.edits: dict[str, object] = {}
        parts = ["common", name] if name == "citus" else ["common", "redis", name]
        documents = [yaml.safe_load((HERE / f"stacks/{part}.yml").read_text(encoding="utf-8")) for part in parts]
        lab = {"lab_state": str(ROOT / "lab/.state")}
        connection = {} if name == "standalone" else QUICKSTART
        self._base = functools.reduce(deep_merge, [*documents, {"all": {"vars": lab | connection}}])
        numbers = sorted({*self._list_used_numbers(), *(SPARES if name == "citus" else ())})
        self.machines = {number: self._build_machine(number) for number in numbers}
        self.app = self.machines[APP]
        self.directory.mkdir(parents=True, exist_ok=True)
        for file_name, text in {**FILES, "ansible.log": ""}.items():
            (self.directory / file_name).write_text(text)

    def _build_machine(self, number: int) -> Machine:
        name = "app1" if number == APP else f"m{number}"
        host_vars = {
            "ansible_user": "ops",
            "ansible_ssh_private_key_file": f"{ROOT}/lab/.state/id_ed25519",
            "ansible_ssh_common_args": f"-o UserKnownHostsFile='\"{ROOT}/lab/.state/known_hosts\"'",
            "lab_container": f"cistern-changes-{self.name}-{name}",
            "lab_network": f"changes-{self.name}",
            "lab_subnet": f"{self.network}.0/24",
            "lab_suite": "trixie" if self.name == "citus" else "bookworm",
            "lab_keeps_bytecode": True,
            "lab_shared_dir": "/srv/shared",
        }
        return Machine(name, f"{self.network}.{number}", host_vars)

    def _list_used_numbers(self) -> set[int]:
        hosts = [host for group in self.inventory.values() for host in group.get("hosts", {}).values() if host]
        return {int(host["ansible_host"].rpartition(".")[2]) for host in hosts if "ansible_host" in host}

    def expand(self, value):
        """Replace NET with the stack's network and INVENTORY with the inventory's directory."""
        return json.loads(
            json.dumps(value).replace("NET.", f"{self.network}.").replace("INVENTORY", str(self.directory))
        )

    @property
    def inventory(self) -> dict:
        groups = copy.deepcopy(self._base)
        for key, value in self.edits.items():
            if "/" in key:
                group, host = key.split("/")
                hosts = groups.setdefault(group, {}).setdefault("hosts", {})
                hosts[host] = (hosts.get(host) or {}) | value
                continue
            variables = groups[select_group(key)].setdefault("vars", {})
            variables[key] = value
            if value == DELETE:
                del variables[key]
        return self.expand(groups)

    def get(self, variable: str):
        """Return the current value of a variable, or else its default, which may be the name of another variable."""
        values, default = self.inventory.get(select_group(variable), {}).get("vars", {}), get_entry(variable).default
        return values.get(variable, values.get(str(default), default))

    def edit(self, edits: Mapping[str, object]) -> None:
        self.edits = {key: value for key, value in {**self.edits, **edits}.items() if value != REVERT}
        (self.directory / "hosts.yml").write_text(yaml.dump(self.inventory, sort_keys=False))

    def start(self, playbook: str = "", *options: str) -> Play:
        """Start one of the collection's playbooks, or by default the routine run: `site` and `app_env`."""
        name = f"cistern.core.{playbook}" if playbook else "routine.yml"
        return Play(["-i", str(self.directory / "hosts.yml"), name, *options], self.project)

    def log(self, line: str) -> str:
        with open(self.directory / "ansible.log", "a", encoding="utf-8") as file:
            file.write(f"{time.strftime('%T')} {line}")
        return line

    def run(self, playbook: str = "", *options: str) -> Run:
        began = time.monotonic()
        process = self.start(playbook, *options)
        timer = threading.Timer(RUN_TIMEOUT_SECONDS, faults.kill_run, [process])
        timer.daemon = True
        timer.start()
        output = "".join(self.log(line) for line in process.stdout)
        process.wait()
        timer.cancel()
        label = " ".join([playbook or "routine run", *(option for option in options if option == "--check")])
        print(
            self.log(f"    {label}: exit {process.returncode}, {time.monotonic() - began:.0f} s\n"), end="", flush=True
        )
        return Run(process.returncode, output)

    def list_used_machines(self) -> list[Machine]:
        return [self.machines[number] for number in sorted(self._list_used_numbers())]

    def take_snapshot(self) -> Snapshot:
        snapshot = Snapshot(set(), {}, {}, [])
        machines = self.list_used_machines()
        with ThreadPoolExecutor() as pool:
            for machine, text in zip(machines, pool.map(lambda machine: machine.run(PROBE), machines)):
                found = json.loads(text)
                snapshot.facts.update(f"{machine.name} {fact}" for fact in found["facts"])
                snapshot.starts.update({f"{machine.name} {server}": at for server, at in found["starts"].items()})
                snapshot.roles.update({f"{machine.name} {server}": role for server, role in found["roles"].items()})
                snapshot.failed.extend(f"{machine.name} {unit}" for unit in found["failed"])
        return snapshot

    def run_lab_script(self, *command: str) -> None:
        """Run a script whose last argument is an inventory of the machines."""
        hosts = {each.name: {"ansible_host": each.address, **each.vars} for each in self.machines.values()}
        path = self.directory / "machines.yml"
        path.write_text(yaml.dump({"all": {"hosts": hosts}, "archive": {"hosts": {"app1": None}}}))
        subprocess.run([sys.executable, *command, path], cwd=ROOT, check=True, stdout=subprocess.DEVNULL)

    def remove_machines(self) -> None:
        self.run_lab_script("lab/hosts.py", "down", "-i")
        if (authority := self.directory / ".cistern-pki").exists():
            shutil.rmtree(authority)

    def provision(self) -> None:
        """Apply the stack's own inventory, creating the machines that do not exist."""
        self.edit(dict.fromkeys(self.edits, REVERT))
        self.run_lab_script("lab/hosts.py", "up", "-i")
        if self.name == "citus":
            self.run_lab_script("tests/support/citus_archive.py")
        self.require_run()

    def require_run(self, playbook: str = "") -> None:
        done = self.run(playbook)
        assert done.code == 0, done.failure


@contextlib.contextmanager
def open_project(collection: Path = ROOT) -> Iterator[Project]:
    """Yield a project that has the collection built from a checkout, and the playbook of the routine run."""
    with tempfile.TemporaryDirectory(prefix="cistern-") as name:
        project = Project(Path(name), "", {}, collection)
        # Ansible's default collections path.
        (project.directory / ".ansible/collections").symlink_to(project.directory / "collections")
        (project.directory / "routine.yml").write_text(yaml.dump(ROUTINE))
        # As in molecule/shared/ansible.cfg.
        (project.directory / "ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.01\n")
        yield project
