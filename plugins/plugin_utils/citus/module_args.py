"""Convert the role's options to Citus module arguments by rendering their files."""

from ..common.rendering import render_file_templates


def build_citus_server_args(action, task_vars, args):
    """Render a Citus node's configuration templates, and return the arguments of the citus_server module.

    `args["conf"]` is one file specification, and `args["files"]` is a list of them. Each has a `template` or `content`.
    The result is a copy of `args` in which the templates are replaced by their rendered `content`.
    """
    [conf] = render_file_templates(action, task_vars, [args["conf"]], "citus")
    return {**args, "conf": conf, "files": render_file_templates(action, task_vars, args["files"], "citus")}
