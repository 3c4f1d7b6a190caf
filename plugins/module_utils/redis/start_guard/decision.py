"""Decide whether a Redis server may start, must wait, or must first recover a replica's data (start guard). No I/O."""

from __future__ import annotations

import dataclasses
import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ...host.formatting import format_duration
from .. import data_sets, write_block
from ..data_sets import DataSet, Newest
from ..write_block import Block
from . import state, timeouts


class Action(enum.Enum):
    START = enum.auto()
    # keep a copy of the local files and start; as a replica of the peer, if there is one
    JOIN = enum.auto()
    # download the peer's data or, in a cluster, promote the peer
    RECOVER = enum.auto()
    WAIT = enum.auto()
    WAIT_FOR_LOAD = enum.auto()
    BLOCK = enum.auto()


@dataclass(frozen=True)
class Peer:
    """The state of another reachable Redis instance of the deployment or, in Redis Cluster, of the same shard."""

    host: str
    data: DataSet
    is_primary: bool = False
    is_loading: bool = False
    # whether it replicates from the local server, and whether the local server is configured to replicate from it
    is_follower: bool = False
    is_upstream: bool = False
    # the endpoint of the primary to which its replication link is up, or ""
    linked_to: str = ""
    # whether it is a replica of Situation.named_primary
    follows_named: bool = False
    # in a cluster: whether a majority of the primaries responds, and whether an election would have ended by now
    has_voters: bool = True
    is_election_overdue: bool = False
    min_replicas: int = 0
    # seconds since it started, if Sentinel cannot promote it yet; see candidacy.py
    suspended_for: int | None = None
    # seconds by which its clock is ahead of this machine's, if it has keys that would then expire early
    clock_lead: float = 0


@dataclass(frozen=True)
class Situation:
    data: DataSet
    peers: list[Peer]
    # members that might replicate from the local server and did not respond
    missing: list[str]
    is_replica: bool = False
    is_persistent: bool = True
    has_sentinels: bool = False
    is_cluster: bool = False
    request: str | None = None
    # the member that this machine's Sentinel names as the primary, or ""
    named_primary: str = ""
    # see state.Shutdown
    may_be_replaced: bool = False
    # whether Timeouts.failover has passed, and whether Timeouts.member has not
    is_overdue: bool = False
    may_wait_longer: bool = False
    # Timeouts.member
    timeout: int = 0


@dataclass(frozen=True)
class Decision:
    action: Action
    peer: str = ""
    reason: str = ""


def decide_start_action(situation: Situation) -> Decision:
    return (
        _decide_whether_replica_may_start(situation)
        if situation.is_replica
        else _decide_whether_primary_may_start(situation)
    )


def decide_write_block(own: Block, situation: Situation) -> Block:
    """Return the block to start with. The site may have been retired, promoted or reopened while this member was down.

    A promotion always blocks the primary, so its block is outdated on a replica alone. The operator's may not be.
    """
    found = [(peer, write_block.identify(peer.min_replicas)) for peer in situation.peers]
    of_primaries = [block for peer, block in found if peer.is_primary]
    if own >= Block.PROMOTION:
        is_site_open = of_primaries and not situation.missing and not any(block for _peer, block in found)
        return Block.NONE if own is Block.PROMOTION and situation.is_replica and is_site_open else own
    of_replicas = [block for peer, block in found if block is Block.OPERATOR or not peer.is_follower]
    theirs = max(of_primaries or of_replicas, default=Block.NONE)
    return theirs if theirs >= Block.PROMOTION else own


def list_unverified_members(situation: Situation) -> list[str]:
    """Describe the members that may have writes which a primary lacks, although it is about to start."""
    own = situation.data
    if own.origin == "complete" or not situation.is_persistent:
        return []
    followers = [peer for peer in situation.peers if peer.is_follower]
    found = [
        f"{peer.host} ({peer.data})"
        for peer in followers
        if peer.data.age is None and not data_sets.source_has_all_writes_of_copy(own, peer.data)
    ]
    is_compared = (situation.request and not situation.is_cluster) or any(
        peer.data.age is not None for peer in followers
    )
    return found + [f"{host} (unreachable)" for host in situation.missing if not is_compared]


def may_have_newer_data(peers: Sequence[Peer], own: DataSet) -> bool:
    """Whether one of the running `peers` has newer data than the local replica, or is still loading its data."""
    newest = data_sets.select_replica_with_newest_data({"": own} | {peer.host: peer.data for peer in peers})
    return bool(newest) or any(peer.is_loading for peer in peers)


def _decide_to_wait_for_loading_peer(peer: Peer) -> Decision:
    return Decision(Action.WAIT_FOR_LOAD, reason=f"{peer.host} is loading its data.")


def _decide_whether_replica_may_start(situation: Situation) -> Decision:
    """Decide whether a replica may start, given that synchronizing with its primary will overwrite its data.

    If the primary is unreachable, the replica may start. The primary runs its own check when it starts, and waits for
    its replicas to compare their data with its own.
    """
    if not situation.data.has_data or not situation.is_persistent:
        return Decision(Action.START)
    primaries = [peer for peer in situation.peers if peer.is_primary and (peer.is_upstream or situation.has_sentinels)]
    if not primaries:
        return Decision(Action.JOIN)
    primary = max(primaries, key=lambda peer: (peer.is_upstream, peer.data.keys))
    return (
        _decide_to_wait_for_loading_peer(primary)
        if primary.is_loading
        else _decide_whether_to_replicate_primary(situation, primary)
    )


def _decide_whether_to_replicate_primary(situation: Situation, primary: Peer) -> Decision:
    own = situation.data
    is_suspect = data_sets.has_diverged(primary.data, own) or (
        data_sets.has_restarted_since_copy_was_made(primary.data, own)
        and not data_sets.source_has_all_writes_of_copy(primary.data, own)
    )
    if is_suspect and data_sets.may_lack_most_keys(primary.data, own) and situation.request != state.CONFIRMED:
        reason = f"The primary {primary.host} has {primary.data}, and would overwrite the files on this host ({own})."
        return Decision(Action.BLOCK, reason=reason)
    return Decision(Action.JOIN, primary.host)


def _decide_whether_primary_may_start(situation: Situation) -> Decision:
    followers = {peer.host: peer.data for peer in situation.peers if peer.is_follower and not peer.is_loading}
    if successor := _find_new_primary(situation, followers):
        return _decide_whether_to_replicate_primary(situation, successor)
    is_replaced = situation.named_primary in situation.missing and any(peer.follows_named for peer in situation.peers)
    if is_replaced and not any(peer.is_follower for peer in situation.peers) and not situation.request:
        # A failover preceded the power failure. Otherwise both primaries would wait for each other.
        return Decision(Action.JOIN, situation.named_primary)
    loading = [peer for peer in situation.peers if peer.is_loading]
    may_have_rival = not situation.is_cluster and any(peer.is_primary for peer in loading)
    if loading and (situation.data.origin != "complete" or may_have_rival):
        return _decide_to_wait_for_loading_peer(loading[0])
    if decision := _decide_whether_to_wait_for_replicas(situation, followers):
        return decision
    newest = data_sets.select_replica_with_newest_data(
        {host: data for host, data in followers.items() if _is_replica_newer(situation, data)}
    )
    unclear = (
        {}
        if situation.is_cluster
        else data_sets.select_replicas_by_data_recency(situation.data, followers, Newest.UNCLEAR)
    )
    if not newest and situation.request == state.RECOVER:
        # The operator has confirmed the loss of the local files.
        newest = data_sets.select_replica_with_newest_data(unclear)
    if not newest and unclear and situation.data.origin == "replaced" and not situation.request:
        replicas = ", ".join(f"{host} ({data})" for host, data in unclear.items())
        reason = f"The files on this host ({situation.data}) changed after Redis stopped, and {replicas} may be newer."
        return Decision(Action.BLOCK, reason=reason)
    if not newest:
        return _decide_start_as_primary(situation, followers)
    is_certain = data_sets.source_has_all_writes_of_copy(followers[newest], situation.data)
    claim = "has" if is_certain else "seems to have"
    reason = (
        f"The replica {newest} {claim} newer data ({followers[newest]}) than the files on this host ({situation.data})."
    )
    [replica] = [peer for peer in situation.peers if peer.host == newest]
    decision = _decide_whether_to_wait_for_failover(situation, replica, reason)
    if decision.action is Action.RECOVER and replica.clock_lead > 0:
        # A download promotes the replica too.
        reason += (
            f" Its clock is {format_duration(replica.clock_lead)} ahead of this machine's, so recovering that data "
            "would delete keys before they expire. Correct the wrong clock."
        )
        return Decision(Action.BLOCK, reason=reason)
    return decision


def _decide_whether_to_wait_for_failover(situation: Situation, replica: Peer, reason: str) -> Decision:
    """Decide how a replica's newer data is preserved. The local server never starts with its own files."""
    if situation.request:
        return Decision(Action.RECOVER, replica.host, reason)
    if situation.missing and not replica.has_voters:
        # This may be the minority side of a network partition.
        reason += (
            " It cannot be promoted: no majority of the primaries responds, and the unreachable "
            f"{', '.join(situation.missing)} may have been promoted already."
        )
        return Decision(Action.BLOCK if situation.is_overdue else Action.WAIT, reason=reason)
    # A cluster replica that has not had a link since it started never requests a failover.
    may_be_elected = replica.data.age is not None and replica.has_voters and not replica.is_election_overdue
    may_be_promoted = situation.has_sentinels and replica.suspended_for is None
    if (may_be_promoted or (situation.is_cluster and may_be_elected)) and not situation.is_overdue:
        return Decision(Action.WAIT, reason=f"{reason} Waiting for a failover.")
    return Decision(Action.RECOVER, replica.host, reason)


def _decide_start_as_primary(situation: Situation, followers: Mapping[str, DataSet]) -> Decision:
    """Decide whether a stopped primary may start, given that no replica has newer data.

    If the Sentinels have promoted another instance meanwhile, this server will become a replica and its data will be
    overwritten. It then starts only after a safety copy of its data files. If most of its keys would be lost, the start
    can be blocked instead.
    """
    rivals = [peer for peer in situation.peers if peer.is_primary and not peer.is_loading]
    if not situation.has_sentinels and not situation.is_cluster and not followers and not situation.request:
        return _avoid_second_primary(situation, rivals)
    if not rivals or not situation.has_sentinels:
        return Decision(Action.START)
    return (
        Decision(Action.JOIN)
        if followers or situation.request
        else dataclasses.replace(_decide_whether_to_replicate_primary(situation, rivals[0]), peer="")
    )


def _avoid_second_primary(situation: Situation, rivals: list[Peer]) -> Decision:
    """Without Sentinel, nothing would demote a previous primary that returns after a forced promotion."""
    for rival in sorted(rivals, key=lambda peer: -peer.data.keys):
        was_promoted = _was_promoted_since(rival, situation.data)
        if was_promoted and (rival.data.has_data or not situation.data.has_data):
            return _decide_whether_to_replicate_primary(situation, rival)
        if was_promoted or rival.data.has_data:
            return Decision(Action.BLOCK, reason=f"{rival.host} is already a primary, with {rival.data}.")
    # The current primary may have been added after this machine was lost.
    for peer in situation.peers:
        if peer.linked_to:
            primary = peer.linked_to.replace(" ", " port ")
            return Decision(Action.BLOCK, reason=f"{peer.host} replicates from another primary, at {primary}.")
    return Decision(Action.START)


def _was_promoted_since(peer: Peer, own: DataSet) -> bool:
    return peer.data.fork_offset >= 0 and not data_sets.has_restarted_since_copy_was_made(peer.data, own)


def _find_new_primary(situation: Situation, followers: Mapping[str, DataSet]) -> Peer | None:
    """Return the peer that has replaced the local server as primary."""
    own = situation.data
    if situation.request and not situation.is_cluster and not situation.has_sentinels:
        return None
    for peer in situation.peers:
        if not peer.is_primary or peer.is_loading:
            continue
        has_all = all(data_sets.source_has_all_writes_of_copy(peer.data, data) for data in followers.values())
        if (
            situation.is_cluster
            or (has_all and peer.data.has_data and data_sets.source_has_all_writes_of_copy(peer.data, own))
            or (has_all and situation.has_sentinels and _was_promoted_since(peer, own))
        ):
            return peer
    return None


def _decide_whether_to_wait_for_replicas(situation: Situation, followers: Mapping[str, DataSet]) -> Decision | None:
    if not situation.missing or any(data.age is not None for data in followers.values()):
        return None
    suspensions = [peer.suspended_for for peer in situation.peers if peer.host in followers]
    latest = situation.timeout - min(situation.timeout, timeouts.DEFAULT_SECONDS) / 2
    if situation.has_sentinels and any(seconds is None or seconds >= latest for seconds in suspensions):
        # The primary must be running before the Sentinels can promote a replica, which may have older data.
        return None
    own = situation.data
    if situation.request == state.RECOVER:
        should_wait = must_wait = not followers
    else:
        # A run compares stopped members on the controller, except in a cluster.
        # Sentinel would promote a replaced primary again while its successor is booting.
        is_alone = not followers and not any(peer.is_primary for peer in situation.peers)
        may_be_stale = own.origin != "complete" or (situation.may_be_replaced and is_alone)
        should_wait = may_be_stale and (situation.is_cluster or not situation.request)
        has_lost_files = situation.is_persistent and (not own.has_data or own.origin == "replaced")
        must_wait = should_wait and has_lost_files and not followers and not situation.request
    reason = f"The files on this host contain {own}, and {', '.join(situation.missing)} may have newer data."
    # A blocked start is retried indefinitely, and reports its cause.
    is_patient = situation.may_wait_longer and not must_wait and situation.request != state.CONFIRMED
    if should_wait and (is_patient or not situation.is_overdue):
        limit = "" if must_wait else f" The wait ends after at most {situation.timeout} s (redis_start_guard_timeout)."
        return Decision(Action.WAIT, reason=reason + limit)
    return Decision(Action.BLOCK, reason=reason) if must_wait else None


def _is_replica_newer(situation: Situation, replica: DataSet) -> bool:
    """Whether a replica has newer data than the local RDB or AOF files.

    If the replication IDs do not show which is newer, key counts and replication offsets may decide.
    """
    own = situation.data
    newest = data_sets.determine_which_has_newer_data(own, replica)
    if newest is not Newest.UNCLEAR or own.origin == "complete" or (situation.request and not situation.is_cluster):
        return newest is Newest.REPLICA
    if own.origin == "unknown" and not data_sets.has_fewer_keys(own, replica):
        # This is the usual state after a power failure.
        return False
    # Offsets continue across restarts from Redis 7.0. A replica that loaded an AOF reports 0 or 1.
    return data_sets.has_less_than_half_the_keys(own, replica) or replica.offset > max(own.offset, 1)
