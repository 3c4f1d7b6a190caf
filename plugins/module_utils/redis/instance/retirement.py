"""Keep writes blocked on a site that is retired: its standby has been promoted to replace it. Does no I/O.

The block stays while the site follows the other one. Only its own promotion or a confirmation lifts it.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...host.errors import LosesData
from ...host.findings import Finding
from ...host.safety import Risk
from .. import acl, configuration, write_block
from ..write_block import DEFAULT_MAX_LAG, DIRECTIVE, MAX_LAG, Block
from .spec import InstanceSpec
from .state import InstanceState


def keep_block(spec: InstanceSpec, state: InstanceState) -> InstanceState:
    """Return the state with the block among the wanted settings, if the site is retired."""
    block = _find_block_of_site(spec, state)
    if not write_block.is_retired(block.value) or _is_reopening(spec):
        return state
    settings = {
        DIRECTIVE: str(block.add_to(state.wanted[DIRECTIVE])),
        MAX_LAG: state.wanted[MAX_LAG] if int(state.wanted[MAX_LAG]) else DEFAULT_MAX_LAG,
    }
    return replace(state, wanted=state.wanted | settings)


def add_block_to_config(text: str, state: InstanceState) -> str:
    names = [DIRECTIVE, MAX_LAG]
    lines = "".join(f"{name} {state.wanted[name]}\n" for name in names)
    return f"{configuration.remove_directives(text, names)}# Retired; see docs/redis/two-sites.md.\n{lines}"


def refuse_unconfirmed_reopening(spec: InstanceSpec, state: InstanceState) -> None:
    """Raise LosesData if this member has the block and its primary does not. Either of them may be out of date."""
    if not state.version or state.is_retired or _is_reopening(spec) or _has_missed_promotion(spec, state):
        return
    if _find_own_block(spec, state) >= Block.PROMOTION:
        risk = Risk(
            "REDIS_SITE_PARTLY_RETIRED",
            f"{spec.host} blocks writes because another site was promoted, but the primary of "
            f"{spec.deployment_name} accepts writes. This run would lift the block.",
            f"If another site is active, run CONFIG SET {DIRECTIVE} {Block.OPERATOR.value} on that primary and rerun.",
            write_block.format_reopen_confirmation(spec.deployment_name),
        )
        raise LosesData(risk.finding)


def warn_of_reopening(spec: InstanceSpec, state: InstanceState) -> Iterator[Finding]:
    if _is_reopening(spec) and _find_own_block(spec, state) >= Block.PROMOTION:
        yield Finding(
            "REDIS_SITE_REOPENED",
            f"this run lets {spec.deployment_name} accept writes again, although another site has replaced it. "
            "It lacks the writes of that site",
            "Make sure that the other site is stopped, or both sites will accept writes",
        ).as_warning()


def _is_reopening(spec: InstanceSpec) -> bool:
    return write_block.format_reopen_confirmation(spec.deployment_name) in map(str.strip, spec.confirm)


def _has_missed_promotion(spec: InstanceSpec, state: InstanceState) -> bool:
    """Whether its peers have the record of this site's promotion, and this member has yet to receive it."""
    key = acl.KEY + acl.PROMOTED
    return bool(state.wanted.get(key)) and not (state.running or state.on_disk or {}).get(key)


def _find_own_block(spec: InstanceSpec, state: InstanceState) -> Block:
    saved = configuration.get_directive_value(state.get_text(spec.conf.path), DIRECTIVE)
    return max(write_block.identify(saved), write_block.identify((state.running or {}).get(DIRECTIVE)))


def _find_block_of_site(spec: InstanceSpec, state: InstanceState) -> Block:
    """A running primary decides, so that a member that has missed the reopening cannot stop an active site."""
    own = _find_own_block(spec, state)
    if not spec.deployment or not state.view or not state.decision:
        return own
    primary = state.view.nodes.get(state.decision.primary or "")
    if primary and primary.is_primary:
        if state.decision.primary != spec.deployment.me:
            return write_block.identify(primary.min_replicas)
        # On a new machine, the package may have started an unconfigured server.
        if state.replicaof is not None:
            return own
    return max(own, *(write_block.identify(each.min_replicas) for each in state.view.nodes.values()))
