"""Run the doctor playbook on a scenario's hosts."""

import json

from inventory import read_host_vars

# An overloaded test machine must not cause findings.
RELAXED_THRESHOLDS = dict.fromkeys(("ping_ms", "connect_ms", "slow_command_ms", "latency_event_ms", "fork_ms"), 60000)


class DoctorReport:
    """The result of a doctor run: exit code, terminal output and JSON document."""

    def __init__(self, code, output, document):
        self.code, self.output, self.document = code, output, document

    def of(self, severity):
        return {(each["id"], each["host"]) for each in self.document["findings"] if each["severity"] == severity}

    @property
    def critical(self):
        return self.of("critical")

    def get_fix(self, name, host):
        """Return the suggested command for a finding, which must occur exactly once."""
        [command] = [each["fix"] for each in self.document["findings"] if (each["id"], each["host"]) == (name, host)]
        return command


def run_doctor(playbook, inventory, path, options=(), *, hidden=(), **extra_vars):
    """Run the doctor with the given variables, write its JSON to `path` and return the report.

    Assert that it changes nothing and that its output contains no password and none of the `hidden` strings.
    """
    secrets = {
        value
        for group, role, prefix in (("redis", "redis", "redis_"), ("citus", "citus", "citus_"))
        for host_vars in read_host_vars(inventory, group, role, (prefix,)).values()
        for name, value in host_vars.items()
        if name.endswith("_password") and value
    }
    variables = {"doctor_json": str(path), "doctor_thresholds": RELAXED_THRESHOLDS, **extra_vars}
    path.unlink(missing_ok=True)
    process = playbook.start(variables, options, name="doctor")
    output = process.communicate(timeout=300)[0]
    assert path.exists(), output
    text = path.read_text(encoding="utf-8")
    leaked = [secret for secret in {*secrets, *hidden} if secret in output or secret in text]
    assert secrets and leaked == []
    assert "changed=0" in output and "changed=1" not in output
    return DoctorReport(process.returncode, output, json.loads(text))
