"""Select a node's steps for each phase of a major upgrade, and the stage at which a run continues. Does no I/O."""

from __future__ import annotations

from collections.abc import Collection

from . import steps
from .spec import Journal, Phase, Progress, Stage


def select_stage(progress: Collection[Progress]) -> Stage:
    """Return where a run continues, given the journals of all nodes.

    A run writes `sealed` and `committed` only after all nodes have finished the previous phase, and never rolls back
    afterwards. So the most advanced node decides for all.
    """
    if not progress:
        return "begin"
    if {*progress} == {"active"}:
        return "follow_up"
    if {*progress} & {"committed", "active"}:
        return "activate"
    return "verify" if "sealed" in progress else "roll_back"


def plan_phase(phase: Phase, journal: Journal, is_begun: bool) -> list[steps.UpgradeStep]:
    """Return the steps of a phase other than the rehearsal. `is_begun` is whether the node has saved its journal."""
    links, is_active = journal.uses_links, journal.progress == "active"
    undo = [steps.Undo] if journal.progress == "closed" else []
    plans: dict[str, list[type[steps.UpgradeStep]]] = {
        "activate": [] if is_active else [steps.Commit],
        # The roles may have changed before a rerun.
        "analyze": [steps.Analyze],
        "end": [steps.End],
    }
    if journal.is_primary:
        plans |= {
            "stop": [steps.StopOld, steps.StartClosed],
            "settle": [steps.Settle],
            "upgrade": [steps.Prepare, steps.RunPgUpgrade, *([] if links else [steps.Unpark])],
            "start": [steps.Seal, steps.Finish] if links else [steps.Finish],
            "verify": [steps.Verify],
            "follow_up": [steps.UpgradeStanza],
            "roll_back": [*undo, steps.StartOld, steps.End],
        }
    else:
        plans |= {
            "stop_standby": [steps.StopOld],
            "follow_up": [*([steps.DeleteOld] if links else []), steps.CopyStandby],
            "roll_back_standby": [steps.StartOld, steps.End],
        }
    if journal.is_undo:
        plans |= {"stop": [steps.StopUpgraded] if journal.progress == "stopping" else [], "analyze": []}
    if not is_begun and not phase.startswith("stop"):
        return []
    return [step(journal.old_version, journal.new_version) for step in plans.get(phase, [])]
