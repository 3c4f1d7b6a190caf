"""Run the doctor's probe module and findings against a local_deployment.Deployment.

Machine and package evidence is replaced with healthy values, so that findings do not depend on the test machine.
"""

import json
import re
import subprocess
import time
from unittest import mock

import doctor_evidence
from ansible_collections.cistern.core.plugins.module_utils.doctor.machine import MachineState
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import checks, report, variables
from ansible_collections.cistern.core.plugins.plugin_utils.model.doctor import Doctor
from doctor_run import RELAXED_THRESHOLDS, DoctorReport
from local_services import find_program


def make_machine_state(directories, _logs):
    state = doctor_evidence.make_machine_state(directories)
    state["clock"]["now"] = time.time()
    return records.load(MachineState, state)


OVERRIDES = {
    "module_utils.doctor.machine.collect_machine_state": make_machine_state,
    "module_utils.doctor.redis.SAMPLE_SECONDS": 0,
    "module_utils.doctor.service.query_redis_updates": dict,
    "module_utils.doctor.service.query_redis_series": dict,
}
# CPU usage and clock differences are meaningless without a sampling interval and a controller.
LIMITS = variables.load_limits({**RELAXED_THRESHOLDS, "cpu_ratio": float("inf"), "clock_skew_seconds": float("inf")})


def diagnose_deployment(deployment, app=None, hidden=()):
    """Return a DoctorReport without an exit code. Fail if it contains a server password or a `hidden` string.

    `app` is doctor_probe's option of that name; it is probed on the first host. So is each host in the group `app`.
    """
    registers = {name: {"__redis_check": deployment.check_result()} for name in deployment.hostvars}
    inventory, first = deployment.build_inventory(registers), deployment.instances[0]
    for instance in deployment.instances:
        options = records.dump(Doctor(inventory[instance.name]).describe_probe())
        with mock.patch.dict(instance.host.overrides, OVERRIDES):
            result = instance.host.run("doctor_probe", options | ({"app": app} if instance is first else {}))
        registers[instance.name]["__doctor_probe_result"] = result
    for host in filter(lambda each: each.name in inventory.groups["app"], deployment.network.hosts):
        socket = str(host.path("/run/cistern-redis-proxy/stats"))
        own = {"module_utils.host.haproxy.format_socket_path": lambda _service, socket=socket: socket}
        with mock.patch.dict(host.overrides, OVERRIDES | own):
            options = records.dump(Doctor(inventory[host.name]).describe_probe())
            registers[host.name]["__doctor_probe_result"] = host.run("doctor_probe", options)
    case = Doctor(inventory[first.name]).build_diagnosis("-i inventory.yml", LIMITS)
    for instance in deployment.instances:
        # The suggested commands run on this machine, so they need the relocated paths.
        spec = case.get_instance(instance.name)
        vars(spec).update({name: instance.host.relocate(getattr(spec, name)) for name in ("data_dir", "log_file")})
        if sentinel := case.hosts[instance.name].sentinel:
            vars(sentinel)["log_file"] = instance.host.relocate(sentinel.log_file)
    findings = checks.collect_findings(case)
    output = "\n".join(report.format_report(findings, case.evidence))
    document = records.dump(report.build_json_report(findings, case.evidence, ""))
    secrets = {*hidden, *(server.password for server in deployment.instances + deployment.sentinels)}
    assert [
        secret for secret in secrets if secret in output + json.dumps([document, records.dump(case.evidence)])
    ] == []
    return DoctorReport(None, output, document)


def run_suggested_command(command, server, answer="", check=True):
    """Run a suggested command in a shell and return its CompletedProcess. Its input is `answer`, or the password.

    Calls of systemctl are recorded, and applied to the server's host after the command has ended. The server's user
    is the current user.
    """
    calls = server.host.path("/run/systemctl-calls")
    calls.write_text("")
    command = re.sub(r"\bredis-(cli|check-aof|check-rdb)\b", lambda found: find_program(found[0]), command)
    command = server.host.relocate(command)
    script = f'systemctl() {{ echo "$@" >> {calls}; }}; runuser() {{ shift 3; "$@"; }}; {command}'
    typed = answer or f"{server.password}\n"
    done = subprocess.run(["bash", "-c", script], input=typed, capture_output=True, errors="replace", timeout=60)
    assert not check or done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    for call in calls.read_text().splitlines():
        result = server.host.services.systemctl(*call.split())
        assert result.returncode == 0, result.stderr
    return done
