"""Detect configuration drift and health problems of a Sentinel. Read-only."""

from __future__ import annotations

from ...host import certificate, safety, systemd
from ...host.access import Revocation
from ...host.certificate import CertificateState
from ...host.endpoint import PLAIN_ADDRESS
from ...host.errors import Refused
from ...host.findings import Finding
from .. import acl, data_files, proxy, revocations, runtime
from ..client import Client, Link
from ..login import WrongPassword
from . import conf, logins, observe
from .health import check_sentinel
from .plan import affects_clients, find_members_not_in_inventory, plan_sentinel_changes
from .results import MonitorSummary, SentinelReport, SentinelSummary, UnmanagedSentinel
from .spec import MonitoredDeployment, RetiredMonitor, SentinelSpec
from .state import LocalSentinelState
from .steps import list_unmanaged_monitors

FAILURES = (Refused, WrongPassword, OSError, RuntimeError)


def detect_sentinel_drift(spec: SentinelSpec, check_mode: bool = False) -> SentinelReport:
    """Report whether a Sentinel differs from the inventory, with its health and configuration errors."""
    try:
        if errors := data_files.check_directory_handover(spec.files):
            raise Refused(*errors)
        spec = observe.adapt_to_host(spec)
        link = Link()
        return _build_report(spec, observe.read_sentinel_state(spec, link, check_mode), link.client)
    except FAILURES as error:
        errors = list(error.args) if isinstance(error, (Refused, systemd.NotNotified)) else []
        return SentinelReport(
            differences=[] if errors else [str(error)],
            errors=errors,
            certificate=certificate.observe_certificate(spec.certificate),
        )


def _build_report(spec: SentinelSpec, state: LocalSentinelState, client: Client | None) -> SentinelReport:
    planned = plan_sentinel_changes(spec, state)
    safety.refuse_unconfirmed_risks(planned, spec, state)
    old_ca = (
        None if state.has_unloaded_certificates else certificate.detect_client_certificate_from_old_ca(spec.certificate)
    )
    monitored = [each for each in spec.deployments if each.name in state.monitors]
    may_reset = any(
        _has_replica_changed_address(state, each) or observe.list_lost_peers(state, each) for each in monitored
    )
    is_affecting = state.is_running and any(map(affects_clients, planned))
    members = [member for each in spec.deployments for member in each.members]
    ports = runtime.list_ports({name: words[0] for name, words in state.settings.items() if words})
    return SentinelReport(
        differs=bool(planned or state.blocked or old_ca or may_reset),
        differences=safety.describe_steps(planned),
        affects_clients=is_affecting,
        revocations=_find_revocations(spec, state),
        connections=revocations.list_connections(client, ports, members) if client and is_affecting else [],
        bind=[*filter(PLAIN_ADDRESS.fullmatch, state.settings.get("bind", []))] if state.is_written_by_cistern else [],
        notes=list_operator_warnings(spec, state),
        health=check_sentinel(spec, state),
        certificate=CertificateState(True, state.certificate_renewal, state.client_certificate_renewal or old_ca),
        summary=SentinelSummary(
            running=state.is_running,
            tls_port="".join(state.settings["tls-port"]) if "tls-port" in state.settings else None,
            announced=(state.options["announce-ip"], state.options["announce-port"]),
            accepts_login=logins.accepts_cistern(spec, state),
            monitors={each.deployment: _summarize_monitor(state, each) for each in monitored},
        ),
        unmanaged=_describe_unmanaged(spec, state, monitored),
    )


def _find_revocations(spec: SentinelSpec, state: LocalSentinelState) -> list[Revocation]:
    """Without anonymous discovery, which turns protected-mode off, a missing password is drift to repair."""
    present = {*state.default.passwords}
    revoked = present - {logins.hash_client_password(spec), conf.NO_PASSWORD}
    others = {peer for each in spec.deployments for peer in each.sentinels if f"{peer.address} {peer.port}" != spec.me}
    passwords = [*spec.passwords, state.options.get("sentinel-pass", "")]
    is_revoked = bool(revocations.select_working({acl.DEFAULT: revoked}, others, passwords, is_sentinel=True))
    if is_revoked and spec.password:
        return [revocations.describe_password("the Sentinels' clients", (each.deployment for each in spec.deployments))]
    was_anonymous = state.is_written_by_cistern and state.settings.get("protected-mode") == ["no"]
    if is_revoked or (spec.password and was_anonymous and conf.NO_PASSWORD in present):
        alternative = "Restore redis_sentinel_anonymous_discovery, or confirm once the clients can switch."
        return [Revocation(f"{'require a' if spec.password else 'reject the'} Sentinel password", alternative)]
    return []


def _describe_unmanaged(
    spec: SentinelSpec, state: LocalSentinelState, monitored: list[MonitoredDeployment]
) -> UnmanagedSentinel | None:
    if state.is_written_by_cistern or not state.is_running or not monitored:
        return None
    passwords = state.default.passwords
    port = "".join(state.settings.get("port", ["26379"]))
    return UnmanagedSentinel(
        bind=state.settings.get("bind", []),
        port=int(port) if port.isdecimal() else 0,
        is_open=conf.NO_PASSWORD in passwords,
        has_same_password=acl.hash_password(spec.password) in passwords,
        monitors={
            each.deployment: {
                name: int(text)
                for name, text in state.monitors[each.name].items()
                if name in ("quorum", *each.settings) and text.isdecimal()
            }
            for each in monitored
        },
    )


def _has_replica_changed_address(state: LocalSentinelState, each: MonitoredDeployment) -> bool:
    """Whether a replica seems to have changed its address, in which case the Sentinel may need SENTINEL RESET.

    That is assumed if the Sentinel lists a replica that is not in the inventory and lacks one that is.
    """
    unknown = observe.list_replicas_not_in_inventory(state, each)
    return bool(unknown) and len(state.known[each.name].replicas) - len(unknown) < len(each.nodes) - 1


def _summarize_monitor(state: LocalSentinelState, each: MonitoredDeployment) -> MonitorSummary:
    monitor, unreachable = state.monitors[each.name], state.get_unreachable(each.name).replicas
    # The Sentinels' own ACL user outlives the run that enables the default user again.
    keeps_user = bool(monitor.get("auth-user")) and "auth-user" not in each.settings
    return MonitorSummary(
        primary=conf.get_primary(monitor),
        replicas=[endpoint for endpoint in state.get_known(each.name).replicas if endpoint not in unreachable],
        has_quorum=state.quorum_errors.get(each.name) == "",
        has_credentials=monitor.get("auth-pass") == each.auth_pass or keeps_user,
    )


def list_operator_warnings(spec: SentinelSpec, state: LocalSentinelState) -> list[str]:
    """Return warnings about monitors and servers outside the inventory, the next start, and Sentinel 6.0."""
    found = state.start.list_warnings()
    found += [
        Finding(
            "SENTINEL_UNMANAGED_MONITOR",
            f"the Sentinel also monitors {name}, which is not in the inventory and is left unchanged. Anyone who "
            "controls its servers can obtain the Sentinels' password",
            "If you do not know it, run SENTINEL REMOVE for it as cistern-admin, and change "
            "redis_sentinel_admin_password",
        )
        for name in list_unmanaged_monitors(spec, state)
        if RetiredMonitor(name=name, endpoint="") not in spec.retired
    ]
    if state.unmanaged_users:
        found.append(
            Finding(
                "SENTINEL_UNMANAGED_USER",
                "these ACL users of the Sentinel are not Cistern's, and keep their access: "
                f"{acl.format_user_names(state.unmanaged_users)}",
                "To remove them, and the servers' undeclared users, rerun with -e redis_users_policy=exact",
            )
        )
    found += _list_limits_of_old_sentinels(spec, state)
    # While TLS is being disabled, the first inspection expects plain ports, but the Sentinel still lists TLS ports.
    is_leaving_tls = not spec.certificate and "".join(state.settings.get("tls-port", [])) not in ("", "0")
    for each in () if is_leaving_tls else spec.deployments:
        unknown, suffix = find_members_not_in_inventory(each.name, state), f"{each.name}, which is not in the inventory"
        found += [
            Finding("SENTINEL_UNKNOWN_REPLICA", f"the Sentinel lists the replica {endpoint} for {suffix}")
            for endpoint in unknown.replicas
        ]
        found += [
            Finding("SENTINEL_UNKNOWN_PEER", f"the Sentinel lists the peer {endpoint} for {suffix}")
            for endpoint in unknown.sentinels
        ]
    return [*map(str, found)]


def _list_limits_of_old_sentinels(spec: SentinelSpec, state: LocalSentinelState) -> list[Finding]:
    old = [peer.name for peer in state.peers if not peer.has_acl] if state.has_acl else ["this host"]
    if not old:
        return []
    unrestricted = Finding(
        "SENTINEL_CLIENTS_UNRESTRICTED",
        f"Sentinel 6.0 on {', '.join(old)} has no ACLs, so any client with redis_sentinel_password can redirect other "
        "clients and obtain the Sentinels' password for Redis",
        "Upgrade all Sentinels to 6.2 or later, and then run cistern.core.redis again",
    )
    return [unrestricted] + [
        Finding(
            "SENTINEL_ACL_UNSUPPORTED",
            f"Sentinel {state.effective_version} does not support ACLs, so the user {user.name} is not created",
        )
        for user in spec.users
        # There, the proxies use the discovery login.
        if not state.has_acl and user.name != proxy.USER
    ]
