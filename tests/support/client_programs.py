"""Install, start and observe the third-party clients in tests/clients/programs on an application host."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import os
import shlex
import shutil
import subprocess
from pathlib import Path

import apt_archive
import conda
import instances

SOURCE = instances.ROOT / "tests/clients"
ENV_FILE = "/srv/app/.env"
# Contains one progress file per client; see tests/clients/programs/progress.py.
PROGRESS = "/run/clients"
REDIS, CITUS = "Redis", "Citus"
# In a container, systemd can miss the exit of a unit's last child process, and then waits for the timeout.
STOP_AT_ONCE = ("--property=KillSignal=KILL", "--property=TimeoutStopSec=2")


@dataclasses.dataclass(frozen=True)
class Client:
    """`commands` are the shell commands of its processes, and `package` is the name under which it is installed.

    With `may_exit`, the client is measured, but a fault is known to end it.
    """

    name: str
    title: str
    server: str
    package: str
    commands: tuple[str, ...]
    may_exit: bool = False


RQ_WORKER = 'rq worker --url "$REDIS_URL" $NAME'
CLIENTS = (
    Client("celery", "Celery", REDIS, "celery", ("celery -A use_celery worker -Q $NAME", "python use_celery.py")),
    Client("rq-idle", "RQ, between jobs", REDIS, "rq", (RQ_WORKER, "python use_rq.py idle")),
    Client("rq-busy", "RQ, in a job", REDIS, "rq", (RQ_WORKER, "python use_rq.py busy"), may_exit=True),
    Client(
        "rq-retry",
        "RQ, in a job, with `retry`",
        REDIS,
        "rq",
        (f"{RQ_WORKER} --connection-class use_rq.RetryingRedis", "python use_rq.py busy"),
    ),
    Client("bullmq", "BullMQ", REDIS, "node_modules/bullmq", ("node use_bullmq.js worker", "node use_bullmq.js")),
    Client(
        "sidekiq", "Sidekiq", REDIS, "ruby-sidekiq", ("sidekiq -r ./use_sidekiq.rb -q $NAME", "ruby use_sidekiq.rb")
    ),
    Client("django-redis", "django-redis", REDIS, "django-redis", ("python use_django_redis.py",)),
    Client("ioredis", "ioredis", REDIS, "node_modules/ioredis", ("node use_ioredis.js",)),
    Client("node-redis", "node-redis", REDIS, "node_modules/redis", ("node use_node_redis.js",)),
    Client("django", "Django", CITUS, "django", ("python use_django.py",)),
    Client("sqlalchemy", "SQLAlchemy", CITUS, "sqlalchemy", ("python use_sqlalchemy.py",)),
    Client("sqlalchemy-asyncpg", "SQLAlchemy with asyncpg", CITUS, "sqlalchemy", ("python use_sqlalchemy_asyncpg.py",)),
    Client("asyncpg", "asyncpg", CITUS, "asyncpg", ("python use_asyncpg.py",)),
    Client("node-pg", "node-pg", CITUS, "node_modules/pg", ("node use_node_pg.js",)),
    Client("pg-dump", "`pg_dump`", CITUS, "postgresql-client", ("sh use_pg_dump.sh",)),
)

INSTALL_SCRIPT = """
set -eu
export DEBIAN_FRONTEND=noninteractive
apt-get update -q
apt-get install -qy --no-install-recommends python3-venv ruby-sidekiq postgresql-client
cd /opt/clients
python3 -m venv --clear venv
venv/bin/pip install --quiet --disable-pip-version-check --require-hashes --no-deps --requirement requirements.lock
venv/bin/pip check
"""


def _hash_files(*names: str) -> str:
    return hashlib.sha256(b"".join((SOURCE / name).read_bytes() for name in names)).hexdigest()[:12]


def fetch_node_packages() -> Path:
    """Return a directory below lab/.state with Node.js in `node` and the locked packages in `node_modules`.

    Node.js comes from conda-forge, because Debian 12's is too old for ioredis and node-redis.
    """
    programs = conda.install("nodejs")
    directory = instances.ROOT / f"lab/.state/clients/{programs.parent.name}-{_hash_files('package-lock.json')}"
    if not (directory / "node").exists():
        directory.mkdir(parents=True, exist_ok=True)
        for name in ("package.json", "package-lock.json"):
            shutil.copy(SOURCE / name, directory)
        command = ["npm", "ci", "--ignore-scripts", "--omit=optional", "--no-audit", "--no-fund"]
        subprocess.run(
            command, cwd=directory, env={**os.environ, "PATH": f"{programs}:{os.environ['PATH']}"}, check=True
        )
        (directory / "node").symlink_to(programs.parent)
    return directory


def build_command(command: str, env_file: str = ENV_FILE) -> list[str]:
    """Return the arguments that run a shell command on an application host, with the variables of a .env file."""
    return ["sh", "/opt/clients/programs/with_env.sh", env_file, command]


class ApplicationHost:
    """Runs each process of a client as a transient systemd unit, which is never restarted."""

    def __init__(self, instance: instances.Instance) -> None:
        self.instance = instance
        self.name = instance.name
        self.run = instance.run

    def __repr__(self) -> str:
        return self.name

    def install(self, node_packages: Path) -> None:
        """Copy the programs, and install the libraries unless the host already has these versions."""
        self._copy(SOURCE, "programs", "requirements.lock")
        stamp = f"/opt/clients/installed-{node_packages.name}-{_hash_files('requirements.lock')}"
        if not self.instance.host.file(stamp).exists:
            self.run("cd /opt/clients && rm -rf installed-* node node_modules")
            self._copy(node_packages, "node/bin", "node/lib", "node_modules", "package.json")
            self.run(f"{INSTALL_SCRIPT}touch {stamp}")

    def _copy(self, directory: Path, *names: str) -> None:
        archive = subprocess.check_output(["tar", "--create", "--mode=a+rX", "--directory", directory, *names])
        apt_archive.run_with_input(self.instance, "umask 022; mkdir -p /opt/clients; tar -xC /opt/clients", archive)

    def read_versions(self) -> dict[str, str]:
        """Return {package: version} for the Python, npm and Debian packages."""
        python = json.loads(self.run("/opt/clients/venv/bin/pip list --format json --disable-pip-version-check"))
        versions = {each["name"].lower(): each["version"] for each in python}
        for path, package in json.loads(self.run("cat /opt/clients/node_modules/.package-lock.json"))[
            "packages"
        ].items():
            versions[path] = package["version"]
        for name in ("ruby-sidekiq", "postgresql-client", "haproxy"):
            versions[name] = self.run(f"dpkg-query -Wf '${{Version}}' {name} | grep -oE '^[0-9.]+'")
        return versions

    def start(self, clients: list[Client], env_file: str = ENV_FILE) -> None:
        """Start these clients again, with empty progress files."""
        self.stop(clients)
        script = ["set -e", f"install -d -o ops {PROGRESS}"]
        for client in clients:
            script.append(f"rm -f {PROGRESS}/{client.name}")
            variables = [f"--setenv=NAME={client.name}-{self.name}", f"--setenv=PROGRESS={PROGRESS}/{client.name}"]
            for number, command in enumerate(client.commands):
                options = [f"--unit=client-{client.name}.{number}.service", "--collect", "--uid=ops", *variables]
                # systemd would expand a single $.
                words = build_command(command.replace("$", "$$"), env_file)
                script.append(shlex.join(["systemd-run", *STOP_AT_ONCE, *options, *words]))
        self.run("\n".join(script))

    def stop(self, clients: list[Client]) -> None:
        if clients:
            self.run(shlex.join(["systemctl", "stop", *(f"client-{client.name}.*" for client in clients)]))

    def read_pids(self) -> dict[str, list[int]]:
        """Return {client name: the main PIDs of its running processes}."""
        found = {client.name: [] for client in CLIENTS}
        for block in filter(None, self.run("systemctl show --property Id,MainPID 'client-*'").split("\n\n")):
            unit = dict(line.split("=") for line in block.splitlines())
            if int(unit["MainPID"]):
                found[unit["Id"].removeprefix("client-").partition(".")[0]].append(int(unit["MainPID"]))
        return {name: sorted(pids) for name, pids in found.items()}

    def read_progress(self) -> dict[str, list[tuple[float, float]]]:
        """Return {client name: [(begin, end)]} for all successful requests and jobs, in Unix time."""
        found = {client.name: [] for client in CLIENTS}
        for line in self.run(f"cd {PROGRESS}; grep -r ' ' || true").splitlines():
            name, _colon, times = line.partition(":")
            found[name].append(tuple(map(float, times.split())))
        return found

    def read_log(self, client: Client, since: float) -> str:
        """Return the end of a client's output after a Unix time."""
        return self.run(
            f"journalctl --output short-precise --unit 'client-{client.name}.*' --since @{since:.0f} | tail -n 25"
        )
