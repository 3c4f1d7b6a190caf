"""`python3 -m cistern.monitoring.redis_vulnerabilities ADVISORIES FILE`: export known Redis vulnerabilities as metrics.

FILE is for the node exporter's textfile collector. This runs on the host, so the metrics follow package upgrades.
"""

import contextlib
import glob
import json
import os
import re
import sys
import time

from ..host import atomic, changelog, packages, textfile
from ..redis import flavors, vulnerabilities

METRIC = "cistern_redis_vulnerability"


def main():
    """Check the installed Redis packages against the advisories, and write the vulnerability metrics file."""
    source, target = sys.argv[1:]
    with open(source, encoding="utf-8") as file:
        known = json.load(file)
    advisories = known["advisories"]
    installed = packages.query_installed_packages(vulnerabilities.SERVERS)
    fixed_ids = changelog.read_fixed_cves(installed)
    found = {
        each["id"]
        for package in installed.values()
        for each in vulnerabilities.find_unfixed_vulnerabilities(advisories, package["version"], fixed_ids)
    }
    if is_process_older_than_binary():
        found |= read_advisory_ids_from_metrics_file(target)
    # The advisories do not cover Valkey, for which zeros would be misleading.
    atomic.write_atomically(target, format_metrics(known, found) if flavors.LOCAL.has_advisories else "")


def format_metrics(known, found):
    """Return one Prometheus gauge per Redis security advisory: 1 if this host is affected, otherwise 0.

    `known` has the list of all `advisories` and the `date` of that list. `found` has the IDs of the advisories that
    affect this host.
    """
    description = f"Whether the installed or running Redis has this vulnerability. Advisories as of {known['date']}."
    return textfile.format_gauges(
        (METRIC, description, {name: each[name] for name in ("id", "needs", "what")}, each["id"] in found)
        for each in known["advisories"]
    )


def read_advisory_ids_from_metrics_file(path):
    """Return the advisory IDs that have the value 1 in the existing metrics file."""
    with contextlib.suppress(FileNotFoundError), open(path, encoding="utf-8") as file:
        return set(re.findall(r'^\w+{id="([^"]+)".* 1(?:\.0)?$', file.read(), re.MULTILINE))
    return set()


def is_process_older_than_binary(processes="/proc", programs="/usr/bin"):
    """Whether a server process is older than its binary, and so still has the vulnerabilities of the old version."""
    boot = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
    for path in glob.glob(f"{processes}/[0-9]*/stat"):
        # The process may have exited.
        with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as file:
            name, _sep, rest = file.read().partition("(")[2].rpartition(")")
            if name in vulnerabilities.SERVERS:
                started = boot + int(rest.split()[19]) / os.sysconf("SC_CLK_TCK")
                if started < os.stat(f"{programs}/{name}").st_ctime:
                    return True
    return False


if __name__ == "__main__":
    main()
