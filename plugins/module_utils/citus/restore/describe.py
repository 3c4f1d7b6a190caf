"""Operator messages that describe each phase of a Citus restore, in both normal and check mode."""

from .contract import FORMER, Plan

PHASES = ("observe", "fetch", "close", "replace", "verify", "finish")


def describe_phase(phase, node, plan: Plan) -> str:
    """Describe a restore phase for the operator. `node` is {version, cluster, ...}."""
    name, is_former = f"{node['version']}/{node['cluster']}", plan["point"] == FORMER
    return {
        "fetch": "[RESTORE_USE_PREVIOUS_DATA] use the data from before the last restore"
        if is_former
        else f"[RESTORE_USE_FETCHED_DATA] reuse the data that an earlier run fetched for restore point {plan['point']}"
        if "label" not in plan
        else (
            f"[RESTORE_FETCH] restore backup {plan['label']} up to restore point {plan['point']} in a separate "
            "directory, and count its rows"
        ),
        "close": f"[RESTORE_BLOCK_CLIENTS] stop the PostgreSQL cluster {name} and block clients",
        "replace": (
            f"[RESTORE_REPLACE_DATA] switch to {'the previous' if is_former else 'the restored'} data directory, keep "
            f"the current one under another name, and start the PostgreSQL cluster {name}"
        ),
        "verify": "[RESTORE_VERIFY] test connections between nodes, resolve prepared transactions and query all tables",
        "finish": f"[RESTORE_ALLOW_CLIENTS] admit clients to {name}",
    }[phase]
