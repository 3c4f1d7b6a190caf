"""Find the known vulnerabilities of a Redis package from its version and changelog. Does no I/O.

This module is installed on hosts with the metrics job, so it imports nothing else from the collection.
"""

import re

# The server packages, which are also the names of their binaries.
SERVERS = ("redis-server", "redis-sentinel")


def find_unfixed_vulnerabilities(advisories, version, fixed_ids):
    """Return the security advisories that affect a version of the Redis package.

    `fixed_ids` lists the CVEs that the package's changelog reports as fixed, or is None if there is no changelog.
    Distributions backport fixes without changing the Redis version, so their packages cannot be assessed without a
    changelog, and the result is []. Packages from packages.redis.io can be assessed by version alone.
    """
    release = re.match(r"(?:\d+:)?(\d+)\.(\d+)\.(\d+)", version)
    if not release or (fixed_ids is None and not re.search(r"-\d+rl\d", version)):
        return []
    number = tuple(map(int, release.groups()))
    unpatched = [
        each for each in advisories if each["id"] not in (fixed_ids or ()) and (each["fixed"] or fixed_ids is not None)
    ]
    return [each for each in unpatched if _is_affected(number, each)]


def _is_affected(number, advisory):
    """Whether a Redis release is affected by a security advisory.

    The advisory's `fixed` lists the first fixed release of each series; newer series are safe.
    """
    first_fixed = {tuple(parts[:2]): parts[2] for parts in map(_parse_version, advisory["fixed"])}
    if number[:2] < tuple(_parse_version(advisory.get("since", "0.0"))):
        return False
    if number[:2] in first_fixed:
        return number[2] < first_fixed[number[:2]]
    return not first_fixed or number[:2] < max(first_fixed)


def _parse_version(text):
    return [int(part) for part in text.split(".")]
