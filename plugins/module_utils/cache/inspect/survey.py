"""Scan all non-empty databases of a server and summarize their keys."""

from ..key_patterns import Families
from .key_scan import Scan
from .key_stats import Tally


def scan_databases(connect, policy, rate, by="script"):
    """Scan the keys of all non-empty databases, and return statistics per database and cache key family.

    The result is {scan: scan statistics, databases: [key statistics]}. `connect(number)` returns a client for a
    database. `rate` is in keys per second. `by` selects how keys are inspected: with a Lua "script" or with plain
    "commands".
    """
    client = connect(0)
    scan = Scan(client, rate, by)
    families = Families(policy)
    found = []
    for number in list_databases(client):
        tally = Tally(policy, families)
        for page in scan.iter_key_batches(connect(number)):
            tally.add_scanned_keys(page)
        found.append({"db": number, **tally.summary()})
    return {
        "scan": {
            "keys": scan.keys,
            "pages": scan.pages,
            "seconds": round(scan.seconds, 3),
            "rate": rate,
            "server_seconds": round(scan.busy, 3),
            "page_seconds": round(scan.busy / scan.pages, 6) if scan.pages else 0,
            "method": scan.by,
        },
        "databases": found,
    }


def list_databases(client):
    """Return the numbers of the non-empty databases, always including 0."""
    found = {int(name[2:]) for name in client.info("keyspace") if name.startswith("db") and name[2:].isdigit()}
    return sorted({0, *found})
