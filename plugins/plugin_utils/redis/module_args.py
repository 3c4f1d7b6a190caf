"""Add rendered files and directive metadata to the arguments of the redis_config and redis_sentinel modules."""

from ..common.rendering import render_file_templates
from . import conf_template, directives, schema


def build_instance_args(action, task_vars, args):
    """Render a Redis instance's redis.conf and other templates, and return the redis_config module's arguments.

    `args` is the instance's desired state. These keys control the rendering:

    * conf: the file specification of redis.conf, with the role's template and `vars: {settings}`.
    * conf_template: the name of a custom template that replaces the role's template, or "".
    * baseline: {directive: value} for the role's defaults that the inventory does not override.
    * files: the specifications of the other files.

    Errors in the custom template are returned in the result's `template_errors`.
    """
    [conf] = render_file_templates(action, task_vars, [{**args["conf"], "secret": True}], "redis")
    errors: list[str] = []
    if args["conf_template"]:
        text, errors = conf_template.build_validated_conf(
            action, args["conf_template"], args["conf"]["vars"], args["baseline"]
        )
        # The host is still inspected, with the default template, so that one refusal lists all errors of the run.
        conf["secret_content"] = conf["secret_content"] if errors else text
    return {
        **{name: value for name, value in args.items() if name != "conf_template"},
        "conf": conf,
        "template_errors": errors,
        "baseline": directives.format_config_lines(args["baseline"], schema.load_directives()),
        "files": render_file_templates(action, task_vars, args["files"], "redis"),
        "immutable": schema.list_immutable_directives(),
        "aliases": schema.get_directive_aliases(),
        "since": schema.get_min_versions_of_default_settings(),
    }


def build_sentinel_args(action, task_vars, args):
    """Render a Sentinel's sentinel.conf and other templates, and return the complete module arguments."""
    [conf] = render_file_templates(action, task_vars, [{**args["conf"], "secret": True}], "redis")
    return {**args, "conf": conf, "files": render_file_templates(action, task_vars, args["files"], "redis")}
