"""Convert the role's options to Citus module arguments by rendering their files."""

from __future__ import annotations

from ansible.plugins.action import ActionBase

from ..ansible_compat import TaskData, Variables
from ..common.rendering import render_file_templates


def build_citus_server_args(action: ActionBase, task_vars: Variables, args: Variables) -> TaskData:
    """Return a copy of a dumped ServerSpec in which the FileTemplates in `conf` and `files` are rendered."""
    conf, *files = render_file_templates(action, task_vars, [args["conf"], *args["files"]], "citus")
    return {**args, "conf": conf, "files": files}
