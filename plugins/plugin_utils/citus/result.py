"""The result of the action citus_check, which later tasks read from its register. It contains no secret."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ...module_utils.citus.upgrade.spec import Stage
from ...module_utils.host.claims.spec import Claims
from .spec import EtcdMember, Member


@dataclass(frozen=True)
class EtcdPlan:
    """The changes to the etcd cluster as a whole."""

    is_due: bool = False
    # The members that this run inspected, and the others.
    hosts: list[str] = field(default_factory=list)
    excluded: list[str] = field(default_factory=list)
    # "" unless the cluster must be created.
    new_cluster_id: str = ""
    # The members that must join an existing cluster.
    empty: list[str] = field(default_factory=list)
    changes_ca: bool = False
    # The member that removes others from the cluster, or "".
    remover: str = ""


@dataclass(frozen=True)
class CitusCheck:
    """The validated cluster. With it, a task on one node need not read the variables of all other nodes."""

    database: str
    # The owner of the database, and the application's two login roles.
    role: str
    roles: list[str]
    ha: bool
    # The coordinators come first. The nodes that cistern_target selects for removal are absent.
    nodes: list[Member]
    # According to the inventory. With citus_ha, a standby may have replaced it.
    coordinator: Member
    # {host: port} for the nodes that run PgBouncer.
    pgbouncer_ports: dict[str, int] = field(default_factory=dict)
    # The owner, and the roles in the .env files.
    application_logins: list[str] = field(default_factory=list)
    # Whether an application host polls Patroni on the coordinators.
    has_proxies: bool = False
    # The common names of externally issued certificates, which every node must accept.
    names: list[str] = field(default_factory=list)
    # {host: the names that its certificate must contain}, for the nodes that share a machine and thus a certificate.
    shared_names: dict[str, list[str]] = field(default_factory=dict)
    etcd_members: list[EtcdMember] = field(default_factory=list)
    claims: Mapping[str, Claims] = field(default_factory=dict)
    # The host that runs the final health check, or "" to skip it.
    verifier: str = ""
    # The remaining fields require the hosts' observations.
    # The Citus series that the nodes have, or "" in a new cluster.
    citus_series: str = ""
    # The hosts whose loss of data the operator has confirmed. They must be restored from a backup.
    lost: list[str] = field(default_factory=list)
    # The host that requests a switchover, and the hosts that the switchover leaves out because they do not serve.
    switchover_host: str = ""
    failing: list[str] = field(default_factory=list)
    # Whether the run ends with a backup and a restore point, because none would cover the cluster.
    needs_backup: bool = False
    # The stage at which citus_upgrade begins or continues a major upgrade, or "" if there is none.
    major_upgrade: Stage = ""
    without_patroni: list[str] = field(default_factory=list)
    etcd: EtcdPlan = field(default_factory=EtcdPlan)
