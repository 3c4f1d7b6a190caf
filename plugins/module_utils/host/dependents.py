"""Find the endpoints that the installed exporters and cache jobs connect to. Root owns all files that are read."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from . import fs
from .claims import processes
from .endpoint import convert_to_connect_address

UNITS = "/etc/systemd/system"
REDIS_EXPORTER = f"{UNITS}/prometheus-redis-exporter.service.d/cistern.conf"
POSTGRES_EXPORTER = f"{UNITS}/prometheus-postgres-exporter.service.d/cistern.conf"
CACHE_JOBS = "/etc/cistern/cache-*.json"
CLIENT_KEY = "\nLoadCredential=redis.key:"


@dataclass(frozen=True)
class Dependent:
    """The connection of an exporter or a cache job to a server on its machine."""

    # The role that installs it.
    role: Literal["monitoring", "cache"]
    product: Literal["redis", "postgresql"]
    port: int
    # "" for a Unix socket.
    address: str = ""
    has_client_certificate: bool = False
    # Of a cache job: the service name of its instance, such as redis-sessions.
    instance: str = ""


def list_dependents() -> list[Dependent]:
    """Return the connections whose port has a listener. The others are broken already, or have been moved ahead."""
    found = [*_read_exporters(), *_read_cache_jobs()]
    ports = {each.port for each in processes.list_listening_sockets(each.port for each in found)} if found else set()
    return [each for each in found if each.port in ports]


def _read_exporters() -> Iterator[Dependent]:
    unit = fs.read_text_or_empty(REDIS_EXPORTER)
    for address, port in re.findall(r" rediss?://(\S+):(\d+)(?= )", unit):
        yield Dependent("monitoring", "redis", int(port), address.strip("[]"), CLIENT_KEY in unit)
    for port in re.findall(r"DATA_SOURCE_NAME=.* port=(\d+) ", fs.read_text_or_empty(POSTGRES_EXPORTER)):
        yield Dependent("monitoring", "postgresql", int(port))


def _read_cache_jobs() -> Iterator[Dependent]:
    for path in fs.glob(CACHE_JOBS):
        if not (named := re.search(r"/cache-(warm|metrics)-([^/]+)\.json$", path)):
            continue
        kind, instance = named.groups()
        try:
            # The first line is a comment.
            job = json.loads(fs.read_text_or_empty(path).partition("\n")[2])
            address, port = job["host"] if kind == "warm" else job["addresses"][0], int(job["port"])
        except (ValueError, LookupError, TypeError):
            continue  # The job cannot read this file either.
        unit = fs.read_text_or_empty(f"{UNITS}/cistern-cache-{kind}-{instance}{'@' if kind == 'warm' else ''}.service")
        yield Dependent("cache", "redis", port, convert_to_connect_address(address), CLIENT_KEY in unit, instance)
