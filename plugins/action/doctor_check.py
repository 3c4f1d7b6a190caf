"""Validate the doctor's variables, before any host is contacted."""

from ..plugin_utils.common import role_files
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.doctor import variables
from ..plugin_utils.model import doctor  # noqa: F401 - compiled before forking


class ActionModule(InventoryCheck):
    """Validates the doctor_* variables of the play's hosts. The option `thresholds` has the valid threshold names."""

    ROLE = "doctor"

    def validate(self):
        hosts = [
            variables.Host(name, **self.inventory.read(name, "doctor", ("doctor_",), ("doctor_thresholds",)))
            for name in self.vars["ansible_play_hosts_all"]
        ]
        errors = variables.validate_doctor_variables(
            hosts, role_files.load_role_argument_spec("doctor"), self._task.args["thresholds"]
        )
        return errors, [], None
