"""Plan the changes to one etcd member. Does no I/O."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from ..host import certificate, files
from ..host.findings import Finding
from .health import list_unknown_members
from .spec import DATA_DIR, UNIT, UNIT_FILE, EtcdSpec, Peer
from .state import EtcdState, Member
from .steps import Bootstrap, Enable, EtcdStep, InstallCertificate, Join, RemoveMember, Restart, Start, Stop, WriteFile


def plan_member_changes(spec: EtcdSpec, state: EtcdState) -> list[EtcdStep]:
    """Return the steps that make the local etcd member match the inventory. Each step names the phase that runs it."""
    differing = {file.path: file for file in spec.files if files.list_differences(file, state.files[file.path])}
    steps: list[EtcdStep] = [WriteFile("prepare", file) for file in differing.values()]
    if state.unit.needs_daemon_reload or state.unit.enabled != "enabled" or UNIT_FILE in differing:
        steps.append(Enable("prepare"))
    if state.renewal:
        # Running peers accept a new CA only after their restart. etcd reads its own certificate for each connection.
        has_old_ca = state.has_data and state.renewal == certificate.OTHER_CA
        steps.append(InstallCertificate("certificate" if has_old_ca else "prepare", state.renewal))
    steps += _plan_start_or_restart(spec, state, differing)
    removed = select_members_to_remove(spec.members, state.members, spec.empty, spec.confirm)
    return [*steps, *(RemoveMember("remove", member) for member in removed)]


def _plan_start_or_restart(spec: EtcdSpec, state: EtcdState, differing: Collection[str]) -> Iterator[EtcdStep]:
    def is_outdated(path: str) -> bool:
        found = state.files[path]
        return path in differing or not found or found.mtime > state.unit.started

    if not state.has_data:
        if state.unit.pid:
            yield Stop("prepare")
        yield Bootstrap("bootstrap") if spec.new_cluster_id else Join("join")
    elif not state.unit.pid:
        yield Start("prepare")
    elif state.unit.replaced:
        yield Restart("restart", f"{state.unit.replaced} was replaced by an upgrade")
    elif changed := [*filter(is_outdated, (UNIT_FILE, spec.tls.peer_ca))]:
        yield Restart("restart", f"{' and '.join(changed)} changed")


def _read_unit(state: EtcdState) -> str:
    found = state.files.get(UNIT_FILE)
    return (found and found.text) or ""


def find_changed_endpoints(spec: EtcdSpec, state: EtcdState) -> list[Finding]:
    """Return an error for each changed address or port of a member with data. Its peers and Patroni use the old one."""
    urls = re.search(
        r"advertise-client-urls=https://(\S+):(\d+) .*advertise-peer-urls=\S+:(\d+) ", _read_unit(state), re.S
    )
    if not (urls and state.has_data):
        return []
    own = spec.local
    values = {
        "etcd_address": (own.address, urls[1].strip("[]")),
        "etcd_client_port": (str(own.client_port), urls[2]),
        "etcd_peer_port": (str(own.peer_port), urls[3]),
    }
    return [
        Finding(
            "ETCD_MEMBER_CHANGED",
            f"{name} is {wanted}, but the etcd member {spec.name} was created with {current}",
            f"Set {name}: {current}. To change it, replace one member per run: stop {UNIT} there, delete {DATA_DIR}, "
            "and set the variable for that host only",
        )
        for name, (wanted, current) in values.items()
        if wanted != current
    ]


def list_new_ports(spec: EtcdSpec, state: EtcdState) -> list[int]:
    """Return the ports that must be free, because the member does not listen on them yet."""
    used = re.findall(r"--listen-\w+-urls=\S+:(\d+) ", _read_unit(state)) if state.unit.pid else []
    return [port for port in spec.ports if str(port) not in used]


def select_members_to_remove(
    peers: Sequence[Peer], members: Sequence[Member], empty: Collection[str], confirmed: Collection[str]
) -> list[Member]:
    """Return the members that have lost their data (the peers in `empty`), and the `confirmed` unknown members."""
    identities = {value for peer in peers if peer.name in empty for value in (peer.name, peer.peer_url)}
    lost = [member for member in members if not identities.isdisjoint((member.name, member.peer_url))]
    return lost + [member for member in list_unknown_members(peers, members) if member.name in confirmed]


def is_restart_safe(spec: EtcdSpec, members: Sequence[Member]) -> bool:
    """Whether the cluster keeps its quorum while this member restarts. An unhealthy member can always restart."""
    healthy = [member.peer_url for member in members if member.is_healthy]
    return spec.local.peer_url not in healthy or len(healthy) - 1 > len(members) // 2
