"""Detect configuration drift and health problems of a Sentinel. Read-only."""

from ...host import certificate, safety, systemd
from ...host.errors import Refused
from .. import data_files
from ..connection import UNINSPECTED, LibraryMissing, Link, RedisError, WrongPassword
from ..instance import health as redis_health
from . import conf, logins, observe
from .contract import Have, MonitoredDeployment, Step, Want
from .describe import list_operator_warnings
from .hazards import STEP_HAZARDS
from .plan import list_monitors_to_query, plan_sentinel_changes

FAILURES = (Refused, WrongPassword, RedisError, OSError, RuntimeError)


def detect_sentinel_drift(want: Want) -> dict:
    """Report whether a Sentinel differs from the inventory, with its health and configuration errors.

    In the result, `differs` is whether changes are needed, `notes` has warnings, and `wrong`, if present, has the
    errors that must stop the playbook.
    """
    try:
        if errors := data_files.check_directory_handover(want["files"]):
            raise Refused(*errors)
        have = observe.read_sentinel_state(want, Link())
        client_renewal = (
            "" if have["unread"] else certificate.detect_client_certificate_from_old_ca(want["certificate"])
        )
        monitored = [each for each in want["deployments"] if each["name"] in have["monitors"]]
        may_reset = any(_has_replica_changed_address(have, each) for each in monitored)
        differs = bool(_plan_and_check_data_safety(want, have) or have["blocked"] or client_renewal or may_reset)
        health = rekey_by_deployment_name(want, redis_health.check_sentinel(want, have))
        return {
            "differs": differs,
            "notes": list_operator_warnings(want, have),
            "health": health,
            "certificate": have["certificate"],
            "client_certificate": have["client_certificate"] or client_renewal,
            "tls": "tls-port" in have["settings"],
            "watches": sorted(each["deployment"] for each in monitored),
            "running": have["running_version"] is not None,
            "tls_port": "".join(have["settings"].get("tls-port", [])),
            "announced": [have["own"]["announce-ip"], have["own"]["announce-port"]],
            "accepts_login": logins.accepts_cistern(want, have),
            "monitors": {each["deployment"]: _summarize_monitor(have, each) for each in monitored},
        }
    except FAILURES as error:
        errors = list(error.args) if isinstance(error, (Refused, systemd.NotNotified)) else []
        return {
            "differs": True,
            "notes": [],
            "wrong": errors,
            **certificate.check_certificate_files_for_renewal(want["certificate"]),
        }


def read_state_and_plan_changes(want: Want, link: Link) -> tuple[Have, list[Step]]:
    """Inspect the local Sentinel, and return its state and the steps that would make it match the inventory."""
    have = observe.read_sentinel_state(want, link)
    names = sorted({*list_monitors_to_query(want, have), *have["blocked"]})
    if names:
        try:
            observe.look_up_current_primaries(want, have, names)
        except LibraryMissing:
            # In check mode, a new host does not have its packages yet. The plan then assumes the initial primaries.
            if not want["check"]:
                raise
            have["uninspected"] = [UNINSPECTED.format(f"the current primary of {', '.join(names)}")]
    return have, _plan_and_check_data_safety(want, have)


def _plan_and_check_data_safety(want: Want, have: Have) -> list[Step]:
    steps = plan_sentinel_changes(want, have)
    safety.refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    return steps


def _has_replica_changed_address(have: Have, each: MonitoredDeployment) -> bool:
    """Whether a replica seems to have changed its address, in which case the Sentinel may need SENTINEL RESET.

    That is assumed if the Sentinel lists a replica that is not in the inventory and lacks one that is.
    """
    unknown = observe.list_replicas_not_in_inventory(have, each)
    return bool(unknown) and len(have["knows"][each["name"]]["replica"]) - len(unknown) < len(each["nodes"]) - 1


def rekey_by_deployment_name(want: Want, by_monitor: dict) -> dict:
    """Return a copy of a dictionary in which each key, a Sentinel monitor name, is replaced by the deployment name."""
    return {each["deployment"]: by_monitor[each["name"]] for each in want["deployments"] if each["name"] in by_monitor}


def _summarize_monitor(have: Have, each: MonitoredDeployment) -> dict:
    """Summarize a deployment as this Sentinel sees it: primary, reachable replicas, quorum and validity of credentials.

    From these, the controller predicts whether this Sentinel can perform a switchover.
    """
    name, monitor = each["name"], have["monitors"][each["name"]]
    lost = have["lost"].get(name, {}).get("replica", [])
    # The Sentinels' own ACL user outlives the run that enables the default user again.
    keeps_user = bool(monitor.get("auth-user")) and "auth-user" not in each["settings"]
    return {
        "primary": conf.get_primary(monitor),
        "replicas": [endpoint for endpoint in have["knows"].get(name, {}).get("replica", []) if endpoint not in lost],
        "has_quorum": have["quorum"].get(name) == "",
        "has_credentials": monitor.get("auth-pass") == each["auth_pass"] or keeps_user,
    }
