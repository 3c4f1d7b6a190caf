"""The desired state of one member of the etcd cluster that Patroni uses."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property

from ...module_utils.citus.inspection.spec import EtcdDrift, NodeDrift
from ...module_utils.etcd.spec import DATA_DIR, FIRST_START_FILE, TLS_DIR, UNIT_FILE, USER, EtcdSpec
from ...module_utils.host.certificate import OTHER_CA, ROTATION_REQUESTED, Certificate
from ...module_utils.host.endpoint import normalize_ip
from ..citus import spec
from ..citus.result import CitusCheck, EtcdPlan
from ..citus.spec import EtcdMember, Node
from ..common.hostvars import HostVariables
from ..common.results import Register
from . import citus_certificates
from .base import Model, build_file_spec, build_needrestart_exclusion
from .citus_certificates import Issuance
from .signing import SigningRequest, read_signed_certificate

# pg_ident.conf does not map this name, so a member's certificate cannot log in to PostgreSQL.
COMMON_NAME = "cistern-etcd"


@dataclass(frozen=True)
class TaskConditions:
    """Which tasks of the etcd role run on this host."""

    needs_package: bool
    needs_authority: bool
    needs_signature: bool
    needs_preparation: bool
    needs_bootstrap: bool
    may_restart: bool
    has_old_ca: bool
    removes_members: bool
    has_new_members: bool
    needs_join: bool


class EtcdModel(Model):
    @cached_property
    def check(self) -> CitusCheck:
        return self.results.require(Register.CITUS_CHECK, CitusCheck)

    @property
    def own(self) -> EtcdMember:
        return next(member for member in self.check.etcd_members if member.name == self.host)

    @cached_property
    def first_node(self) -> Node:
        """The first Citus node, from which etcd takes its CA settings."""
        return spec.read_node(self.inventory[self.check.nodes[0].host])

    @property
    def plan(self) -> EtcdPlan:
        return self.results.require(Register.CITUS_VALIDATED, EtcdPlan, "etcd")

    @property
    def report(self) -> EtcdDrift:
        return self.results.require(Register.CITUS_OBSERVED, EtcdDrift, "etcd")

    @cached_property
    def tls(self) -> Certificate:
        return citus_certificates.describe_certificate(
            self.first_node, TLS_DIR, "member", [self.own.address], is_for_openssl=False
        )

    def describe_member(self) -> EtcdSpec:
        """Return the member's settings that follow from the inventory alone, without inspecting the host."""
        own, tls = self.own, self.tls
        # etcd can listen only on an IP address.
        bind = own.address if normalize_ip(own.address) else "0.0.0.0"
        metrics_port = own.metrics_port if self.inventory.is_monitored else 0
        values = {
            "metrics_port": metrics_port,
            "member": own.peer,
            "listen": f"[{bind}]" if ":" in bind else bind,
            "tls": Certificate(tls.certificate, tls.key, tls.ca),
            "client_ca": tls.peer_ca,
            "common_name": COMMON_NAME,
            "data_dir": DATA_DIR,
            "first_start_file": FIRST_START_FILE,
        }
        return EtcdSpec(
            name=self.host,
            members=[member.peer for member in self.check.etcd_members],
            bind=bind,
            ports=[own.client_port, own.peer_port, *filter(None, [metrics_port])],
            files=[
                *(build_file_spec(path, content=content) for path, content in tls.bundles.items()),
                build_file_spec(UNIT_FILE, template="etc/systemd/system/cistern-etcd.service.j2", vars=values),
                build_needrestart_exclusion("etcd", "cistern-etcd.service"),
            ],
            tls=tls,
            confirm=[str(name).strip() for name in self.confirmations],
        )

    def build_member_spec(self) -> EtcdSpec:
        """Return the member with the plan for the whole cluster, and with its new certificate."""
        plan = self.plan
        # Unless this member needs a certificate, the register belongs to another service on the host.
        signed = read_signed_certificate(self.results) if self.report.renewal else ""
        return dataclasses.replace(
            self.describe_member(),
            tls=dataclasses.replace(self.tls, certificate_content=signed),
            new_cluster_id=plan.new_cluster_id,
            empty=plan.empty,
            excluded=plan.excluded,
            changes_ca=plan.changes_ca,
        )

    def compute_task_conditions(self) -> TaskConditions:
        report, plan, applies = self.report, self.plan, not self["ansible_check_mode"]
        return TaskConditions(
            needs_package=not report.version,
            needs_authority=applies and not self.tls.authority,
            needs_signature=applies and report.renewal is not None,
            needs_preparation=report.differs,
            needs_bootstrap=bool(plan.new_cluster_id),
            may_restart=report.differs and report.has_data,
            has_old_ca=report.has_data and report.renewal == OTHER_CA,
            removes_members=plan.remover == self.host,
            has_new_members=bool(plan.empty),
            needs_join=self.host in plan.empty,
        )

    def describe_issuance(self) -> Issuance:
        request = SigningRequest(self.tls.key, self.tls.names, USER, COMMON_NAME, self.first_node.certificate_days)
        return Issuance(citus_certificates.name_authority(self.first_node), request)

    def must_node_trust_new_ca(self) -> bool:
        """Whether this host is a running Citus node that does not yet trust the CA of etcd's new certificate."""
        node = self.results.get(Register.CITUS_OBSERVED, NodeDrift, part="node")
        if not node or self["ansible_check_mode"]:
            return False
        return node.tls.renewal == OTHER_CA and not node.tls.is_bundle_current

    def list_rotated_node_keys(self) -> list[list[str]]:
        """Return [host, path] for the key of this host's Citus node, if the operator has requested a new one."""
        node = self.results.get(Register.CITUS_OBSERVED, NodeDrift, part="node")
        return [[self.host, spec.KEY_FILE]] if node and node.tls.renewal == ROTATION_REQUESTED else []


SPECS: dict[str, Callable[[HostVariables], object]] = {
    "member": lambda variables: EtcdModel(variables).build_member_spec(),
    "state": lambda variables: EtcdModel(variables).compute_task_conditions(),
    "certificate": lambda variables: EtcdModel(variables).describe_issuance(),
    "rotated_node_keys": lambda variables: EtcdModel(variables).list_rotated_node_keys(),
    "node_needs_trust": lambda variables: EtcdModel(variables).must_node_trust_new_ca(),
}
