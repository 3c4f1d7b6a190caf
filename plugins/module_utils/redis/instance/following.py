"""Make the member that would be the primary replicate an external primary (source), until it is promoted."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, replace

from ...host import fs
from ...host.errors import LosesData
from ...host.findings import Finding
from ...host.safety import Effect, Hazard, Risk
from .. import acl, configuration, data_sets, flavors, login, modules, source, topology_queries, write_block
from ..client import Link
from ..source_spec import Source, SourceState
from . import replication_risks, steps
from .observe import read_instance_state
from .spec import InstanceSpec
from .state import InstanceState
from .steps import Instance, InstanceStep


def resolve_role(spec: InstanceSpec, seconds: float) -> InstanceSpec:
    """Return the spec for this member's role. Only the follower keeps `source`. Waits `seconds` for a failover."""
    member = replace(spec, source=None)
    link = Link()
    state = read_instance_state(member, link, seconds)
    # A member that was down during a promotion gets the record from its peers, as does a new machine.
    if not state.is_retired and (
        _has_record(spec, state, link)
        or (spec.deployment and source.is_any_promoted(spec.deployment.nodes, state.passwords or [spec.password]))
    ):
        return replace(member, users=[*spec.users, source.PROMOTED])
    # A site that its standby has replaced would otherwise accept writes just before it starts to follow.
    reopen = write_block.format_reopen_confirmation(spec.deployment_name)
    spec = replace(spec, confirm=[each for each in spec.confirm if each.strip() != reopen])
    if not spec.source or not _would_be_primary(member, state):
        return replace(spec, source=None)
    lines = spec.source.conf_lines
    text = configuration.remove_directives(spec.conf_text, configuration.list_directive_names(lines)) + lines
    return replace(spec, conf=spec.conf.with_text(text))


def has_promotion_record(spec: InstanceSpec) -> bool:
    """`spec` is a result of resolve_role()."""
    return source.PROMOTED in spec.users


def _has_record(spec: InstanceSpec, state: InstanceState, link: Link) -> bool:
    saved = acl.parse_users(state.get_text(spec.conf.path)) | acl.parse_users(state.get_text(state.acl_file))
    return source.PROMOTED.name in saved or bool(link.client and source.is_promoted(link.client))


def _would_be_primary(spec: InstanceSpec, state: InstanceState) -> bool:
    if not spec.deployment:
        return True
    primary = replication_risks.predict_primary(spec, state) if state.decision else spec.deployment.initial
    return primary == spec.deployment.me


def adapt_plan(spec: InstanceSpec, state: InstanceState, planned: list[InstanceStep]) -> list[InstanceStep]:
    """Add the steps that connect the follower to the source. Raises LosesData if it cannot or must not follow."""
    if not spec.source or not state.source:
        if _would_be_primary(spec, state):
            raise LosesData(_explain_missing_variable(spec))
        return planned
    is_new = state.followed != spec.source.endpoint
    if errors := list(_find_errors(spec, state, spec.source, state.source, is_new)):
        raise LosesData(*errors)
    follow = FollowSource(spec.source, state.source, is_new)
    monitoring = [name for name, each in state.view.sentinels.items() if each.primary] if state.view else []
    before: list[InstanceStep] = [SuspendFailover()] if monitoring else []
    may_reconnect = any(isinstance(step, (steps.Start, steps.SetConfig)) for step in planned)
    is_down = not (state.following and state.following.is_link_up)
    return before + planned + ([follow] if is_new or (may_reconnect and is_down) else [])


def _explain_missing_variable(spec: InstanceSpec) -> Finding:
    return Finding(
        "REDIS_SOURCE_NOT_PROMOTED",
        f"{spec.host} still follows an external primary, and this run would end that without a promotion",
        f"Keep redis_external_primary until cistern.core.redis_promote -e cistern_target={spec.deployment_name} has "
        f"run. To detach without changing the external primary, run REPLICAOF NO ONE on {spec.host} and rerun",
    )


def _find_errors(
    spec: InstanceSpec, state: InstanceState, wanted: Source, found: SourceState, is_new: bool
) -> Iterator[Finding]:
    """An outage of the source must not block other changes, but an untested login must not replace the current one."""
    current = state.running or state.on_disk or {}
    changes_login = any(current.get(name) != state.wanted.get(name) for name in ("masterauth", "masteruser"))
    # The source may require the certificate that this run has yet to issue.
    is_premature = found.is_unreachable and wanted.ca and not fs.exists(wanted.certificate)
    if found.problem and (is_new or changes_login) and not is_premature:
        yield found.problem
    own_id = state.followed_data.replication_id if state.followed_data and state.online_replicas is not None else None
    is_own_standby = own_id is not None and own_id == found.data.replication_id
    if is_new and (state.is_retired or is_own_standby) and not found.is_primary:
        yield Finding(
            "REDIS_SOURCE_NOT_PRIMARY",
            f"{spec.deployment_name} cannot follow the replica {wanted}, because the sites could replicate each other",
            "Complete the promotion of the other site, and put its primary in redis_external_primary",
        )
    if is_new and not found.problem and state.version:
        # The controller has checked all members, but perhaps before their packages were installed.
        capacity = source.Capacity(
            host=spec.host,
            flavor=flavors.LOCAL.name,
            version=state.running_version or state.version,
            maxmemory=int(state.wanted["maxmemory"]),
            policy=state.wanted["maxmemory-policy"],
            backlog_bytes=int(state.wanted["repl-backlog-size"]),
            databases=int((state.running or state.wanted)["databases"]),
            modules=list_modules(state),
        )
        yield from source.check_capacity(found, capacity)


def list_modules(state: InstanceState) -> list[str] | None:
    """Return the modules that the server has or will start with, or None before it is installed."""
    return [*modules.parse_loaded((state.running or state.wanted)["loadmodule"])] if state.version else None


@dataclass(frozen=True)
class SuspendFailover(InstanceStep):
    """Sentinels would fail over a primary that becomes a replica, and would obey the source's replicated hellos."""

    code, hazard = "SENTINEL_SUSPEND_FAILOVER", Hazard(Effect.BLOCKS_WRITES)

    def describe(self) -> str:
        return "stop the Sentinels from monitoring the deployment until it is promoted"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        for endpoint, each in state.view.sentinels.items() if state.view else ():
            if not each.is_reachable:
                loss = f"The Sentinel at {endpoint} is down, and could join those of the external primary later."
                yield Risk("REDIS_SOURCE_MEMBER_MISSING", loss, "Start it and rerun.")

    def apply(self, target: Instance) -> None:
        if deployment := target.spec.deployment:
            passwords = [*target.spec.sentinel_passwords, *target.state.passwords]
            for node in deployment.sentinels:
                if topology_queries.query_sentinel_state(node, deployment.monitor_name, passwords).primary:
                    client = login.connect_remote(node.address, node.port, passwords, 10, sentinel=True)
                    with contextlib.closing(client):
                        client.execute_command("SENTINEL", "REMOVE", deployment.monitor_name)


@dataclass(frozen=True)
class FollowSource(InstanceStep):
    code, hazard = "REDIS_FOLLOW_SOURCE", Hazard(Effect.DESTROYS_DATA | Effect.BLOCKS_WRITES)
    source: Source
    found: SourceState
    # False if the server is already configured for this source, and only reconnects.
    is_new: bool

    def describe(self) -> str:
        return f"follow the external primary {self.source}"

    def find_risks(self, spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
        members = {spec.host: state.followed_data or replication_risks.summarize_local_data(state)}
        if spec.deployment and state.view:
            peers = {spec.deployment.hosts[endpoint]: each for endpoint, each in state.view.nodes.items()}
            members = {host: data_sets.build_from_server_state(each) for host, each in peers.items()} | members
        if write_block.identify(state.wanted.get(write_block.DIRECTIVE)) is write_block.Block.PROMOTION:
            members = {host: data for host, data in members.items() if not self._was_promoted_from(data)}
        if lost := [f"{data} on {host}" for host, data in members.items() if self._overwrites(data)]:
            yield Risk(
                "REDIS_SOURCE_REPLACES_DATA",
                f"Following {self.source} ({self.found.data}) would replace the {', '.join(lost)}.",
                "To keep this data, remove redis_external_primary.",
                spec.deployment_name,
            )

    def _was_promoted_from(self, data: data_sets.DataSet) -> bool:
        """Offsets cannot show this, because pings and Sentinel's hellos advance them after the last write."""
        found = self.found.data
        is_successor = found.fork_offset >= 0 and found.previous_id in (data.replication_id, data.previous_id)
        return is_successor and not data_sets.may_lack_most_keys(found, data)

    def _overwrites(self, data: data_sets.DataSet) -> bool:
        # The members are queried after the source, so a member with the same history may seem to be ahead.
        is_copy = data.replication_id is not None and data.replication_id == self.found.data.replication_id
        if is_copy or data_sets.source_has_all_writes_of_copy(self.found.data, data):
            return False
        return self.is_new or (not self.found.problem and data_sets.may_lack_most_keys(self.found.data, data))

    def apply(self, target: Instance) -> None:
        target.link.client = target.client
        target.client.execute_command("REPLICAOF", *self.source.endpoint.split(" "))
