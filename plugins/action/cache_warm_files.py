"""Upload the cache warming data files that are missing or outdated on a host."""

from __future__ import annotations

from ..module_utils.cache.warm.sources import hash_file
from ..module_utils.host.findings import Finding
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    """Uploads the cache warming data files whose checksum differs on the host.

    Takes the module's options. Each file has `file`, its path on the controller, instead of `sha256`.
    """

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        paths = {file["family"]: file["file"] for file in args["files"]}
        try:
            args["files"] = [{"family": family, "sha256": hash_file(path)} for family, path in paths.items()]
        except OSError as error:
            problem = f"{error.filename} cannot be read: {error.strerror}"
            return {
                "failed": True,
                "msg": str(
                    Finding(
                        "CACHE_WARM_FILE_UNREADABLE", f"Cache warming cannot start: {problem}. No host was touched."
                    )
                ),
            }
        result = self._execute_module(module_args=args, task_vars=task_vars)
        if result.get("failed") or self._task.check_mode or not result.get("to_transfer"):
            return result
        directory = self._make_tmp_path()
        for file in args["files"]:
            if file["family"] in result["to_transfer"]:
                path = self._connection._shell.join_path(directory, file["family"])
                file["sent"] = self._transfer_file(paths[file["family"]], path)
        self._fixup_perms2((directory, *[file["sent"] for file in args["files"] if "sent" in file]))
        try:
            return self._execute_module(module_args=args, task_vars=task_vars)
        finally:
            self._remove_tmp_path(directory)
