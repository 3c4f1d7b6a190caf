"""The TLS files of a Redis server: its certificate, the client certificate of local services, and trusted CAs."""

from __future__ import annotations

from ...module_utils.host.certificate import CERTIFICATE_MISSING, Certificate, Pair
from ...module_utils.host.files import File
from ...module_utils.redis import tls
from ..common import certificates, client_cas, external_certificates
from ..common.certificates import Authority
from .deployments import Deployment, Deployments, sort_for_sentinel
from .tls import Observed, get_instance_report

HEADER = "# Written by Cistern (redis_tls, redis_tls_port): the TLS endpoints of the deployment {}.\n"


def describe_server_certificate(
    authority: Authority,
    host: str,
    deployment: str,
    server: str,
    names: list[str],
    rotate: bool = False,
    signed: str = "",
    clients: str = "no",
) -> Certificate:
    """Return a server's certificate paths, host names and trusted CAs.

    * host: the server's name in the inventory, under which an externally issued certificate is stored.
    * server: the base name of the .crt and .key files.
    * names: the subject alternative names.
    * signed: the PEM certificate that this run has just signed, or "".
    * clients: the value of tls-auth-clients.
    """
    directory = f"{tls.DIRECTORY}/{deployment}"
    external = external_certificates.read_certificate(authority.dir, host)
    signing_ca = certificates.read_signing_ca(authority.dir, authority.certificate)
    client_ca = client_cas.format_client_cas(authority)
    return Certificate(
        ca=get_ca_path(deployment),
        certificate=f"{directory}/{server}.crt",
        key=f"{directory}/{server}.key",
        ca_content=signing_ca + certificates.read_trusted_cas(authority.dir),
        authority=signing_ca,
        names=names,
        rotate=rotate,
        certificate_content=external or signed,
        issued=bool(external),
        client=None if clients == "no" else get_client_certificate_paths(deployment),
        client_ca=client_ca and f"{directory}/{client_cas.FILE}",
        client_ca_content=client_ca,
    )


def build_tls_file_directives(certificate: Certificate) -> dict[str, str]:
    return {
        "tls-cert-file": certificate.certificate,
        "tls-key-file": certificate.key,
        "tls-ca-cert-file": certificate.peer_ca,
    }


def get_ca_path(deployment: str) -> str:
    """Return the path of a deployment's CA bundle on its hosts."""
    return f"{tls.DIRECTORY}/{deployment}/{tls.CA_FILE}"


def get_client_certificate_paths(deployment: str, name: str = tls.CLIENT) -> Pair:
    """Return the paths of the client certificate that local services use for a deployment."""
    return Pair(f"{tls.DIRECTORY}/{deployment}/{name}.crt", f"{tls.DIRECTORY}/{deployment}/{name}.key")


def find_client_certificate(host: str, deployments: Deployments) -> str:
    """Return the path of a host's Redis client certificate without the .crt extension, or "" without mTLS.

    A host may have one certificate for its Redis instance and one for its Sentinel. The instance's is preferred.
    """
    with_tls = [each for each in sort_for_sentinel(deployments.values()) if each.has_tls]
    of_instance = [each for each in with_tls if host in each.instance_hosts]
    of_sentinel = [each for each in with_tls if host in each.sentinel_hosts]
    for here in (of_instance, of_sentinel):
        if any(each.clients != "no" for each in here):
            return f"{tls.DIRECTORY}/{here[0].name}/{tls.CLIENT}"
    return ""


def list_ca_bundle_and_tls_endpoint_files(
    deployment: Deployment, authority: Authority, at_start: bool = False
) -> list[File]:
    """Return world-readable files: a deployment's CA bundles and its list of TLS endpoints.

    `at_start` is true if the service reads the CAs only at startup, so that a change requires a restart.
    """
    signing_ca = certificates.read_signing_ca(authority.dir, authority.certificate)
    bundle = signing_ca + certificates.read_trusted_cas(authority.dir)
    endpoints = HEADER.format(deployment.name) + "".join(f"{each}\n" for each in deployment.tls_endpoints)
    directory, bundles = f"{tls.DIRECTORY}/{deployment.name}", {tls.CA_FILE: bundle}
    if client_ca := client_cas.format_client_cas(authority):
        bundles[client_cas.FILE] = client_ca
    return [
        *(
            File(f"{directory}/{name}", "root", "root", "0644", content, needs_restart=at_start)
            for name, content in bundles.items()
        ),
        File(f"{directory}/{tls.ENDPOINTS}", "root", "root", "0644", endpoints),
    ]


def list_sentinels_to_renew_with_servers(deployments: Deployments, observed: Observed) -> list[str]:
    """Return the hosts whose Sentinel needs a new certificate, in the deployments in which a server needs one too."""
    hosts: set[str] = set()
    for deployment in deployments.values():
        reports = (get_instance_report(observed, host) for host in deployment.instance_hosts)
        if any(report and report.certificate.renewal for report in reports):
            hosts.update(deployment.sentinel_hosts)
    sentinels = {host: each.sentinel for host in sorted(hosts) if (each := observed.get(host)) and each.sentinel}
    reasons = {host: each.certificate.renewal for host, each in sentinels.items()}
    # A new Sentinel may be set up in a later run.
    return [host for host, reason in reasons.items() if reason and reason.code != CERTIFICATE_MISSING.code]
