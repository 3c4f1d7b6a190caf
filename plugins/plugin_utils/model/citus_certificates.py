"""The certificates of the Citus nodes and the etcd members, which share one CA."""

from __future__ import annotations

import dataclasses
from dataclasses import dataclass

from ...module_utils.host.certificate import Certificate
from ..citus import inventory, spec
from ..citus.spec import Node
from ..common import certificates, client_cas, external_certificates
from . import signing
from .citus_cluster import ClusterModel
from .signing import NamedAuthority, SigningRequest, deduplicate_names, read_signed_certificate


@dataclass(frozen=True)
class Issuance:
    authority: NamedAuthority
    server: SigningRequest


@dataclass(frozen=True)
class CertificateTasks(Issuance):
    """Which certificate tasks a node needs."""

    needs_authority: bool
    needs_trust: bool
    needs_issued_key: bool
    needs_signature: bool


def name_authority(node: Node) -> NamedAuthority:
    return signing.name_authority(node.authority, "CA of the Citus nodes")


def describe_certificate(
    node: Node, directory: str, name: str, names: list[str], is_for_openssl: bool = True
) -> Certificate:
    """Return the files `name`.crt and `name`.key in a directory on the host, with the CA settings of `node`."""
    authority = certificates.read_signing_ca(node.authority.dir, node.authority.certificate)
    client_ca = client_cas.format_client_cas(node.authority, is_for_openssl)
    return Certificate(
        ca=f"{directory}/ca.crt",
        certificate=f"{directory}/{name}.crt",
        key=f"{directory}/{name}.key",
        ca_content=authority + certificates.read_trusted_cas(node.authority.dir),
        authority=authority,
        names=names,
        rotate=node.rotate_certificates == node.database,
        client_ca=client_ca and f"{directory}/{client_cas.FILE}",
        client_ca_content=client_ca,
    )


def needs_certificate(model: ClusterModel, host: str) -> bool:
    return host in model.reports and model.reports[host].tls.renewal is not None


def describe_node_certificate(model: ClusterModel) -> Certificate:
    node = model.node
    external = external_certificates.read_certificate(node.authority.dir, node.host)
    # Unless this node needs a certificate, the register belongs to another service on the host.
    signed = read_signed_certificate(model.results) if needs_certificate(model, node.host) else ""
    names = model.check.shared_names.get(node.host) or inventory.list_server_names(node)
    tls = describe_certificate(node, spec.TLS_DIR, "node", deduplicate_names(names))
    return dataclasses.replace(tls, issued=bool(external), certificate_content=external or signed)


def plan_certificates(model: ClusterModel) -> CertificateTasks:
    tls, applies = describe_node_certificate(model), not model["ansible_check_mode"]
    any_needs = applies and any(needs_certificate(model, host) for host in model.play_hosts)
    needs = applies and model.is_present and needs_certificate(model, model.host)
    # Peers must accept an externally issued name before a node presents it.
    has_new_names = any_needs and bool(model.check.names)
    return CertificateTasks(
        authority=name_authority(model.node),
        server=SigningRequest(tls.key, tls.names, "postgres", spec.COMMON_NAME, model.node.certificate_days),
        needs_authority=any_needs and not tls.authority,
        needs_trust=bool(tls.authority) and (not model.report.tls.is_bundle_current or has_new_names),
        needs_issued_key=needs and tls.issued,
        needs_signature=needs and not tls.issued,
    )
