"""`python3 -m cistern.monitoring.redis_holes ADVISORIES FILE`: leave the known holes of Redis for the node exporter.

The machine notices by itself that an upgrade has closed one.
"""

import contextlib
import glob
import json
import os
import re
import sys
import time

from ..host import atomic, changelog, packages, textfile
from ..redis import holes

METRIC = "cistern_redis_hole"


def main():
    """Write the metrics."""
    source, target = sys.argv[1:]
    with open(source, encoding="utf-8") as file:
        known = json.load(file)
    advisories = known["advisories"]
    there = packages.installed(holes.SERVERS)
    closed = changelog.closed(there)
    found = {each["id"] for package in there.values() for each in holes.open_in(advisories, package["version"], closed)}
    if former_runs():
        found |= reported(target)
    atomic.write(target, metrics(known, found))


def metrics(known, found):
    """Return a line for each of the advisories that are `known`, {date, advisories}: 1 where its hole is there."""
    description = f"Whether the installed or running Redis has this vulnerability. Advisories as of {known['date']}."
    return textfile.format_gauges(
        (METRIC, description, {name: each[name] for name in ("id", "needs", "what")}, each["id"] in found)
        for each in known["advisories"]
    )


def reported(path):
    """Return the holes that were reported last."""
    with contextlib.suppress(FileNotFoundError), open(path, encoding="utf-8") as file:
        return set(re.findall(rf'^{METRIC}{{id="([^"]+)".* 1(?:\.0)?$', file.read(), re.MULTILINE))
    return set()


def former_runs(processes="/proc", programs="/usr/bin"):
    """Whether a server runs the program from before an upgrade, with the holes of that: it is older than the file."""
    boot = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
    for path in glob.glob(f"{processes}/[0-9]*/stat"):
        # one that has ended meanwhile
        with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as file:
            name, _sep, rest = file.read().partition("(")[2].rpartition(")")
            if name in holes.SERVERS:
                started = boot + int(rest.split()[19]) / os.sysconf("SC_CLK_TCK")
                if started < os.stat(f"{programs}/{name}").st_ctime:
                    return True
    return False


if __name__ == "__main__":
    main()
