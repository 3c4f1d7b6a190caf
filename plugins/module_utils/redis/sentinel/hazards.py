"""Declare which changes to a Sentinel can lose data or block writes, and assess their risks."""

import shlex

from ...host.quoting import quote_yaml
from ...host.safety import HARMLESS, Effect, Hazard, Risk
from . import conf
from .contract import Have, Step, Want
from .plan import list_unmanaged_monitors


def _find_duplicate_monitor_risks(step: Step, want: Want, have: Have):
    """Yield a risk if the Sentinel already monitors the same servers under another name.

    Two monitors of the same servers fail over independently, and each demotes the other's primary.
    """
    if step["name"] in have["monitors"]:
        return
    for name in list_unmanaged_monitors(want, have):
        servers = {conf.get_primary(have["monitors"][name]), *have["knows"].get(name, {}).get("replica", [])}
        if servers.intersection(have["expected"][step["name"]]["replica"]):
            yield Risk(
                f"[SENTINEL_MONITOR_NAME_CONFLICT] Sentinel already monitors the servers of {step['name']} under the "
                f"master name {name}. Monitoring them under a second name would cause conflicting failovers.",
                f"Set redis_sentinel_master_name: {quote_yaml(name)}. If no client uses that name, you can instead "
                f"run `SENTINEL REMOVE {shlex.quote(name)}` on every Sentinel.",
            )


_CHANGES_ACCESS = Hazard(Effect.BLOCKS_WRITES, safeguard="Only credentials that the inventory revokes stop working.")

STEP_HAZARDS = {
    "monitor": Hazard(Effect.DESTROYS_DATA, _find_duplicate_monitor_risks),
    "unmonitor": Hazard(Effect.BLOCKS_WRITES, safeguard="Only monitors of the inventory's deployments are removed."),
    "set": Hazard(Effect.BLOCKS_WRITES, safeguard="New credentials are tested on the primary first."),
    "restart": Hazard(Effect.BLOCKS_WRITES, safeguard="Sentinels restart one at a time and roll back on failure."),
    "forget": Hazard(Effect.BLOCKS_WRITES, safeguard="Sentinels are reset one at a time while the primary is up."),
    "accept only": _CHANGES_ACCESS,
    "admin only": _CHANGES_ACCESS,
    "restrict": Hazard(Effect.BLOCKS_WRITES, safeguard="Clients keep discovery, and all peers have their own login."),
    "user": _CHANGES_ACCESS,
    "remove user": _CHANGES_ACCESS,
    "accept": HARMLESS,
    "admin": HARMLESS,
    "share": HARMLESS,
    "set own": HARMLESS,
    "flush": HARMLESS,
    "edit": HARMLESS,
    "write": HARMLESS,
    "remove": HARMLESS,
    "attributes": HARMLESS,
    "make password": HARMLESS,
    "certificate": HARMLESS,
    "client certificate": HARMLESS,
    "reload units": HARMLESS,
    "enable": HARMLESS,
    "start": HARMLESS,
}
