"""Reject confirmations and destructive options that are stored in the inventory, where they apply to every run."""

from collections.abc import Iterable

from ansible.module_utils.parsing.convert_bool import BOOLEANS_FALSE

from ...module_utils.host.findings import Finding
from .. import ansible_compat

# These variables accept a risk, or select the data that an operation deletes or replaces.
RUN_VARIABLES = (
    *("cistern_confirm", "cistern_target", "redis_remove_data", "citus_remove_data", "citus_upgrade_link"),
    *("redis_restore_to", "redis_restore_source", "redis_restore_families", "citus_restore_to", "citus_restore_source"),
    *("citus_restore_replaces_source", "citus_upgrade_undo", "cache_flush", "cache_event", "cache_family"),
)
_SWITCHES = (
    "redis_remove_data",
    "citus_remove_data",
    "citus_upgrade_link",
    "citus_upgrade_undo",
    "citus_restore_replaces_source",
    "cache_flush",
)


def find_stored_variables(source: ansible_compat.TaskVariableSource, hosts: Iterable[str]) -> list[Finding]:
    """Return an error for each definition of one of RUN_VARIABLES in the inventory variables of `hosts`.

    A definition counts even if another one overrides it. Empty and false values are accepted, but templates are not.
    """
    errors = []
    for owner, variables in source.iter_inventory_definitions(hosts):
        for name, value in variables.items():
            if name in RUN_VARIABLES and value and not (name in _SWITCHES and str(value).lower() in BOOLEANS_FALSE):
                location = ansible_compat.format_source_location(name, value)
                errors.append(
                    Finding(
                        "VAR_IN_INVENTORY",
                        f"{name} ({', '.join(filter(None, [location, owner]))}): is stored in the inventory, so every "
                        "later run could destroy data without asking",
                        "Remove it there, and pass it with -e to the run that needs it",
                    )
                )
    return list(dict.fromkeys(errors))
