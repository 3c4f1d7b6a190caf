"""Detect settings that break replication only at the next reconnection, restart or failover.

Existing replication links keep working, so a run would otherwise succeed with these settings.
"""

from ansible_collections.cistern.core.plugins.module_utils.redis import commands as redis_commands
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import integer, label_of
from ansible_collections.cistern.core.plugins.plugin_utils.redis import text as redis_text
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import LAYERS

TAKE = "Deny it to users with an ACL instead"
YES = ("yes", "true")


def renamed(value, mode):
    """Return an error if rename-command renames a command that this mode requires, or ""."""
    senders = redis_commands.needed(mode)
    for line in redis_text.rows(value, {"type": "rename", "many": True}):
        name = line[0].lower() if line else ""
        if name in senders:
            return f"[REDIS_RENAME_REQUIRED_COMMAND] {senders[name]} needs the command {name.upper()}. {TAKE}"
    return ""


def problems(members, mode):
    """Yield the errors in the replication settings of a deployment's instances."""
    for each in members:
        settings = each.directives()
        for name in ("tls-replication", "tls-cluster"):
            if _is(settings, name):
                yield (
                    f"[TLS_REPLICATION_PLAIN_PORT] {where(each, name)}: "
                    "replicas would use TLS on the primary's plain port, and could not reconnect. "
                    "Remove this setting; clients can still use tls-port"
                )
        ping, limit = (
            integer(settings.get(name), usual)
            for name, usual in (("repl-ping-replica-period", 10), ("repl-timeout", 60))
        )
        if limit <= ping:
            yield (
                f"[REDIS_REPL_TIMEOUT_SHORT] {where(each, 'repl-timeout')}: is {limit} s, "
                f"but the primary pings every {ping} s (repl-ping-replica-period), "
                "so replication would time out repeatedly. Set it higher than the ping period"
            )


def risks(members, mode):
    """Yield a warning if Sentinel would have no replica to promote."""
    if not modes.of(mode).has_sentinels or len(members) == 1:
        return
    # Sentinel does not promote a replica with priority 0, and does not discover one that is not announced.
    promotable = [
        each
        for each in members
        if integer(_first(each.directives(), "replica-priority", "slave-priority"), 100) != 0
        and str(each.directives().get("replica-announced", "yes")).lower() not in ("no", "false")
    ]
    if len(promotable) < 2:
        names = ", ".join(each.name for each in members if each not in promotable)
        yield (
            f"[REDIS_NO_PROMOTABLE_REPLICA] replica-priority is 0 or replica-announced is no on {names}, "
            "so no replica could be promoted if the primary fails. Remove the setting from at least one of them"
        )


def where(instance, name):
    """Return a directive's name with the variable, file and line that set it."""
    for layer in reversed(LAYERS):
        values = instance.values.get(layer)
        if isinstance(values, dict) and name in values:
            return label_of(instance, (layer, name), f"{name} in {layer}")
    return name


def _first(settings, *names):
    return next((settings[name] for name in names if settings.get(name) is not None), None)


def _is(settings, name):
    return str(settings.get(name, "no")).lower() in YES
