"""Validate the TLS variables, ciphers, certificates and certificate authorities (CAs)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from ...module_utils.host import versions
from ...module_utils.host.findings import Finding, Severity
from ...module_utils.host.safety import Risk
from ...module_utils.redis import flavors, modes
from ...module_utils.redis.inspection.spec import RedisObservation
from ...module_utils.redis.instance.results import InstanceReport
from ...module_utils.redis.tls import can_stall_replication
from ..common import certificates, client_cas, external_certificates
from ..common.certificates import Authority
from ..common.validation import validate_certificate_names
from . import tls
from .certificates import get_ca_path
from .deployments import Deployments
from .instance_checks import HIGHEST_PORT, get_redis_version
from .reporting import affect
from .spec import OFF, REQUIRED, DeploymentSpec, Host, Instance, Sentinel, Spec
from .tls import Observed

# The first series with cluster-port, which keeps the cluster bus port fixed when TLS is enabled.
CLUSTER_TLS_MIN_VERSION = (7, 0)
# The first series with tls-auth-clients-user, which authenticates a user by certificate.
CERTIFICATE_LOGIN_MIN_VERSION = (8, 6)
# The Valkey release that a new host of this system gets. It applies while APT cannot name a candidate.
VALKEY_BY_RELEASE = {"trixie": "8.1.1"}
# The protocols that Cistern's clients on the hosts support.
PROTOCOLS = ("TLSv1.2", "TLSv1.3")
# The TLS 1.3 cipher suites that clients offer by default, then all of them.
DEFAULT_SUITES = ("TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256")
SUITES = (*DEFAULT_SUITES, "TLS_AES_128_CCM_SHA256", "TLS_AES_128_CCM_8_SHA256")


# -- One instance


def validate_tls(instance: Instance, version: str | None = None) -> Iterator[Finding]:
    """Yield the errors in an instance's TLS variables. `version` is None if it is unknown."""
    if instance.tls == OFF:
        return
    for layer, values in instance.layers.items():
        for name in filter(values.__contains__, tls.MANAGED_DIRECTIVES):
            problem, where = f"is managed by Cistern when redis_tls is {instance.tls}", instance.locate(name, layer)
            yield Finding("REDIS_DIRECTIVE_MANAGED", problem, "Remove it, or set redis_tls: off", where)
    yield from validate_ciphers(instance)
    yield from _validate_ports(instance)
    series = versions.parse_series(version) if version else CERTIFICATE_LOGIN_MIN_VERSION
    if instance.has_certificate_authentication and series < CERTIFICATE_LOGIN_MIN_VERSION:
        yield Finding(
            "TLS_CERT_LOGIN_UNSUPPORTED",
            f"certificate authentication requires Redis 8.6 or later, but the server is {version}",
            "Set `redis_tls_clients: mtls`",
            instance.locate("redis_tls_clients"),
        )
    if instance.mode.has_slots and series < CLUSTER_TLS_MIN_VERSION:
        yield Finding(
            "TLS_CLUSTER_UNSUPPORTED",
            "TLS in a cluster requires Redis 7.0 or later (for the directive cluster-port), but the server is "
            f"{version}",
            "Upgrade Redis first (docs/redis/upgrade.md), or set `redis_tls: off`",
            subject=instance.locate("redis_tls"),
        )


def _validate_ports(instance: Instance) -> Iterator[Finding]:
    if instance.tls_port == instance.port:
        problem = f"is {instance.tls_port}, which is also the plain port"
        yield Finding("TLS_PORT_CONFLICT", problem, "Use a different port", instance.locate("redis_tls_port"))
    servers: dict[str, Instance | Sentinel] = {"redis": instance}
    if instance.tls == REQUIRED and instance.mode.has_sentinels:
        servers["redis_sentinel"] = Sentinel(instance.variables)
    for prefix, each in servers.items():
        # Variable validation reports the ports that the inventory sets.
        if each.tls_port > HIGHEST_PORT and not each.is_declared(f"{prefix}_tls_port"):
            yield Finding(
                "TLS_DEFAULT_PORT_INVALID",
                f"defaults to {each.tls_port}, which is {prefix}_port plus {each.tls_port - each.port}, but the "
                f"highest port is {HIGHEST_PORT}",
                "Set it to a free port",
                f"{prefix}_tls_port",
            )
    if instance.tls == REQUIRED and instance.announce_port:
        yield Finding(
            "TLS_ANNOUNCE_PORT_CONFLICT",
            "applies to the plaintext port, which is closed when redis_tls is `required`",
            "Remove it, and set redis_tls_port to the port that other hosts use",
            instance.locate("redis_announce_port"),
        )


def validate_ciphers(instance: Instance) -> Iterator[Finding]:
    """Yield an error if clients could not connect with an instance's TLS protocols and ciphers.

    The server accepts any syntactically valid setting, even one that locks out all clients, including the next run.
    """
    # The directive check reports values that are not strings.
    values = map(instance.directives.get, tls.CIPHER_DIRECTIVES)
    protocols, ciphers, suites = (value if isinstance(value, str) else "" for value in values)
    # Protocol names are case-insensitive.
    enabled = [name for name in PROTOCOLS if name.lower() in (protocols or " ".join(PROTOCOLS)).lower().split()]
    if not enabled:
        problem = "Cistern supports none of these protocols"
        yield Finding("TLS_PROTOCOLS_UNUSABLE", problem, "Add TLSv1.2 or TLSv1.3", instance.locate("tls-protocols"))
    named, where = suites.split(":") if suites else [], instance.locate("tls-ciphersuites")
    if unknown := [name for name in named if name not in SUITES]:
        remedy = f"Use a colon-separated list from {', '.join(SUITES)}"
        yield Finding("TLS_CIPHERSUITE_UNKNOWN", f"{unknown[0]} is not a TLS 1.3 cipher suite", remedy, where)
    elif named and "TLSv1.3" in enabled and not {*named} & {*DEFAULT_SUITES}:
        # Allowing TLS 1.2 as well does not help, because the version is negotiated first.
        problem = "clients offer none of these cipher suites by default"
        yield Finding("TLS_CIPHERSUITES_UNUSABLE", problem, f"Add {DEFAULT_SUITES[0]}", where)
    if ciphers:
        is_external = bool(external_certificates.read_certificate(instance.ca_dir, instance.name))
        if error := _validate_tls12_ciphers(ciphers, enabled == ["TLSv1.2"], is_external):
            yield error.about(instance.locate("tls-ciphers"))


def _validate_tls12_ciphers(ciphers: str, are_needed: bool, has_external_certificate: bool) -> Finding | None:
    """Return the error in the TLS 1.2 ciphers. `are_needed` is true if TLS 1.3 is disabled."""
    # The import takes 20 ms, so do it only if ciphers are configured.
    import ssl

    context, client = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.create_default_context()
    try:
        context.set_ciphers(ciphers)
    except ssl.SSLError:
        remedy = "See `openssl ciphers`; TLS 1.3 cipher suites belong in tls-ciphersuites"
        return Finding("TLS_CIPHERS_UNKNOWN", "contains no TLS 1.2 cipher", remedy)
    # Cistern generates only EC keys.
    keys = ("auth-ecdsa", "auth-rsa") if has_external_certificate else ("auth-ecdsa",)
    common = {each["name"] for each in client.get_ciphers()}
    if are_needed and not [each for each in context.get_ciphers() if each["auth"] in keys and each["name"] in common]:
        remedy = "Add ECDHE-ECDSA-AES256-GCM-SHA384, or allow TLSv1.3"
        return Finding("TLS_CIPHERS_UNUSABLE", "clients support none of these ciphers with an EC key", remedy)
    return None


# -- Certificates


@dataclass(frozen=True)
class CertificateHolder:
    """A host with a server certificate. `instance` determines the CA; on a Sentinel-only host, it is another host's."""

    host: Host
    instance: Instance


def list_sentinel_only_holders(spec: Spec, deployments: Deployments) -> list[CertificateHolder]:
    """Return the Sentinel-only hosts with TLS. Each uses the CA of the first TLS deployment that it monitors."""
    found: dict[str, CertificateHolder] = {}
    for name, each in spec.deployments.items():
        for sentinel in each.sentinels if deployments[name].has_tls else ():
            if sentinel.name not in spec.instances:
                found.setdefault(sentinel.name, CertificateHolder(sentinel, each.first))
    return list(found.values())


def find_certificate_errors(holder: CertificateHolder) -> Iterator[Finding]:
    """Yield the errors in a host's certificate names and in its externally issued certificate."""
    host, instance = holder.host, holder.instance
    if instance.tls == OFF:
        return
    yield from validate_certificate_names(host.declared, "redis_certificate_names")
    # The cluster bus always requires a client certificate (clusterAcceptHandler in src/cluster.c).
    is_client = instance.mode.has_slots or (instance.mode.linked and instance.tls_clients != "password")
    # The CA's key variable is validated on the instances.
    keyless = Authority(instance.ca_dir, instance.ca_certificate, "", instance.ca_passphrase)
    authority = instance.authority if host is instance else keyless
    yield from external_certificates.find_certificate_errors(authority, host.name, host.address, "redis", is_client)


def find_certificate_warnings(holders: Sequence[CertificateHolder]) -> Iterator[Finding]:
    """Yield warnings about expiring CAs, unused certificates and mTLS without TLS."""
    by_authority: dict[tuple[str, str], list[str]] = {}
    for each in holders:
        if each.instance.tls != OFF:
            by_authority.setdefault((each.instance.ca_dir, each.instance.ca_certificate), []).append(each.host.name)
        elif each.instance.tls_clients != "password":
            warning = Finding(
                "TLS_CLIENT_AUTH_INACTIVE",
                "has no effect while redis_tls is off",
                "Set redis_tls: required, or remove this variable",
                each.instance.locate("redis_tls_clients"),
                Severity.WARNING,
            )
            yield affect(warning, [each.host.name])
    for (directory, certificate), hosts in by_authority.items():
        for warning in [
            *certificates.find_ca_warnings(directory, "redis_ca_dir", certificate),
            *client_cas.find_parent_cas(Authority(directory, certificate), "redis_ca_dir"),
            *external_certificates.find_unused_certificates(directory, hosts, "redis"),
        ]:
            yield affect(warning.as_warning(), hosts)


# -- Across deployments


def validate_across_deployments(spec: Spec) -> Iterator[Finding]:
    """Yield the errors in TLS settings that concern several deployments.

    Deployments that share a Sentinel must agree on TLS and on the CA, and redis_rotate_certificates must name a
    deployment with TLS.
    """
    with_tls = [name for name, each in spec.deployments.items() if each.first.tls != OFF]
    for unknown in sorted({each.rotate_certificates for each in spec.instances.values()} - {"", *with_tls}):
        remedy = f"Use one of {', '.join(with_tls)}" if with_tls else "Remove the variable"
        problem = f"{unknown} is not a deployment with TLS"
        yield affect(
            Finding("TLS_ROTATION_TARGET_UNKNOWN", problem, remedy, "redis_rotate_certificates"), spec.instances
        )
    for group in tls.group_by_shared_sentinel(spec.deployments.values()):
        levels = {each.name: each.first.tls for each in group}
        secured = {each.name: each.first for each in group if each.first.tls != OFF}
        if len({level == REQUIRED for level in levels.values()}) > 1:
            listed = ", ".join(f"{name} {level}" for name, level in levels.items())
            error = Finding(
                "TLS_SENTINEL_MODE_MISMATCH",
                f"{' and '.join(levels)} share a Sentinel, but have different TLS modes ({listed}). A Sentinel uses "
                "TLS for all of its deployments or for none",
                "Use the same value for these deployments, or give each its own Sentinels",
                "redis_tls",
            )
        elif len(secured) > 1 and len({*map(_identify_cas, secured.values())}) > 1:
            error = Finding(
                "TLS_SENTINEL_CA_MISMATCH",
                f"{' and '.join(secured)} share a Sentinel, whose certificate can come from only one CA",
                "Use the same redis_ca_dir for these deployments. If you set redis_ca_certificate, that must be the "
                "same too",
                "redis_ca_dir",
            )
        else:
            continue
        yield affect(error, (host for each in group for host in each.instance_hosts))


def _identify_cas(instance: Instance) -> tuple[str, str] | str:
    """Return a value that is equal for two instances if their signing CA and their trusted CAs match."""
    if instance.ca_certificate:
        return instance.ca_certificate.rstrip("\n"), certificates.read_trusted_cas(instance.ca_dir)
    return instance.ca_dir


# -- Against the releases on the hosts


def refuse_stalling_replication(
    deployment: DeploymentSpec, observed: Observed, confirmed: Collection[str]
) -> Iterator[Finding]:
    """Yield an error if a deployment would begin to replicate over TLS with a release in which that can stall.

    A deployment that already does so must stay manageable. Its hosts report the bug as a note.
    """
    first = deployment.first
    has_replicas = first.cluster_replicas if first.mode.has_slots else len(deployment.instances) > 1
    if first.tls != REQUIRED or not has_replicas or deployment.name in confirmed:
        return
    affected = {
        each.name: version
        for each in deployment.instances
        if (result := observed.get(each.name))
        for version in filter(can_stall_replication, _list_versions(each, result))
    }
    reports = (tls.get_instance_report(observed, host) for host in affected)
    linked = [each for each in reports if each and _may_replicate_over_tls(each)]
    # A cluster that has only primaries uses TLS on its bus, but does not replicate yet.
    is_fully_observed = all(map(observed.get, deployment.instance_hosts))
    lacks_replicas = first.mode.has_slots and is_fully_observed and all(each.role == "primary" for each in linked)
    if affected and (not linked or lacks_replicas):
        risk = Risk(
            "REDIS_TLS_REPLICATION_BUG",
            f"a bug in Valkey {min(affected.values())} can stop replication over TLS, and a failover would then lose "
            "writes.",
            "Use Valkey 8.1.4 or later, or Redis, or replicate in plaintext with `redis_tls: both` "
            "(docs/redis/valkey.md).",
            deployment.name,
        )
        yield affect(risk.finding.about(f"deployment {deployment.name}"), affected)


def _list_versions(instance: Instance, observed: RedisObservation) -> list[str]:
    """Return the release that an instance has or will get, and the one that it runs. An unknown one is ""."""
    version = get_redis_version(instance, observed) or ""
    is_exact = len(versions.parse(version)) >= 3
    if not is_exact and instance.flavor == flavors.VALKEY and instance.package_source == "distribution":
        version = VALKEY_BY_RELEASE.get(observed.facts.release, "")
    return [version, (observed.instance and observed.instance.version) or ""]


def _may_replicate_over_tls(report: InstanceReport) -> bool:
    if not report.installed or report.installed.mode not in modes.LINKED:
        return False
    # An inspection that ended early has no health, and did not determine the level.
    return not report.health or tls.has_tls_between_servers(report.tls)


# -- Against the certificates on the hosts


def check_ca_change_includes_all_hosts(
    deployments: Deployments, observed: Observed, left_out: Collection[str]
) -> Iterator[Finding]:
    """Yield an error for each deployment that would switch to a new CA while --limit excludes some of its hosts."""
    for deployment in deployments.values():
        if deployment.has_tls:
            results = filter(None, map(observed.get, deployment.all_hosts))
            reasons = [report.certificate.renewal for result in results for report in result.reports]
            excluded = [host for host in deployment.all_hosts if host in left_out]
            yield from certificates.check_ca_change_includes_all_hosts("redis_ca_dir", reasons, excluded)


def check_controller_has_cas(spec: Spec, deployments: Deployments, observed: Observed) -> Iterator[Finding]:
    """Yield an error for each lost CA, and a warning for each CA that provisioning will create."""
    # By (CA directory, CA certificate)
    reports: dict[tuple[str, str], list[tuple[str, Finding | None]]] = {}
    uninspected: dict[tuple[str, str], list[str]] = {}
    host_copies = {}
    for deployment in (spec.deployments[name] for name, each in deployments.items() if each.has_tls):
        for server in deployment.servers:
            source = server if isinstance(server, Instance) else deployment.first
            key, result = (source.ca_dir, source.ca_certificate), observed.get(server.name)
            host_copies[key] = get_ca_path(deployment.name)
            if result:
                report = result.instance if server is source else result.sentinel
                reports.setdefault(key, []).append((server.name, report.certificate.renewal if report else None))
            else:
                uninspected.setdefault(key, []).append(server.name)
    for key, host_copy in host_copies.items():
        directory, certificate = key
        yield from certificates.check_controller_has_ca(
            directory, "redis_ca_dir", reports.get(key, []), uninspected.get(key, []), host_copy, certificate
        )
