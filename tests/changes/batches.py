"""The rows of table.py that share their playbook runs.

A row must not hide the failure of another. A restart would hide that a live change restarts a server, a new port that
clients are cut off, and a disabled feature that it does not follow a change.
"""

from __future__ import annotations

from collections.abc import Sequence

from table import CASES, CITUS, CLUSTER, REFUSED, RESTART, SENTINEL, STANDALONE, Case, Step

# The batches of rows that are `alone`. The other rows are in the batch that is named after their effect.
# Refusals share a batch only if one run reports all of them.
MEMBERS = {
    STANDALONE: {
        "live": ["cache_families"],
        "new-port": ["redis_port", "app_env_path", "monitoring_retention"],
        "features-off": ["redis_backup-deleted", "cistern_firewall", "cistern_monitoring"],
        "promotion": ["redis_promote", "redis_default_user"],
        "deletions-refused": ["redis_bind-deleted-refused", "cistern_firewall-deleted-refused"],
    },
    SENTINEL: {
        "live": ["redis_sentinel_quorum", "redis_sentinel_admin_password"],
        # Not in `live`, whose rows would update the proxy for other reasons.
        "passwords": ["redis_users"],
        "sentinel-restart": [
            "redis_sentinel_port-sentinel-restart",
            "redis_sentinel_anonymous_discovery-sentinel-restart",
        ],
        "restart": ["redis_proxy_listeners-restart", "redis_proxy_bind-restart"],
    },
    CLUSTER: {},
    CITUS: {
        "live": ["citus_pgbouncer"],
        # The second row begins after the workers have joined.
        "scale-out": ["citus_node_state", "citus_postgres_uid"],
        "restart": ["citus_proxy_port-restart", "citus_backup-deleted-restart"],
        "instance-refused": ["citus_instance-deleted-refused", "postgresql_version-refused"],
        "installation-refused": ["citus_data_dir-refused", "citus_version-refused"],
        "etcd-refused": ["etcd_client_port-refused", "etcd_peer_port-refused"],
    },
}


def build_batches(stack: str) -> dict[str, list[Case]]:
    """Return a stack's batches by name. `restart` follows the other edits, and makes up for their deferred checks."""
    names = {row: name for name, rows in MEMBERS[stack].items() for row in rows}
    batches = {}
    for case in (case for case in CASES if case.stack == stack):
        default = case.name if case.alone else case.steps[0].effect.value
        batches.setdefault(names.get(case.name, default), []).append(case)
    order = sorted(batches, key=lambda name: (bool(batches[name][0].steps[0].operation), name == RESTART.value))
    return {name: batches[name] for name in order}


def merge_steps(batch: Sequence[Case]) -> list[Step]:
    """Return the steps that apply a batch. Its cases end together, so a shorter case begins later."""
    remaining = [list(case.steps) for case in batch]
    merged = []
    while remaining := [steps for steps in remaining if steps]:
        operations = [steps for steps in remaining if steps[-1].operation]
        refusals = [steps for steps in remaining if steps[-1].effect == REFUSED]
        merged.insert(0, combine([steps.pop() for steps in operations[:1] or refusals or remaining]))
    return merged


def combine(steps: Sequence[Step]) -> Step:
    """The steps must have the same effect."""
    [effect] = {step.effect for step in steps}
    return Step(
        effect=effect,
        edits={key: value for step in steps for key, value in step.edits.items()},
        shows={key: text for step in steps for key, text in step.shows.items()},
        operation=steps[0].operation,
        arguments={key: value for step in steps for key, value in step.arguments.items()},
        prepare="; ".join(step.prepare for step in steps if step.prepare),
        runs=max(step.runs for step in steps),
    )
