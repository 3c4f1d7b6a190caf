"""Report the health verdict at the end of a run. Contacts no host."""

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase
from ansible_collections.cistern.core.plugins.plugin_utils.common import health


class ActionModule(ActionBase):
    """Fails on critical problems and, with `strict`, on warnings."""

    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        hostvars = task_vars["hostvars"]
        hosts = {name: hostvars.raw_get(name) for name in task_vars["ansible_play_hosts_all"]}
        return {"changed": False, **health.verdict(hosts, boolean(self._task.args.get("strict", False)))}
