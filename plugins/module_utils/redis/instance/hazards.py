"""Declare which changes to a Redis instance can lose data, reduce durability or block writes."""

from ...host.safety import HARMLESS, Effect, Hazard
from .replication_risks import (
    find_risks_of_attaching_to_primary,
    find_risks_of_reconnecting_replica,
    find_risks_of_starting_server,
)
from .setting_risks import find_disk_space_risks, find_risks_of_new_settings, find_risks_of_restart

ANY_EFFECT = Effect.DESTROYS_DATA | Effect.REDUCES_DURABILITY | Effect.BLOCKS_WRITES


def _combine_risk_checks(*assessors):
    return lambda step, want, have: [risk for assess in assessors for risk in assess(step, want, have)]


_CHANGES_ACCESS = Hazard(Effect.BLOCKS_WRITES, safeguard="Only credentials that the inventory revokes stop working.")

STEP_HAZARDS = {
    "set": Hazard(ANY_EFFECT, _combine_risk_checks(find_risks_of_new_settings, find_risks_of_reconnecting_replica)),
    "append only": Hazard(
        Effect.REDUCES_DURABILITY, _combine_risk_checks(find_risks_of_new_settings, find_disk_space_risks)
    ),
    "write": Hazard(ANY_EFFECT, _combine_risk_checks(find_risks_of_new_settings)),
    "start": Hazard(ANY_EFFECT, _combine_risk_checks(find_risks_of_new_settings, find_risks_of_starting_server)),
    "restart": Hazard(ANY_EFFECT, _combine_risk_checks(find_risks_of_new_settings, find_risks_of_restart)),
    # The observe and change phases plan "report" in place of "restart", and must refuse the same risks.
    "report": Hazard(ANY_EFFECT, _combine_risk_checks(find_risks_of_new_settings, find_risks_of_restart)),
    "replicate": Hazard(Effect.DESTROYS_DATA, find_risks_of_attaching_to_primary),
    "reconnect": Hazard(Effect.BLOCKS_WRITES, safeguard="The replica resumes from the same primary within a second."),
    "switch over": Hazard(Effect.BLOCKS_WRITES, safeguard="The switchover has its own guarded plan."),
    "close default": Hazard(Effect.BLOCKS_WRITES, safeguard="Planning fails while clients use the default user."),
    "default password": _CHANGES_ACCESS,
    "user": _CHANGES_ACCESS,
    "remove user": _CHANGES_ACCESS,
    "write users": _CHANGES_ACCESS,
    "rewrite aof": Hazard(Effect.BLOCKS_WRITES, find_disk_space_risks),
    "save users": HARMLESS,
    "open default": HARMLESS,
    "make password": HARMLESS,
    "certificate": HARMLESS,
    "client certificate": HARMLESS,
    "read certificates": HARMLESS,
    "leave alone": HARMLESS,
    "kernel": HARMLESS,
    "remove": HARMLESS,
    "reload units": HARMLESS,
    "enable": HARMLESS,
}
