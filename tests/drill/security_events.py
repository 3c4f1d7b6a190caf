"""Drill events that enable and disable TLS, ACL users and the firewall while an application is running."""

import json
import subprocess
import tempfile
from pathlib import Path

import instances
from application import READ_ENV_COMMAND
from cluster import Cluster
from cluster_load import ClusterLoad
from event import NO_GAP, Events
from tls_fallback_load import TlsFallbackClusterLoad

EVENTS = Events()
USER = {"name": "load", "rules": "~* &* +@all", "password": "throw-away of the load"}
UNSECURED = {"redis_tls": "off", "redis_tls_clients": "password", "cistern_firewall": False}
UNSECURED.update(redis_default_user=True, redis_users=[])
# Maximum playbook runs per change. The longest change, from plaintext to required TLS, takes three.
MAX_RUNS = 5
# The bus does not label a node's two ports: the receiver interprets them by its own tls-cluster (Redis,
# getClientPortFromClusterMsg). While the nodes disagree, and until the next ping, the slot map can name the wrong port.
PORT_SWAP_SECONDS = 10
CA = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -days 99 -subj /CN=another"
CA += " -addext keyUsage=critical,keyCertSign,cRLSign"


class SecuredCluster(Cluster):
    """A Cluster that starts unsecured. `overrides` are extra variables for every run; `runs` counts the runs."""

    # Makes the spare machine an application host, from which the .env file is read.
    app_options = ("--inventory", str(Path(__file__).with_name("app.yml")))

    def __init__(self, inventory, playbook):
        super().__init__(inventory, playbook)
        self.options = [*self.options, *self.app_options]
        self.directory = tempfile.TemporaryDirectory(prefix="cistern-security-")
        self.host = next(iter(instances.read_instances([str(inventory), *self.app_options[1:]], "app").values())).host
        # The clients run on this machine, which is not in the inventory.
        allowed = f"{next(iter(self.nodes.values())).address.rpartition('.')[0]}.1"
        self.overrides, self.runs = {"firewall_allow": [allowed], "app_env_redis_user": ""}, 0
        self.override(UNSECURED)

    def override(self, values):
        """Override variables for later runs."""
        self.overrides = {**self.overrides, **values}
        for node in self.nodes.values():
            node.vars.update(values)

    def run(self, more=None, name=None):
        self.runs += name != "app_env"
        return super().run({**self.overrides, **(more or {})}, name)

    def check(self):
        return self.playbook.check(self.overrides, options=self.options)

    def provision(self):
        super().provision()
        super().run(self.overrides, "app_env")

    def apply_change(self, more=None, **values):
        """Override variables, and rerun the playbook until the change is complete.

        After each run, wait for replication and regenerate the application's .env file.
        """
        self.override(values)
        for _run in range(MAX_RUNS):
            output = " ".join(self.run(more).output.split())
            self.wait("all replication links", self.are_linked)
            self.run(name="app_env")
            self.load.ways = self.ways()
            if "[TLS_ROLLOUT_" not in output:
                self.wait_until_healthy()
                return
        raise AssertionError(f"the change is incomplete after {MAX_RUNS} runs: {output}")

    def are_linked(self):
        reported = [node.direct().info("replication") for node in self.nodes.values()]
        return all(each.get("master_link_status", "up") == "up" for each in reported)

    def ways(self):
        """Return loads for TLS and plaintext, with the transport in .env first.

        Until .env names a CA, the TLS load uses the deployment's CA if that exists.
        """
        values = json.loads(self.host.check_output(READ_ENV_COMMAND))
        deployment_ca = Path(next(iter(self.nodes.values())).vars["redis_ca_dir"], "ca.crt")
        authorities = ""
        if "REDIS_TLS_CA" in values:
            authorities = self.host.check_output(f"cat {values['REDIS_TLS_CA']}")
        elif deployment_ca.is_file():
            authorities = deployment_ca.read_text(encoding="ascii")
        if not authorities:
            return [self.create_load(values, None)]
        file = Path(self.directory.name, f"{self.runs}.crt")
        file.write_text(authorities, encoding="ascii")
        return [self.create_load(values, each) for each in ((file, None) if "REDIS_TLS_CA" in values else (None, file))]

    def new_load(self):
        self.load = TlsFallbackClusterLoad((), None, self.owners(), rate=30)
        self.load.ways = self.ways()
        return self.load

    def create_load(self, values, ca):
        port = "redis_tls_port" if ca else "redis_port"
        endpoints = [(node.address, int(node.vars[port])) for node in self.nodes.values()]
        return ClusterLoad(endpoints, values["REDIS_PASSWORD"], ca=ca, user=values.get("REDIS_USERNAME"))


def transition(name, title, error_seconds=0):
    """Register a security change as an event whose note is the number of playbook runs that it took."""

    def register(function):
        def counted(deployment):
            before = deployment.runs
            function(deployment)
            return str(deployment.runs - before)

        return EVENTS.event(name, title, lost=0, gap=NO_GAP, error_seconds=error_seconds)(counted)

    return register


@transition("tls-on", "`redis_tls`: `off` to `required`", PORT_SWAP_SECONDS)
def tls_on(deployment):
    deployment.apply_change(redis_tls="required")


@transition("users-on", "`redis_users`: user added, application switched to it")
def users_on(deployment):
    deployment.apply_change(redis_users=[USER])
    deployment.apply_change(app_env_redis_user=USER["name"])


@transition("users-changed", "`redis_users`: rules changed, second user added")
def users_changed(deployment):
    deployment.apply_change(
        redis_users=[{**USER, "rules": "~* &* +@all -@dangerous +info +role"}, {**USER, "name": "other"}]
    )


@transition("default-off", "`redis_default_user`: on to off")
def default_off(deployment):
    deployment.apply_change(redis_default_user=False)


@transition("new-certificates", "`redis_rotate_certificates`: new keys and certificates")
def rotate_certificates(deployment):
    deployment.apply_change({"redis_rotate_certificates": deployment.name})


@transition("another-ca", "CA replaced, with both CAs trusted during the change")
def replace_ca(deployment):
    old = Path(next(iter(deployment.nodes.values())).vars["redis_ca_dir"])
    new = Path(deployment.directory.name, "new")
    new.mkdir()
    subprocess.run([*CA.split(), "-keyout", new / "ca.key", "-out", new / "ca.crt"], check=True, capture_output=True)
    for issuer, trusted in ((old, new), (new, old), (new, None)):
        directory = Path(tempfile.mkdtemp(dir=deployment.directory.name))
        for name in ("ca.crt", "ca.key"):
            (directory / name).write_bytes((issuer / name).read_bytes())
        if trusted:
            (directory / "trusted").mkdir()
            (directory / "trusted/other.crt").write_bytes((trusted / "ca.crt").read_bytes())
        deployment.apply_change(redis_ca_dir=str(directory))


@transition("firewall-on", "`cistern_firewall`: off to on")
def firewall_on(deployment):
    deployment.apply_change(cistern_firewall=True)


@transition("firewall-off", "`cistern_firewall`: on to off")
def firewall_off(deployment):
    deployment.apply_change(cistern_firewall=False)


@transition("default-on", "`redis_default_user`: off to on, application switched back to it")
def default_on(deployment):
    deployment.apply_change(redis_default_user=True)
    deployment.apply_change(app_env_redis_user="")


@transition("tls-off", "`redis_tls`: `required` to `off`", PORT_SWAP_SECONDS)
def tls_off(deployment):
    deployment.apply_change(redis_tls="off")
