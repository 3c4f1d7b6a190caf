"""Stop and start the old version's service, and put the new version in its place."""

from __future__ import annotations

import os

from ...host import fs, systemd, wait
from ...host.errors import Failed
from ...host.findings import Finding
from ...host.steps import apply_steps
from .. import client
from ..patroni import spec as patroni_spec
from ..server import apply, control, plan
from ..server.observe import inspect_server
from ..server.patroni import STATE_SECONDS, Patroni
from ..server.spec import ServerRequest, format_unit_name
from ..server.steps import Start
from ..spec import SUPERUSER
from .node import Upgrade, read_operator_settings

# postgresql-common lists a cluster only if its directory has a postgresql.conf.
RETIRED_CONFIG = "postgresql.conf.upgraded"


def _get_old_unit(node: Upgrade) -> str:
    format_name = patroni_spec.format_unit_name if node.spec.node.patroni else format_unit_name
    return format_name(node.journal.old_version, node.spec.node.cluster)


def stop_old(node: Upgrade) -> None:
    """Stop the old version, and keep a reboot or a package from starting it."""
    unit = _get_old_unit(node)
    # A masked unit has no ExecStop, and cannot be disabled.
    systemd.run_systemctl("stop", unit, seconds=None)
    if node.spec.node.patroni:
        systemd.run_systemctl("disable", "--no-reload", unit)
    systemd.run_systemctl("mask", unit)
    systemd.clear_failure(unit)


def start_old(node: Upgrade) -> None:
    """Start the old version. A primary must accept writes before its standbys start, or one of them would take over."""
    unit = _get_old_unit(node)
    systemd.run_systemctl("unmask", unit)
    if node.spec.node.patroni:
        systemd.run_systemctl("enable", unit)
    systemd.run_systemctl("start", unit)
    if node.journal.is_primary and not wait.until(lambda: _accepts_writes(node), STATE_SECONDS, 0.5):
        problem = f"{unit} has started, but accepts no writes after {STATE_SECONDS} s"
        raise Failed(Finding("CITUS_START_TIMEOUT", problem, f"See journalctl -u {unit}"))


def _accepts_writes(node: Upgrade) -> bool:
    try:
        with node.old.connect("postgres") as session:
            return not session.is_in_recovery()
    except (client.Absent, client.Error):
        return False


def retire_old(node: Upgrade) -> None:
    """Remove the old cluster from pg_lsclusters, and its Patroni files. Its data and its own configuration are kept."""
    directory = node.old_config_dir
    if not fs.exists(f"{directory}/{RETIRED_CONFIG}"):
        # Patroni has renamed the original file.
        name = "postgresql.base.conf" if fs.exists(f"{directory}/postgresql.base.conf") else "postgresql.conf"
        fs.rename(f"{directory}/{name}", f"{directory}/{RETIRED_CONFIG}")
    fs.unlink(f"{directory}/postgresql.conf", missing_ok=True)
    prefix = node.old_patroni_config.removesuffix(".yml")
    for suffix in (".yml", "-promoted.sh", "-wal.sh"):
        fs.unlink(prefix + suffix, missing_ok=True)
    fs.rmtree(f"{prefix}.bin", ignore_errors=True)


def start_new(node: Upgrade) -> None:
    """Configure and start the new version of a primary, as a run would for a server that is stopped."""
    request = ServerRequest(**vars(node.spec.node))
    if request.patroni and systemd.read_unit_state(request.patroni.unit).enabled == "enabled":
        systemd.run_systemctl("start", request.patroni.unit)
        return
    if not fs.exists(request.conf.path):
        control.create_standby_configuration(request)
        for name, text in read_operator_settings(node.old_config_dir, os.path.basename(request.conf.path)).items():
            fs.write_text(f"{request.config_dir}/conf.d/{name}", text, 0o640, owner=fs.get_owner(SUPERUSER))
    systemd.run_systemctl("unmask", request.unit)
    server = inspect_server(request, may_rotate=False)
    # Patroni starts the server. Otherwise it would disconnect the first clients again.
    steps = plan.plan_server_changes(server.spec, server.state)
    apply_steps([step for step in steps if not (request.patroni and isinstance(step, Start))], server, apply.FAILURES)
    if request.patroni:
        patroni = Patroni(server)
        patroni.wait_until_group_has_expired()
        patroni.take_over()
