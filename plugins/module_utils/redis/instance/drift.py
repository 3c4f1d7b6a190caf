"""Detect configuration drift and health problems of an instance. Read-only."""

import typing

from ...host import certificate, fs, safety, systemd
from ...host.errors import ConfigRejected, Failed, LosesData, Refused
from .. import acl, configuration, flavors, temporary_server, tls
from ..connection import Link, RedisError, WrongPassword
from . import baseline, cluster_node, connection_checks, endpoint_change, replication_risks
from . import health as redis_health
from .access import DefaultUserInUse
from .contract import Have, Step, Want
from .describe import list_operator_warnings
from .hazards import STEP_HAZARDS
from .observe import check_path_access, get_immutable_directives, read_instance_state
from .persistence import check_data_left_by_other_flavor
from .plan import plan_instance_changes
from .required_commands import Unmanageable
from .setting_risks import find_risks_of_restart
from .tls_ports import check_tls_ports

# Errors that only the operator can fix.
UNUSABLE = (
    *(acl.Unusable, configuration.IncludeUnreadable, LosesData, DefaultUserInUse, Unmanageable),
    systemd.NotNotified,
)
FAILURES = (Refused, ConfigRejected, WrongPassword, RedisError, Failed, OSError, RuntimeError)


def detect_instance_drift(want: Want) -> dict:
    """Report whether a Redis instance differs from the inventory, with its health, role and configuration errors.

    In the result, `differs` is whether changes are needed, `notes` has warnings, and `wrong` has the errors that must
    stop the playbook before it changes anything. `version` is the running version or None, and `restart_risks` has the
    errors that a restart would cause, for example after an upgrade. `rejected` is {directive: reason} if the installed
    server rejects directives of the new redis.conf.
    """
    errors = want["template_errors"] + check_path_access(want)
    if not flavors.is_redis_installed():
        errors += check_data_left_by_other_flavor(want["conf"]["content"] or "", want["unit"])
    found = {
        "differs": True,
        "notes": [],
        "paths": configuration.resolve_paths_redis_writes_to(want["conf"]["content"]),
    }
    if overrides := baseline.find_overridden_defaults(want["conf"]["content"] or "", want["baseline"], want["aliases"]):
        found["baseline_overrides"] = overrides
    try:
        have = read_instance_state(want, Link())
        found |= replication_risks.summarize_stopped_instance(
            want, have
        ) | replication_risks.summarize_primary_candidate(want, have)
        steps = _plan_and_check_data_safety(want, have)
        client_renewal = (
            "" if have["unread"] else certificate.detect_client_certificate_from_old_ca(want["certificate"])
        )
        errors += check_tls_ports(want, have) + cluster_node.check_cluster_bus_address(want, have)
        errors += cluster_node.check_cluster_config_file(want, have)
        health = redis_health.check_instance(want, have)
        # If there are steps, the connections are tested after the change instead.
        health["instance"] += [] if steps else connection_checks.find_instances_rejecting_new_connections(want, have)
        restart_risks = find_risks_of_restart({"do": "restart"}, want, have) if have["running"] else []
        found |= {
            "differs": bool(steps or client_renewal),
            "notes": list_operator_warnings(want, have),
            "health": health,
            "may_recover": any(map(redis_health.could_step_fix_outage, steps)),
            "tls": tls.detect_tls_migration_level(have["running"] or _get_settings_if_written_by_cistern(want, have)),
            "certificate": have["certificate"],
            "client_certificate": have["client_certificate"] or client_renewal,
            "demands": (have["running"] or {}).get("tls-auth-clients") == "yes",
            "plain": have["plain"],
            "version": have["running_version"],
            "restart_risks": [str(risk) for risk in restart_risks],
            "rollout": endpoint_change.summarize_endpoint_change(
                have, steps, get_immutable_directives(want["immutable"], have["running_version"])
            ),
            **summarize_replication_role(have),
            **cluster_node.build_cluster_node_report(want, have),
        }
    except (LosesData, fs.UnsafePath) as error:
        errors += error.args
    except UNUSABLE as error:
        errors.append(str(error))
    except temporary_server.DirectivesRejected:
        found["rejected"] = temporary_server.find_rejected_directives(want["conf"]["content"] or "")
    except FAILURES:
        found |= certificate.check_certificate_files_for_renewal(want["certificate"])
    return {**found, "wrong": errors}


def read_state_and_plan_changes(want: Want, link: Link) -> tuple[Have, list[Step]]:
    """Return an instance's state and its planned changes. Raises LosesData if a data loss risk is unconfirmed."""
    have = read_instance_state(want, link)
    return have, _plan_and_check_data_safety(want, have)


def _plan_and_check_data_safety(want: Want, have: Have) -> list[Step]:
    known = get_immutable_directives(want["immutable"], have["running_version"] or have["version"])
    steps = plan_instance_changes({**want, "immutable": [*known, *have["immutable"]]}, have)
    have["confirmed"] = safety.refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    return steps


def _get_settings_if_written_by_cistern(want: Want, have: Have):
    """Return the settings in redis.conf if Cistern wrote it, otherwise None. The package's defaults are irrelevant."""
    found = have["files"].get(want["conf"]["path"])
    return have["on_disk"] if found and configuration.HEADER_MARKER in (found["text"] or "") else None


def summarize_replication_role(have: Have) -> dict[str, typing.Any]:
    """Return the instance's replication `role` and whether its link is up, or {} if its state is unknown.

    The link state is under the key `follows`, and is always true for a primary.
    """
    state = have["state"]
    return {"role": state["role"], "follows": state["role"] == "primary" or state["link"]} if state else {}
