"""Combine the ACL audits of all instances, print the report, and optionally write it as JSON."""

import json
import os
import time

from ..plugin_utils.common import hostvars
from ..plugin_utils.common.action import ReportingAction, write_report
from ..plugin_utils.redis import audit


def _read_previous_audit(path):
    """Return the previous audit's JSON document, or {} if there is none."""
    try:
        with open(path, encoding="utf-8") as file:
            return json.load(file)
    except (FileNotFoundError, ValueError):
        return {}


class ActionModule(ReportingAction):
    """Merges the ACL audits of all hosts into one report, and optionally saves it as JSON.

    `audited` is the name of the register that contains each host's result of redis_audit. `deployment` restricts
    the report to one deployment; the JSON file then keeps its entries for the others.
    """

    def execute(self, args, task_vars):
        inventory = hostvars.resolve_host_variables(self._templar, task_vars).inventory
        audited = {
            host: inventory.get_registered_result(host, args["audited"]) for host in task_vars["ansible_play_hosts_all"]
        }
        target = args.get("deployment")
        found = audit.combine_audits({target: args["deployments"][target]} if target else args["deployments"], audited)
        if args.get("json"):
            path = os.path.expanduser(args["json"])
            previous = _read_previous_audit(path)
            audit.update_user_last_seen_dates(found, previous, time.strftime("%Y-%m-%d"))
            write_report(path, json.dumps({**previous, **found} if target else found, indent=2) + "\n", 0o600)
        return {"changed": False, "report": audit.format_report(found)}
