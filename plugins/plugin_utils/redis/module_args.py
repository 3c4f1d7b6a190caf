"""Add rendered files and directive metadata to the arguments of the redis_config and redis_sentinel modules."""

from __future__ import annotations

from dataclasses import dataclass, field

from ansible.plugins.action import ActionBase

from ...module_utils.host import records
from ...module_utils.host.findings import Finding
from ...module_utils.redis.instance.spec import InstanceSpec
from ..ansible_compat import TaskData, Variables
from ..common.rendering import render_file_templates
from . import conf_template, directives, schema
from .conf_syntax import Directives


@dataclass(frozen=True)
class UnrenderedInstance(InstanceSpec):
    """The option `instance` of the actions redis_config and observe. `conf` and `files` may be FileTemplates."""

    # The name of a custom template that replaces the role's template, or "".
    conf_template: str = ""
    # The role's defaults that the inventory does not override.
    baseline_directives: Directives = field(default_factory=dict)


def build_instance_args(action: ActionBase, task_vars: Variables, unrendered: Variables) -> TaskData:
    """Convert an UnrenderedInstance in a task's arguments into an InstanceSpec.

    Errors in the custom template are returned in the result's `template_errors`.
    """
    args = dict(unrendered)
    custom_template, baseline = args.pop("conf_template"), args.pop("baseline_directives")
    [conf] = render_file_templates(action, task_vars, [args["conf"]], "redis")
    errors: list[Finding] = []
    if custom_template:
        text, errors = conf_template.build_validated_conf(
            action, custom_template, args["conf"]["vars"], baseline, args["deployment_name"]
        )
        # The host is still inspected, with the default template, so that one refusal lists all errors of the run.
        conf["secret_content"] = conf["secret_content"] if errors else text
    return {
        **args,
        "conf": conf,
        "template_errors": records.dump(errors),
        "baseline": directives.format_config_lines(baseline, schema.load_directives()),
        "files": render_file_templates(action, task_vars, args["files"], "redis"),
        "immutable": schema.list_immutable_directives(),
        "mutable": schema.list_mutable_directives(),
        "aliases": schema.get_directive_aliases(),
        "since": schema.get_min_versions_of_default_settings(),
    }


def build_sentinel_args(action: ActionBase, task_vars: Variables, args: Variables) -> TaskData:
    """Render sentinel.conf and the other templates of a SentinelSpec in a task's arguments."""
    conf, *files = render_file_templates(action, task_vars, [args["conf"], *args["files"]], "redis")
    return {**args, "conf": conf, "files": files}
