"""The default template of redis.conf, and the validation of a custom one."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import files
from ansible_collections.cistern.core.plugins.module_utils.redis import configuration, modes
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import conf
from ansible_collections.cistern.core.plugins.plugin_utils.redis import conf_template, directives, schema
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Instance
from local_role import render_file
from messages import Message
from redis_specs import build_instance

MANAGED = {
    "bind": ["127.0.0.1", "-::1"],
    "port": 0,
    "dir": "/srv/a b",
    "logfile": "",
    **dict.fromkeys(("requirepass", "masterauth"), 'se "cr" \\ {{ et }} #ä'),
}
BASELINE = {"timeout": 300, "maxmemory": "256mb"}
SETTINGS = {**MANAGED, **BASELINE, "save": ["900 1", "60 5"], "include": "/a", "replica-priority": 5, "hz": None}
OPTIONAL = {
    "protected-mode": False,
    "timeout": 0,
    "maxmemory": 0,
    "maxmemory-policy": "noeviction",
    "save": [],
    "appendonly": True,
    "appendfsync": "no",
    "loglevel": "debug",
    "include": ["/b", "/a"],
    "maxmemory-samples": 3,
    "loadmodule": ["/z.so 1", "/a.so"],
    "latency-tracking-info-percentiles": [],
    "search.path": "'a b'",
}


def render_default(settings):
    file = {"template": "etc/redis/redis.conf.j2", "vars": {"settings": settings}}
    return render_file("redis", {"redis_deployment": "cache"}, file)["content"]


@pytest.mark.parametrize(
    "settings", [{}, OPTIONAL, dict.fromkeys(OPTIONAL), SETTINGS, {**SETTINGS, "include": []}, {"include": "/a"}]
)
def test_default_template_writes_each_line_once_in_a_valid_order(settings):
    settings = {**MANAGED, **settings}
    text = render_default(settings)
    lines = [line for _name, _arguments, line in configuration.parse_directives(text)]
    assert sorted(lines) == sorted(directives.format_config_lines(settings, schema.load_directives()))
    assert files.HEADER_MARKER in text and conf_template.find_rendered_conf_errors(text, settings, {}) == []


@pytest.mark.parametrize("name", [*MANAGED, "save", "include", "replica-priority"])
def test_rejects_custom_template_that_omits_a_directive(name):
    errors = conf_template.find_rendered_conf_errors(
        configuration.remove_directives(render_default(SETTINGS), [name]), SETTINGS, BASELINE
    )
    assert errors == [Message("REDIS_TEMPLATE_MISMATCH", name, "absent")]


@pytest.mark.parametrize(
    ("line", "error"),
    [
        ("maxmemory 1gb\nmaxclients 50\nport 0\ndaemonize no\ndbfilename dump.rdb", None),
        ("PORT 6379", ("REDIS_TEMPLATE_MISMATCH", "port")),
        ('"requirepass" secret2', ("REDIS_TEMPLATE_MISMATCH", "requirepass")),
        ("primaryauth 'secret2", ("REDIS_TEMPLATE_MISMATCH", "masterauth")),
        ("slave-priority 0", ("REDIS_TEMPLATE_MISMATCH", "replica-priority")),
        ("hz 20", ("REDIS_TEMPLATE_MISMATCH", "hz")),
        ("slaveof a 1", ("REDIS_TEMPLATE_RESERVED_DIRECTIVE", "replicaof")),
        ("user default on >secret2", ("REDIS_TEMPLATE_RESERVED_DIRECTIVE", "user")),
        ("cluster-enabled yes", ("REDIS_TEMPLATE_RESERVED_DIRECTIVE", "cluster-enabled")),
        ("tls-auth-clients-user CN", ("REDIS_TEMPLATE_RESERVED_DIRECTIVE", "tls-auth-clients-user")),
        ("dbfilename other.rdb", ("REDIS_TEMPLATE_RESERVED_DIRECTIVE", "dbfilename")),
    ],
)
def test_extra_lines_in_a_custom_template_are_validated_without_showing_secrets(line, error):
    errors = conf_template.find_rendered_conf_errors(f"{render_default(SETTINGS)}{line}\n", SETTINGS, BASELINE)
    assert errors == ([Message(*error)] if error else [])
    assert "secret2" not in str(errors) and "{{ et }}" not in str(errors)


@pytest.mark.parametrize("name", ["requirepass", "save"])
def test_rejects_a_custom_template_that_orders_a_directive_wrongly_relative_to_the_include_line(name):
    text = render_default(SETTINGS)
    parts = [configuration.select_directives(text, [name]), configuration.remove_directives(text, [name])]
    text = "".join(reversed(parts) if name == "save" else parts)
    assert conf_template.find_rendered_conf_errors(text, SETTINGS, BASELINE) == [Message("REDIS_TEMPLATE_ORDER", name)]


@pytest.mark.parametrize("mode", modes.NAMES)
def test_included_file_can_override_every_default_directive(mode, tmp_path):
    host = build_instance(redis_mode=mode)
    settings, aliases = host.directives, schema.get_directive_aliases()
    old_names = {name: alias for alias, name in aliases.items()}
    (tmp_path / "outer").write_text(f"include {tmp_path}/*.conf\n")
    (tmp_path / "inner.conf").write_text("".join(f"{old_names.get(name, name)} 7\n" for name in settings))
    lines = directives.format_config_lines(settings, schema.load_directives())
    text = conf.comment_out_defaults_set_by_includes(
        render_default({**settings, **MANAGED, "include": f"{tmp_path}/outer"}), lines, aliases
    )
    assert configuration.select_directives(text, settings) == ""
    observed = Instance(host.variables, conf.find_overridden_defaults(text, lines, aliases))
    assert observed.directives == {**dict.fromkeys(settings, "7"), "save": ["7"]}
