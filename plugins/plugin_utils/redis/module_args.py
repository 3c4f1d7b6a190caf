"""What the modules of Redis are told: the options that a role has, with files rendered and what the schema knows."""

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.cistern.core.plugins.plugin_utils.common.rendering import rendered
from ansible_collections.cistern.core.plugins.plugin_utils.redis import conf_template, directives, schema, users


def instance(action, variables, args):
    """Return the options of an instance; its files have `template`.

    `conf` has the default template and `vars: {settings}`. `conf_template` is the operator's template, or "".
    `baseline` contains the baseline settings whose directives the inventory does not set.
    """
    [conf] = rendered(action, variables, [args["conf"]], "redis")
    conf["secret_content"] = conf.pop("content")
    errors: list[str] = []
    if args["conf_template"]:
        text, errors = conf_template.build(action, args["conf_template"], args["conf"]["vars"], args["baseline"])
        # The host is still inspected, with the default template, so that one refusal lists all errors of the run.
        conf["secret_content"] = conf["secret_content"] if errors else text
    return {
        **{name: value for name, value in args.items() if name != "conf_template"},
        "conf": conf,
        "template_errors": errors,
        "baseline": directives.to_lines(args["baseline"], schema.load()),
        "files": rendered(action, variables, args["files"], "redis"),
        "immutable": schema.immutable(),
        "aliases": schema.aliases(),
        "since": schema.since(),
    }


def sentinel(action, variables, args):
    """Return the options of a Sentinel; its files have `template` or `source`.

    Its deployments are those of redis_check: what else is to know of one stands in the variables of its hosts, laid
    over `monitor_baseline`.
    """
    [conf] = rendered(action, variables, [args["conf"]], "redis")
    conf["secret_content"] = conf.pop("content")
    deployments = [_deployment(each, args["monitor_baseline"], variables.hostvars) for each in args["deployments"]]
    rest = {name: value for name, value in args.items() if name not in ("monitor_baseline", "declared", "leaving")}
    return {
        **rest,
        "conf": conf,
        "files": rendered(action, variables, args["files"], "redis"),
        "deployments": deployments,
        "retired": _list_retired_monitors(args),
    }


def _list_retired_monitors(args):
    """Return {name, endpoint} for each endpoint of the inventory's deployments that this Sentinel must not monitor."""
    nodes = [{**node, "monitor": each["monitor"]} for each in args["declared"].values() for node in each["nodes"]]
    wanted = {each["monitor"] for each in args["deployments"]}
    return [
        {"name": node["monitor"], "endpoint": node[key]}
        for node in [*nodes, *args["leaving"].values()]
        for key in ("endpoint", "other")
        if key in node and node["monitor"] not in wanted
    ]


def _deployment(each, baseline, hostvars):
    host_vars = hostvars[each["nodes"][0]["host"]]
    settings = {**baseline, **host_vars.get("redis_sentinel_config", {})}
    password = host_vars["redis_password"]
    by_default = boolean(host_vars.get("redis_default_user", True), strict=False)
    if not by_default:
        settings["auth-user"] = users.SENTINEL
    return {
        "name": each["monitor"],
        "deployment": each["name"],
        **{key: each[key] for key in ("mode", "quorum", "initial", "nodes", "sentinels")},
        "auth_pass": password if by_default else users.link_password(password, users.SENTINEL),
        "password": password,
        # null takes a setting away
        "settings": {name: str(value) for name, value in settings.items() if value is not None},
    }
