"""The default and custom templates of redis.conf on a real server."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import files
from ansible_collections.cistern.core.plugins.plugin_utils.redis import conf_template, directives, schema
from local_deployment import Deployment
from local_host import ModuleFailed
from messages import Message, raises


@pytest.fixture
def use_template(monkeypatch):
    """A function that selects a template with the layout of earlier releases, followed by `extra`."""

    def select(instance, extra=""):
        def render(_action, _name, template_vars):
            return "\n".join(
                [*directives.format_config_lines(template_vars["settings"], schema.load_directives()), extra]
            )

        monkeypatch.setattr(conf_template, "render_template", render)
        instance.variables["redis_conf_template"] = "custom.j2"

    return select


def test_switching_from_the_old_redis_conf_template_to_the_current_one_changes_no_setting(network, use_template):
    settings = {
        "include": "/etc/redis/local.conf",
        "loglevel": None,
        "appendonly": True,
        "databases": 4,
        "hz": 20,
        "rename-command": ["FLUSHALL ''"],
        "client-output-buffer-limit": "normal 0 0 0 pubsub 8mb 4mb 9",
    }
    deployment = Deployment(network, redis_config=settings, redis_password="a \"b\" 'c' \\ # äöü and more")
    [instance] = deployment.instances
    included = instance.host.path("/etc/redis/local.conf")
    included.parent.mkdir(parents=True, exist_ok=True)
    included.write_text("hz 30\nmaxclients 500\nrequirepass other\n")
    use_template(instance)
    deployment.converge()
    pid, running = instance.service.pid, instance.client().config_get("*")

    instance.variables.clear()
    assert not instance.observe().differs
    assert instance.configure()["steps"] == instance.configure("restart")["steps"] == []
    instance.config_file.chmod(0o600)
    assert instance.configure()["steps"] == [Message("FILE_WRITE")] and instance.configure("restart")["steps"] == []
    assert instance.service.pid == pid and "# --- Network" in instance.config_file.read_text()
    instance.service.restart()
    assert instance.client().config_get("*") == running


def test_custom_redis_conf_template_is_applied_idempotently(instance, use_template, reconfigure):
    use_template(instance, "maxmemory 64mb\nhz 20")
    assert instance.observe().baseline_overrides == {"maxmemory": "64mb"}
    assert reconfigure({}) == [Message("REDIS_SET_CONFIG", "hz", "maxmemory"), Message("FILE_WRITE")]
    assert files.HEADER_MARKER in instance.config_file.read_text()
    instance.call("CONFIG REWRITE")
    assert reconfigure({}) == []


def test_refuses_an_invalid_custom_redis_conf_template(instance, use_template, reconfigure):
    before = instance.config_file.read_text()
    use_template(instance, 'requirepass ""')
    assert instance.observe().errors == [Message("REDIS_TEMPLATE_MISMATCH", "requirepass")]
    with raises(ModuleFailed, "REDIS_TEMPLATE_MISMATCH"):
        reconfigure({"hz": 20})
    use_template(instance, "no-such-directive 1")
    with raises(ModuleFailed, "REDIS_CONFIG_REJECTED"):
        reconfigure({"hz": 20})
    assert instance.config_file.read_text() == before and instance.get_config("hz") == "10"
