"""The desired state of one member of the etcd cluster that Patroni uses."""

from functools import cached_property

from ...module_utils.etcd import options
from ...module_utils.host.certificate import OTHER_CA
from ...module_utils.host.endpoint import normalize_ip
from ..common import certificates
from .base import Model, build_file_spec
from .citus_cluster import CHECK, OBSERVED
from .citus_server import RENEWAL_DAYS

TLS_DIR = "/etc/ssl/cistern-etcd"
# pg_ident.conf does not map this name, so a member's certificate cannot log in to PostgreSQL.
COMMON_NAME = "cistern-etcd"
NEEDRESTART = (
    "# Written by Cistern (citus_ha). Cistern restarts the etcd members one at a time.\n"
    "$nrconf{override_rc}{qr(^cistern-etcd\\.service$)} = 0;\n"
)


class EtcdModel(Model):
    def __init__(self, variables):
        super().__init__(variables)
        self.check = self.get_registered_result(CHECK)
        self.members = self.check.get("etcd_members", [])
        self.own: dict = next((each for each in self.members if each["name"] == self.host), {})

    @cached_property
    def first_node(self):
        """The variables of the first Citus node. etcd takes its CA settings from them."""
        return self.inventory[self.check["nodes"][0]["host"]]

    @property
    def plan(self):
        """The planned changes to the etcd cluster, as returned by citus.etcd.plan_cluster()."""
        return self.require_registered_result("__citus_validated")["etcd"]

    @property
    def report(self):
        return self.require_registered_result(OBSERVED)["etcd"]

    @cached_property
    def tls(self):
        directory = self.first_node["citus_ca_dir"]
        authority = certificates.read_signing_ca(directory, self.first_node["citus_ca_certificate"])
        return {
            "ca": f"{TLS_DIR}/ca.crt",
            "certificate": f"{TLS_DIR}/member.crt",
            "key": f"{TLS_DIR}/member.key",
            "ca_content": authority + certificates.read_trusted_cas(directory),
            "authority": authority,
            "names": [self.own["address"]],
            "rotate": bool(self.first_node.get_optional_boolean("citus_rotate_certificates")),
            "days_left": RENEWAL_DAYS,
        }

    def describe_member(self):
        """Return this etcd member's desired settings that follow from the inventory alone, without inspecting the host.

        module_utils.etcd.options.MEMBER defines the keys.
        """
        # etcd can listen only on an IP address.
        bind = self.own["address"] if normalize_ip(self.own["address"]) else "0.0.0.0"
        values = {
            "member": self.own,
            "listen": f"[{bind}]" if ":" in bind else bind,
            "tls": {key: self.tls[key] for key in ("ca", "certificate", "key")},
            "common_name": COMMON_NAME,
            "data_dir": options.DATA_DIR,
            "first_start_file": options.FIRST_START_FILE,
        }
        return {
            "name": self.host,
            "members": self.members,
            "bind": bind,
            "ports": [self.own["client_port"], self.own["peer_port"]],
            "files": [
                build_file_spec(self.tls["ca"], content=self.tls["ca_content"]),
                build_file_spec(options.UNIT_FILE, template="etc/systemd/system/cistern-etcd.service.j2", vars=values),
                build_file_spec("/etc/needrestart/conf.d/cistern-etcd.conf", content=NEEDRESTART),
            ],
            "tls": self.tls,
            "confirm": [str(name).strip() for name in self.confirmations],
        }

    def build_etcd_member_args(self):
        """Return the `member` option of the etcd_member module."""
        # Unless this member needs a certificate, the register belongs to another service on the host.
        signed = self.get_registered_result("__certificates_signed") if self.report["why"] else {}
        tls = {**self.tls, "certificate_content": signed.get("certificate", ""), "changes_ca": self.plan["changes_ca"]}
        shared = {key: self.plan[key] for key in ("new_cluster_id", "empty", "excluded")}
        return {**self.describe_member(), **shared, "tls": tls}

    def extend_inspection_options(self, request):
        """Add this host's etcd member, if it has one, to the observe action's options `request`, and return them."""
        if not self.own:
            return request
        needs_changes = {**request.get("needs_changes", {}), "etcd": {}}
        return {**request, "etcd": self.describe_member(), "needs_changes": needs_changes}

    def compute_task_conditions(self):
        """Return the flags that decide which tasks of the etcd role run on this host."""
        report, plan, applies = self.report, self.plan, not self["ansible_check_mode"]
        return {
            "needs_package": not report["version"],
            "needs_authority": applies and not self.tls["authority"],
            "needs_signature": applies and bool(report["why"]),
            "needs_preparation": report["differs"],
            "needs_bootstrap": bool(plan["new_cluster_id"]),
            "may_restart": report["differs"] and report["has_data"],
            "has_old_ca": report["has_data"] and report["why"] == OTHER_CA,
            "removes_members": plan["remover"] == self.host,
            "has_new_members": bool(plan["empty"]),
            "needs_join": self.host in plan["empty"],
        }

    def describe_certificate(self):
        """Return the variables with which the certificates role issues etcd's certificate. They include the CA key."""
        return {
            "authority": {**certificates.read_ca_settings(self.first_node, "citus"), "name": "CA of the Citus nodes"},
            "server": {
                "key": self.tls["key"],
                "names": self.tls["names"],
                "owner": options.USER,
                "common_name": COMMON_NAME,
                "days": self.first_node["citus_certificate_days"],
            },
        }

    def must_node_trust_new_ca(self):
        """Whether this host is a running Citus node that does not yet trust the CA of etcd's new certificate."""
        tls = self.get_registered_result(OBSERVED).get("node", {}).get("tls", {})
        return not self["ansible_check_mode"] and tls.get("why") == OTHER_CA and not tls["trusts"]


SPECS = {
    "member": lambda variables: EtcdModel(variables).build_etcd_member_args(),
    "state": lambda variables: EtcdModel(variables).compute_task_conditions(),
    "certificate": lambda variables: EtcdModel(variables).describe_certificate(),
    "node_needs_trust": lambda variables: EtcdModel(variables).must_node_trust_new_ca(),
}
