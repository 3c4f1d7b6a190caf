"""Read how much memory a machine's services may use. In a container, /proc/meminfo describes the container's host."""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from . import fs

PROC = "/proc"
CGROUPS = "/sys/fs/cgroup"
SERVICES = "/system.slice"


class _Limit(NamedTuple):
    size: int
    # Without the page cache, which the kernel reclaims.
    used: int


def read_total_bytes() -> int:
    """Return the machine's memory, or the cgroup limit that applies to all services if that is lower."""
    return min([_read_meminfo("MemTotal"), *(limit.size for limit in _read_limits([SERVICES]))])


def read_unit_limits() -> dict[str, int]:
    """Return {unit: bytes} for the running services whose MemoryMax, or that of their slice, is below the total."""
    total = read_total_bytes()
    found = {}
    for root in (CGROUPS, f"{CGROUPS}/memory"):
        # The instances of a template unit have a slice of their own.
        for path in (*fs.glob(f"{root}{SERVICES}/*.service"), *fs.glob(f"{root}{SERVICES}/*.slice/*.service")):
            with contextlib.suppress(OSError):  # The service has just stopped.
                size = min((limit.size for limit in _read_limits([path.removeprefix(root)])), default=total)
                if size < total:
                    found[os.path.basename(path)] = size
    return found


def read_available_bytes() -> int:
    """Return the memory that a new service, or a child of the calling service, can use."""
    own = re.findall(rf"(?m)^\d+:(?:memory)?:({SERVICES}/.*)$", fs.read_text_or_empty(f"{PROC}/{os.getpid()}/cgroup"))
    unused = [max(0, limit.size - limit.used) for limit in _read_limits([SERVICES, *own])]
    return min([_read_meminfo("MemAvailable"), *unused])


def _read_meminfo(name: str) -> int:
    return _read_counters(f"{PROC}/meminfo").get(name, 0) << 10


def _read_counters(path: str) -> dict[str, int]:
    return {name: int(value) for name, value in re.findall(r"(?m)^(\w+):?\s+(\d+)", fs.read_text_or_empty(path))}


def _read_limits(groups: Iterable[str]) -> Iterator[_Limit]:
    """Yield the limits of cgroups and their ancestors, in cgroup v2 and v1."""
    for group in {path.rsplit("/", depth)[0] for path in groups for depth in range(path.count("/") + 1)}:
        for root, limit_file, usage_file, prefix in (
            (CGROUPS, "memory.max", "memory.current", ""),
            (f"{CGROUPS}/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_"),
        ):
            directory = f"{root}{group}"
            size = fs.read_text_or_empty(f"{directory}/{limit_file}").strip()
            if size.isdigit():
                counters = _read_counters(f"{directory}/memory.stat")
                cache = sum(counters.get(prefix + name, 0) for name in ("active_file", "inactive_file"))
                usage = int(fs.read_text_or_empty(f"{directory}/{usage_file}") or 0)
                yield _Limit(size=int(size), used=usage - cache)
