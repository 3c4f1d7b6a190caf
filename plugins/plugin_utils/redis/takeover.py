"""Keep Cistern's defaults from changing a server that is in use. Only the inventory may do that."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping

import yaml

from ...module_utils.host import secrets
from ...module_utils.host.endpoint import has_address_overlap
from ...module_utils.host.findings import Finding
from ...module_utils.host.quoting import format_extra_variable, quote_yaml
from ...module_utils.redis.sentinel.results import SentinelReport
from . import schema
from .conf_syntax import convert_reported_value
from .deployments import Deployments
from .reporting import affect, merge_hosts
from .spec import Instance, Sentinel, Spec
from .tls import Observed, get_instance_report

# {variable: value}. A value may be a dictionary of directives.
Needed = dict[str, object]
POLICY = "maxmemory-policy"
PLAIN = re.compile(r"[\w/]([\w ./-]*[\w/])?", re.ASCII)
SINGLE_QUOTED = re.compile(r"[\w ./:,@+*()$-]*", re.ASCII)


def find_changes_by_defaults(spec: Spec, deployments: Deployments, observed: Observed) -> list[Finding]:
    """Return an error with the variables to set for each server or Sentinel that a default would change."""
    found = []
    for name, instance in spec.instances.items():
        report = get_instance_report(observed, name)
        if report and (needed := _list_instance_variables(instance, report.reset_settings)):
            option = format_extra_variable("cistern_confirm", instance.deployment)
            found.append(affect(_refuse("server", needed, f"or rerun with {option}"), [name]))
    for server in spec.servers:
        result = observed.get(server.name)
        if isinstance(server, Sentinel) and result and result.sentinel:
            needed = dict(_list_sentinel_variables(spec, deployments, server, result.sentinel))
            found += [affect(_refuse("Sentinel", needed, "or to the defaults"), [server.name])] if needed else []
    return merge_hosts(found, spec.instances)


def find_unstated_policies(spec: Spec, observed: Observed) -> list[Finding]:
    """Return an error for each server with an AOF that would get the default eviction policy, which is a cache's."""
    found = []
    for name, instance in spec.instances.items():
        report = get_instance_report(observed, name)
        present = report.policy_with_aof if report else None
        has_aof = present is not None or str(instance.directives.get("appendonly")).lower() in ("true", "yes")
        # Hosts outside the run do not block it. Only an inspection shows what included files and templates set.
        is_unknown = not report and (observed or instance.conf_template or instance.directives.get("include"))
        if not has_aof or is_unknown or instance.is_declared(POLICY) or POLICY in instance.baseline_overrides:
            continue
        layer = instance.find_layer("appendonly") or "redis_config"
        choices = "noeviction rejects writes at maxmemory and keeps every key, and allkeys-lru suits a cache"
        if present:
            remedy = f"To keep the server's present behaviour, add `{POLICY}: {_format_value(present)}` to {layer}"
        else:
            remedy = f"Add `{POLICY}: noeviction`, or another policy, to {layer}"
            remedy += "" if report else ". For a server in use, cistern.core.redis --check prints its present policy"
        problem = f"is enabled, but the inventory sets no {POLICY}, and the default would evict acknowledged keys"
        error = Finding(
            "REDIS_EVICTION_POLICY_MISSING", problem, f"{remedy}. The policy {choices}", instance.locate("appendonly")
        )
        found.append(affect(error, [name]))
    return merge_hosts(found, spec.instances)


def _list_instance_variables(instance: Instance, reset: Mapping[str, str]) -> Needed:
    known = schema.load_directives()
    directives = {
        name: convert_reported_value(text, known[name].type if name in known else "")
        for name, text in reset.items()
        # Cistern's replicas log in as `default`, and a cluster may have only one database.
        if name not in (*schema.MANAGED_DIRECTIVES, "masteruser", "primaryuser")
        if not instance.is_declared(name)
        and not (name in ("databases", "cluster-databases") and instance.mode.has_slots)
    }
    variables: Needed = {}
    if "bind" in reset and (addresses := _add_lost_addresses(reset["bind"].split(), instance.bind)):
        variables["redis_bind"] = addresses
    if reset.get("port", "0") != "0":
        variables["redis_port"] = convert_reported_value(reset["port"], "int")
    if reset.get("tls-port", "0") != "0":
        variables["redis_tls"] = "both"
        variables["redis_tls_port"] = convert_reported_value(reset["tls-port"], "int")
    needed = {name: value for name, value in variables.items() if not instance.is_declared(name)}
    return {**needed, **({"redis_host_config": directives} if directives else {})}


def _add_lost_addresses(present: list[str], wanted: list[str]) -> list[str]:
    """Return the addresses with which a server keeps listening where it does, or [] if `wanted` has them all."""
    if not present or {*present} == {"*", "-::*"}:
        return ["0.0.0.0", "-::"]
    if {each.removeprefix("-") for each in present} <= {*wanted}:
        return []
    return present + [each for each in wanted if not has_address_overlap(present, each)]


def _list_sentinel_variables(
    spec: Spec, deployments: Deployments, sentinel: Sentinel, report: SentinelReport
) -> Iterator[tuple[str, object]]:
    if not (present := report.unmanaged):
        return
    if not sentinel.is_declared("redis_sentinel_bind") and (both := _add_lost_addresses(present.bind, sentinel.bind)):
        yield "redis_sentinel_bind", both
    if not sentinel.is_declared("redis_sentinel_port") and present.port != sentinel.port:
        yield "redis_sentinel_port", present.port
    logins = ("redis_sentinel_password", "redis_sentinel_anonymous_discovery")
    if not present.has_same_password and not any(map(sentinel.is_declared, logins)):
        yield (logins[1], True) if present.is_open else (logins[0], secrets.HIDDEN)
    for name, settings in present.monitors.items():
        first = spec.deployments[name].first
        if not first.is_declared("redis_sentinel_quorum") and settings["quorum"] != deployments[name].quorum:
            yield "redis_sentinel_quorum", settings["quorum"]
        defaults = schema.get_monitor_baseline()
        reset = {
            option: value
            for option, value in settings.items()
            if option in defaults and option not in first.sentinel_config and value != defaults[option]
        }
        if reset:
            yield "redis_sentinel_config", reset


def _refuse(kind: str, needed: Needed, alternative: str) -> Finding:
    """Each variable is one line of YAML, with as few quotes as possible, because Ansible's output escapes both."""
    variables = " and ".join(f"`{name}: {_format_value(value)}`" for name, value in needed.items())
    hidden = f" Copy each {secrets.HIDDEN} value from its configuration file." if secrets.HIDDEN in variables else ""
    return Finding(
        "REDIS_DEFAULT_CHANGES_SERVER",
        f"the {kind} is in use, and Cistern's defaults would change settings that the inventory does not set",
        f"To keep its present values, add {variables}.{hidden} To change a value, set it to what you want, "
        f"{alternative}",
    )


def _format_value(value: object) -> str:
    """Return YAML in flow style for a value that a client of the server may have chosen."""
    if isinstance(value, dict):
        return f"{{{', '.join(f'{_format_value(name)}: {_format_value(each)}' for name, each in value.items())}}}"
    if isinstance(value, list):
        return f"[{', '.join(map(_format_value, value))}]"
    if not isinstance(value, str):
        return json.dumps(value)
    # YAML would read a plain `no` or `0600` as another type.
    if PLAIN.fullmatch(value) and yaml.safe_load(value) == value:
        return value
    return f"'{value}'" if SINGLE_QUOTED.fullmatch(value) else quote_yaml(value)
