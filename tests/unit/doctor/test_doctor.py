"""The doctor's findings. Each file in cases/doctor/findings has a case that triggers one finding and a near miss.

`fires` and `quiet` modify a healthy baseline: three instances with Sentinels, a Citus node and an application host, or
a Redis Cluster for `cluster-*`, or two Citus groups for HA_FINDINGS. `have` overrides the observed state, `want` the
desired state, and the value `gone` removes a key. `findings` lists all expected findings as "host id". `finding` has
the arguments of doctor_evidence.assert_finding() for the finding that the file is named after.
"""

import json
import re
import shlex
import subprocess
from pathlib import Path

import doctor_cluster
import pytest
import yaml
from ansible_collections.cistern.core.plugins.module_utils.host.formatting import format_count
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import checks as doctor_judgement
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import context as doctor_case
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import report as doctor_report
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import variables as doctor_variables
from case_files import Cases
from doctor_evidence import LIMITS, assert_finding, evaluate_changes, make_healthy_citus_groups, make_healthy_deployment
from messages import parse_expected_messages

ROOT = Path(__file__).resolve().parents[3]
PAGE = ROOT / "docs/doctor.md"
CASES = Cases("doctor/findings", "fires", "quiet")
HA_FINDINGS = re.compile(r"citus-(no-|multiple-|standby-|patroni-|etcd-)")


def evaluate_case(path, part):
    """Return (findings, evidence) for the "fires" or "quiet" part of a case file."""
    if HA_FINDINGS.match(path.stem):
        return evaluate_changes(CASES.read(path)[part], make_healthy_citus_groups)
    return evaluate_changes(
        CASES.read(path)[part],
        doctor_cluster.make_healthy_cluster if path.stem.startswith("cluster-") else make_healthy_deployment,
    )


@pytest.mark.parametrize(
    "base", [make_healthy_deployment, doctor_cluster.make_healthy_cluster], ids=["sentinels", "cluster"]
)
def test_doctor_has_no_findings_for_a_healthy_deployment(base):
    assert evaluate_changes({}, base)[0] == []


def test_every_doctor_finding_has_a_test_case():
    assert {path.stem for path in CASES.paths} == set(doctor_case.load_finding_definitions()) and len(CASES) > 100


@CASES.each
def test_each_fault_triggers_its_doctor_finding(path):
    case, name = CASES.read(path), path.stem
    found, _evidence = evaluate_case(path, "fires")
    assert sorted(f"{each.host} {each.id}" for each in found) == sorted(case["fires"]["findings"])
    [finding] = [each for each in found if each.id == name][:1]
    assert finding.message and finding.fix
    assert_finding(
        finding, **{"severity": doctor_case.load_finding_definitions()[name]["severity"], **case["fires"]["finding"]}
    )
    assert all(isinstance(value, (str, list)) for value in finding.evidence.values())


def test_fixes_suggested_by_the_doctor_are_valid_shell_commands():
    offered = [each.fix for path in CASES.paths for each in evaluate_case(path, "fires")[0]]
    subprocess.run(["sh", "-n"], input="\n".join(offered), text=True, check=True)
    assert {"redis-cli", "ansible-playbook", "systemctl", "du"} <= {shlex.split(each)[0] for each in offered}


def test_suggested_playbooks_tags_and_variables_exist():
    variables = {
        name for role in ("redis", "citus", "app_env", "firewall") for name in role_files.load_role_argument_spec(role)
    }
    tasks = "".join(path.read_text(encoding="utf-8") for path in ROOT.glob("roles/*/tasks/*.yml"))
    commands = "\n".join(each.fix for path in CASES.paths for each in evaluate_case(path, "fires")[0])
    assert all((ROOT / path).exists() for path in re.findall(r"playbooks/\S+", commands))
    assert all(re.search(rf"tags:.*\b{tag}\b", tasks) for tag in re.findall(r"--tags (\w+)", commands))
    assert set(re.findall(r" -e (\w+)=", commands)) <= variables - {"cistern_confirm", "redis_failover_force"}


def test_suggested_fix_commands_quote_names_and_use_the_right_server_address():
    odd = "/srv/the app's; rm -rf x/.env"
    case = doctor_case.Diagnosis({"inventory": "-i inventories/staging", "limits": {}}, {})
    assert shlex.split(case.format_playbook_command("app_env", limit="app 1")) == [
        "ansible-playbook", "-i", "inventories/staging", "playbooks/app_env.yml", "--limit", "app 1",
    ]  # fmt: skip
    assert shlex.split(f"chmod o= {doctor_case.quote_shell_argument(odd)}")[-1] == odd
    remote = {"addresses": ["192.0.2.11", "fd00::1"], "port": 6380}
    assert doctor_case.format_redis_cli(remote, "ping") == "redis-cli -h 192.0.2.11 -p 6380 ping"
    assert (
        doctor_case.format_redis_cli({"addresses": ["192.0.2.11", "127.0.0.1"], "port": 6379}, "ping")
        == "redis-cli ping"
    )
    for endpoint in ("fd00::1 6379", "[fd00::1]:6379"):
        assert doctor_case.format_port_test_command(endpoint) == "nc -vz fd00::1 6379"


@CASES.each
def test_harmless_conditions_that_resemble_a_fault_trigger_no_doctor_finding(path):
    quiet = CASES.read(path)["quiet"]
    assert quiet.get("have") or quiet.get("want")
    found, _evidence = evaluate_case(path, "quiet")
    assert path.stem not in [each.id for each in found]
    assert sorted(f"{each.host} {each.id}" for each in found) == sorted(quiet.get("findings", []))


# Report format


def numbers_in(text):
    return [int(number) for number in re.findall(r"\d+", text)]


def test_doctor_report_has_severity_host_evidence_and_command():
    found, evidence = evaluate_changes(CASES.read("redis-failed")["fires"])
    lines = doctor_report.format_report(found, evidence)
    assert lines[0] == doctor_report.format_summary(found, evidence) and numbers_in(lines[0]) == [5, 0, 1, 0]
    assert lines[2:5] == ["WARNING", "  redis2 (cache)", f"    redis-failed: {found[0].message}"]
    assert lines[-1].endswith(
        ": ansible-playbook -i inventories/staging playbooks/redis.yml --limit redis1,redis2,redis3"
    )


def test_doctor_report_is_grouped_by_severity_and_by_host():
    def found(severity, host, deployment, evidence, fix):
        return doctor_case.Finding("id", severity, host, deployment, "It is so.", evidence, fix)

    findings = [
        found("critical", "redis1", "", {"why": "gone", "last lines": ["one", "two"]}, "a-command"),
        found("critical", "db1", "", {}, ""),
        found("critical", "redis1", "cache", {}, ""),
        found("note", "redis1", "cache", {}, ""),
    ]
    evidence = {"redis1": {}, "db1": {"state": "unreachable", "why": "no route"}}
    summary, *lines = doctor_report.format_report(findings, evidence)
    assert numbers_in(summary) == [2, 1, 3, 0, 1]
    assert lines.pop(8).endswith(": a-command")
    assert lines == [
        "",
        "CRITICAL",
        "  redis1 (cache)",
        "    id: It is so.",
        "      why: gone",
        "      last lines:",
        "        one",
        "        two",
        "    id: It is so.",
        "  db1",
        "    id: It is so.",
        "",
        "NOTE",
        "  redis1 (cache)",
        "    id: It is so.",
    ]
    assert doctor_report.build_json_report(findings[2:3], evidence, "now") == {
        "version": 2,
        "time": "now",
        "hosts": {"redis1": "inspected", "db1": "unreachable"},
        "counts": {"critical": 1, "warning": 0, "note": 0},
        "findings": [
            {
                "id": "id", "severity": "critical", "host": "redis1", "deployment": "cache", "message": "It is so.",
                "evidence": {}, "fix": "",
            }
        ],
    }  # fmt: skip
    assert [numbers_in(line) for line in doctor_report.format_report([], {"redis1": {}})] == [[1]]


@pytest.mark.parametrize(
    ("seconds", "text"),
    [
        (0.5, "0.5 s"),
        (119.9, "119.9 s"),
        (120, "2 min"),
        (7199, "120 min"),
        (7200, "2 h"),
        (172799, "48 h"),
        (172800, "2 days"),
        (-172800, "-2 days"),
        (30 * 86400, "30 days"),
        (600 * 86400, "600 days"),
    ],
)
def test_formats_duration_with_a_suitable_unit(seconds, text):
    assert doctor_case.format_duration(seconds) == text


def test_formats_counts_and_percentages():
    assert [format_count(number, "host") for number in (0, 1, 2)] == ["0 hosts", "1 host", "2 hosts"]
    assert (doctor_case.format_percent(1, 8), doctor_case.format_percent(1, 0)) == ("12.5 %", "")


def test_doctor_json_keys_are_documented():
    found, evidence = evaluate_changes(CASES.read("host-unreachable")["fires"])
    document = json.loads(json.dumps(doctor_report.build_json_report(found, evidence, "2026-01-01T00:00:00Z")))
    page = PAGE.read_text(encoding="utf-8")
    assert all(f"`{key}`" in page for key in [*document, *document["findings"][0]])
    assert document["hosts"]["redis3"] == "unreachable" and document["counts"]["critical"] == 1


def test_every_doctor_finding_is_documented():
    page = PAGE.read_text(encoding="utf-8")
    rows = [line.split("|") for line in page.splitlines() if line.startswith("| `")]
    documented = {
        row[1].strip(" `"): (row[2].strip(), row[3].strip().replace("`", "")) for row in rows if len(row) == 5
    }
    known = {
        name: (each["severity"] + "; warning on a replica" * ("warning_on_replica" in each), each["means"])
        for name, each in doctor_case.load_finding_definitions().items()
    }
    assert documented == known


def test_documented_thresholds_match_the_defaults():
    [block] = re.findall(r"```yaml\n(doctor_thresholds:.*?)```", PAGE.read_text(encoding="utf-8"), re.DOTALL)
    assert yaml.safe_load(block)["doctor_thresholds"] == LIMITS


# Severity and variables


@pytest.mark.parametrize(
    ("have", "outcome"),
    [
        ({"machine": {"container": True, "kernel": {"vm.overcommit_memory": "0"}}}, ("kernel-overcommit", "note")),
        ({"redis": {"later": {"rejected_connections": 3}}}, ("clients-rejected", "critical")),
        (
            {"redis": {"later": {"maxmemory_policy": "noeviction", "db0": "keys=900,expires=1,avg_ttl=1"}}},
            ("keys-without-ttl", "warning"),
        ),
    ],
)
def test_severity_of_a_doctor_finding_depends_on_the_server_state(have, outcome):
    [found] = evaluate_changes({"have": {"redis1": have}})[0]
    assert (found.id, found.severity) == outcome


@pytest.mark.parametrize(
    ("values", "error"),
    [
        ({"doctor_thresholds": {"memory_ratios": 0.9}}, ["VAR_UNKNOWN_KEY", "memory_ratios", "memory_ratio"]),
        ({"doctor_thresholds": {"memory_ratio": "0.95"}}, ["VAR_WRONG_TYPE", "memory_ratio", "doctor_thresholds"]),
        ({"doctor_thresholds": {"memory_ratio": 95}}, ["VAR_OUT_OF_RANGE", "memory_ratio", 95]),
        ({"doctor_thresholds": {"replica_lag_mb": 0.5}}, ""),
        ({"doctor_thresholds": {"fragmentation_ratio": 2}}, ""),
        ({"doctor_thresholds": {"cpu_share": 0.5}}, ["VAR_REPLACED", "cpu_share", "cpu_ratio"]),
        ({"doctor_seconds": 9}, ["VAR_REPLACED", "doctor_seconds", "doctor_timeout"]),
        ({"doctor_timeout": 0}, ["VAR_OUT_OF_RANGE", "doctor_timeout", 0]),
        ({"doctor_timeout": 1}, ""),
        ({"doctor_timeout": "soon"}, ["VAR_WRONG_TYPE", "doctor_timeout", "soon"]),
        ({"doctor_json": "/no/such/directory/f.json"}, ["DOCTOR_OUTPUT_DIR_MISSING", "/no/such/directory"]),
        ({"doctor_json": "/tmp/f.json"}, ""),
        ({"doctor_stict": True}, ["VAR_UNKNOWN", "doctor_stict", "doctor_strict"]),
    ],
)
def test_invalid_doctor_variables_are_rejected(values, error):
    host = doctor_variables.Host("redis1", values, {}, {})
    errors = doctor_variables.validate_doctor_variables(
        [host, host], role_files.load_role_argument_spec("doctor"), LIMITS
    )
    assert errors == parse_expected_messages([error] if error else [])


@pytest.mark.parametrize(
    ("path", "may_write", "error"),
    [
        ("/tmp/f.json", False, ["DOCTOR_OUTPUT_DIR_NOT_WRITABLE", "/tmp"]),
        ("/tmp/f.json", True, ""),
        ("", False, ""),
        (5, True, ["VAR_WRONG_TYPE", "doctor_json"]),
        (5, False, ["VAR_WRONG_TYPE", "doctor_json"]),
    ],
)
def test_doctor_json_output_directory_must_be_writable(path, may_write, error, monkeypatch):
    monkeypatch.setattr(doctor_variables.os, "access", lambda *_words: may_write)
    host = doctor_variables.Host("redis1", {"doctor_json": path}, {}, {})
    errors = doctor_variables.validate_doctor_variables([host], role_files.load_role_argument_spec("doctor"), LIMITS)
    assert errors == parse_expected_messages([error] if error else [])


def test_doctor_accepts_fractional_thresholds():
    want, evidence = make_healthy_deployment()
    want["limits"].update(replica_lag_mb=0.5, fragmentation_mb=0.5)
    doctor_judgement.collect_findings(want, evidence)
