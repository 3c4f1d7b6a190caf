"""The phases of a restore as sentences, the same in check mode. Pure."""

from ansible_collections.cistern.core.plugins.module_utils.citus.restore.contract import FORMER, Plan

PHASES = ("observe", "fetch", "close", "replace", "prove", "finish")


def describe(phase, node, plan: Plan) -> str:
    """Return what a phase does on a node, which is {version, cluster, data_dir, ...}."""
    name, is_former = f"{node['version']}/{node['cluster']}", plan["point"] == FORMER
    return {
        "fetch": "[RESTORE_USE_PREVIOUS_DATA] take the former data"
        if is_former
        else f"[RESTORE_USE_FETCHED_DATA] take what is restored to {plan['point']}"
        if "label" not in plan
        else f"[RESTORE_FETCH] restore backup {plan['label']} to {plan['point']} beside the data, "
        "and count what is there",
        "close": f"[RESTORE_BLOCK_CLIENTS] stop {name}, and keep clients out",
        "replace": f"[RESTORE_REPLACE_DATA] put {'the former' if is_former else 'the restored'} data "
        f"in place of that of now, which stays, and start {name}",
        "prove": "[RESTORE_VERIFY] let the nodes find each other, settle prepared transactions, ask every table",
        "finish": f"[RESTORE_ALLOW_CLIENTS] let clients in to {name}",
    }[phase]
