"""Promote a deployment that follows an external primary (source): observe, plan, guard and apply.

A failure before the promotion lets the source accept writes again. After SIGKILL, the short pause expires by itself.
A source that already rejects writes, or has the long pause, stays so, and a rerun completes the promotion.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable
from dataclasses import replace

from ...host import safety, versions
from ...host.errors import Failed, Refused
from ...host.findings import Finding
from ...host.interruption import RunEnded, require_active_run
from .. import clocks, login, source, topology, topology_queries, write_block
from ..connection import ErrorReply
from ..runtime import require_writable_config
from ..sentinel.conf import version_logs_passwords
from . import steps
from .plan import advise, advise_again, describe_gaps, plan_promotion
from .spec import PromotionResult, PromotionSpec, PromotionState
from .steps import MIN_REPLICAS, PromotionStep, Servers

FAILURES = (*login.ERRORS, *source.MALFORMED, ErrorReply, Failed, RunEnded)
# The source is untrusted, and could list any number of replicas.
MAX_SOURCE_REPLICAS = 32


def promote(spec: PromotionSpec, check_mode: bool, begin_changes: Callable[[], None]) -> PromotionResult:
    """Raises Refused and FAILURES."""
    view = topology_queries.query_deployment_state(replace(spec.deployment, sentinels=[]), [spec.password], [])
    followers = [endpoint for endpoint, each in view.nodes.items() if each.source]
    if not followers and source.is_any_promoted(spec.deployment.nodes, [spec.password]):
        return _report_earlier_promotion(spec, view)
    if len(followers) != 1:
        raise Refused(
            Finding(
                "PROMOTION_NOT_FOLLOWING",
                f"{len(followers)} running members of {spec.deployment.name} follow an external primary",
                "Run cistern.core.redis first. If the follower is lost, see docs/redis/follow.md",
            )
        )
    servers = Servers(spec, followers[0])
    state = _observe(servers, view)
    planned = plan_promotion(spec, state)
    safety.refuse_unconfirmed_risks(planned, spec, state, spec.confirm)
    if not check_mode:
        if not state.source.problem:
            # Do not interrupt the source's clients while the follower is far behind.
            steps.CatchUp().apply(servers)
        require_active_run()
        begin_changes()
        require_writable_config(spec.deployment.hosts[servers.endpoint], servers.follower)
        _apply(planned, servers, state)
    heading = "After a real run:" if check_mode else f"{spec.deployment.name} is promoted."
    report = [heading, *advise(spec, state), *describe_gaps(state, servers.unsaved)]
    return PromotionResult(changed=True, steps=[*map(str, planned)], report=report)


def _report_earlier_promotion(spec: PromotionSpec, view: topology.View) -> PromotionResult:
    """After Ctrl-C, the host completes the promotion, but the operator never sees its report."""
    min_replicas = 0
    with contextlib.suppress(*FAILURES), source.SourceConnection(spec.source) as link:
        min_replicas = int(link.call("CONFIG", "GET", MIN_REPLICAS)[1])
    heading = f"{spec.deployment.name} was already promoted."
    return PromotionResult(report=[heading, *advise_again(spec, view, min_replicas)])


def _observe(servers: Servers, view: topology.View) -> PromotionState:
    found = source.query_state(servers.spec.source)
    info = servers.follower.info()
    source_min_replicas = None if found.problem else _query_min_replicas(servers.source, found.version)
    return PromotionState(
        view=view,
        follower=servers.endpoint,
        source=found,
        # Only a server that supports and allows the command validates its timeout.
        can_pause=not found.problem and "negative" in servers.source.try_command("CLIENT", "PAUSE", -1, "WRITE"),
        source_min_replicas=source_min_replicas,
        source_replicas={} if found.problem else _query_source_replicas(servers, found.version, source_min_replicas),
        min_replicas=write_block.remove(servers.follower.execute_command("CONFIG", "GET", MIN_REPLICAS)[1]),
        maxmemory=info.get_int("maxmemory"),
        needed_bytes=source.estimate_memory(
            found, info.get_text("maxmemory_policy"), info.get_int("repl_backlog_size"), source.measure_data(info)
        ),
        sentinels=[node for node in servers.spec.deployment.sentinels if _is_configurable(servers, node)],
        clock=clocks.read_offset(servers.follower),
        source_clock=None if found.problem else clocks.read_offset(servers.source),
    )


def _is_configurable(servers: Servers, sentinel: topology.Node) -> bool:
    """A password that a Sentinel has logged can be masked only on its own host."""
    with contextlib.suppress(*login.ERRORS):
        return not version_logs_passwords(servers.connect_to_sentinel(sentinel).info().version)
    return False


def _query_source_replicas(servers: Servers, version: str, min_replicas: int | None) -> dict[str, int | None]:
    """Followers and snapshot downloads are omitted, because they cannot become the primary of the source's site."""
    primary = servers.source.info("replication")
    listed = [each.endpoint for each in primary.replicas if each.port > topology.FOLLOWER_PORT]
    valid = [each for each in listed if re.fullmatch(r"[\w.:-]{1,253} \d{1,5}", each, re.ASCII)]
    found: dict[str, int | None] = dict.fromkeys(valid[:MAX_SOURCE_REPLICAS])
    if min_replicas is None:  # Whatever prevents the block on the source would apply to its successor too.
        return found
    for endpoint in found.keys() - servers.spec.deployment.hosts.keys():
        with contextlib.suppress(*FAILURES), servers.connect_to_old_site(endpoint) as link:
            # Behind address translation, the endpoint may belong to an unrelated server.
            own = link.info("replication")
            if not own.is_primary and own.get_text("master_replid") == primary.get_text("master_replid"):
                found[endpoint] = _query_min_replicas(link, version)
    return found


def _query_min_replicas(link: source.SourceConnection, version: str) -> int | None:
    with contextlib.suppress(ErrorReply, *source.MALFORMED):
        current = int(link.call("CONFIG", "GET", MIN_REPLICAS)[1])
        link.call("CONFIG", "SET", MIN_REPLICAS, current)
        # Before Redis 7.0, scripts ignore the directive. A maximum lag of 0 disables it.
        has_exempt_scripts = versions.parse(version) < (7,) and link.info("commandstats").get_groups("cmdstat_eval")
        if int(link.call("CONFIG", "GET", "min-replicas-max-lag")[1]) and not has_exempt_scripts:
            return current
    return None


def _apply(planned: list[PromotionStep], servers: Servers, state: PromotionState) -> None:
    may_be_promoted = False
    try:
        for step in planned:
            may_be_promoted = may_be_promoted or isinstance(step, steps.Promote)
            step.apply(servers)
    except FAILURES as error:
        cause = Finding.from_error("PROMOTION_FAILED", error)
        # Two writable primaries would be worse than none.
        if not may_be_promoted and _resume_source(servers, state):
            remedy = "The deployment still follows the external primary, which accepts writes. Rerun to try again."
        else:
            remedy = f"Rerun to complete the promotion. Assume that {advise(servers.spec, state)[0]}"
        raise Failed(Finding(cause.code, source.format_error(servers.spec.source, cause.text), remedy)) from error


def _resume_source(servers: Servers, state: PromotionState) -> bool:
    """Undo this run's blocks, and return whether none remains. The previous connection may have an unread reply."""
    primary = servers.spec.source.endpoint
    replicas = {endpoint: value for endpoint, value in state.source_replicas.items() if value is not None}
    is_open = not write_block.is_retired(state.source_min_replicas)
    for endpoint, value in {primary: state.source_min_replicas, **replicas}.items():
        try:
            with servers.connect_to_old_site(endpoint) as link:
                if value is not None:
                    was_changed = int(link.call("CONFIG", "GET", MIN_REPLICAS)[1]) != value
                    link.call("CONFIG", "SET", MIN_REPLICAS, value)
                    if was_changed:
                        link.try_command("CONFIG", "REWRITE")
                if endpoint == primary and state.can_pause:
                    link.call("CLIENT", "UNPAUSE")
        except FAILURES:
            is_open = False
    return is_open
