"""Validate redis_external_primary, and derive the settings of the member that follows it."""

from __future__ import annotations

import re
import ssl
from collections.abc import Iterator

from ...module_utils.host.files import File
from ...module_utils.host.findings import Finding
from ...module_utils.redis import source, tls, topology
from ...module_utils.redis.source_spec import SECRET_PREFIX, Durability, Source
from ..common.client_cas import SERVERS_ONLY, format_certificates, parse_certificates
from .buffers import BACKLOG
from .conf_syntax import parse_size, quote_argument
from .deployments import Deployment
from .instance_checks import HIGHEST_PORT, get_redis_version
from .spec import REQUIRED, DeploymentSpec, ExternalPrimary, Instance
from .tls import Observed, get_instance_report

VARIABLE = "redis_external_primary"


def describe_source(instance: Instance, external: ExternalPrimary, has_tls: bool) -> Source:
    own = f"{tls.DIRECTORY}/{instance.deployment}/{instance.service_name}"
    directives = {
        "masteruser": external.user,
        "masterauth": external.password,
        "replica-priority": "0",
        "replica-announce-port": str(topology.FOLLOWER_PORT),
    }
    if has_tls:
        directives["tls-replication"] = "yes" if external.ca_certificate else "no"
    if external.ca_certificate:
        directives["tls-ca-cert-file"] = _get_bundle_path(instance)
    return Source(
        host=external.host,
        port=external.port,
        user=external.user,
        secret=SECRET_PREFIX + external.password,
        conf_lines="".join(f"{name} {quote_argument(value)}\n" for name, value in directives.items()),
        ca=format_certificates(parse_certificates(external.ca_certificate)),
        certificate=f"{own}.crt",
        key=f"{own}.key",
    )


def _get_bundle_path(instance: Instance) -> str:
    return f"{tls.DIRECTORY}/{instance.deployment}/follower-ca.pem"


def describe_ca_bundle(instance: Instance, external: ExternalPrimary, own: str) -> File:
    """Return the deployment's CAs (`own`) plus the source's. Redis verifies its clients with the same file."""
    foreign = [each for each in parse_certificates(external.ca_certificate) if each not in parse_certificates(own)]
    text = own + format_certificates(foreign, SERVERS_ONLY)
    return File(path=_get_bundle_path(instance), owner="root", group="root", mode="0644", content=text)


def validate_variable(spec: DeploymentSpec, deployment: Deployment) -> Iterator[Finding]:
    for instance in spec.instances:
        if external := instance.external_primary:
            yield from (each.about(instance.locate(VARIABLE)) for each in _validate(instance, external, deployment))
            return


def _validate(instance: Instance, external: ExternalPrimary, deployment: Deployment) -> Iterator[Finding]:
    if instance.mode.has_slots:
        remedy = "Remove it, and copy the keys with RedisShake (https://github.com/tair-opensource/RedisShake)"
        yield Finding("REDIS_SOURCE_UNSUPPORTED", "cannot be used in cluster mode", remedy)
    if not instance.mode.linked and len(deployment.nodes) > 1:
        remedy = "Give this host its own redis_deployment, or set redis_mode: replication"
        yield Finding("REDIS_SOURCE_UNSUPPORTED", "cannot be used for several standalone instances", remedy)
    if not re.fullmatch(r"\w[\w.-]*|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*", external.host, re.ASCII):
        yield Finding("VAR_INVALID_FORMAT", "host must be an IP address or a DNS name, without a scheme or a port")
    elif topology.normalize_endpoint(external.host, external.port) in deployment.hosts:
        remedy = "To manage an existing server in place, see docs/integration/adopt.md"
        yield Finding("REDIS_SOURCE_UNSUPPORTED", "names a member of this deployment", remedy)
    if not 1 <= external.port <= HIGHEST_PORT:
        yield Finding("VAR_OUT_OF_RANGE", f"port must be from 1 to {HIGHEST_PORT}, not {external.port}")
    if external.user and not external.password:
        yield Finding("VAR_MISSING_KEY", "needs password when user is set")
    if not external.ca_certificate:
        return
    if instance.tls != REQUIRED:
        problem = "uses TLS, for which Redis needs a certificate of its own"
        yield Finding("REDIS_SOURCE_UNSUPPORTED", problem, "Set redis_tls: required")
    try:
        certificates = b"".join(parse_certificates(external.ca_certificate))
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=certificates)
    except (ValueError, ssl.SSLError):
        remedy = "To read a file, use the lookup ansible.builtin.file"
        yield Finding("VAR_INVALID_FORMAT", "ca_certificate must contain certificates in PEM format", remedy)


def validate_against_hosts(spec: DeploymentSpec, observed: Observed, operation: str) -> Iterator[Finding]:
    """Yield the errors that only the reports of all members show."""
    reports = {host: report for host in spec.instance_hosts if (report := get_instance_report(observed, host))}
    if operation == "redis_rotate" and any(each.health and each.health.following for each in reports.values()):
        yield topology.explain_following(spec.name)
    found = next((each.new_source for each in reports.values() if each.new_source), None)
    if not found:
        return
    if promoted := [host for host, each in reports.items() if each.is_promoted]:
        problem = f"{spec.name} was promoted, but its new members cannot query that record on {', '.join(promoted)}"
        yield Finding("REDIS_SOURCE_ALREADY_PROMOTED", problem, f"Remove {VARIABLE}")
    if missing := [host for host in spec.instance_hosts if host not in reports]:
        yield Finding(
            "REDIS_SOURCE_MEMBER_MISSING",
            f"following an external primary replaces the data of {', '.join(missing)}, which this run did not inspect",
            f"Run on all hosts of {spec.name}. If it was already promoted, remove {VARIABLE}",
        )
    for ours in () if found.problem else dict.fromkeys(map(_describe_durability, spec.instances)):
        yield from source.find_weaker_settings(found.durability, ours, spec.name)
    for each in spec.instances:
        if not found.problem and each.name in reports:
            may_have_modules = each.module_lines or (each.packaged_modules and each.repository)
            capacity = source.Capacity(
                host=each.name,
                flavor=each.flavor.name,
                version=get_redis_version(each, observed[each.name]),
                maxmemory=each.maxmemory,
                policy=_describe_durability(each).policy,
                backlog_bytes=_get_backlog_bytes(each),
                databases=each.get_integer("databases"),
                modules=reports[each.name].modules if may_have_modules else reports[each.name].modules or [],
            )
            # The follower reports its own errors once Redis is installed.
            reported = {error.code for error in reports[each.name].errors}
            yield from (error for error in source.check_capacity(found, capacity) if error.code not in reported)


def _get_backlog_bytes(instance: Instance) -> int:
    try:
        return parse_size(instance.directives.get(BACKLOG) or instance.get_integer(BACKLOG))
    except ValueError:  # The validation of redis_config reports it.
        return 0


def _describe_durability(instance: Instance) -> Durability:
    def get_text(directive: str, default: str) -> str:
        value = instance.directives.get(directive)
        if isinstance(value, bool):
            return "yes" if value else "no"
        return default if value is None else str(value).lower()

    return Durability(
        policy=get_text("maxmemory-policy", "noeviction") if instance.maxmemory else "noeviction",
        has_aof=get_text("appendonly", "no") == "yes",
        appendfsync=get_text("appendfsync", "everysec"),
        has_snapshots=any(map(str.isdigit, get_text("save", "3600 1"))),
    )
