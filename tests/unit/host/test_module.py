"""No module writes its arguments to the host's log, or returns a secret in any spelling."""

import ast
import json
import os
import re
import runpy
import shlex
import sys
import syslog
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote, quote_plus

import pytest
import yaml
from ansible.module_utils import basic
from ansible_collections.cistern.core.plugins.module_utils.host import module as base
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.plugin_utils.redis import conf_syntax
from any_ansible import patch_module_args
from messages import Message
from syntax_trees import list_nodes

PLUGINS = Path(__file__).parents[3] / "plugins"
# The other files only document an action.
MODULES = sorted(path for path in PLUGINS.glob("modules/*.py") if "__main__" in path.read_text(encoding="utf-8"))
SECRET = "Secret7 'a' \"b\" \\n$HOME%41#für€\t\\7terceS"


@dataclass(frozen=True)
class SecretFile:
    content: records.Secret


@dataclass(frozen=True)
class Options:
    file: SecretFile
    unmarked: dict[str, str] | None = None
    port: int | None = None


SPELLINGS = {
    "plain": str,
    "repr": repr,
    "repr of repr": lambda text: repr(repr(text)),
    "bytes": lambda text: str(text.encode()),
    "json": json.dumps,
    "json in UTF-8": lambda text: json.dumps(text, ensure_ascii=False),
    "url": lambda text: quote(text, safe=""),
    "form": quote_plus,
    "shell": shlex.quote,
    "redis.conf": conf_syntax.quote_argument,
}


@pytest.fixture
def logged(monkeypatch):
    """The messages that were sent to the host's log."""
    messages = []
    monkeypatch.setattr(basic, "has_journal", False)
    monkeypatch.setattr(syslog, "syslog", lambda _priority, message: messages.append(message))
    return messages


@pytest.fixture
def run(capsys):
    """Run a module's main() as Ansible does by default, and return the result."""

    def run(main, **arguments):
        arguments = {"file": {"content": SECRET}, "_ansible_no_log": False, **arguments}
        with patch_module_args(arguments), pytest.raises(SystemExit):
            base.run_main(main)
        result = json.loads(capsys.readouterr().out)
        result.pop("_ansible_new_secrets", None)  # ansible-core 2.22 tells the controller what to mask.
        return result

    return run


def has_secret(found):
    return "Secret7" in str(found) or "7terceS" in str(found)


def test_arguments_are_neither_logged_nor_returned(run, logged):
    result = run(lambda: base.AnsibleModule(Options).exit_json(changed=True), unmarked={"key": "another Secret7"})
    assert result["changed"] and not has_secret(result) and logged == []
    run(
        lambda: basic.AnsibleModule(records.build_argument_spec(Options)).exit_json(),
        unmarked={"key": "another Secret7"},
    )
    assert has_secret(logged)


@pytest.mark.parametrize("spelling", SPELLINGS)
@pytest.mark.parametrize("finish", ["exit_json", "fail_json"])
def test_result_hides_escaped_secrets(run, finish, spelling):
    text = f"before {SPELLINGS[spelling](SECRET)} after"
    result = run(lambda: getattr(base.AnsibleModule(Options), finish)(msg=text, steps=[text]))
    assert not has_secret(result) and result["msg"].startswith("before") and result["steps"][0].endswith("after")


def test_result_hides_a_secret_inside_a_record(run):
    result = run(lambda: base.AnsibleModule(Options).exit_json(health=[Finding("TEST_FAILED", SECRET)]))
    assert result["health"] == [Message("TEST_FAILED")] and not has_secret(result)


def test_module_resets_a_strict_umask(run):
    before = os.umask(0o077)
    run(lambda: base.AnsibleModule(Options).exit_json())
    assert os.umask(before) == 0o022


def test_rejected_argument_hides_the_secret(run):
    result = run(lambda: base.AnsibleModule(Options), port=[SECRET])
    assert result["failed"] and not has_secret(result)


def test_unexpected_exception_hides_the_secret(run, monkeypatch):
    if hasattr(basic, "_traceback"):  # Before ansible-core 2.19, tracebacks are always returned.
        monkeypatch.setattr(basic._traceback, "is_traceback_enabled", lambda _event: True)

    def main():
        raise KeyError(base.AnsibleModule(Options).options.file.content)

    result = run(main)
    assert result["msg"] == Message("HOST_UNEXPECTED_ERROR", "KeyError")
    assert "Traceback" in result["exception"] and not has_secret(result)


def test_exception_before_the_arguments_are_read_keeps_its_type_and_names_its_origin(monkeypatch):
    def main():
        raise LookupError

    monkeypatch.setattr(base.AnsibleModule, "current", None)
    with pytest.raises(LookupError, match=r"LookupError.*test_module\.py"):
        base.run_main(main)


# deployment_lock receives no secret, and uses none of Ansible's code.
@pytest.mark.parametrize(
    "path", [path for path in MODULES if path.stem != "deployment_lock"], ids=lambda path: path.stem
)
def test_every_module_starts_through_the_collection_class(path, monkeypatch):
    started = []
    monkeypatch.setattr(base, "run_main", started.append)
    name = f"ansible_collections.cistern.core.plugins.modules.{path.stem}"
    monkeypatch.delitem(sys.modules, name, raising=False)
    assert runpy.run_module(name, run_name="__main__")["AnsibleModule"] is base.AnsibleModule
    assert len(started) == 1


def test_no_other_file_imports_the_class_of_ansible():
    for path in set(PLUGINS.rglob("*.py")) - {PLUGINS / "module_utils/host/module.py"}:
        text = path.read_text(encoding="utf-8")
        for node in list_nodes(text) if "basic" in text else ():
            if isinstance(node, (ast.Import, ast.ImportFrom)):
                names = [f"{getattr(node, 'module', '')}.{each.name}" for each in node.names]
                assert not any("module_utils.basic" in name for name in names), path


def walk(node):
    """Yield every mapping in a YAML document."""
    if isinstance(node, dict):
        yield node
    for each in node.values() if isinstance(node, dict) else node if isinstance(node, list) else ():
        yield from walk(each)


def test_modules_of_other_collections_get_secrets_only_in_top_level_no_log_options():
    """Ansible logs all other options, and sudo logs a task's environment."""
    uses_secret = re.compile(r"{{[^}]*(password|passphrase|_key\b|secret)").search
    on_controller = re.compile(r"ansible\.builtin\.(assert|fail|include_|import_)").match
    found = set()
    for path in [*PLUGINS.parent.glob("roles/*/tasks/**/*.yml"), *PLUGINS.parent.glob("playbooks/**/*.yml")]:
        for task in walk(yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader)):
            assert not uses_secret(str(task.get("environment"))) and "async" not in task, path
            for name, options in task.items():
                if re.match(r"(ansible|community)\.", name) and not on_controller(name):
                    options = options if isinstance(options, dict) else {"": options}
                    found |= {(name.split(".")[-1], key) for key, value in options.items() if uses_secret(str(value))}
    assert found == {
        ("openssl_privatekey", "passphrase"),
        ("openssl_csr_pipe", "privatekey_passphrase"),
        ("x509_certificate", "privatekey_passphrase"),
        ("x509_certificate_pipe", "ownca_privatekey_content"),
        ("x509_certificate_pipe", "ownca_privatekey_passphrase"),
        ("postgresql_user", "password"),
    }
