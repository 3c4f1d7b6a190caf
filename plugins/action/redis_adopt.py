"""Write the inventory of existing Redis servers from the results of redis_inspect."""

import json
import os

from ..module_utils.host.codes import add_context_to_message
from ..module_utils.host.errors import Refused
from ..module_utils.host.quoting import escape_unprintable
from ..plugin_utils.ansible_compat import get_vault
from ..plugin_utils.common import hostvars, run_variables
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.redis import adoption, adoption_files


def _read_hosts(inventory, register, task_vars, vault):
    """Return {host: its inspected state and its `variables`}. Raises Refused if a host could not be inspected."""
    hosts, errors = {}, []
    for name in task_vars["ansible_play_hosts_all"]:
        result = inventory.get_registered_result(name, register)
        if "state" not in result:
            error = result.get("error", "[ADOPT_INSPECTION_FAILED] was not inspected. Rerun when it is reachable")
            errors.append(add_context_to_message(name, error))
            continue
        given = task_vars["hostvars"][name]
        variables = {key: given[key] for key in adoption.INPUT_VARIABLES if key in given}
        hosts[name] = {**json.loads(vault.decrypt(result["state"])), "variables": variables}
    if errors:
        raise Refused(*errors)
    return hosts


def _fail(heading, errors):
    return {"failed": True, "msg": "\n".join([heading, *(f"  {escape_unprintable(error)}" for error in errors)])}


class ActionModule(ReportingAction):
    def execute(self, args, task_vars):
        name, directory, vault = str(args["deployment"]), str(args["directory"]), get_vault(self._loader)
        inventory = hostvars.resolve_host_variables(self._templar, task_vars).inventory
        try:
            if errors := run_variables.find_stored_variables(inventory.source, task_vars["ansible_play_hosts_all"]):
                raise Refused(*errors)
            adoption_files.validate_options(name, directory, bool(vault.secrets))
            if not args.get("inspected"):
                return {"changed": False}
            adopted = adoption.describe_deployment(name, _read_hosts(inventory, args["inspected"], task_vars, vault))
            files = adoption_files.format_files(adopted, lambda text: vault.encrypt(text).decode())
            if not self._task.check_mode:
                adoption_files.create_directory(directory, files)
        except Refused as error:
            return _fail("[ADOPT_REFUSED] No inventory was written:", error.args)
        report = [*(f"[FILE_WRITE] write {os.path.join(directory, path)}" for path in files), *adopted.notes]
        if errors := adoption.validate_variables(adopted):
            heading = f"[ADOPT_INVENTORY_INCOMPLETE] Edit the inventory in {directory} before the first run:"
            return {**_fail(heading, [*errors, *adopted.notes]), "changed": True}
        diff = [{"before": "", "after": text, "after_header": path} for path, text in files.items()]
        return {"changed": True, "report": [f"  {line}" for line in report], "diff": diff}
