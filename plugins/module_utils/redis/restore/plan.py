"""How a backup is restored into a deployment that runs: the steps, or why not. Pure.

The primary becomes, for a moment, a replica of a server that has loaded the backup, and is primary again when it has
all of it; its own replicas follow by themselves, and an append-only file is written anew by the server. Writes are
refused by min-replicas-to-write, and Sentinels are kept from failing over by down-after-milliseconds: values so high
that they are told from what the inventory says, so that a run that was killed can be taken back.

Killed at any point (SIGKILL), this is left:

before `save`      writes are refused, Sentinels wait for long; the data is what it was
from `save` on     the way back is in the repository, its id in the journal on the machine of the primary
in `load`          the primary waits for a server that is gone, with its data of before, or has that of the backup
after `load`       the data of the backup; writes are refused

The next run of the same does what is left; the journal keeps it from taking half restored data for a way back.
"""

import time

from ansible_collections.cistern.core.plugins.module_utils.host import safety
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import topology as redis_topology
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.contract import Have, Step, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.hazards import STEP_HAZARDS

REPLICAS, LAG = "min-replicas-to-write", "min-replicas-max-lag"
# More than anybody has of either.
MARK = 1_000_000
PATIENCE = 1_000_000_000


def plan(want: Want, have: Have) -> list[Step]:
    """Return the steps of the instance on this machine, [] where another one is primary. Raises Refused."""
    me = want["deployment"]["me"] or ""
    if not acts(me, have):
        return []
    if not have["settings"]:
        raise Refused(
            "[RESTORE_INSTANCE_UNREACHABLE] the instance on this machine does not answer "
            f"({have['nodes'][me].get('why', '')}); start it first"
        )
    if have["journal"] is None:
        _ready(want, have, me)
    steps: list[Step] = [{"do": "fetch"}]
    steps += [
        {"do": "hold", "endpoint": each} for each, value in have["patience"].items() if value and value < PATIENCE
    ]
    closed = int(have["settings"][REPLICAS])
    if closed < MARK:
        steps.append({"do": "close", "to": closed + MARK})
    # A restart ends the write block of an interrupted restore, so the server may have new data.
    if closed < MARK or not (have["journal"] or {}).get("snapshot"):
        steps.append({"do": "save"})
    steps += [{"do": "load"}, {"do": "follow"}, {"do": "compare"}, {"do": "open", "to": closed % MARK}]
    steps += [
        {"do": "release", "endpoint": each, "to": value % PATIENCE} for each, value in have["patience"].items() if value
    ]
    safety.guard(steps, STEP_HAZARDS, want, have)
    return steps


def acts(me, have: Have) -> bool:
    """Whether the instance of this machine is the one that is restored into: the primary, or one that has begun."""
    return have["journal"] is not None or have["primary"] == me


def _ready(want: Want, have: Have, me):
    deployment = want["deployment"]
    if not have["settled"]:
        raise Refused(have["why"])
    problems = redis_topology.out_of_sync(deployment, have, me)
    if problems:
        raise Refused("; ".join(problems))
    for endpoint, state in have["sentinels"].items():
        host = next(each["host"] for each in deployment["sentinels"] if redis_topology.endpoint_of(each) == endpoint)
        if not state["answers"]:
            raise Refused(
                f"[RESTORE_SENTINEL_UNREACHABLE] the Sentinel of {host} does not answer ({state['why']}): "
                "it could fail over meanwhile"
            )
        if have["patience"].get(endpoint) is None:
            raise Refused(
                f"[RESTORE_SENTINEL_NOT_MONITORING] the Sentinel of {host} does not watch {deployment['name']}"
            )


def fits(have: Have, found) -> None:
    """Raise Refused where the server would not take what a backup has: `found` is {memory, databases}, as loaded."""
    limit = int(have["settings"].get("maxmemory", 0))
    if limit and found["memory"] > limit:
        raise Refused(
            f"[RESTORE_EXCEEDS_MAXMEMORY] the backup takes {found['memory'] >> 20} MiB in memory, "
            f"and maxmemory is {limit >> 20} MiB: keys would "
            "be evicted or refused; raise maxmemory first, or restore less"
        )
    databases = int(have["settings"].get("databases", 16))
    if found["databases"] > databases:
        raise Refused(
            f"[RESTORE_TOO_FEW_DATABASES] the backup has keys in database {found['databases'] - 1}, "
            f"and the server has {databases} databases: it "
            "would end when it reads them; raise databases first"
        )


def describe(step: Step, want: Want, hosts, sentinels) -> str:
    """Return a step as a sentence."""
    deployment, snapshot = want["deployment"], want["snapshot"]
    host = hosts.get(deployment["me"], deployment["me"])
    replicas = [name for endpoint, name in hosts.items() if endpoint != deployment["me"]]
    what = f"backup {snapshot['id']} ({snapshot.get('keys', '?')} keys)"
    if snapshot.get("moment"):
        what += time.strftime(" as of %Y-%m-%d %H:%M:%S UTC", time.gmtime(snapshot["moment"]))
    sentinel = sentinels.get(step.get("endpoint"), "")
    return {
        "fetch": (
            f"[RESTORE_FETCH] fetch {what} to {host}, load it into a server of its own and compare it with what "
            "was noted"
        ),
        "hold": f"[RESTORE_SUSPEND_FAILOVER] keep the Sentinel of {sentinel} from failing over",
        "close": f"[RESTORE_BLOCK_WRITES] refuse writes at {host}",
        "save": f"[RESTORE_SAVE_CURRENT_DATA] save what {host} has now into the repository, as the way back",
        "load": f"[RESTORE_LOAD_FILTERED] load {what} without what is left out into {host}"
        if want["only"] or want["without"]
        else f"[RESTORE_LOAD] load {what} into {host}",
        "follow": (
            f"[RESTORE_WAIT_FOR_REPLICAS] wait until {', '.join(replicas)} {'have' if len(replicas) > 1 else 'has'} it"
        )
        if replicas
        else f"[RESTORE_WAIT_FOR_DISK] wait until {host} has it on disk",
        "compare": f"[RESTORE_VERIFY] compare the keys of {', '.join([host, *replicas])} with those of the backup",
        "open": f"[RESTORE_ALLOW_WRITES] take writes at {host} again",
        "release": f"[RESTORE_RESUME_FAILOVER] let the Sentinel of {sentinel} fail over again",
    }[step["do"]]
