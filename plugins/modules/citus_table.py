#!/usr/bin/python
"""Distribute the tables of a Citus database as the inventory declares."""

import os

from ..module_utils.citus import client
from ..module_utils.citus.cluster import format_refusal_reasons
from ..module_utils.citus.tables.contract import Step
from ..module_utils.citus.tables.drift import read_tables_on_coordinator
from ..module_utils.citus.tables.options import TABLES
from ..module_utils.citus.tables.plan import (
    STEP_HAZARDS,
    collect_table_warnings,
    describe_step,
    plan_table_distribution,
)
from ..module_utils.host.codes import add_context_to_message, strip_error_code
from ..module_utils.host.converge import fail_unless_converged, report_changed_on_failure
from ..module_utils.host.errors import Refused
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.safety import refuse_unconfirmed_risks

DOCUMENTATION = r"""
module: citus_table
short_description: Distribute the tables of a Citus database
description:
  - Converts local tables to distributed or reference tables, one statement each, in the order that foreign keys and
    colocation require. The keys and columns of all tables are checked first.
  - If a table is already distributed differently, the module fails and shows the SQL that changes it. It never
    undistributes a table.
  - Tables that do not exist yet are reported in C(notes).
  - Runs on the coordinator as root or O(user).
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.postgres_connection
options:
  tables:
    description:
      - The tables by name, with their schema if it is not C(public). Each has a C(type), which is C(distributed) (the
        default), C(reference) or C(local).
      - A distributed table requires C(column), and accepts C(colocate_with) and C(shard_count).
      - C(colocate_with) is Citus's C(default) or C(none), a table name, or a group name of your choice. Tables with the
        same group name are colocated.
    type: dict
    required: true
"""
EXAMPLES = r"""
- name: Distribute the tables
  cistern.core.citus_table:
    database: chat
    tables:
      countries: {type: reference}
      users: {column: user_id, shard_count: 32, colocate_with: none}
      conversations: {column: conversation_id, colocate_with: conversation, shard_count: 32}
      messages: {column: conversation_id, colocate_with: conversation}
      settings: {type: local}
  become: true
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
notes: {description: Warnings about conditions that were left unchanged., type: list, returned: on success}
"""

SPEC = TABLES


def distribute_table(connection, step: Step):
    """Create one distributed or reference table, in a separate transaction."""
    for name, value in step["settings"].items():
        client.execute_statement(connection, "SELECT pg_catalog.set_config(%s, %s, false)", (name, value))
    if step["do"] == "reference":
        client.execute_statement(
            connection, "SELECT pg_catalog.create_reference_table(%s::oid::regclass)", (step["oid"],)
        )
        return
    client.execute_statement(
        connection,
        "SELECT pg_catalog.create_distributed_table(%s::oid::regclass, %s, colocate_with := %s, shard_count := %s)",
        (step["oid"], step["column"], step["with"], step["shards"]),
    )


def main():
    os.umask(0o022)  # A stricter inherited umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    want, done = module.params["tables"], []
    try:
        with client.connect_with_advisory_lock(module) as connection:
            have = read_tables_on_coordinator(connection)
            steps = plan_table_distribution(want, have)
            refuse_unconfirmed_risks(steps, STEP_HAZARDS, module.params, have)
            for step in steps if not module.check_mode else []:
                report_changed_on_failure(module)
                done.append(describe_step(step))
                distribute_table(connection, step)
            if steps and not module.check_mode:
                have = read_tables_on_coordinator(connection)
                fail_unless_converged(module, plan_table_distribution(want, have), describe_step, {"steps": done})
    except client.Absent as error:
        if not module.check_mode:
            module.fail_json(msg=add_context_to_message("The cluster is not available", f"{error}."), steps=[])
        module.exit_json(
            changed=False, steps=[], notes=[f"[CITUS_NOT_PROVISIONED] no tables exist yet: {strip_error_code(error)}"]
        )
    except Refused as error:
        module.fail_json(msg=format_refusal_reasons(error), steps=done)
    except (client.Error, client.Busy, OSError, RuntimeError) as error:
        problem = f"{client.format_error_with_code(error)}."
        if done:
            problem = add_context_to_message(f"Failed to {strip_error_code(done[-1])}", problem)
        module.fail_json(msg=problem, steps=done)
    module.exit_json(
        changed=bool(steps), steps=[describe_step(step) for step in steps], notes=collect_table_warnings(want, have)
    )


if __name__ == "__main__":
    run_main(main)
