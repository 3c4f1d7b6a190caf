"""Backup jobs for a LocalCitus cluster, with a local pgBackRest repository."""

import functools
import json
import multiprocessing
import os
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace

import prometheus_client  # noqa: F401 - the server's user may be unable to read this Python
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import (
    check,
    fetch,
    job,
    listing,
    point,
    stanza,
    take,
    temporary_postgres,
    verify,
)
from ansible_collections.cistern.core.plugins.module_utils.backup.citus.spec import CitusJobConfig
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import SOCKET_DIR, Connection
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.citus import backup
from citus_specs import build_node
from local_citus import DATABASE
from local_postgres import OS_USER

OPERATIONS = {
    "stanza": stanza,
    "check": check,
    "full": take,
    "differential": take,
    "point": point,
    "verify": verify,
    "list": listing,
    "fetch": fetch,
}
KEEP = {"full": 1}


def run_as_server_user(operation, settings, directory):
    if os.geteuid() == 0:
        os.setgid(OS_USER.pw_gid)
        os.setuid(OS_USER.pw_uid)
    job.Connection = functools.partial(Connection, socket_dir=directory, user=OS_USER.pw_name)
    temporary_postgres.Connection = functools.partial(Connection, user=OS_USER.pw_name)
    temporary_postgres.SUPERUSER = OS_USER.pw_name
    listing.SOURCE = os.path.join(directory, "source")
    current = job.Job(records.load(CitusJobConfig, settings), directory, directory)
    current.operation = operation
    return OPERATIONS[operation].main(current)


def run_job(cluster, node, operation, ha=False, **overrides):
    """Run a backup job in a child process, and return its result or raise its exception."""
    settings = {
        "host": node.name,
        "deployment": DATABASE,
        "stanza": node.name,
        "config": str(node.directory / "pgbackrest.conf"),
        "data_dir": str(node.data_dir),
        "binaries": str(node.bin_dir),
        "port": node.port,
        "coordinates": node is cluster.coordinator,
        "coordinator": {"address": cluster.coordinator.address, "port": cluster.coordinator.port},
        "nodes": [{**each.inventory_entry(), "stanza": each.name} for each in cluster.nodes],
        "shown": str(repository_of(cluster)),
        **dict.fromkeys(("full", "differential", "restore_point", "verify"), ""),
        "keep": KEEP,
        "pause_workers": False,
        "metrics": "",
        **overrides,
    }
    if ha:
        settings |= {"ha": True, "nodes": [{**each, "group": group} for group, each in enumerate(settings["nodes"])]}
    (node.directory / "job.json").write_text(json.dumps(settings))
    with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as pool:
        return pool.submit(run_as_server_user, operation, settings, str(node.directory)).result()


def create_point(cluster, **request):
    (cluster.coordinator.directory / "request.json").write_text(json.dumps(request))
    return run_job(cluster, cluster.coordinator, "point")


def repository_of(cluster):
    return cluster.coordinator.directory / "repository"


def enable_archiving(cluster, node):
    declared = {
        "repository": {"type": "posix", "path": str(repository_of(cluster))},
        "password": "repository-password",
        "keep": KEEP,
        "options": {"compress-level": 1, "job-retry": 0, "spool-path": str(node.directory / "spool")},
    }
    spec = replace(build_node(citus_backup=declared), host=node.name, data_dir=str(node.data_dir), port=node.port)
    text = backup.render_pgbackrest_config(spec.backup, spec, backup.Paths(str(node.directory / "locks"), "", ""))
    config = node.directory / "pgbackrest.conf"
    config.write_text(text.replace(SOCKET_DIR, str(node.socket_dir)))
    command = f"pgbackrest --config={config} --stanza={node.name} archive-push %p"
    node.configure({"archive_mode": "on", "archive_command": command})
    # pgBackRest requires template0, which create_node_template() drops.
    node.sql("CREATE DATABASE template0 TEMPLATE postgres STRATEGY file_copy", database="postgres")
    node.restart()
    return declared
