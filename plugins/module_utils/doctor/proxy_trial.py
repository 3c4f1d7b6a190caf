"""Test a proxy's new configuration against the servers, in a temporary HAProxy that only runs the health checks."""

from __future__ import annotations

import contextlib
import os
import pwd
import re
import socket
import subprocess
import uuid
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import IntEnum

from ..citus import proxy as citus
from ..host import fs, haproxy, wait
from ..host.errors import Refused
from ..host.files import File
from ..host.findings import Finding
from ..host.haproxy import Server
from ..redis import proxy as redis
from ..units.spec import COMMAND_TIMEOUT_SECONDS, ProxyTrial
from ..units.validate import stage_files

_REPLACED_SECTIONS = re.compile(r"^(global|frontend .*)\n(([ #].*)?\n)*", re.MULTILINE)


class Level(IntEnum):
    DOWN = 0
    NO_FAILOVER = 1
    WORKING = 2


@dataclass(frozen=True)
class Health:
    level: Level
    problem: str = ""


def refuse_regressions(trial: ProxyTrial, files: Sequence[File]) -> None:
    """Raise Refused if a deployment works better through the running proxy than it would with `files`."""
    installed = fs.read_text_or_empty(trial.config)
    if all(each.level is Level.DOWN for each in _query_health(trial, installed)):
        return
    wanted = next(file.text or "" for file in files if file.path == trial.config)
    with _run_candidate(trial, wanted, files) as path:

        def list_regressions() -> list[str]:
            # The running proxy is queried each time, because it may not have detected a change of the servers yet.
            pairs = zip(_query_health(trial, installed), _query_health(trial, wanted, path))
            return [new.problem for old, new in pairs if new.level < old.level]

        problems = "; ".join(wait.until_empty(list_regressions, trial.timeout_seconds))
    if problems:
        raise Refused(
            Finding(
                "PROXY_SERVERS_NOT_READY",
                f"the proxy keeps its working configuration. In a test of the new one, {problems}",
                f"Apply the inventory to the servers first: run cistern.core.{trial.service} without --limit, "
                "which also updates the proxies. If the servers are up to date, check that this host can reach them",
            )
        )


@contextlib.contextmanager
def _run_candidate(trial: ProxyTrial, config: str, files: Sequence[File]) -> Iterator[str]:
    """Run `config` without its listeners, and yield the path of its statistics socket."""
    directory = os.path.dirname(trial.config)
    with stage_files(files, [f"{directory}/"]) as root:
        path = f"{root}/stats"
        with fs.open(f"{root}/trial.cfg", "w", encoding="utf-8") as file:
            file.write(f"global\n    stats socket {path} mode 600 level user\n")
            file.write("    maxconn 100\n    nbthread 1\n    max-spread-checks 1\n")
            if os.geteuid() == 0:
                account = pwd.getpwnam(trial.user)
                file.write(f"    uid {account.pw_uid}\n    gid {account.pw_gid}\n")
            # The verdicts' sockets belong to the running proxy, and the proxy's user cannot enter `root`.
            file.write(re.sub(r" unix@\S+/", f" abns@cistern-{uuid.uuid4().hex}.", _REPLACED_SECTIONS.sub("", config)))
        # `timeout` ends HAProxy if this process is killed. HAProxy's output may quote passwords.
        command = ["timeout", str(COMMAND_TIMEOUT_SECONDS), "haproxy", "-db", "-f", f"{root}/trial.cfg"]
        null = subprocess.DEVNULL
        with subprocess.Popen(command, cwd=root + directory, stdin=null, stdout=null, stderr=null) as process:
            try:
                yield path
            finally:
                process.terminate()


def _query_health(trial: ProxyTrial, config: str, socket_path: str = "") -> list[Health]:
    """Return the health of each Redis deployment, or of the Citus cluster. The default is the running proxy."""
    try:
        servers = haproxy.query_servers(trial.service, socket_path)
    except haproxy.ERRORS as error:
        return [Health(Level.DOWN, f"HAProxy does not respond ({error})")] * max(len(trial.deployments), 1)
    if trial.service == "citus":
        return [_check_citus(config, [each for each in servers if each.backend == "citus:primary"])]
    return [_evaluate_redis(each, servers) for each in trial.deployments]


def _evaluate_redis(deployment: haproxy.ProxiedDeployment, servers: Sequence[Server]) -> Health:
    for finding in redis.evaluate_deployment(deployment, servers):
        if finding.is_critical:
            return Health(Level.DOWN, finding.problem)
        if finding.code == "REDIS_PROXY_NO_MAJORITY":
            return Health(Level.NO_FAILOVER, finding.problem)
    return Health(Level.WORKING)


def _check_citus(config: str, servers: Sequence[Server]) -> Health:
    """HAProxy checks only Patroni, so also connect to the primary's port for clients."""
    if finding := next(citus.evaluate_servers([each.name for each in servers], servers), None):
        return Health(Level.DOWN, finding.problem)
    name = next(each.name for each in servers if each.is_up)
    if match := re.search(rf"^ +server {re.escape(name)} (\S+):(\d+) ", config, re.MULTILINE):
        try:
            socket.create_connection((match[1].strip("[]"), int(match[2])), haproxy.TIMEOUT_SECONDS).close()
        except OSError as error:
            return Health(Level.DOWN, f"the proxy cannot connect to port {match[2]} of {name} ({error})")
    return Health(Level.WORKING)
