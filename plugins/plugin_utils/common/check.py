"""What the actions that validate an inventory share: they contact no host, and fail with all that is wrong at once."""

from ansible.plugins.action import ActionBase
from ansible_collections.cistern.core.plugins.plugin_utils.common import hostvars


class InventoryCheck(ActionBase):
    """A check says in validate() what is wrong, what is a risk, and what it found."""

    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        self.vars = task_vars
        errors, warnings, found = self.validate()
        return failed(errors) if errors else {"changed": False, "warnings": warnings, **(found() if found else {})}

    def validate(self):
        """Return (errors, warnings, found): sentences, and a function that returns the rest of the result."""
        raise NotImplementedError

    def read(self, name, role, prefixes, layers):
        """Return {values, origins, broken} of a host's variables."""
        return hostvars.read(self, self.vars, name, role, prefixes, layers)

    def machine(self, name):
        """Return what tells the machine of a host from another."""
        return hostvars.machine(self.vars, name)

    def find_report(self, name, register):
        """Return a host's observation, possibly from an earlier play of site.yml, or None if it was not reached."""
        variables = self.vars["hostvars"].raw_get(name)
        results = (variables.get(each) for each in (register, "__observed"))
        return next((result for result in results if result and not result.get("unreachable")), None)

    def left_out(self):
        """Return the hosts that --limit keeps out of this play; site.yml goes on without some that it has observed."""
        others = {*self.vars["groups"]["all"]} - {*self.vars["ansible_play_hosts_all"]}
        limited = others if self.vars.get("ansible_limit") else ()
        return {name for name in limited if "__observed" not in self.vars["hostvars"].raw_get(name)}


def failed(errors):
    """Return the result of a check that found errors."""
    count = f"{len(errors)} error{'s' if len(errors) > 1 else ''}"
    lines = [f"[INVENTORY_INVALID] The inventory has {count}. No host was touched.", *[f"- {text}" for text in errors]]
    return {"failed": True, "msg": "\n".join(lines)}
