"""Plan the removal of a Redis server or Sentinel from the module options (`want`) and its observed state (`have`)."""

from ...host.errors import Refused
from ...host.findings import Finding
from ..cluster import slots
from .contract import Have, Step, Want
from .hazards import describe_data_missing_on_primary

ACTIONS = {
    "save": "[REDIS_SAVE_SNAPSHOT] save a snapshot of",
    "stop": "[UNIT_STOP] stop",
    "disable": "[UNIT_DISABLE] disable",
    "set aside": "[FILE_RENAME] append .removed to the name of",
    "delete": "[FILE_REMOVE] delete",
    "reload units": "[UNIT_DAEMON_RELOAD] run systemctl daemon-reload",
}


def plan_server_removal(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that stop a server and remove its files. Raises Refused if that is unsafe."""
    decision = have["decision"]
    if decision and have["unit"]["active"] == "active":
        if not decision.settled:
            raise Refused(f"{decision.why}. Nothing was removed; rerun once this is resolved.")
        if decision.primary == want["deployment"]["me"]:
            name = want["deployment"]["name"]
            raise Refused(
                Finding(
                    "REDIS_REMOVAL_IS_PRIMARY",
                    f"This instance is the primary of {name}. Switch over first: "
                    f"ansible-playbook playbooks/redis_failover.yml -e cistern_target={name}",
                )
            )
    if have["serves"] is None and have["unit"]["active"] == "active":
        raise Refused(
            Finding(
                "CLUSTER_NODE_SLOTS_UNKNOWN",
                f"This node of {want['deployment']['name']} is running but does not report "
                "its slots; it may still be loading its data. Nothing was removed; rerun when it responds.",
            )
        )
    if have["serves"]:
        raise Refused(
            Finding(
                "CLUSTER_NODE_HAS_SLOTS",
                f"This node still serves {slots.format_ranges(have['serves'])} of "
                f"{want['deployment']['name']}. Nothing was removed; rerun to migrate the slots first.",
            )
        )
    steps: list[Step] = []
    is_unique = bool(describe_data_missing_on_primary(have))
    deletes = want["data"] and not is_unique
    if have["state"] and have["state"]["keys"] and not deletes and (is_unique or not want["deployment"]):
        steps.append({"do": "save", "what": want["unit"]})
    if have["unit"]["active"] not in ("inactive", "failed"):
        steps.append({"do": "stop", "what": want["unit"]})
    if have["unit"]["enabled"] == "enabled":
        steps.append({"do": "disable", "what": want["unit"]})
    # The configuration names the data files, so an interrupted removal needs it until they are deleted.
    confs = [path for path in have["files"] if want.get("delete_conf") and path not in want["files"]]
    others = [path for path in have["files"] if path not in confs]
    steps += [{"do": "set aside" if path == want["conf"] else "delete", "what": path} for path in others]
    if set(have["files"]) & set(want["files"]):
        steps.append({"do": "reload units", "what": ""})
    # A cluster node that started again with its old files would bring back outdated slots and keys.
    renamed = have["data"] if not deletes and (have["membership"] or want["data"]) else []
    steps += [{"do": "set aside", "what": path} for path in [*have["membership"], *renamed]]
    return steps + [{"do": "delete", "what": path} for path in [*(have["data"] if deletes else []), *confs]]


def describe_step(step: Step) -> str:
    return f"{ACTIONS[step['do']]} {step['what']}".strip()
