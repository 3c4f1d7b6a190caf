"""Run the doctor's probe module and findings against a local_deployment.Deployment.

Machine and package evidence is replaced with healthy values, so that findings do not depend on the test machine.
"""

import json
import os
import re
import subprocess
from unittest import mock

import doctor_evidence
import local_role
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import checks, expected, report
from doctor_run import RELAXED_THRESHOLDS, DoctorReport
from local_services import find_program

OVERRIDES = {
    "module_utils.doctor.machine.collect_machine_state": doctor_evidence.make_machine_state,
    "module_utils.doctor.redis.SAMPLE_SECONDS": 0,
    "module_utils.doctor.service.query_redis_updates": dict,
}
# CPU usage is meaningless without a sampling interval.
THRESHOLDS = {**doctor_evidence.LIMITS, **RELAXED_THRESHOLDS, "cpu_ratio": float("inf")}


def diagnose_deployment(deployment, app=None, hidden=()):
    """Return a DoctorReport without an exit code. Fail if it contains a server password or a `hidden` string.

    `app` is doctor_probe's option of that name; it is probed on the first host.
    """
    declared, hosts, evidence = deployment.describe(), {}, {}
    uses_tls = expected.tls.has_tls_between_servers(declared["tls"])
    sentinel_hosts = [sentinel.host for sentinel in deployment.sentinels]
    for instance in deployment.instances:
        host = instance.host
        variables = local_role.resolve_host_variables("doctor", host.name, {host.name: instance.hostvars})
        parts = {"redis": expected.describe_expected_redis_instance(variables, uses_tls)}
        if host in sentinel_hosts:
            parts["sentinel"] = expected.describe_expected_sentinel(variables, uses_tls)
        if app and not hosts:
            parts["app"] = app
        with mock.patch.dict(host.overrides, OVERRIDES):
            evidence[host.name] = host.run("doctor_probe", parts)["evidence"]
        options = expected.build_redis_cli_options(declared, "redis", instance.username is None)
        parts["redis"].update(deployment=deployment.name, mode=declared["mode"], options=options)
        hosts[host.name] = {**host.relocate(parts), "machine": f"{host.address} 22"}
    want = {"inventory": "-i inventory.yml", "deployments": {deployment.name: declared}, "sentinels": {}, "cluster": {}}
    findings = checks.collect_findings({**want, "hosts": hosts, "limits": THRESHOLDS}, evidence)
    output, document = (
        "\n".join(report.format_report(findings, evidence)),
        report.build_json_report(findings, evidence, ""),
    )
    secrets = {*hidden, *(server.password for server in deployment.instances + deployment.sentinels)}
    assert [secret for secret in secrets if secret in output + json.dumps([document, evidence])] == []
    return DoctorReport(None, output, document)


def run_suggested_command(command, server, answer="", check=True):
    """Run a suggested command in a shell and return its CompletedProcess. `answer` is its standard input.

    Calls of systemctl are recorded, and applied to the server's host after the command has ended. The server's user
    is the current user.
    """
    calls = server.host.path("/run/systemctl-calls")
    calls.write_text("")
    command = re.sub(r"\bredis-(cli|check-aof|check-rdb)\b", lambda found: find_program(found[0]), command)
    script = f'systemctl() {{ echo "$@" >> {calls}; }}; runuser() {{ shift 3; "$@"; }}; {command}'
    environment = {**os.environ, "REDISCLI_AUTH": server.password}
    done = subprocess.run(["sh", "-c", script], input=answer, env=environment, capture_output=True, errors="replace")
    assert not check or done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    for call in calls.read_text().splitlines():
        result = server.host.services.systemctl(*call.split())
        assert result.returncode == 0, result.stderr
    return done
