"""Undo a finished major upgrade. This is an upgrade whose old version is the higher one, and whose new data exists."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...host import fs, systemd
from ...host.findings import Finding
from .. import client, cluster
from ..data_directory import format_timestamp_suffix
from ..spec import map_endpoints_to_hosts
from . import rehearsal, services
from .node import Upgrade, find_kept_data, is_last_member


def find_problems(node: Upgrade, check_mode: bool) -> Iterator[Finding]:
    """Yield the reasons why the kept data cannot serve. Except in check mode, a primary starts it without clients."""
    spec = node.spec.node
    kept, config = find_kept_data(spec), f"{spec.config_dir}/{services.RETIRED_CONFIG}"
    restore = f"Keep postgresql_version: '{node.journal.old_version}', or see docs/citus/major-upgrade.md"
    if not kept and not is_last_member(spec):
        return  # The standby copies its primary.
    if not (kept and fs.exists(config)):
        problem = f"the data of PostgreSQL {spec.version} is not in {spec.data_dir}, or {config} is missing"
        remedy = f"If the upgrade has changed citus_data_dir, set its previous value. Otherwise: {restore}"
        yield Finding("CITUS_UNDO_UNSAFE", f"{problem}. It was deleted, or the node was added later", remedy)
    elif not fs.exists(f"{kept}/global/pg_control"):
        yield Finding("CITUS_UNDO_UNSAFE", f"the upgrade has used hard links, so {kept} is unusable", restore)
    elif not check_mode and not fs.exists(f"{kept}/standby.signal"):
        server = rehearsal.isolate(node.new, kept)
        server = replace(server, settings={**server.settings, "config_file": config, "fsync": "on"})
        node.create_work_directory()
        try:
            server.stop()
            server.start()
            with server.connect() as session:
                endpoints, version = [*cluster.read_nodes(session)], client.read_citus_version(session) or ""
        finally:
            server.stop()
            node.remove_work_directory()
        if removed := ", ".join(each for each in endpoints if each not in map_endpoints_to_hosts(node.spec.nodes)):
            yield Finding("CITUS_UNDO_UNSAFE", f"the old data needs {removed}, which the inventory omits", restore)
        if (series := version.partition("-")[0]) != node.spec.citus_series:
            yield Finding("CITUS_UNDO_UNSAFE", f"the old data has Citus {version}", f"Set citus_version: '{series}'")


def swap_versions(node: Upgrade) -> None:
    """Put the kept data and configuration in the place of the stopped, higher version. A rerun can repeat this."""
    spec = node.spec.node
    if fs.read_text_or_empty(f"{node.old.data_dir}/PG_VERSION").strip() == node.journal.old_version:
        set_aside(node.old.data_dir)
    if (kept := find_kept_data(spec)) not in ("", spec.data_dir.rstrip("/")):
        fs.rename(kept, spec.data_dir.rstrip("/"))
    if node.journal.is_primary:
        fs.unlink(f"{spec.data_dir}/standby.signal", missing_ok=True)
    if fs.exists(retired := f"{spec.config_dir}/{services.RETIRED_CONFIG}"):
        fs.rename(retired, f"{spec.config_dir}/postgresql.conf")
    systemd.run_systemctl("unmask", node.old_unit, *([spec.patroni.unit] if spec.patroni else []))


def set_aside(directory: str) -> None:
    """Free the name for another upgrade."""
    if fs.exists(directory):
        fs.rename(directory, f"{directory}.undone-{format_timestamp_suffix()}")
