"""The TLS files of a Redis server: its certificate, the client certificate of local services, and trusted CAs."""

from ...module_utils.redis import modes, tls
from ..common import certificates, external_certificates
from ..common.validation import format_variable_with_location, validate_certificate_names

# A run renews a certificate that expires within this many days.
RENEWAL_DAYS = 30
HEADER = "# Written by Cistern (redis_tls, redis_tls_port): the TLS endpoints of the deployment {}.\n"


def describe_server_certificate(authority, deployment, server, names, rotate=False, signed="", clients="no"):
    """Return a server's certificate paths, host names and trusted CAs, as the modules' `certificate` option.

    * authority: the result of read_ca_settings(), with the server's inventory name added as `host`.
    * server: the base name of the .crt and .key files.
    * names: the subject alternative names.
    * signed: the PEM certificate that this run has just signed, or "".
    * clients: the value of tls-auth-clients.
    """
    directory = f"{tls.DIRECTORY}/{deployment}"
    external = external_certificates.read_certificate(authority["dir"], authority.get("host", ""))
    signing_ca = certificates.read_signing_ca(authority["dir"], authority.get("certificate"))
    return {
        "ca": f"{directory}/{tls.CA_FILE}",
        "certificate": f"{directory}/{server}.crt",
        "key": f"{directory}/{server}.key",
        "ca_content": signing_ca + certificates.read_trusted_cas(authority["dir"]),
        "authority": signing_ca,
        "names": names,
        "days_left": RENEWAL_DAYS,
        "rotate": rotate,
        "certificate_content": external or signed,
        "issued": bool(external),
        "client": None if clients == "no" else get_client_certificate_paths(deployment),
    }


def build_tls_file_directives(certificate):
    """Return the tls-*-file directives for a result of describe_server_certificate()."""
    files = {"tls-cert-file": "certificate", "tls-key-file": "key", "tls-ca-cert-file": "ca"}
    return {directive: certificate[key] for directive, key in files.items()}


def find_certificate_errors(instance):
    """Yield the errors in an instance's certificate names and in its externally issued certificate."""
    if instance.get_tls_setting() == "off":
        return
    yield from validate_certificate_names(instance, "redis_certificate_names")
    # The cluster bus always requires a client certificate (clusterAcceptHandler in src/cluster.c).
    is_client = modes.get_mode_by_name(instance.get_redis_mode()).has_slots or (
        instance.is_in_replicated_or_cluster_mode() and instance.get_client_authentication() != "password"
    )
    address = str(instance.get_address())
    yield from external_certificates.find_certificate_errors(
        instance.authority, instance.name, address, "redis", instance.values, is_client
    )


def find_certificate_warnings(hosts):
    """Yield (is_error, message, hosts) about expiring CAs, unused certificates and mTLS without TLS."""
    by_authority: dict = {}
    for host in hosts:
        if host.get_tls_setting() != "off":
            by_authority.setdefault(host.get_ca_directory_and_certificate(), []).append(host.name)
        elif host.get_client_authentication() != "password":
            problem = "has no effect while redis_tls is off. Set redis_tls: required"
            yield (
                False,
                f"[TLS_CLIENT_AUTH_INACTIVE] {format_variable_with_location(host, 'redis_tls_clients')}: {problem}, "
                "or remove this variable",
                [host.name],
            )
    explicit = {host.authority for host in hosts if "redis_ca_dir" in host.values}
    for (directory, certificate), names in by_authority.items():
        ca_warnings = certificates.find_ca_warnings(
            directory, "redis_ca_dir", is_default=directory not in explicit, certificate=certificate
        )
        for text in [*ca_warnings, *external_certificates.find_unused_certificates(directory, names, "redis")]:
            yield False, text, names


def check_ca_change_includes_all_hosts(declared, observed, left_out):
    """Yield an error for each deployment that would switch to a new CA while --limit excludes some of its hosts.

    `observed` is {host: result of the observe module}.
    """
    for deployment in declared.values():
        hosts = dict.fromkeys(each["host"] for each in [*deployment["nodes"], *deployment["sentinels"]])
        reasons = [reason for host in hosts for reason in _list_renewal_reasons(observed.get(host) or {})]
        if deployment["tls"] != "off":
            yield from certificates.check_ca_change_includes_all_hosts(
                "redis_ca_dir", reasons, [host for host in hosts if host in left_out]
            )


def get_client_certificate_paths(deployment, name=tls.CLIENT):
    """Return the paths {certificate, key} of the client certificate that local services use for a deployment."""
    return {
        kind: f"{tls.DIRECTORY}/{deployment}/{name}.{end}" for kind, end in (("certificate", "crt"), ("key", "key"))
    }


def find_client_certificate(host, declared):
    """Return the path of a host's Redis client certificate without the .crt extension, or "" without mTLS.

    `declared` is {deployment name: deployment}. A host may have one certificate for its Redis instance and one for its
    Sentinel. The Redis instance's certificate is preferred.
    """
    with_tls = [each for each in declared.values() if each["tls"] != "off"]
    for part in ("nodes", "sentinels"):
        here = [each for each in with_tls if host in [one["host"] for one in each[part]]]
        if any(each["clients"] != "no" for each in here):
            return f"{tls.DIRECTORY}/{here[0]['name']}/{tls.CLIENT}"
    return ""


def list_ca_bundle_and_tls_endpoint_files(deployment, authority, at_start=False):
    """Return the specifications of two world-readable files: a deployment's CA bundle and its list of TLS endpoints.

    `at_start` is true if the service reads the CAs only at startup, so that a change requires a restart.
    """
    directory = f"{tls.DIRECTORY}/{deployment['name']}"
    signing_ca = certificates.read_signing_ca(authority["dir"], authority.get("certificate"))
    endpoints = HEADER.format(deployment["name"]) + "".join(f"{each}\n" for each in deployment["tls_endpoints"])
    contents = {tls.CA_FILE: signing_ca + certificates.read_trusted_cas(authority["dir"]), tls.ENDPOINTS: endpoints}
    own = {"owner": "root", "group": "root", "mode": "0644"}
    found = [{"path": f"{directory}/{name}", "content": content, **own} for name, content in contents.items()]
    return [{**found[0], "unit": True}, *found[1:]] if at_start else found


def check_controller_has_cas(declared, authorities, observed):
    """Check that the controller has the CA of each Redis deployment with TLS, and return (errors, warnings).

    A lost CA is an error. If no CA exists yet, warn that provisioning creates one. `authorities` is {host: (CA
    directory, CA certificate)}. `observed` is {host: result of the observe module}.
    """
    reports: dict = {}
    host_copies = {}
    for deployment in (each for each in declared.values() if each["tls"] != "off"):
        nodes = [node["host"] for node in deployment["nodes"]]
        servers = [(host, "instance", authorities[host]) for host in nodes]
        servers += [(each["host"], "sentinel", authorities[nodes[0]]) for each in deployment["sentinels"]]
        for host, part, authority in servers:
            reason = (observed[host].get(part) or {}).get("certificate", "") if host in observed else None
            reports.setdefault(authority, []).append((host, reason))
            host_copies[authority] = f"{tls.DIRECTORY}/{deployment['name']}/{tls.CA_FILE}"
    errors, warnings = [], []
    for (directory, certificate), host_copy in host_copies.items():
        reasons = reports[directory, certificate]
        refusals, risks = certificates.check_controller_has_ca(
            directory, "redis_ca_dir", reasons, host_copy, certificate
        )
        errors += refusals
        warnings += risks
    return errors, warnings


def _list_renewal_reasons(observed):
    return [(observed.get(part) or {}).get("certificate") for part in ("instance", "sentinel")]
