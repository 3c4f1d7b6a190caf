"""Report an nftables table of Cistern's that does not protect its port."""

from __future__ import annotations

import subprocess

from ..host import fs
from ..host.findings import Finding, Severity
from .spec import COMMAND_TIMEOUT_SECONDS, UnitsSpec

NFT = "/usr/sbin/nft"


def find_open_bus(spec: UnitsSpec) -> list[Finding]:
    """Return a warning if the table `bus_table` is not loaded, with the cause."""
    if not spec.bus_table:
        return []
    if not fs.exists(NFT):
        cause, remedy = "nftables is not installed", "Run `apt-get install nftables` on the host, and rerun"
    elif spec.only_if_exists and not fs.exists(spec.only_if_exists):
        cause = "the source address of a member is not known yet, and rules could lock it out"
        remedy = "Run cistern.core.redis without --limit while all nodes are up"
    else:
        command = [NFT, "list", "table", "inet", spec.bus_table]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=COMMAND_TIMEOUT_SECONDS)
        if not done.returncode:
            return []
        cause = f"the host has not loaded the nftables rules ({' '.join(done.stderr.splitlines()[:1])})"
        remedy = "Give the host CAP_NET_ADMIN and a kernel with nftables, and rerun"
    problem = f"any host that reaches the cluster bus can join and take over slots: {cause}"
    return [
        Finding("CLUSTER_BUS_UNPROTECTED", problem, f"{remedy}. Or set redis_tls: required", severity=Severity.WARNING)
    ]
