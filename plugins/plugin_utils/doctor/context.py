"""The input of the doctor's checks, and helpers that format findings and remedies. Pure.

`want` is {inventory, hosts, deployments, sentinels, cluster, limits}. Each entry of `hosts` has `machine` and, if the
host has that component, `redis`, `sentinel`, `app` or `citus`.

`evidence` is {host: result of doctor_probe}. If the probe did not run, the value is {state, why}, where `state` is
"unreachable" or "failed". Hosts outside the play appear in neither.
"""

import functools
import pathlib
import shlex
import typing

from ...module_utils.redis import flavors, modes
from ..common import role_files

DATA = pathlib.Path(__file__).parent / "data/findings.yml"

SEVERITIES = ("critical", "warning", "note")


class Finding(typing.NamedTuple):
    """One problem that the doctor found on a host, with supporting details and a suggested fix.

    `evidence` is {label: a string or a list of lines}. `fix` is a shell command line that can be pasted.
    """

    id: str
    severity: str
    host: str
    deployment: str
    message: str
    evidence: dict
    fix: str


@functools.cache
def load_finding_definitions():
    """Return the problem types that the doctor playbook can report, from findings.yml: {id: definition}.

    A definition has the severity, the component (`part`) and an explanation (`means`). With `warning_on_replica`, the
    severity is lowered to a warning if the host is a Redis replica or, for a Citus finding, a standby.
    """
    return role_files.load_yaml_file(DATA)["__doctor_findings"]


class Diagnosis:
    """The desired and observed state of all hosts, shared by the checks."""

    def __init__(self, want, evidence):
        self.want, self.evidence, self.limits = want, evidence, want["limits"]

    def make_finding(self, name, host, message, evidence=None, fix="", severity=""):
        """Return a Finding, the doctor's record of one problem on a host.

        `severity` overrides the default from findings.yml. Entries of `evidence` with an empty value are omitted.
        """
        deployment = (self.want["hosts"].get(host, {}).get("redis") or {}).get("deployment", "")
        details = {key: value for key, value in (evidence or {}).items() if value not in ("", None, [], {})}
        default_severity = load_finding_definitions()[name]["severity"]
        return Finding(name, severity or default_severity, host, deployment, message, details, fix)

    def iter_hosts_with_component(self, part):
        """Yield (host, desired state, observed state) for each host that reported a component, such as "redis"."""
        for host, state in self.evidence.items():
            want = self.want["hosts"].get(host, {}).get(part)
            if want and part in state:
                yield host, want, state[part]

    def iter_machines(self, *parts):
        """Yield (inventory host, machine state) once per machine, even if several inventory hosts share the machine.

        If `parts` names components, such as "redis", only hosts that run one of them are used.
        """
        seen = set()
        for part in parts or (None,):
            for host, state in self.evidence.items():
                wanted = self.want["hosts"][host]
                if "machine" in state and wanted["machine"] not in seen and (part is None or part in wanted):
                    seen.add(wanted["machine"])
                    yield host, state["machine"]

    def get_observed_state(self, host, part):
        """Return the observed state of a host's component, or None."""
        return self.evidence.get(host, {}).get(part)

    def is_server_responding(self, host, part):
        """Whether a Redis or Sentinel server responded to a local probe. None if the server was not probed."""
        if not self.is_server_inspected(host, part):
            return None
        return bool((self.get_observed_state(host, part) or {}).get("answers"))

    def is_server_inspected(self, host, part):
        """Whether the doctor tried to query a server. False if --limit excludes the host or the host lacks redis-py."""
        return host in self.evidence and part not in self.evidence[host].get("needs_redis_py", [])

    def format_playbook_command(self, name, *more, limit=""):
        """Return an ansible-playbook command for the controller."""
        limit_args = [f"--limit {quote_shell_argument(limit)}"] if limit else []
        return " ".join(["ansible-playbook", self.want["inventory"], f"playbooks/{name}.yml", *more, *limit_args])

    def format_reprovision_command(self, host, *more, part="redis"):
        """Return the ansible-playbook command that reprovisions a host and the other members of its deployment.

        The command includes all members because the checks against data loss must inspect them all.
        """
        if part == "citus":
            return self.format_playbook_command("citus", *more)
        return self.format_playbook_command("redis", *more, limit=",".join(self.list_linked_hosts([host])))

    def list_linked_hosts(self, hosts: list[str]) -> list[str]:
        """Return `hosts` and the other instances and Sentinels of their replicated or clustered deployments, sorted."""
        linked = set(hosts)
        for deployment in self.want["deployments"].values():
            members = {each["host"] for each in deployment["nodes"] + deployment["sentinels"]}
            if members.intersection(hosts) and modes.get_deployment_mode(deployment).linked:
                linked |= members
        return sorted(linked)

    def format_check_mode_command(self, host):
        return self.format_playbook_command("site", "--check --diff", limit=host)


def quote_shell_argument(text):
    """Quote a value as one shell word. A leading hyphen gets the prefix ./, so that the word is not an option."""
    return shlex.quote(f"./{text}" if str(text).startswith("-") else str(text))


def format_port_test_command(end):
    """Return an `nc` command that tests a TCP connection to the endpoint `end`, given as "address:port"."""
    address, port = split_endpoint(end)
    return f"nc -vz {quote_shell_argument(address)} {quote_shell_argument(port)}"


def split_endpoint(endpoint):
    address, _separator, port = endpoint.replace(" ", ":").rpartition(":")
    return address.strip("[]"), port


def get_flavor(server):
    """Return the Flavor of an expected Redis instance or Sentinel."""
    return flavors.get_flavor_by_name(server.get("flavor"))


def format_redis_cli(server, *words):
    """Return a redis-cli command to run on a server's host. `server` is {addresses, port, options}.

    The command reads the password from the environment (docs/troubleshooting.md).
    """
    options = server.get("options", [])
    address_args = [] if "127.0.0.1" in server["addresses"] else [f"-h {quote_shell_argument(server['addresses'][0])}"]
    port_args = [f"-p {server['port']}"] if server["port"] != 6379 else []
    return " ".join([f"{get_flavor(server).name}-cli", *options, *address_args, *port_args, *words])


def format_percent(part, whole):
    return f"{100 * part / whole:.1f} %" if whole else ""


def format_duration(seconds):
    """Format a number of seconds in a readable unit, such as "45.0 s", "5 min" or "3 days"."""
    for unit, size in (("days", 86400), ("h", 3600), ("min", 60)):
        if abs(seconds) >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.1f} s"


def join_names(names):
    return ", ".join(names)
