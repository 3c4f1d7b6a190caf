"""The doctor's playbook writes a current report even if it cannot inspect the hosts."""

import json
import subprocess
import sys
from pathlib import Path

import pytest
from certificates import HOUR, Authority
from inventory import ROOT
from local_deployment import Deployment
from local_redis import PASSWORD

LOCAL = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}


def run_doctor(directory, group="redis", others=None, **variables):
    """Run the playbook on one local host, over an earlier report. Return (exit code, {code: finding}, hosts)."""
    inventory, report = directory / "hosts.yml", directory / "report.json"
    report.write_text(json.dumps({"findings": [], "hosts": {}}))
    variables = {**LOCAL, f"{group}_password": PASSWORD, "doctor_json": str(report), **variables}
    inventory.write_text(json.dumps({group: {"hosts": {"cache1": None}, "vars": variables}, **(others or {})}))
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", inventory, "cistern.core.doctor"]
    done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
    print(done.stdout, done.stderr)
    document = json.loads(report.read_text())
    return done.returncode, {each["id"]: each for each in document["findings"]}, document["hosts"]


def write_python(directory, script):
    python = directory / "python"
    python.write_text(f"#!/bin/sh\n{script}\n")
    python.chmod(0o755)
    return str(python)


def test_doctor_prints_its_report_if_every_host_exceeds_the_timeout(tmp_path):
    python = write_python(tmp_path, "exec sleep 5")
    code, findings, _hosts = run_doctor(tmp_path, ansible_python_interpreter=python, doctor_timeout=1)
    assert (code, list(findings)) == (2, ["HOST_NOT_INSPECTED"])


@pytest.mark.parametrize(("min_replicas", "outcome"), [(0, (0, "warning")), (1, (2, "critical"))])
def test_slow_host_is_critical_only_if_its_clients_fail(tmp_path, network, min_replicas, outcome):
    [server] = Deployment(network, 1).converge().instances
    server.call("CONFIG SET", "min-replicas-to-write", min_replicas)
    python = write_python(tmp_path, f'sleep 2; exec {sys.executable} "$@"')
    endpoint = {"redis_bind": [server.address], "redis_port": server.port}
    code, findings, _hosts = run_doctor(tmp_path, ansible_python_interpreter=python, doctor_timeout=1, **endpoint)
    assert (code, findings["HOST_NOT_INSPECTED"]["severity"]) == outcome


@pytest.mark.parametrize(
    ("group", "variables"),
    [("redis", {"redis_tls": "required"}), ("citus", {"citus_role": "coordinator", "citus_address": "192.0.2.1"})],
)
def test_doctor_inspects_the_hosts_despite_an_expired_ca(tmp_path, group, variables):
    (tmp_path / "ca.crt").write_text(Authority.unknown(until=-HOUR / 2).pem())
    code, findings, hosts = run_doctor(tmp_path, group, **variables, **{f"{group}_ca_dir": str(tmp_path)})
    assert (code, hosts) == (2, {"cache1": "inspected"})
    assert findings["TLS_CA_EXPIRED"]["severity"] == "critical" and findings["TLS_CA_EXPIRED"]["evidence"]["recovery"]


@pytest.mark.parametrize(
    ("group", "variables", "error"),
    [("redis", {"redis_prot": 1}, "VAR_UNKNOWN"), ("redis", {"doctor_timeout": "soon"}, ""), ("other", {}, "")],
)
def test_failure_before_the_inspection_replaces_the_previous_report(tmp_path, group, variables, error):
    code, findings, hosts = run_doctor(tmp_path, group, **variables)
    assert (code, list(findings), hosts) == (2, ["DOCTOR_INCOMPLETE"], {})
    assert error in str(findings["DOCTOR_INCOMPLETE"]["evidence"])


@pytest.mark.parametrize("is_monitored", [True, False])
def test_doctor_inspects_the_group_monitoring_only_if_it_is_cisterns(tmp_path, is_monitored):
    others = {"monitoring": {"hosts": {"metrics1": {**LOCAL, "ansible_host": "127.0.0.2"}}}}
    others["all"] = {"vars": {"cistern_monitoring": is_monitored}}
    _code, _findings, hosts = run_doctor(tmp_path, others=others)
    assert hosts == dict.fromkeys(["cache1", "metrics1"] if is_monitored else ["cache1"], "inspected")
