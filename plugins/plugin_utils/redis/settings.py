"""The directives and service users that the role computes from a server's Spec and its deployment's TLS level."""

from __future__ import annotations

import dataclasses
import hashlib
import re
from collections.abc import Sequence

from ...module_utils.host.certificate import Certificate
from ...module_utils.host.claims.spec import Claims, Prerequisite
from ...module_utils.redis import acl
from ...module_utils.redis.sentinel.spec import MonitoredDeployment
from ...module_utils.units.spec import UnitsSpec
from . import certificates, users
from .conf_syntax import Directives
from .deployments import Deployment
from .spec import BUS_PORT_OFFSET, REQUIRED, Instance, Sentinel

TLS_PROTOCOLS = "TLSv1.2 TLSv1.3"
# The units of packages.redis.io wait for a notification, but leave this directive to the configuration file. Debian's
# units pass the same value, which the server then writes to its file.
SUPERVISED = "systemd"
SENTINEL_EXPORTER_RULES = (
    "+ping +info +client|setname +sentinel|masters +sentinel|sentinels +sentinel|slaves +sentinel|ckquorum"
)


def is_ip_address(address: str) -> bool:
    return bool(re.match(r"[0-9.]+$|.*:", address))


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


# -- Instances


def get_local_port(instance: Instance, deployment: Deployment) -> int:
    """Return the port that Ansible modules and services on the instance's host connect to in this run."""
    return instance.tls_port if deployment.has_tls_between_servers else instance.port


def build_directives(instance: Instance, deployment: Deployment, certificate: Certificate | None) -> Directives:
    """Return all directives for redis.conf: the defaults and inventory settings, plus those that the role computes."""
    bus = {"cluster-port": instance.port + BUS_PORT_OFFSET} if instance.mode.has_slots else {}
    tls_defaults = {"tls-protocols": TLS_PROTOCOLS, **bus} if deployment.has_tls else {}
    return {**tls_defaults, **instance.directives, **build_managed_directives(instance, deployment, certificate)}


def build_managed_directives(instance: Instance, deployment: Deployment, certificate: Certificate | None) -> Directives:
    """Return the directives that the inventory cannot set directly."""
    flavor = instance.flavor
    found: dict[str, object] = {
        "bind": instance.bind,
        "port": 0 if deployment.tls == REQUIRED else instance.port,
        "requirepass": instance.password,
        "masterauth": users.get_peer_password(instance, users.REPLICA),
        "dir": instance.data_dir,
        "logfile": instance.log_file,
        "pidfile": f"/run/{flavor.format_instance_name(instance.instance_name)}/{flavor.server}.pid",
        "supervised": SUPERVISED,
        **(_build_tls_directives(instance, deployment, certificate) if certificate else {}),
    }
    if not instance.default_user:
        found["masteruser"] = users.REPLICA
    address = deployment.get_node(instance.name).address
    if instance.mode.replicated:
        port = instance.announce_port or get_local_port(instance, deployment)
        found |= {"replica-announce-ip": address, "replica-announce-port": port}
    if instance.mode.has_slots:
        found["cluster-enabled"] = True
        # Without these, a node learns its own address from its peers.
        found |= {"cluster-announce-ip": address} if is_ip_address(address) else {}
        found |= {"cluster-announce-port": instance.announce_port} if instance.announce_port else {}
    return found


def _build_tls_directives(instance: Instance, deployment: Deployment, certificate: Certificate) -> Directives:
    optional = {
        "tls-auth-clients-user": instance.tls_clients == "certificate" and "CN",
        "tls-replication": deployment.has_tls_between_servers and instance.mode.linked,
        "tls-cluster": deployment.has_tls_between_servers and instance.mode.has_slots,
    }
    return {
        "tls-port": instance.tls_port,
        **certificates.build_tls_file_directives(certificate),
        "tls-auth-clients": deployment.clients,
        **{name: value for name, value in optional.items() if value},
    }


def compute_restart_seconds(instance: Instance) -> int:
    """Return the seconds that systemd waits before it restarts a crashed Redis instance.

    With Sentinel or Redis Cluster, the delay is twice the failure detection timeout. This gives a replica time to take
    over before the crashed primary returns.
    """
    if instance.mode.has_sentinels:
        milliseconds = int(str(instance.monitor_settings["down-after-milliseconds"] or 0))
    else:
        milliseconds = instance.get_integer("cluster-node-timeout") if instance.mode.has_slots else 500
    return (milliseconds + 499) // 500


def build_kernel_settings(tcp_backlog: int) -> dict[str, int | str]:
    return {
        "vm.overcommit_memory": 1,
        # The kernel limits every listen queue to this value. Its default is 4096.
        "net.core.somaxconn": max(4096, tcp_backlog),
        "transparent_hugepage": "madvise",
    }


# -- Local services


def describe_service_user(name: str, rules: str) -> acl.User:
    """Return the ACL user of a service on the host, such as the exporter. Its password is generated on the host."""
    return acl.User(name, rules, f"/etc/cistern/{name}.password")


def require_service_users(units: UnitsSpec, host: str) -> UnitsSpec:
    """Return `units` with a prerequisite for each of its system users: the password of the ACL user of that name."""
    needed = [Prerequisite(describe_service_user(name, "").path, "cistern.core.redis") for name in units.users]
    return dataclasses.replace(units, claims=Claims(host, prerequisites=needed))


def derive_backup_cluster_password(instance: Instance) -> str:
    """Return the password with which backup jobs log in to other cluster nodes, derived from the repository's."""
    return _hash(f"cistern-backup {instance.deployment} {instance.backup.password if instance.backup else ''}")


def list_service_users(instance: Instance, is_monitored: bool, reports_keys: bool, warming: str) -> list[acl.User]:
    """Return the ACL users of the services on an instance's host. `warming` has the rules for cache warming, or ""."""
    is_cluster, rules = instance.mode.has_slots, {}
    if is_monitored:
        # The commands of redis_exporter except CONFIG, which would reveal passwords.
        rules["cistern-exporter"] = (
            "+ping +info +client|setname +slowlog|len +slowlog|get +latency|latest +latency|histogram"
        ) + (" +cluster|info" if is_cluster else "")
    if reports_keys:
        rules["cistern-report"] = "+ping +info +select +scan +pttl +type +memory|usage ~*" + (
            " +cluster|nodes +readonly +asking" if is_cluster else ""
        )
    if instance.backup:
        # SYNC for the copy, and read commands to compare samples with it.
        rules["cistern-backup"] = (
            "+ping +info +select +sync +replconf +randomkey +pttl +memory|usage +type +get +lrange +smembers "
            "+zrange +hgetall +xrange ~*"
        ) + (f" +cluster|nodes +readonly #{_hash(derive_backup_cluster_password(instance))}" if is_cluster else "")
        if instance.external_primary:
            # A follower rejects SYNC while its external primary is down.
            rules["cistern-backup"] += " +bgsave"
    if warming:
        rules["cistern-warm"] = warming
    return [describe_service_user(name, text) for name, text in rules.items()]


# -- Sentinels. A Sentinel uses TLS for all of its deployments or for none, and they share one CA.


def select_client_authentication(monitored: Sequence[Deployment]) -> str:
    """Return a Sentinel's tls-auth-clients: the value that all its TLS deployments share, or else "optional"."""
    values = {deployment.clients for deployment in monitored if deployment.has_tls}
    return values.pop() if len(values) == 1 else "optional"


def build_sentinel_directives(
    sentinel: Sentinel, monitored: Sequence[Deployment], certificate: Certificate | None
) -> Directives:
    uses_tls = monitored[0].has_tls_between_servers
    found = {
        "bind": sentinel.bind,
        "port": 0 if uses_tls else sentinel.port,
        # Protected mode rejects all remote connections while `default` has no password.
        "protected-mode": not sentinel.anonymous_discovery,
        "dir": sentinel.flavor.data_directory,
        "logfile": sentinel.log_file,
        "pidfile": f"/run/sentinel/{sentinel.flavor.sentinel}.pid",
        "supervised": SUPERVISED,
    }
    if not uses_tls or not certificate:
        return found
    ciphers, *others = (deployment.tls_settings for deployment in monitored if deployment.has_tls)
    return {
        **found,
        "tls-port": sentinel.tls_port,
        "tls-replication": True,
        "tls-auth-clients": select_client_authentication(monitored),
        **certificates.build_tls_file_directives(certificate),
        "tls-protocols": TLS_PROTOCOLS,
        **(ciphers if all(other == ciphers for other in others) else {}),
    }


def build_sentinel_options(sentinel: Sentinel, monitored: Sequence[Deployment]) -> Directives:
    """Return the global `sentinel` directives of sentinel.conf, such as announce-ip and resolve-hostnames."""
    announced = next(each for each in monitored[0].sentinels if each.host == sentinel.name)
    peers = [each.address for one in monitored for each in [*one.nodes, *one.sentinels]]
    uses_names = "no" if all(map(is_ip_address, [sentinel.address, *peers])) else "yes"
    return {
        "announce-ip": announced.address,
        "announce-port": announced.port,
        "resolve-hostnames": uses_names,
        "announce-hostnames": uses_names,
    }


def describe_monitor(deployment: Deployment, first: Instance) -> MonitoredDeployment:
    """Return a deployment's monitor. A Sentinel-only host lacks the variables, so they are those of `first`."""
    options = {**first.monitor_settings, **({} if first.default_user else {"auth-user": users.SENTINEL})}
    return MonitoredDeployment(
        name=deployment.monitor,
        deployment=deployment.name,
        mode=deployment.mode,
        quorum=deployment.quorum,
        auth_pass=users.get_peer_password(first, users.SENTINEL),
        password=first.password,
        initial=deployment.initial or "",
        has_external_primary=first.external_primary is not None,
        nodes=deployment.nodes,
        sentinels=deployment.sentinels,
        settings={name: str(value) for name, value in options.items() if value is not None},
    )
