"""A run of the doctor on the hosts of a scenario."""

import json

from inventory import host_vars_of

# An overloaded test machine must not cause findings.
RELAXED_THRESHOLDS = dict.fromkeys(("ping_ms", "connect_ms", "slow_command_ms", "latency_event_ms", "fork_ms"), 60000)


class Look:
    """What a run of the doctor told: its exit code, its output, its document."""

    def __init__(self, code, output, document):
        self.code, self.output, self.document = code, output, document

    def of(self, severity):
        return {(each["id"], each["host"]) for each in self.document["findings"] if each["severity"] == severity}

    @property
    def critical(self):
        return self.of("critical")

    def mend(self, name, host):
        """Return the one command that is offered for a finding."""
        [found] = [each["mend"] for each in self.document["findings"] if (each["id"], each["host"]) == (name, host)]
        return found


def look(playbook, inventory, path, options=(), *, hidden=(), **more):
    """Run the doctor, whose document is to be at `path`. No password is in what it tells, nor a word of `hidden`."""
    secrets = {
        value
        for group, role, prefix in (("redis", "redis", "redis_"), ("citus", "citus", "citus_"))
        for host_vars in host_vars_of(inventory, group, role, (prefix,)).values()
        for name, value in host_vars.items()
        if name.endswith("_password")
    }
    variables = {"doctor_json": str(path), "doctor_thresholds": RELAXED_THRESHOLDS, **more}
    path.unlink(missing_ok=True)
    process = playbook.start(variables, options, name="doctor")
    output = process.communicate(timeout=300)[0]
    assert path.exists(), output
    text = path.read_text(encoding="utf-8")
    told = [secret for secret in {*secrets, *hidden} if secret in output or secret in text]
    assert secrets and told == []
    assert "changed=0" in output and "changed=1" not in output
    return Look(process.returncode, output, json.loads(text))
