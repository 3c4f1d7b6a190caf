"""Convert the role's options to Citus module arguments by rendering their files."""

from __future__ import annotations

from collections.abc import Mapping

from ansible.plugins.action import ActionBase

from ...module_utils.citus.server.spec import CONFIG_ROOT
from ..ansible_compat import TaskData, Variables
from ..common.rendering import render_file_templates


def select_templates(node: Variables, templates: Mapping[str, str]) -> TaskData:
    """Return a copy of a dumped ServerSpec that uses `templates`: {file in the configuration directory: template}."""
    files = {file["path"]: dict(file) for file in (node["conf"], *node["files"])}
    for name, template in templates.items():
        files[f"{CONFIG_ROOT}/{node['version']}/{node['cluster']}/{name}"]["template"] = template
    conf, *others = files.values()
    return {**node, "conf": conf, "files": others}


def build_citus_server_args(action: ActionBase, task_vars: Variables, args: Variables) -> TaskData:
    """Return a copy of a dumped ServerSpec in which the FileTemplates in `conf` and `files` are rendered."""
    conf, *files = render_file_templates(action, task_vars, [args["conf"], *args["files"]], "citus")
    return {**args, "conf": conf, "files": files}
