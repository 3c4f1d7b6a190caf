"""What a server that speaks TLS has on its machine: its certificate, and whom it and the programs beside it trust."""

from ansible_collections.cistern.core.plugins.module_utils.redis import modes, trust
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates, issued
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import certificate_names, label_of

# A run makes a new certificate where the present one ends within so many days.
DAYS_LEFT = 30
HEADER = "# Written by Cistern (redis_tls, redis_tls_port): where the deployment {} speaks TLS.\n"


def of_server(authority, deployment, server, names, rotate=False, signed="", clients="no"):
    """Return what module_utils/host/certificate.py takes of a server.

    `authority` is a result of read_authority(), plus the `host` whose certificate may be in issued/. `clients` says
    whether others have to show one, as deployments have it.
    """
    folder = f"{trust.FOLDER}/{deployment}"
    of_host = issued.certificate(authority["dir"], authority.get("host", ""))
    present = certificates.signing_authority(authority["dir"], authority.get("certificate"))
    return {
        "ca": f"{folder}/{trust.AUTHORITIES}",
        "certificate": f"{folder}/{server}.crt",
        "key": f"{folder}/{server}.key",
        "ca_content": present + certificates.trusted_authorities(authority["dir"]),
        "authority": present,
        "names": names,
        "days_left": DAYS_LEFT,
        "rotate": rotate,
        "certificate_content": of_host or signed,
        "issued": bool(of_host),
        "client": None if clients == "no" else client(deployment),
    }


def to_settings(certificate):
    """Return the directives that name the files of a result of of_server()."""
    files = {"tls-cert-file": "certificate", "tls-key-file": "key", "tls-ca-cert-file": "ca"}
    return {directive: certificate[key] for directive, key in files.items()}


def problems(instance):
    """Yield what is wrong with names of an instance, and with the certificate that somebody else has issued for it."""
    if instance.tls() == "off":
        return
    yield from certificate_names(instance, "redis_certificate_names")
    # the bus of a cluster asks for one in any case (clusterAcceptHandler in src/cluster.c)
    is_shown = modes.of(instance.mode()).has_slots or (instance.linked() and instance.shown_by_clients() != "password")
    address = str(instance.address())
    yield from issued.problems(instance.authority, instance.name, address, "redis", instance.values, is_shown)


def risks(hosts):
    """Yield (refuse, sentence, names) of CAs that end soon, and of certificates that nobody gets or is asked for."""
    by_authority: dict = {}
    for host in hosts:
        if host.tls() != "off":
            by_authority.setdefault(host.locate_authority(), []).append(host.name)
        elif host.shown_by_clients() != "password":
            why = "no client is asked for a certificate while redis_tls is off; write redis_tls: required"
            yield (
                False,
                f"[TLS_CLIENT_AUTH_INACTIVE] {label_of(host, 'redis_tls_clients')}: {why}, or leave this out",
                [host.name],
            )
    explicit = {host.authority for host in hosts if "redis_ca_dir" in host.values}
    for (folder, certificate), names in by_authority.items():
        of_authority = certificates.risks(
            folder, "redis_ca_dir", is_default=folder not in explicit, certificate=certificate
        )
        for text in [*of_authority, *issued.unused(folder, names, "redis")]:
            yield False, text, names


def moved_in_part(declared, observed, left_out):
    """Yield what is wrong where deployments change their CA, and hosts of them are `left_out` of the run.

    `observed` is {host: what it has reported}.
    """
    for deployment in declared.values():
        hosts = dict.fromkeys(each["host"] for each in [*deployment["nodes"], *deployment["sentinels"]])
        whys = [why for host in hosts for why in _whys(observed.get(host) or {})]
        if deployment["tls"] != "off":
            yield from certificates.moved_in_part("redis_ca_dir", whys, [host for host in hosts if host in left_out])


def client(deployment, name=trust.CLIENT):
    """Return the paths {certificate, key} of what programs of a machine show to the servers of a deployment."""
    return {kind: f"{trust.FOLDER}/{deployment}/{name}.{end}" for kind, end in (("certificate", "crt"), ("key", "key"))}


def shown(host, declared):
    """Return what the programs of a host show to its servers, as the path of both files without their ends.

    It is '' where nobody asks for one. `declared` are the deployments. A host has one for its instance, and one for its
    Sentinel, which is of the first deployment there that speaks TLS.
    """
    speaking = [each for each in declared.values() if each["tls"] != "off"]
    for part in ("nodes", "sentinels"):
        here = [each for each in speaking if host in [one["host"] for one in each[part]]]
        if any(each["clients"] != "no" for each in here):
            return f"{trust.FOLDER}/{here[0]['name']}/{trust.CLIENT}"
    return ""


def shared(deployment, authority, at_start=False):
    """Return the files of a deployment that each of its machines has, readable by all: its CAs, and its endpoints.

    `at_start` says that a unit reads the CAs at its start alone.
    """
    folder = f"{trust.FOLDER}/{deployment['name']}"
    present = certificates.signing_authority(authority["dir"], authority.get("certificate"))
    endpoints = HEADER.format(deployment["name"]) + "".join(f"{each}\n" for each in deployment["tls_endpoints"])
    contents = {
        trust.AUTHORITIES: present + certificates.trusted_authorities(authority["dir"]),
        trust.ENDPOINTS: endpoints,
    }
    own = {"owner": "root", "group": "root", "mode": "0644"}
    found = [{"path": f"{folder}/{name}", "content": content, **own} for name, content in contents.items()]
    return [{**found[0], "unit": True}, *found[1:]] if at_start else found


def check_presence(declared, authorities, observed):
    """Return (errors, warnings) about CAs that are lost, or that the run would create.

    `authorities` is {instance: Instance.locate_authority()}. `observed` is {host: its report}, for reachable hosts.
    """
    reports: dict = {}
    host_copies = {}
    for deployment in (each for each in declared.values() if each["tls"] != "off"):
        nodes = [node["host"] for node in deployment["nodes"]]
        servers = [(host, "instance", authorities[host]) for host in nodes]
        servers += [(each["host"], "sentinel", authorities[nodes[0]]) for each in deployment["sentinels"]]
        for host, part, authority in servers:
            why = (observed[host].get(part) or {}).get("certificate", "") if host in observed else None
            reports.setdefault(authority, []).append((host, why))
            host_copies[authority] = f"{trust.FOLDER}/{deployment['name']}/{trust.AUTHORITIES}"
    errors, warnings = [], []
    for (directory, certificate), host_copy in host_copies.items():
        reasons = reports[directory, certificate]
        refusals, risks = certificates.check_presence(directory, "redis_ca_dir", reasons, host_copy, certificate)
        errors += refusals
        warnings += risks
    return errors, warnings


def _whys(observed):
    return [(observed.get(part) or {}).get("certificate") for part in ("instance", "sentinel")]
