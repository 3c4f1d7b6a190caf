"""Text from a host stays text in the adopted inventory, the doctor's findings, the reports and the remedies."""

import contextlib
import functools
import html
import importlib
import json
import re
import shlex
import sys
from pathlib import Path

import doctor_evidence
import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.safety import Risk
from ansible_collections.cistern.core.plugins.module_utils.redis import data_files
from ansible_collections.cistern.core.plugins.plugin_utils.cache import report as cache_report
from ansible_collections.cistern.core.plugins.plugin_utils.cache import report_html
from ansible_collections.cistern.core.plugins.plugin_utils.common import action
from ansible_collections.cistern.core.plugins.plugin_utils.common.check import build_failure_result
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import checks
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import report as doctor_report
from ansible_collections.cistern.core.plugins.plugin_utils.redis import adoption_files
from doctor_cases import CASES as DOCTOR_CASES
from doctor_cases import select_baseline
from fast_yaml import load_yaml
from hostile_text import MARKER, TEXT, assert_printable, evaluate_yaml, remove_quoted_text, split_words
from hypothesis import example, given, settings
from hypothesis import strategies as st
from instances import ROOT
from messages import raises
from sampling import mark_all_but_every

sys.path += [str(Path(__file__).parent / name) for name in ("cache", "redis")]
import test_cache_report  # noqa: E402 - requires the path above
import test_redis_adoption  # noqa: E402 - see above

SETTINGS = settings(max_examples=40, deadline=None, derandomize=True, database=None)
# The controller may fail on a reply of the wrong shape. It then prints no remedy.
MALFORMED = (ValueError, TypeError, KeyError, IndexError, AttributeError)


def print_report(lines):
    printed = action.format_task_result_lines("host", {"report": list(lines)})
    assert_printable(printed)
    return printed


def list_scalars(data):
    """Return the strings and integers in nested data, including its keys."""
    if isinstance(data, dict):
        return list_scalars([*data, *data.values()])
    if isinstance(data, (list, tuple)):
        return list(dict.fromkeys(scalar for each in data for scalar in list_scalars(each)))
    return [data] if type(data) in (str, int) else []


def replace_scalar(data, old, new):
    if isinstance(data, dict):
        return {replace_scalar(key, old, new): replace_scalar(value, old, new) for key, value in data.items()}
    if isinstance(data, (list, tuple)):
        return [replace_scalar(each, old, new) for each in data]
    return new if type(data) is type(old) and data == old else data


# -- Adoption


@SETTINGS
@given(TEXT)
@example("a\u2028all: {vars: {a: 1}}\u2028#")
@example("#jinja2:variable_start_string:'[[',variable_end_string:']]'\n[[ 6*7 ]]")
def test_adopted_inventory_contains_exactly_the_inspected_values(text):
    values = {"masteruser": text, "syslog-ident": text, "tls-key-file-pass": text, f"x{text}": "a"}
    user = {"rules": ["on", text, "#hash"], "is_saved": True, "passwords": []}
    instance = {"settings": values, "defaults": {f"x{text}": ""}, "password": text, "users": {f"x{text}": user}}
    instance["lines"] = {"include": [[text]]}
    other = test_redis_adoption.describe_host(1)["sentinel"]["monitors"]["main"]
    other["options"]["runid"] = "other"
    adopted = test_redis_adoption.adopt(old1={"instance": instance, "sentinel": {"monitors": {f"x{text}": other}}})
    if re.search("[\ud800-\udfff]", text):
        with raises(Refused, "ADOPT_VALUE_UNSAFE"):
            adoption_files.format_files(adopted, encrypt=str)
        return
    files = adoption_files.format_files(adopted, encrypt=str)
    assert_printable("".join(files.values()).split("\n"))
    vault = evaluate_yaml(files.pop(adoption_files.VAULT_FILE))
    groups, shared = (evaluate_yaml(each, vault) for each in files.values())
    assert list(groups) == ["redis", "redis_sentinel"]
    found = shared | groups["redis"]["children"]["cache"]["hosts"]["old1"]
    found["redis_host_config"] |= found.pop("redis_group_config")
    assert found == adopted.hosts["old1"]


def test_adoption_writes_nothing_that_ansible_would_read_differently(monkeypatch):
    monkeypatch.setattr(adoption_files, "_format_comment", lambda _notes: "all: {vars: {a: 1}}\n")
    with raises(Refused, "ADOPT_VALUE_UNSAFE", "hosts.yml"):
        adoption_files.format_files(test_redis_adoption.adopt(), encrypt=str)


@pytest.mark.parametrize("name", ["old[1:3]", "old:22"])
def test_adoption_refuses_a_host_name_that_ansible_would_expand(name):
    adopted = test_redis_adoption.adopt()
    adopted.hosts[name] = adopted.hosts.pop("old3")
    with raises(Refused, "ADOPT_VALUE_UNSAFE", name):
        adoption_files.format_files(adopted, encrypt=str)


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("dir", "/var/lib/redis/a\nExecStartPre=+/bin/true"),
        ("dir", "/var/lib/redis /etc"),
        ("logfile", "/var/log/redis/../../../etc/a"),
        ("unixsocket", "/run/redis/%h"),
        ("appenddirname", ".."),
        ("bind", "192.0.2.1;a"),
    ],
)
def test_adoption_refuses_paths_and_addresses_that_could_change_the_files_of_root(name, value):
    with raises(Refused, "ADOPT_VALUE_UNSAFE", "old1"):
        test_redis_adoption.adopt(old1={"instance": {"settings": {name: value}}})


# -- Doctor


@functools.cache
def load_doctor_case(case_name):
    """Return (want, evidence) of the case that triggers a finding."""
    return doctor_evidence.apply_case(DOCTOR_CASES.read(case_name)["fires"], select_baseline(case_name))


def format_findings(want, evidence):
    case = doctor_evidence.build_diagnosis(want, evidence)
    findings = checks.collect_findings(case)
    return findings, doctor_report.format_report(findings, case.evidence)


def diagnose(case_name, old, new):
    """Return the findings of a case in which the hosts report `new` instead of `old`, after checking their output."""
    want, evidence = load_doctor_case(case_name)
    evidence = {host: replace_scalar(state, old, new) for host, state in evidence.items()}
    findings, lines = [], []
    with contextlib.suppress(*MALFORMED):
        findings, lines = format_findings(want, evidence)
    print_report(lines)
    for fix in (each.remedy for each in findings):
        # Ansible evaluates the templates in its arguments, even if they are quoted.
        assert MARKER not in (fix if fix.startswith("ansible") else remove_quoted_text(fix)), (old, fix)
        words = shlex.split(fix)
        assert not any(word.startswith(f"-{MARKER}") for word in words[: [*words, "--"].index("--")]), (old, fix)
    return findings


@pytest.mark.parametrize("case_name", mark_all_but_every(8, DOCTOR_CASES.names))
def test_doctor_quotes_every_reported_value_in_its_fixes(case_name):
    want, evidence = load_doctor_case(case_name)
    words = {word for each in format_findings(want, evidence)[0] for word in re.findall(r"[\w.]+", each.remedy)}
    for old in list_scalars(list(evidence.values())):
        if (own := re.findall(r"[\w.]+", str(old))) and words >= {*own}:
            for new in (f"{old}$({MARKER})", f"-{MARKER};{old}"):
                diagnose(case_name, old, new)


@settings(SETTINGS, max_examples=150)
@given(st.sampled_from(DOCTOR_CASES.names), TEXT, st.data())
def test_doctor_escapes_hostile_text_from_hosts(case_name, text, data):
    want, evidence = load_doctor_case(case_name)
    shown = "\n".join(format_findings(want, evidence)[1])
    old = data.draw(st.sampled_from([each for each in list_scalars(evidence) if str(each) in shown]))
    diagnose(case_name, old, f"{old}{text};{MARKER}")


@pytest.mark.parametrize(
    "code", [f"{service}_PROXY_{state}" for service in ("REDIS", "CITUS") for state in ("DOWN", "NO_PRIMARY")]
)
@pytest.mark.parametrize("is_frozen", [False, True, MARKER])
def test_proxy_host_cannot_choose_the_text_of_a_fix(code, is_frozen):
    values = {"is_frozen": is_frozen, **dict.fromkeys(("fix", "command", "unit", "deployment", "host"), MARKER)}
    reported = {"code": code, "problem": MARKER, "remedy": MARKER, "subject": MARKER, "values": values}
    [finding], _evidence = doctor_evidence.evaluate_changes({"have": {"watch1": {"proxy": [reported]}}})
    assert MARKER not in finding.remedy
    assert finding.remedy.startswith("systemctl kill") is bool(is_frozen)


# -- Reports


@settings(SETTINGS, max_examples=15)
@given(TEXT)
def test_cache_report_shows_reported_text_as_text(text):
    key = f"<{MARKER}>{text}"
    part = {"keys": 500, "bytes": 1 << 30, "biggest": [{"pattern": key, "bytes": 1 << 25}]}
    case = {
        "instance": {"version": key},
        "families": {"user_profile": {**part, "without_ttl": 400}},
        "unknown": {**part, "patterns": [{"pattern": key, "keys": 500, "bytes": 9}]},
    }
    report = test_cache_report.build_report(case)
    assert any(MARKER in line for line in print_report(cache_report.format_report(report)))
    page = report_html.render_page(report, test_cache_report.TEMPLATE)
    assert html.escape(f"<{MARKER}>") in page and f"<{MARKER}" not in page


# -- Messages


@SETTINGS
@given(TEXT)
def test_each_validation_error_is_one_line(text):
    [[error]] = build_failure_result([Finding("HOST_PORT_IN_USE", text)])["validation_errors"].values()
    lines = error.split("\n")
    assert len(lines) == 1
    assert_printable(lines)


@SETTINGS
@given(TEXT)
@example("a\r\n\\u001b\\\r")
def test_module_output_keeps_everything_but_control_characters(text):
    for ensure_ascii in (True, False):
        found = json.loads(action.escape_module_output(json.dumps(text, ensure_ascii=ensure_ascii)))
        assert_printable(re.split("\r\n|[\n\t]", found))
        assert found == text or not re.sub("\r\n|[\n\t]", "", text).isprintable()


@pytest.mark.parametrize("path", sorted(ROOT.glob("plugins/modules/*.py")), ids=lambda path: path.stem)
def test_output_of_every_module_is_escaped(path):
    routes = load_yaml((ROOT / "meta/runtime.yml").read_text(encoding="utf-8"))["plugin_routing"]["modules"]
    name = routes.get(path.stem, {}).get("action_plugin", path.stem).removeprefix("cistern.core.")
    plugin = importlib.import_module(f"ansible_collections.cistern.core.plugins.action.{name}")
    assert issubclass(plugin.ActionModule, action.Action)


@SETTINGS
@given(TEXT.filter(lambda text: not re.search("[\ud800-\udfff]", text)))
@example("a ansible_host=b")
def test_suggested_confirmation_sets_only_that_variable(text):
    option, value = split_words(str(Risk("", "", "", text).finding).partition("rerun with ")[2])
    assert option == "-e"
    if value.startswith("{"):
        assert {key: str(each) for key, each in evaluate_yaml(value).items()} == {"cistern_confirm": text}
    else:
        assert value == f"cistern_confirm={text}" and re.fullmatch(r"[\w.,:/@+-]+", text)


@SETTINGS
@given(TEXT.filter(lambda text: "\0" not in text))
def test_command_for_a_safety_copy_passes_each_setting_as_one_argument(text):
    name, directory = f"{text};{MARKER}", f"/data/{text};{MARKER}"
    message = str(data_files.describe_safety_copy({"dbfilename": name}, directory))
    command = message.partition("To recover keys, run `")[2].rpartition("` as ")[0]
    assert MARKER not in remove_quoted_text(command)
    assert split_words(command)[3:9] == ["--unixsocket", f"{directory}/s", "--dir", directory, "--dbfilename", name]
