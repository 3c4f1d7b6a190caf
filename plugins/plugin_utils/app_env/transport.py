"""Choose between plain text and TLS for an application's Redis connections, preferring TLS when it is usable."""

from ...module_utils.redis import modes
from ...module_utils.redis.tls import CA_FILE, DIRECTORY
from ..redis import certificates, tls

# Clients that connect to a fixed address. Sentinel and cluster clients are redirected to the plain-text port for as
# long as the servers have one.
DIRECT_CLIENTS = (modes.SERVER, modes.PRIMARY)


# The name of the application's client certificate.
APPLICATION = "application"


def select_plain_or_tls_ports(deployment):
    """Choose plaintext or TLS ports for an application's Redis connections. Return (updated deployment, uses TLS)."""
    level = deployment.get("tls", tls.OFF)
    if tls.has_tls_between_servers(level):
        return deployment, True
    if level == tls.OFF or modes.get_deployment_mode(deployment).client not in DIRECT_CLIENTS:
        return deployment, False
    return {**deployment, "nodes": [_use_tls_port(node) for node in deployment["nodes"]]}, True


def _use_tls_port(node):
    return {**node, "port": int(node["other"].rsplit(" ", 1)[1])}


def format_ca_path(deployment):
    """Return the path of the CA bundle that the application trusts."""
    return f"{DIRECTORY}/{deployment['name']}/{CA_FILE}"


def add_tls_env_values(values, deployment):
    """Return the .env values with Redis TLS added: rediss:// URL, CA bundle and, for mTLS, a client certificate."""
    url = {"REDIS_URL": values["REDIS_URL"].replace("redis", "rediss", 1)} if "REDIS_URL" in values else {}
    client = (
        certificates.get_client_certificate_paths(deployment["name"], APPLICATION)
        if deployment.get("clients", "no") != "no"
        else {}
    )
    client_values = {
        f"REDIS_TLS_{name}": client[kind] for name, kind in (("CERT", "certificate"), ("KEY", "key")) if client
    }
    return {**values, **url, "REDIS_TLS_CA": format_ca_path(deployment), **client_values}
