"""Resolve host names with this machine's resolver."""

import socket
import threading
import time

from . import fs
from .endpoint import normalize_host_name

HOSTS = "/etc/hosts"
SECONDS = 3
TIMED_OUT = f"no response within {SECONDS} s"


def resolve_host_names(names, seconds=SECONDS):
    """Resolve names concurrently, waiting at most `seconds`. Return {name: {addresses, why, in_hosts}}.

    `addresses` is in the resolver's order, `why` is the error if there are none, and `in_hosts` is true for names in
    /etc/hosts.
    """
    answers = {}

    def resolve_and_store_address(name):
        answers[name] = _resolve_host_name(name)

    # Unlike a thread pool, daemon threads do not block the exit of the process if they hang.
    threads = [
        threading.Thread(target=resolve_and_store_address, args=(name,), daemon=True) for name in dict.fromkeys(names)
    ]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + seconds
    for thread in threads:
        thread.join(max(0, deadline - time.monotonic()))
    listed = read_etc_hosts() if names else set()
    found = {name: answers.get(name, {"addresses": [], "why": TIMED_OUT}) for name in dict.fromkeys(names)}
    return {name: {**answer, "in_hosts": normalize_host_name(name) in listed} for name, answer in found.items()}


def _resolve_host_name(name):
    try:
        answers = socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)
    except (OSError, UnicodeError) as error:
        return {"addresses": [], "why": getattr(error, "strerror", None) or str(error)}
    return {"addresses": list(dict.fromkeys(answer[4][0] for answer in answers)), "why": ""}


def read_etc_hosts():
    """Return the normalized host names in /etc/hosts."""
    try:
        with fs.open(HOSTS, encoding="utf-8", errors="replace") as file:
            return {normalize_host_name(word) for line in file for word in line.partition("#")[0].split()[1:]}
    except OSError:
        return set()
