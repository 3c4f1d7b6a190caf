"""Detect configuration drift and health problems of an instance. Read-only."""

import typing

from ansible_collections.cistern.core.plugins.module_utils.host import certificate, safety
from ansible_collections.cistern.core.plugins.module_utils.host.errors import ConfigRejected, Failed, LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import acl_file as redis_acl_file
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import conf as redis_conf
from ansible_collections.cistern.core.plugins.module_utils.redis import include as redis_include
from ansible_collections.cistern.core.plugins.module_utils.redis import tls as redis_tls
from ansible_collections.cistern.core.plugins.module_utils.redis.client import Link
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import (
    baseline,
    cluster_node,
    endpoint_change,
    replication_risks,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import connection_checks as redis_prove
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import health as redis_health
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.access import DefaultUserInUse
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.contract import Have, Step, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.describe import list_notices
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.hazards import STEP_HAZARDS
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.observe import (
    check_path_access,
    get_immutable_directives,
    observe,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.plan import plan
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.required_commands import Unmanageable
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.tls_ports import check_tls_ports

# Errors that only the operator can fix.
UNUSABLE = (redis_acl_file.Unusable, redis_include.Unreadable, LosesData, DefaultUserInUse, Unmanageable)
FAILURES = (Refused, ConfigRejected, redis_server.WrongPassword, redis_server.RedisError, Failed, OSError, RuntimeError)


def detect_instance_drift(want: Want) -> dict:
    """Report whether a Redis instance differs from the inventory, with its health, role and configuration errors.

    The result is {differs, notes, health, role, paths, wrong, ...}. `paths` are the paths that the server writes.
    `wrong` lists the errors that must stop the playbook. Other errors are reported later, when the changes are applied.
    """
    errors = want["template_errors"] + check_path_access(want)
    found = {"differs": True, "notes": [], "paths": redis_conf.resolve_written_paths(want["conf"]["content"])}
    if overrides := baseline.find_overrides(want["conf"]["content"] or "", want["baseline"], want["aliases"]):
        found["baseline_overrides"] = overrides
    try:
        have = observe(want, redis_server.Link())
        found |= replication_risks.describe_stopped(want, have) | replication_risks.describe_candidate(want, have)
        steps = _plan_and_check_data_safety(want, have)
        client_renewal = "" if have["unread"] else certificate.find_client_ca_change(want["certificate"])
        errors += check_tls_ports(want, have) + cluster_node.check_bus(want, have)
        health = redis_health.check_instance(want, have)
        # If there are steps, the connections are tested after the change instead.
        health["instance"] += [] if steps else redis_prove.check_new_connections(want, have)
        found |= {
            "differs": bool(steps or client_renewal),
            "notes": list_notices(want, have),
            "health": health,
            "may_recover": any(map(redis_health.may_restore_availability, steps)),
            "tls": redis_tls.detect_level(have["running"] or _get_managed_settings(want, have)),
            "certificate": have["certificate"],
            "client_certificate": have["client_certificate"] or client_renewal,
            "demands": (have["running"] or {}).get("tls-auth-clients") == "yes",
            "plain": have["plain"],
            "rollout": endpoint_change.summarize_endpoint_change(
                have, steps, get_immutable_directives(want["immutable"], have["running_version"])
            ),
            **summarize_role(have),
            **cluster_node.build_report(want, have),
        }
    except LosesData as error:
        errors += error.args
    except UNUSABLE as error:
        errors.append(str(error))
    except FAILURES:
        found |= certificate.observe_offline(want["certificate"])
    return {**found, "wrong": errors}


def observe_and_plan(want: Want, link: Link) -> tuple[Have, list[Step]]:
    """Return an instance's state and its planned changes. Raises LosesData if a data loss risk is unconfirmed."""
    have = observe(want, link)
    return have, _plan_and_check_data_safety(want, have)


def _plan_and_check_data_safety(want: Want, have: Have) -> list[Step]:
    known = get_immutable_directives(want["immutable"], have["running_version"] or have["version"])
    steps = plan({**want, "immutable": known}, have)
    have["confirmed"] = safety.refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    return steps


def _get_managed_settings(want: Want, have: Have):
    """Return the settings in redis.conf if Cistern wrote it, otherwise None. The package's defaults are irrelevant."""
    found = have["files"].get(want["conf"]["path"])
    return have["on_disk"] if found and redis_conf.HEADER_MARKER in (found["text"] or "") else None


def summarize_role(have: Have) -> dict[str, typing.Any]:
    """Return the instance's replication role and whether its link is up, or {} if its state is unknown.

    The result is {role, follows}. `follows` is false only for a disconnected replica.
    """
    state = have["state"]
    return {"role": state["role"], "follows": state["role"] == "primary" or state["link"]} if state else {}
