"""Which servers speak TLS, and whose certificates they show: known on each machine that has one of them.

playbooks/redis.yml writes it into a folder for each deployment: `endpoints` has a line "address port" for each door of
its servers and Sentinels that speaks TLS, and `ca.crt` the CAs whose certificates count there. So nobody who opens a
connection has to be told, and none is opened in plain text where it should not be. A door on the loopback has the
address of its machine behind it, as others may have another server there.

It imports nothing of the toolkit but the spelling of endpoints: programs on hosts have it beside them.
"""

import functools
import glob
import os
import socket

from ..host.endpoint import Endpoint

FOLDER = "/etc/ssl/cistern-redis"
# What programs of a machine show to servers that ask for it: its key is root's, and systemd hands it over to units.
CLIENT, HANDED_OVER = "client", "redis.key"
# X509_V_FLAG_NO_CHECK_TIME of OpenSSL, for which Python has no name.
ANY_TIME = 0x200000
ENDPOINTS, AUTHORITIES = "endpoints", "ca.crt"


def authorities(host, port):
    """Return the file with the CAs of the server at an endpoint, '' where it speaks no TLS."""
    try:
        folders = sorted(os.listdir(FOLDER))
    except OSError:
        return ""
    key = Endpoint(str(host), int(port)).key().split()
    found = [
        (name, machine)
        for name in folders
        for address, at, *machine in _endpoints(os.path.join(FOLDER, name, ENDPOINTS))
        if [address, at] == key
    ]
    if len({name for name, _machine in found}) > 1:
        found = [(name, machine) for name, machine in found if all(map(_is_here, machine))] or found
    return os.path.join(FOLDER, found[0][0], AUTHORITIES) if found else ""


def _endpoints(path):
    """Return [address, port] of each door, and behind one on the loopback the address of its machine."""
    try:
        with open(path, encoding="utf-8") as file:
            return [line.split() for line in file if line.strip() and not line.startswith("#")]
    except OSError:
        return []


def _is_here(address):
    """Whether an address is one of this machine."""
    try:
        family, kind, protocol, _name, end = socket.getaddrinfo(address, 0, type=socket.SOCK_STREAM)[0]
        with socket.socket(family, kind, protocol) as door:
            door.bind(end)
    except OSError:
        return False
    return True


def own(path):
    """Return (certificate, key) that this program shows to servers with these CAs; None where it has none.

    A machine that has a Sentinel alone has it for one of the deployments, which have the same CA.
    """
    own_folder, credentials = os.path.dirname(path), os.environ.get("CREDENTIALS_DIRECTORY")
    handed_over = [os.path.join(credentials, HANDED_OVER)] if credentials else []
    for certificate in [os.path.join(own_folder, f"{CLIENT}.crt"), *sorted(glob.glob(f"{FOLDER}/*/{CLIENT}.crt"))]:
        for key in [*handed_over, certificate[:-3] + "key"]:
            if os.path.exists(certificate) and os.access(key, os.R_OK):
                return certificate, key
    return None


def _has_name(host):
    """Whether a server has to show a certificate in this name: on the loopback it can only be of this machine."""
    return not str(host).startswith("127.") and str(host) not in ("::1", "localhost")


def encrypted(connection, host, path, shown=(), may_have_ended=False):
    """Return a connected socket as one that speaks TLS. Raises an OSError where its certificate does not count.

    The CAs in `path` count, and none of the machine. `may_have_ended` is for whoever comes to exchange a certificate,
    and must not be shut out by it. `shown` is what own() returns, for who comes as somebody else.
    """
    shown = shown or own(path) or ()
    written = tuple((state.st_ino, state.st_mtime_ns) for state in map(os.stat, (path, *shown)))
    context = _context(path, _has_name(host), shown, may_have_ended, written)
    return context.wrap_socket(connection, server_hostname=str(host))


@functools.lru_cache(maxsize=8)
def _context(path, named, shown, may_have_ended, _written):
    # it takes 20 ms, which a machine without TLS does not pay
    import ssl

    context = ssl.create_default_context(cafile=path)
    context.check_hostname = named
    # from 3.13 on Python refuses CAs that do not say what their key is for, and servers take them
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if may_have_ended:
        context.verify_flags |= ANY_TIME
    if shown:
        context.load_cert_chain(*shown)
    return context
