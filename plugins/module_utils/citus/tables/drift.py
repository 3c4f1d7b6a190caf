"""Compare the distribution of tables with the inventory. Read-only."""

import contextlib

from ansible_collections.cistern.core.plugins.module_utils.citus import client as citus_sql
from ansible_collections.cistern.core.plugins.module_utils.citus.tables import observe as citus_table_state
from ansible_collections.cistern.core.plugins.module_utils.citus.tables.contract import Have
from ansible_collections.cistern.core.plugins.module_utils.citus.tables.plan import (
    collect_table_warnings,
    plan_table_distribution,
)
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused


def read_tables_on_coordinator(connection) -> Have:
    have = citus_table_state.read_tables_and_foreign_keys(connection)
    if have["group"] != 0:
        raise Refused(
            f"[CITUS_NOT_COORDINATOR] this server is a worker (group {have['group']}); tables must be distributed on "
            "the coordinator"
        )
    return have


def detect_table_drift(params):
    """Check whether the distribution of the tables differs from the inventory.

    Return {differs, notes}. Errors count as drift, so that citus_table reports them.
    """
    try:
        with contextlib.closing(
            citus_sql.connect_to_local_server({**params, **citus_sql.OBSERVE_TIMEOUT})
        ) as connection:
            have = read_tables_on_coordinator(connection)
        return {
            "differs": bool(plan_table_distribution(params["tables"], have)),
            "notes": collect_table_warnings(params["tables"], have),
        }
    except (citus_sql.Absent, citus_sql.Error, citus_sql.Busy, Refused, OSError, RuntimeError):
        return {"differs": True, "notes": []}
