"""Compare a node's Patroni service with the inventory. Does no I/O."""

import re

from .observe import STANDBY_LIMITS

# Lines of Patroni's configuration file that identify a member to etcd and to the other nodes.
IDENTITY = re.compile(r"^ *(?:scope|name|group|database|connect_address): .*$", re.MULTILINE)


def is_managed(have) -> bool:
    """Whether Patroni, instead of the postgresql@ unit, runs the node's server."""
    return bool(have.get("patroni") and have["patroni"]["is_managed"])


def is_cloned_by_patroni(want, have) -> bool:
    """Whether this node, if its data directory is empty, gets its data from the primary through Patroni."""
    return bool(want.get("patroni")) and (is_managed(have) or not want["patroni"]["is_primary"])


def find_unsupported_patroni_changes(want, have) -> list[str]:
    """Return an error for each unsupported inventory change to a Patroni-managed node, such as a new address."""
    if not is_managed(have):
        return []
    if not want["patroni"]:
        return [
            f"[CITUS_HA_DISABLE_UNSUPPORTED] citus_ha is false, but Patroni manages {want['host']}. Set citus_ha: true"
        ]
    path = want["patroni"]["config"]
    current = have["files"].get(path)
    new = next(file["content"] for file in want["files"] if file["path"] == path)
    changed = sorted({*IDENTITY.findall(current["text"])} - {*IDENTITY.findall(new)}) if current else []
    if not changed:
        return []
    return [
        "[CITUS_HA_IDENTITY_CHANGED] The inventory changes the name, address, port, group or scope of "
        f"{want['host']}, but these cannot change once Patroni manages the node. Patroni currently uses "
        f"{', '.join(line.strip() for line in changed)}. Restore these values in the inventory. To move a node, add a "
        "new standby and then remove the old node"
    ]


def has_settings_drift(want, applied) -> bool:
    """Whether Patroni's dynamic configuration differs from the inventory.

    The `pause` setting is ignored, so that an operator can pause Patroni.
    """
    return {key: value for key, value in applied.items() if key != "pause"} != want["patroni"]["settings"]


def predict_limits_after_restart(want, have) -> dict[str, str]:
    """Return the values that max_connections and similar limits would have after Patroni restarts the server.

    Patroni starts a standby with at least the primary's values (ConfigHandler.effective_configuration), so
    pg_settings.pending_restart does not show whether a restart would change them.
    """
    parameters, control = want["patroni"]["settings"]["postgresql"]["parameters"], have["patroni"]["control"]
    floors = control["limits"] if control and have["running"]["standby"] else {}
    return {name: str(max(int(parameters[name]), floors.get(name, 0))) for name in STANDBY_LIMITS}


def would_restart_lower_limits(want, have) -> bool:
    """Whether this node is a primary on which a restart would lower max_connections or a similar limit.

    A standby cannot run with lower limits than its primary, so the primary must restart first, without a switchover.
    """
    running = have["running"]
    if not (is_managed(have) and running) or running["standby"]:
        return False
    limits = predict_limits_after_restart(want, have)
    return any(int(value) < int(running["settings"][name]["setting"]) for name, value in limits.items())
