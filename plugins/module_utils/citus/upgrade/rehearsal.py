"""Upgrade a copy of a primary's schema, with the programs and the settings of the real upgrade.

`pg_upgrade --check` restores no schema, and so misses every object that the new version rejects. The copy has the old
version, because Citus must prepare it there.
"""

from __future__ import annotations

import time
from dataclasses import replace

from . import metadata
from .node import Upgrade
from .programs import Instance, run_pg_upgrade

# The copy runs next to the real server, and has metadata with the addresses of the real nodes.
ISOLATED = {
    "listen_addresses": "",
    "citus.node_conninfo": "sslmode=disable",
    "archive_mode": "off",
    "shared_buffers": "64MB",
    "huge_pages": "off",
    "fsync": "off",
}
_NEXT_OID = "SELECT max(objid)::bigint + 1 FROM pg_depend WHERE deptype = 'e'"


def isolate(instance: Instance, data_dir: str) -> Instance:
    """Return an instance for another data directory, whose server can run next to the real one."""
    # PostgreSQL 14 would share this directory with the real server.
    statistics = {"stats_temp_directory": "pg_stat_tmp"} if "/14/" in instance.bin_dir else {}
    where = replace(instance.where, socket_dir=instance.runner.work)
    settings = {**instance.settings, **ISOLATED, **statistics}
    return replace(instance, data_dir=data_dir, where=where, settings=settings)


def rehearse(node: Upgrade) -> float:
    """Return the seconds that the upgrade of the copy has taken. Raises Failed or errors.Error."""
    old, new = isolate(node.old, f"{node.runner.work}/old"), isolate(node.new, f"{node.runner.work}/new")
    node.create_work_directory()
    try:
        node.write_new_settings()
        if node.spec.link:
            node.runner.run("ln", f"{node.old.data_dir}/PG_VERSION", node.runner.work)
        _copy_schema(node, old)
        began = time.monotonic()
        with old.connect() as session:
            metadata.park(session, lambda _undo: None)
        old.stop()
        node.runner.run("cp", f"{node.old.data_dir}/postgresql.auto.conf", old.data_dir)
        run_pg_upgrade(old, new, uses_links=False)
        new.start()
        with new.connect() as session:
            metadata.restore(session)
            metadata.repair_access(session, node.spec.node)
        return time.monotonic() - began
    finally:
        node.remove_work_directory()


def rehearse_standby(node: Upgrade) -> None:
    """Raise Failed if the new version rejects a standby's settings. The operator's files differ between nodes."""
    node.create_work_directory()
    try:
        node.write_new_settings()
        node.new.check_settings()
    finally:
        node.remove_work_directory()


def _copy_schema(node: Upgrade, copy: Instance) -> None:
    """pg_upgrade's own mode of dumping keeps the members of each extension as they are."""
    dump = f"--file={node.runner.work}/schema.sql"
    options = ["--schema-only", "--binary-upgrade", "--lock-wait-timeout=10s"]
    node.runner.run(f"{copy.bin_dir}/pg_dumpall", *node.old.list_client_options(), *options, dump)
    copy.create()
    # The dump keeps the OIDs of tables and types, but not of functions. citus_prepare_pg_upgrade() deletes rows of
    # pg_depend by a function's OID alone, so no other member of the extension may have the same.
    with node.old.connect() as source:
        next_oid = source.fetch_value(int, _NEXT_OID)
    node.runner.run(f"{copy.bin_dir}/pg_resetwal", f"--next-oid={next_oid}", f"--pgdata={copy.data_dir}")
    copy.start("-b")
    options = ["--no-psqlrc", "--quiet", "--output=/dev/null", "--set=ON_ERROR_STOP=1", "--dbname=postgres"]
    node.runner.run(f"{copy.bin_dir}/psql", *copy.list_client_options(), *options, dump)
    copy.stop()
    copy.start()
    with node.old.connect() as source, copy.connect() as target:
        metadata.copy_tables(source, target)
