"""Find out from local files which endpoints require TLS, and which CAs and client certificate to use for them.

The Redis role writes a directory for each deployment. The file `endpoints` has a line "address port" for each TLS port
of its servers and Sentinels, and `ca.crt` has its CAs. Callers therefore need no TLS options, and cannot use plaintext
by mistake. A loopback endpoint has its machine's address in a third column, because other machines may run a different
server on the same endpoint.
"""

from __future__ import annotations

import functools
import os
import socket
import typing
from collections.abc import Mapping

from ..host import fs, versions
from ..host.endpoint import Endpoint

if typing.TYPE_CHECKING:
    import ssl

DIRECTORY = "/etc/ssl/cistern-redis"
# The base name of the machine's client certificate, and the systemd credential that passes its root-owned key to units.
CLIENT, KEY_CREDENTIAL = "client", "redis.key"
# OpenSSL's X509_V_FLAG_NO_CHECK_TIME, which Python does not define.
VERIFY_NO_CHECK_TIME = 0x200000
ENDPOINTS, CA_FILE = "endpoints", "ca.crt"


def find_ca_file(host: str, port: int) -> str:
    """Return the path of the CA file for an endpoint, or "" if the endpoint does not use TLS."""
    try:
        directories = sorted(fs.listdir(DIRECTORY))
    except OSError:
        return ""
    key = Endpoint(str(host), int(port)).format_for_comparison().split()
    matches = [
        (name, machine)
        for name in directories
        for address, listed_port, *machine in _read_tls_endpoints_file(os.path.join(DIRECTORY, name, ENDPOINTS))
        if [address, listed_port] == key
    ]
    if len({name for name, _machine in matches}) > 1:
        matches = [(name, machine) for name, machine in matches if all(map(_is_local_address, machine))] or matches
    return os.path.join(DIRECTORY, matches[0][0], CA_FILE) if matches else ""


def _read_tls_endpoints_file(path: str) -> list[list[str]]:
    """Read the file that lists the endpoints which use TLS, and return [address, port] for each.

    A loopback address does not identify a machine, so such an entry is [loopback address, port, machine's address].
    """
    try:
        with fs.open(path, encoding="utf-8") as file:
            return [line.split() for line in file if line.strip() and not line.startswith("#")]
    except OSError:
        return []


def _is_local_address(address: str) -> bool:
    """Whether an address belongs to this machine."""
    try:
        family, kind, protocol, _name, socket_address = socket.getaddrinfo(address, 0, type=socket.SOCK_STREAM)[0]
        with socket.socket(family, kind, protocol) as sock:
            sock.bind(socket_address)
    except OSError:
        return False
    return True


def find_client_certificate(path: str) -> tuple[str, str] | None:
    """Return the (certificate, key) paths of this machine's mTLS client certificate, or None if there is none.

    First look in the directory of the CA file `path`, then in the directories of the other deployments. The second case
    occurs on Sentinel-only machines, where all deployments share one client certificate.
    """
    own_directory, credentials = os.path.dirname(path), os.environ.get("CREDENTIALS_DIRECTORY")
    credential_keys = [os.path.join(credentials, KEY_CREDENTIAL)] if credentials else []
    for certificate in [os.path.join(own_directory, f"{CLIENT}.crt"), *fs.glob(f"{DIRECTORY}/*/{CLIENT}.crt")]:
        for key in [*credential_keys, certificate[:-3] + "key"]:
            if fs.exists(certificate) and os.access(key, os.R_OK):
                return certificate, key
    return None


def has_unreadable_client_key(hosts: typing.Iterable[str], port: int) -> bool:
    """Whether this machine has a client certificate for one of these endpoints, but this user cannot read its key."""
    paths = filter(None, (find_ca_file(host, port) for host in hosts))
    return any(
        fs.exists(os.path.join(os.path.dirname(path), f"{CLIENT}.crt")) and not find_client_certificate(path)
        for path in paths
    )


def _needs_hostname_verification(host: str) -> bool:
    """Whether the server's certificate must match `host`. That is not required for a loopback address."""
    return not str(host).startswith("127.") and str(host) not in ("::1", "localhost")


def wrap_socket(
    sock: socket.socket, host: str, path: str, client_certificate: tuple[str, ...] = (), allow_expired: bool = False
) -> socket.socket:
    """Wrap a connected socket in TLS. Raises OSError if the server's certificate is not trusted.

    Only the CAs in the file `path` are trusted, not the system's. `client_certificate` is (certificate, key), and
    defaults to the machine's. `allow_expired` lets a run connect in order to renew an expired certificate.
    """
    client_certificate = client_certificate or find_client_certificate(path) or ()
    file_versions = tuple((state.st_ino, state.st_mtime_ns) for state in map(fs.stat, (path, *client_certificate)))
    context = _create_ssl_context(
        path, _needs_hostname_verification(host), client_certificate, allow_expired, file_versions
    )
    return context.wrap_socket(sock, server_hostname=str(host))


@functools.lru_cache(maxsize=8)
def _create_ssl_context(
    path: str, check_hostname: bool, client_certificate: tuple[str, ...], allow_expired: bool, _file_versions: object
) -> ssl.SSLContext:
    # The import takes 20 ms, which a machine without TLS avoids.
    import ssl

    context = ssl.create_default_context(cafile=path)
    context.check_hostname = check_hostname
    # Python 3.13 and later reject CAs without a key usage extension, which Redis accepts.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if allow_expired:
        context.verify_flags |= VERIFY_NO_CHECK_TIME
    if client_certificate:
        context.load_cert_chain(client_certificate[0], client_certificate[1])
    return context


# -- The migration of a deployment to TLS

# A migration advances one level at a time. plugin_utils/redis/tls.py describes the levels.
LINKED = "linked"
LEVELS = ("off", "both", LINKED, "required")
# After failover-timeout (in milliseconds), Sentinel reconfigures a replica that uses a different port of the primary
# than Sentinel does. This value allows one day between the move of the replicas and that of the Sentinels.
MIGRATION_FAILOVER_TIMEOUT = ("failover-timeout", "86400000")


def can_stall_replication(version: str) -> bool:
    """Whether a primary of this release, such as "8.1.1", can stop sending its writes over TLS.

    See https://github.com/valkey-io/valkey/pull/2490. Redis has no series 8.1.
    """
    return (8, 1, 0) <= versions.parse(version) < (8, 1, 4)


def detect_tls_migration_level(settings: Mapping[str, str] | None) -> str:
    """Return how far a Redis server has migrated to TLS, according to its settings, or "" if there are none.

    The levels are `off` (no TLS with a certificate that Cistern manages), `both` (plaintext and TLS ports are open),
    `linked` (replication or the cluster bus also uses TLS) and `required` (the plaintext port is closed).
    """
    if not settings:
        return ""
    if settings.get("tls-port", "0") == "0" or not settings.get("tls-cert-file", "").startswith(DIRECTORY):
        return LEVELS[0]
    if settings.get("port") == "0":
        return LEVELS[3]
    return LINKED if "yes" in (settings.get("tls-replication"), settings.get("tls-cluster")) else LEVELS[1]
