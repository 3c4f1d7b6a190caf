"""Render the two states of pg_hba.conf and hand a phase of a restore to the module of the same name."""

from ansible.plugins.action import ActionBase
from ansible_collections.cistern.core.plugins.plugin_utils.common.evaluation import Variables
from ansible_collections.cistern.core.plugins.plugin_utils.common.rendering import rendered


class ActionModule(ActionBase):
    """Takes the module's options, those that all phases have in common in a mapping `restore`."""

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        variables = Variables(self._templar, task_vars)
        args = dict(self._task.args)
        args = {**args.pop("restore"), **args}
        names = list(args.get("hba", {}))
        files = rendered(self, variables, [args["hba"][name] for name in names], "citus") if names else []
        args["hba"] = dict(zip(names, files))
        return self._execute_module(module_args=args, task_vars=task_vars)
