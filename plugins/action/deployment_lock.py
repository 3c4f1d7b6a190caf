"""Take a deployment lock and keep it until ansible-playbook exits.

No task can do the release: Ansible skips `always` sections on unreachable hosts, and an operation may span several
plays. A background process therefore renews and releases each lease, over the task's own connection.
"""

import contextlib
import os
import shlex
import time
from pathlib import Path
from urllib.parse import quote

from ansible import constants, context
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.utils.display import Display

from ..plugin_utils.common import hostvars, locking
from ..plugin_utils.common.action import Action

# With two leases, runs still exclude each other when one machine reboots, joins or is unreachable for one of them.
LEASES_PER_LOCK = 2
RENEWALS_PER_DURATION = 4
EXIT_POLL_SECONDS = 0.2
SKIPPED = {"changed": False, "skipped": True}


class ActionModule(Action):
    def execute(self, args, task_vars):
        if self._task.check_mode:
            return {**SKIPPED}
        self._vars, self._name = task_vars, args["name"]
        self._holder = locking.build_lock_holder_record(os.getppid(), " ".join(context.CLIARGS.get("args", ())))
        host = self._task.delegate_to or task_vars["inventory_hostname"]
        machine = hostvars.resolve_host_variables(self._templar, task_vars).inventory.get_ssh_address_and_port(host)
        # Workers share no memory, so files record this run's attempts.
        attempts = Path(constants.DEFAULT_LOCAL_TMP, f"cistern-locks-{self._holder['id']}")
        record = attempts / self._name / quote(str(machine), safe="")
        record.parent.mkdir(parents=True, exist_ok=True)
        outcomes = [path.read_text("ascii") for path in record.parent.iterdir()]
        if record.exists() or outcomes.count("held") >= LEASES_PER_LOCK:
            return {**SKIPPED}

        result = locking.acquire_deployment_lock(self._request_lock, self._holder, self._display_lock_wait_message)
        if "lease" not in result:
            if not result.get("unreachable") and host in task_vars["ansible_play_hosts"]:
                return result
            record.write_text("unavailable", "ascii")
            return {**SKIPPED, "msg": result.get("msg", "")}
        if "overlapped" in result:
            if result["lease"]["holder"]["id"] == self._holder["id"]:
                self._release_lock(result["path"])
            return {
                "failed": True,
                "msg": f"[LOCK_HELD] Another run has locked {self._name}: "
                f"{locking.describe_lock_holder(result['overlapped'])}. Rerun when it has finished, "
                "or stop that process.",
            }
        record.write_text("held", "ascii")
        self._renew_lease_in_background(result["path"], result["lease"]["duration"])
        return result

    def _request_lock(self, replace=""):
        args = {**self._task.args, "holder": self._holder, "replace": replace}
        try:
            result = self._execute_module("cistern.core.deployment_lock", args, task_vars=self._vars)
            self.cleanup(force=True)
        except AnsibleError as error:
            return {"unreachable" if isinstance(error, AnsibleConnectionFailure) else "failed": True, "msg": str(error)}
        return result

    def _release_lock(self, path):
        with contextlib.suppress(AnsibleError):  # the lease expires instead
            self._low_level_execute_command(shlex.join(["rm", "-f", path]))

    def _display_lock_wait_message(self, lease):
        Display().display(
            f"[LOCK_WAITING] {self._name} is locked by {locking.describe_lock_holder(lease['holder'])}. "
            f"Waiting up to {lease['duration']} s to find out whether that run is still active."
        )

    def _renew_lease_in_background(self, path, duration):
        self._connection.close()  # each process reconnects separately
        if os.fork():
            return
        try:
            os.setsid()
            Display().verbosity = 0
            renewed = time.monotonic()
            while locking.is_lock_holder_running(self._holder):
                if time.monotonic() - renewed >= duration / RENEWALS_PER_DURATION:
                    renewed = time.monotonic()
                    self._connection._shell.tmpdir = None  # a failed request may leave a stale path
                    self._request_lock()
                time.sleep(EXIT_POLL_SECONDS)
            self._release_lock(path)
        finally:
            os._exit(0)
