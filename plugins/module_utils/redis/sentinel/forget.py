"""Make a Sentinel forget removed replicas and Sentinels with SENTINEL RESET. It never forgets them automatically."""

import time

from ...host.findings import Finding
from ..connection import parse_pairs
from . import observe


def reset_monitor(client, name, expected_replicas, expected_sentinels, unwanted, seconds=30):
    """Run SENTINEL RESET for the monitor `name`, and wait until the Sentinel has rediscovered its replicas and peers.

    The wait ends when the Sentinel lists all of `expected_replicas` and `expected_sentinels` (the other Sentinels), and
    none of `unwanted`. All three contain endpoints. Until then it may lack a quorum, so reset one Sentinel at a time.

    Raises RuntimeError if the primary is down or failing over, and TimeoutError after `seconds`.
    """
    before = _read_primary(client, name)
    if before["trouble"]:
        raise RuntimeError(
            Finding(
                "SENTINEL_RESET_UNSAFE",
                f"Cannot run SENTINEL RESET {name} while the primary is down or failing over: "
                f"{before['endpoint']} has the flags {', '.join(before['trouble'])}",
            )
        )
    client.execute_command("SENTINEL", "RESET", name)
    deadline = time.monotonic() + seconds
    while True:
        problems = _find_problems_after_reset(
            client, name, before["endpoint"], expected_replicas, expected_sentinels, unwanted
        )
        if not problems:
            return
        if time.monotonic() > deadline:
            raise TimeoutError(
                Finding(
                    "SENTINEL_RESET_TIMEOUT",
                    f"The Sentinel has not reached the expected state {seconds} s after SENTINEL "
                    f"RESET: it {'; '.join(problems)}",
                )
            )
        time.sleep(0.5)


def _read_primary(client, name):
    reported = parse_pairs(client.execute_command("SENTINEL", "MASTER", name))
    trouble = sorted(set(reported["flags"].split(",")) - {"master"})
    return {"endpoint": observe.parse_endpoint(reported), "trouble": trouble}


def _find_problems_after_reset(client, name, primary, replicas, sentinels, unwanted):
    reported = _read_primary(client, name)
    problems = [f"flags the primary as {', '.join(reported['trouble'])}"] if reported["trouble"] else []
    if reported["endpoint"] != primary:
        problems.append(f"reports {reported['endpoint']} as the primary instead of {primary}")
    for kind, command, expected in (("replica", "REPLICAS", replicas), ("Sentinel", "SENTINELS", sentinels)):
        found, usable = set(), set()
        for entry in client.execute_command("SENTINEL", command, name):
            each = parse_pairs(entry)
            found.add(observe.parse_endpoint(each))
            if not {"s_down", "o_down", "disconnected"} & set(each["flags"].split(",")):
                usable.add(observe.parse_endpoint(each))
        problems += [f"cannot reach the {kind} {endpoint}" for endpoint in sorted(set(expected) - usable)]
        problems += [f"still lists the {kind} {endpoint}" for endpoint in sorted(found & set(unwanted))]
    return problems
