"""Detect configuration drift and health problems of an instance. Read-only."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ...host import certificate, files, fs, haproxy, kernel, safety, systemd
from ...host.certificate import CertificateState
from ...host.errors import ConfigRejected, Failed, LosesData, Refused
from ...host.findings import Finding
from .. import acl, acl_file, configuration, flavors, login, proxy, temporary_server, tls, topology, topology_queries
from ..client import Link
from ..cluster.state import NodeView
from ..connection_checks import Unresponsive
from ..current_primary import Reason
from ..health import explain_ignored_source
from . import (
    adjustments,
    checks,
    clients,
    conf,
    health,
    installed,
    observe,
    persistence,
    replication,
    replication_risks,
    steps,
    takeover,
)
from .access import DefaultUserInUse
from .plan import plan_instance_changes
from .results import InstanceReport, PrimaryCandidate, RolloutState, StoppedInstance
from .setting_risks import find_risks_of_restart
from .spec import InstanceSpec
from .state import InstanceState, Settings
from .steps import InstanceStep

# Errors that only the operator can fix.
UNUSABLE = (
    acl_file.Unusable,
    adjustments.ValueAdjusted,
    configuration.IncludeUnreadable,
    DefaultUserInUse,
    observe.Unmanageable,
    Unresponsive,
    systemd.NotNotified,
)
FAILURES = (Refused, ConfigRejected, login.WrongPassword, Failed, OSError, RuntimeError)


def detect_instance_drift(spec: InstanceSpec) -> InstanceReport:
    """Report whether a Redis instance differs from the inventory, with its health, role and configuration errors.

    `spec` must be the result of conf.adapt_to_host().
    """
    errors = spec.template_errors + checks.check_path_access(spec)
    if not flavors.is_redis_installed():
        errors += persistence.check_data_left_by_other_flavor(spec.conf_text, spec.unit)
    overrides = conf.find_overridden_defaults(spec.conf_text, spec.baseline, spec.aliases)
    own = installed.read_installed_instance(spec)
    report = InstanceReport(
        baseline_overrides=overrides,
        installed=own,
        other_installed=[] if own else installed.list_other_installed_instances(spec),
    )
    link = Link()
    try:
        # Only the phases that make changes wait for a failover to finish.
        if spec.source:
            spec, state, report = _observe_with_source(spec, link, report)
        else:
            state = observe.read_instance_state(spec, link, seconds=0)
        report = replace(report, stopped=_summarize_stopped(spec, state), candidate=_summarize_candidate(spec, state))
        report = replace(
            report,
            reset_settings=takeover.find_reset_settings(spec, state),
            policy_with_aof=takeover.find_policy_with_aof(spec, state),
            deleted_users=acl.list_deleted_users(state.get_text(spec.conf.path), spec.users),
            endangers_files=persistence.endangers_files(state),
            connections=clients.list_affected_connections(spec, state, link.client),
            has_keys=bool(state.keys),
        )
        planned = plan_instance_changes(spec, state)
        safety.refuse_unconfirmed_risks(planned, spec, state, spec.confirm)
        errors += checks.check_tls_ports(spec, state) + checks.check_cluster_bus_address(spec, state)
        errors += checks.check_cluster_config_file(spec, state) + checks.check_cluster_directory(spec, state)
        report = _complete_report(report, spec, state, planned)
    except (LosesData, fs.UnsafePath, acl_file.RulesRejected) as error:
        errors += error.args
    except UNUSABLE as error:
        errors.append(Finding.from_error("REDIS_CONFIGURATION_FAILED", error))
    except temporary_server.DirectivesRejected:
        rejected = temporary_server.find_rejected_directives(spec.conf_text)
        report = replace(report, rejected=rejected, certificate=certificate.observe_certificate(spec.certificate))
    except FAILURES as error:
        report = replace(
            report,
            differences=[str(error)],
            is_config_rejected=isinstance(error, ConfigRejected),
            certificate=certificate.observe_certificate(spec.certificate),
        )
    return replace(report, errors=errors, revocations=clients.find_revocations(spec, link.client))


def _observe_with_source(
    spec: InstanceSpec, link: Link, report: InstanceReport
) -> tuple[InstanceSpec, InstanceState, InstanceReport]:
    from . import following  # Few hosts need it.

    spec = following.resolve_role(spec, seconds=0)
    state = observe.read_instance_state(spec, link, seconds=0)
    report = replace(
        report,
        new_source=state.source if spec.source and state.followed != spec.source.endpoint else None,
        is_promoted=following.has_promotion_record(spec),
        modules=following.list_modules(state),
    )
    return spec, state, report


def _complete_report(
    report: InstanceReport, spec: InstanceSpec, state: InstanceState, planned: list[InstanceStep]
) -> InstanceReport:
    old_ca = (
        None if state.has_unloaded_certificates else certificate.detect_client_certificate_from_old_ca(spec.certificate)
    )
    problems, own = health.check_instance(spec, state), state.replication
    # If there are steps, the connections are tested after the change instead.
    refused = [] if planned else checks.find_refused_connections(spec, state)
    is_cluster = spec.deployment is not None and spec.deployment.traits.has_slots
    return replace(
        report,
        differs=bool(planned or old_ca),
        differences=safety.describe_steps(planned),
        notes=list_operator_warnings(spec, state),
        health=replace(problems, instance=problems.instance + refused),
        may_recover=any(map(steps.could_fix_outage, planned)),
        tls=tls.detect_tls_migration_level(state.running or _get_settings_if_written_by_cistern(spec, state)),
        certificate=CertificateState(True, state.certificate_renewal, state.client_certificate_renewal or old_ca),
        requires_client_certificates=(state.running or {}).get("tls-auth-clients") == "yes",
        plaintext_clients=state.plaintext_clients,
        admits_proxies=_has_proxy_login(state),
        tls_clients=state.tls_clients,
        version=state.running_version,
        needs_restart=any(isinstance(step, steps.PendingRestart) for step in planned),
        restart_risks=[risk.finding for risk in find_risks_of_restart(spec, state)] if state.running else [],
        outdated_members=checks.list_members_with_old_password(spec, state),
        rollout=_summarize_rollout(spec, state, planned),
        role=own.role if own else None,
        is_linked=not own or own.is_primary or own.is_link_up,
        node=(state.cluster_node or _describe_stopped_cluster_node(spec, state)) if is_cluster else None,
        confirm=spec.confirm if is_cluster else [],
    )


def list_operator_warnings(spec: InstanceSpec, state: InstanceState) -> list[str]:
    """Return notices about ACL users, files, data recovery, the version, and a container's kernel settings."""
    found = state.acl_warnings + state.start.list_warnings()
    found += replication_risks.describe_recovery_from_replica(spec, state)
    found += _list_proxy_notes(spec.deployment_name, spec.users, _has_proxy_login(state))
    if any(user.name == acl.PROMOTED for user in spec.users):
        found.append(explain_ignored_source(spec.deployment_name))
    version = state.running_version or state.version
    has_replicas = spec.deployment and (spec.deployment.replicas or not spec.deployment.traits.has_slots)
    if has_replicas and state.wanted.get("tls-replication") == "yes" and tls.can_stall_replication(version):
        problem = f"a bug in Valkey {version} can stop replication over TLS"
        remedy = "Upgrade to 8.1.4 or later: see docs/redis/valkey.md"
        found.append(Finding("REDIS_TLS_REPLICATION_BUG", problem, remedy))
    if state.undeclared_users:
        found.append(
            Finding(
                "ACL_USER_UNDECLARED",
                "these ACL users are not in redis_users, and keep their access: "
                f"{acl.format_user_names(state.undeclared_users)}",
                "Declare those that you need. To remove all others, rerun with -e redis_users_policy=exact",
            )
        )
    found += [
        Finding(
            "HOST_KERNEL_PARAMETER_UNMANAGED",
            f"{name} is {state.kernel.get(name, 'not readable')} and should be {value}: set it on the container's host",
        )
        for name, value in spec.kernel.items()
        if state.is_container and not kernel.is_kernel_setting_sufficient(name, state.kernel.get(name, "0"), value)
    ]
    return [*map(str, [*found, *_describe_leftovers(spec, state)])]


def _describe_leftovers(spec: InstanceSpec, state: InstanceState) -> Iterator[Finding]:
    """Yield a notice for each change of which a part remains after this run."""
    removed = [file for file in spec.files if file.absent and files.list_differences(file, state.files.get(file.path))]
    if not state.is_container and any("/sysctl.d/" in file.path for file in removed):
        yield Finding(
            "HOST_KERNEL_PARAMETERS_KEPT",
            "redis_tune_kernel is false, but vm.overcommit_memory, net.core.somaxconn and transparent huge pages keep "
            "their values until the next boot",
        )
    if spec.default_user and not state.is_default_user_enabled:
        yield Finding(
            "ACL_REPLACEMENT_USERS_KEPT",
            f"redis_default_user is true again, but {acl.ADMIN} and the members' own users stay while they are in use",
            "Run cistern.core.redis once more to remove them",
        )


def _get_settings_if_written_by_cistern(spec: InstanceSpec, state: InstanceState) -> Settings | None:
    """Return the settings in redis.conf if Cistern wrote it, otherwise None. The package's defaults are irrelevant."""
    return state.on_disk if files.HEADER_MARKER in state.get_text(spec.conf.path) else None


def _summarize_stopped(spec: InstanceSpec, state: InstanceState) -> StoppedInstance | None:
    if state.running is not None or not spec.deployment or not spec.deployment.traits.replicated:
        return None
    primary = replication_risks.predict_primary(spec, state)
    data = replication_risks.find_replica_to_recover_from(spec, state)[1]
    host = primary and spec.deployment.hosts.get(primary, primary)
    awaited = replication_risks.list_awaited_members(spec, state)
    return StoppedInstance(host, data, spec.unit, spec.is_confirmed, bool(state.survey.problem), awaited)


def _summarize_candidate(spec: InstanceSpec, state: InstanceState) -> PrimaryCandidate | None:
    """Return None if the deployment has a primary, or if this instance cannot become it, for example without data."""
    deployment, decision, data = spec.deployment, state.decision, replication_risks.summarize_local_data(state)
    if not deployment or not decision or decision.reason not in (Reason.ONLY_ONE_WITH_KEYS, Reason.NEW_DEPLOYMENT):
        return None
    is_discarded = spec.is_confirmed and replication_risks.predict_primary(spec, state) != deployment.me
    if not data.has_data or is_discarded or (state.replicaof and not state.replication):
        return None
    [node] = [node for node in deployment.nodes if node.host == spec.host]
    is_elected = decision.reason is Reason.ONLY_ONE_WITH_KEYS and decision.primary == deployment.me
    return PrimaryCandidate(
        data=str(data),
        running=bool(state.replication),
        is_elected=is_elected,
        is_hidden=is_elected and not topology_queries.query_instance_state(node, [spec.password]).is_reachable,
        confirmed=spec.is_confirmed,
    )


def _summarize_rollout(spec: InstanceSpec, state: InstanceState, planned: list[InstanceStep]) -> RolloutState | None:
    own, view, settings = state.replication, state.view, state.running or state.on_disk or {}
    if not view:
        return None
    becomes_replica = any(isinstance(step, steps.AttachReplica) for step in planned)
    immutable = spec.list_immutable_directives(state.running_version)
    port = settings.get("replica-announce-port")
    return RolloutState(
        running=bool(own),
        is_primary=own.is_primary and not becomes_replica if own else state.replicaof == "",
        is_unused=bool(own and not own.keys and not own.replicas),
        announced=(settings.get("replica-announce-ip"), None if port == str(topology.FOLLOWER_PORT) else port),
        restarts=any(isinstance(step, steps.PendingRestart) for step in planned),
        listens_after_restart=replication.needs_restart_to_rebind(immutable, state),
        wanted_priority=int(state.wanted["replica-priority"]),
        priorities={endpoint: each.priority for endpoint, each in view.nodes.items() if each.is_reachable},
        replicas=own.replicas if own else [],
        elected=[each.primary for each in view.sentinels.values() if each.primary],
    )


def _describe_stopped_cluster_node(spec: InstanceSpec, state: InstanceState) -> NodeView:
    path = os.path.join(
        configuration.get_directive_value(spec.conf_text, "dir", ""),
        configuration.get_directive_value(spec.conf_text, "cluster-config-file", "nodes.conf"),
    )
    found = files.read_file_state(path)
    lines = (found.text or "").splitlines() if found and path not in state.survey.unusable else []
    return NodeView(
        reachable=False,
        error="its server is not running",
        is_member=any("@" in line and "myself" not in line for line in lines),
        keys=state.data.keys if state.data else 0,
    )


def _has_proxy_login(state: InstanceState) -> bool:
    return bool((state.running or state.on_disk or {}).get(acl.KEY + proxy.USER))


def _list_proxy_notes(deployment: str, users: Sequence[acl.User], has_login: bool) -> Iterator[Finding]:
    """Yield notes about the proxies' login on an instance. `has_login` is whether it exists before the run."""
    login = next((user for user in users if user.name == proxy.USER), None)
    if login and len(login.digests) > 1:
        yield Finding(
            "REDIS_PROXY_OLD_PASSWORD",
            f"the user {proxy.USER} also accepts its password from before the change of redis_password, so that every "
            "proxy keeps working. This user cannot access keys",
            f"To revoke that password, run cistern.core.redis_rotate -e cistern_target={deployment}",
        )
    elif has_login and not login:
        yield haproxy.describe_undeclared("redis", f"redis_proxy_listeners no longer lists {deployment} on any host")
