"""Compare the distribution of tables with the inventory. Read-only."""

import contextlib

from ...host.errors import Refused
from ...host.findings import Finding
from .. import client
from . import observe
from .contract import Have
from .plan import collect_table_warnings, plan_table_distribution


def read_tables_on_coordinator(connection) -> Have:
    have = observe.read_tables_and_foreign_keys(connection)
    if have["group"] != 0:
        raise Refused(
            Finding(
                "CITUS_NOT_COORDINATOR",
                f"this server is a worker (group {have['group']}); tables must be distributed on the coordinator",
            )
        )
    return have


def detect_table_drift(params):
    """Check whether the distribution of the tables differs from the inventory.

    Return {differs, notes}. Errors count as drift, so that citus_table reports them.
    """
    try:
        with contextlib.closing(client.connect_to_local_server({**params, **client.OBSERVE_TIMEOUT})) as connection:
            have = read_tables_on_coordinator(connection)
        return {
            "differs": bool(plan_table_distribution(params["tables"], have)),
            "notes": collect_table_warnings(params["tables"], have),
        }
    except (client.Absent, client.Error, client.Busy, Refused, OSError, RuntimeError):
        return {"differs": True, "notes": []}
