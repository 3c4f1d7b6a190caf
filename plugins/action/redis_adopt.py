"""Write the inventory of existing Redis servers from the results of redis_inspect."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable
from dataclasses import dataclass

from ..module_utils.host import records
from ..module_utils.host.errors import Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.quoting import escape_unprintable
from ..module_utils.redis.adoption.state import HostInspection
from ..plugin_utils.ansible_compat import TaskData, TaskVariableSource, Variables, get_vault
from ..plugin_utils.common import hostvars, run_variables
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.common.results import Register, Results
from ..plugin_utils.redis import adoption, adoption_files


@dataclass(frozen=True)
class _Inspected:
    """The result of the action redis_inspect. `state` is an encrypted HostInspection."""

    state: str = ""
    error: Finding = Finding("ADOPT_INSPECTION_FAILED", "was not inspected", "Rerun when it is reachable")


def _fail(heading: Finding, errors: Iterable[object]) -> TaskData:
    return {
        "failed": True,
        "msg": "\n".join([str(heading), *(f"  {escape_unprintable(str(each))}" for each in errors)]),
    }


class ActionModule(ReportingAction):
    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        name, directory, vault = str(args["deployment"]), str(args["directory"]), get_vault(self._loader)
        inventory, hosts = (
            hostvars.resolve_host_variables(self._templar, task_vars).inventory,
            task_vars["ansible_play_hosts_all"],
        )
        try:
            if errors := run_variables.find_stored_variables(inventory.source, hosts):
                raise Refused(*errors)
            adoption_files.validate_options(name, directory, bool(vault.secrets))
            if not args.get("inspected"):
                return {"changed": False}
            inspected = self._read_hosts(inventory.results, Register(args["inspected"]), hosts)
            given = {host: _select_input_variables(inventory.source, host) for host in hosts}
            adopted = adoption.describe_deployment(name, inspected, given)
            files = adoption_files.format_files(adopted, lambda text: vault.encrypt(text).decode())
            if not self._task.check_mode:
                adoption_files.create_directory(directory, files)
        except Refused as error:
            return _fail(Finding("ADOPT_REFUSED", "No inventory was written:"), error.args)
        if errors := adoption.validate_variables(adopted, inventory.source):
            heading = Finding("ADOPT_INVENTORY_INCOMPLETE", f"Edit the inventory in {directory} before the first run:")
            return {**_fail(heading, [*errors, *adopted.notes]), "changed": True}
        report = [*(f"write {os.path.join(directory, path)}" for path in files), *adopted.notes]
        diff = [{"before": "", "after": text, "after_header": path} for path, text in files.items()]
        return {"changed": True, "report": [f"  {line}" for line in report], "diff": diff}

    def _read_hosts(self, results: Results, register: Register, hosts: Iterable[str]) -> dict[str, HostInspection]:
        """Return each host's inspected state. Raises Refused if a host could not be inspected."""
        found = {host: results.get(register, _Inspected, host) or _Inspected() for host in hosts}
        if errors := [each.error.about(host) for host, each in found.items() if not each.state]:
            raise Refused(*errors)
        vault = get_vault(self._loader)
        return {
            host: records.load(HostInspection, json.loads(vault.decrypt(each.state))) for host, each in found.items()
        }


def _select_input_variables(source: TaskVariableSource, host: str) -> Variables:
    variables = source.get_inventory_variables(host)
    evaluate = source.create_template_evaluator(variables)
    return {key: evaluate(variables[key]) for key in adoption.INPUT_VARIABLES if key in variables}
