"""Convert the role's options to Citus module arguments by rendering their files."""

from ansible_collections.cistern.core.plugins.plugin_utils.common.rendering import rendered


def node(action, task_vars, args):
    """Return the arguments of citus_server. Each file in `args` has a `template` or `content`."""
    [conf] = rendered(action, task_vars, [args["conf"]], "citus")
    return {**args, "conf": conf, "files": rendered(action, task_vars, args["files"], "citus")}
