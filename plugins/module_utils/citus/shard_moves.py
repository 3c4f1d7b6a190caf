"""Start, monitor and cancel Citus shard moves.

Moves run in background workers. They continue if a run is interrupted, and the next run resumes monitoring.
"""

import re
import time

from ..host.codes import strip_error_code
from ..host.errors import Failed
from ..host.findings import Finding
from ..host.formatting import format_pg_size
from . import client, cluster

# Give up after this many failures. Citus itself retries after 5 s, 20 s and then every 60 s for half an hour.
TRIES = 3
ENDED = ("finished", "cancelled", "failed")


def start_rebalance(connection, mode, strategy=None, drain_only=False):
    """Start a rebalance and return its job ID, or None if there is nothing to move."""
    return client.fetch_value(
        connection,
        "SELECT pg_catalog.citus_rebalance_start(rebalance_strategy := %s, drain_only := %s,"
        " shard_transfer_mode := %s::citus.shard_transfer_mode)",
        (strategy, drain_only, mode),
    )


def read_rebalance_progress(connection, job, hosts):
    """Return the progress of a Citus rebalance job, as {job, state, done, total, message, failed}."""
    state = client.fetch_value(
        connection, "SELECT state::text FROM pg_catalog.pg_dist_background_job WHERE job_id = %s", (job,)
    )
    tasks = client.fetch_rows(
        connection,
        "SELECT status::text, coalesce(retry_count, 0) AS tries, message"
        " FROM pg_catalog.pg_dist_background_task WHERE job_id = %s ORDER BY task_id",
        (job,),
    )
    done = sum(task["status"] == "done" for task in tasks)
    failing = [task for task in tasks if task["message"] and task["status"] != "done" and task["tries"]]
    failed = [task for task in failing if task["status"] == "error" or task["tries"] >= TRIES]
    message = f"[CITUS_MOVE_PROGRESS] {done} of {len(tasks)} shard moves done"
    if failing:
        message += f"; failed {failing[0]['tries']} times: {format_task_error(failing[0]['message'])}"
    else:
        message += "".join(f"; {text}" for text in _describe_running_moves(connection, hosts))
    return {
        "job": job,
        "state": state,
        "done": done,
        "total": len(tasks),
        "message": message,
        "failed": format_task_error(failed[0]["message"]) if failed else "",
    }


def _describe_running_moves(connection, hosts):
    """Yield a progress message for each running shard move. Colocated tables are listed together."""
    for row in client.fetch_rows(
        connection,
        "SELECT array_agg(DISTINCT table_name::text) AS tables, sourcename || ' ' || sourceport AS source,"
        " targetname || ' ' || targetport AS target, sum(source_shard_size)::bigint AS bytes,"
        " least(sum(target_shard_size), sum(source_shard_size))::bigint AS copied"
        " FROM pg_catalog.get_rebalance_progress() WHERE progress = 1 GROUP BY 2, 3 ORDER BY 1",
    ):
        source, target = (hosts.get(row[end], row[end]) for end in ("source", "target"))
        copied = f"{format_pg_size(row['copied'] or 0)} of {format_pg_size(row['bytes'] or 0)}"
        yield f"{', '.join(map(client.strip_public_schema, row['tables']))} from {source} to {target}, {copied}"


def format_task_error(message):
    """Return a task's error message on one line, without CONTEXT and STATEMENT."""
    text = " ".join(re.split(r"\n?(?:CONTEXT|STATEMENT):", message)[0].split())
    return re.sub(r"^(?:(?:ERROR|FATAL): *)+", "", text).rstrip(".")


def wait_for_rebalance(connection, job, until, pause, hosts):
    """Wait for a Citus rebalance job. Return None once it has finished, or its progress if it is still running.

    The function takes two time.monotonic() values:

    * pause: when to return the progress, so that the caller can report it and call again
    * until: the timeout for the whole job

    Raises Failed after the timeout, if the job is cancelled, or if a shard move fails repeatedly.
    """
    while True:
        now = read_rebalance_progress(connection, job, hosts)
        if now["state"] == "finished":
            return None
        if now["failed"]:
            raise Failed(Finding("CITUS_MOVE_FAILED", f"a shard move failed: {now['failed']}"))
        if now["state"] in ENDED:
            raise Failed(
                Finding(
                    "CITUS_MOVE_CANCELLED",
                    "the shard moves were stopped by something other than this playbook run (Citus "
                    f"background job {job} is {now['state']})",
                )
            )
        if time.monotonic() >= until:
            raise Failed(
                Finding("CITUS_MOVE_TIMEOUT", f"timed out waiting for shard moves: {strip_error_code(now['message'])}")
            )
        if time.monotonic() >= pause:
            return now
        time.sleep(min(1, max(0.05, min(until, pause) - time.monotonic())))


def cancel_rebalance(connection, seconds=60):
    """Cancel the running Citus rebalance job. Completed shard moves remain, and an unfinished move is rolled back."""
    active_job = cluster.find_rebalance_job(connection)
    if not active_job:
        return
    client.execute_statement(connection, "SELECT pg_catalog.citus_job_cancel(%s)", (active_job["id"],))
    until = time.monotonic() + seconds
    while read_rebalance_progress(connection, active_job["id"], {})["state"] not in ENDED:
        if time.monotonic() > until:
            raise Failed(
                Finding(
                    "CITUS_MOVE_CANCEL_TIMEOUT",
                    f"the cancelled rebalance job {active_job['id']} did not stop within {seconds} s",
                )
            )
        time.sleep(0.2)


def set_should_have_shards(connection, endpoint, takes):
    """Set a node's shouldhaveshards property. This does not move any shards."""
    client.execute_statement(
        connection,
        "SELECT pg_catalog.citus_set_node_property(%s, %s, 'shouldhaveshards', %s)",
        (*cluster.split_endpoint(endpoint), takes),
    )
