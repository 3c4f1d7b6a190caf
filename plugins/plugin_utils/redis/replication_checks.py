"""Detect settings that break replication only at the next reconnection, restart or failover.

Existing replication links keep working, so a run would otherwise succeed with these settings.
"""

from ...module_utils.redis import modes
from ..common.validation import format_variable_with_location, parse_integer_or_default
from . import conf_syntax
from .instance import LAYERS

ACL_REMEDY = "Deny it to users with an ACL instead"
YES = ("yes", "true")


def check_renamed_commands(value, mode):
    """Return an error if rename-command renames a command that the Redis mode `mode` requires, or ""."""
    senders = modes.list_required_commands(mode)
    for line in conf_syntax.convert_value_to_conf_lines(value, {"type": "rename", "many": True}):
        name = line[0].lower() if line else ""
        if name in senders:
            return (
                f"[REDIS_RENAME_REQUIRED_COMMAND] {senders[name]} needs the command {name.upper()}, so it must not be "
                f"renamed. {ACL_REMEDY}"
            )
    return ""


def validate_replication(members, mode):
    """Yield the errors in the replication settings of a deployment's instances."""
    for each in members:
        settings = each.get_merged_directives()
        for name in ("tls-replication", "tls-cluster"):
            if _is_directive_enabled(settings, name):
                yield (
                    f"[TLS_REPLICATION_PLAIN_PORT] {format_directive_with_location(each, name)}: "
                    "replicas would use TLS on the primary's plain port, and could not reconnect. "
                    "Remove this setting; clients can still use tls-port"
                )
        ping, limit = (
            parse_integer_or_default(settings.get(name), usual)
            for name, usual in (("repl-ping-replica-period", 10), ("repl-timeout", 60))
        )
        if limit <= ping:
            yield (
                f"[REDIS_REPL_TIMEOUT_SHORT] {format_directive_with_location(each, 'repl-timeout')}: is {limit} s, "
                f"but the primary pings every {ping} s (repl-ping-replica-period), "
                "so replication would time out repeatedly. Set it higher than the ping period"
            )


def find_replication_risks(members, mode):
    """Yield a warning if Sentinel would have no replica to promote."""
    if not modes.get_mode_by_name(mode).has_sentinels or len(members) == 1:
        return
    # Sentinel does not promote a replica with priority 0, and does not discover one that is not announced.
    promotable = [
        each
        for each in members
        if parse_integer_or_default(
            _get_first_defined_setting(each.get_merged_directives(), "replica-priority", "slave-priority"), 100
        )
        != 0
        and str(each.get_merged_directives().get("replica-announced", "yes")).lower() not in ("no", "false")
    ]
    if len(promotable) < 2:
        names = ", ".join(each.name for each in members if each not in promotable)
        yield (
            f"[REDIS_NO_PROMOTABLE_REPLICA] replica-priority is 0 or replica-announced is no on {names}, "
            "so no replica could be promoted if the primary fails. Remove the setting from at least one of them"
        )


def format_directive_with_location(instance, name):
    """Return a directive's name with the variable, file and line that set it."""
    for layer in reversed(LAYERS):
        values = instance.values.get(layer)
        if isinstance(values, dict) and name in values:
            return format_variable_with_location(instance, (layer, name), f"{name} in {layer}")
    return name


def _get_first_defined_setting(settings, *names):
    return next((settings[name] for name in names if settings.get(name) is not None), None)


def _is_directive_enabled(settings, name):
    return str(settings.get(name, "no")).lower() in YES
