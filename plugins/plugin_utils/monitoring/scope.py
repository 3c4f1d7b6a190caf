"""Restrict the shipped rules and dashboards to one environment, for a Prometheus that also has other targets.

Every target and every rule's result gets the label LABEL, and every selector requires it. The patterns cover the PromQL
of the shipped files, not the whole language.
"""

from __future__ import annotations

import json
import re

import yaml

from ..ansible_compat import TaskData

LABEL = "cistern_environment"
_TOKEN = re.compile(
    r"""
    "[^"]*" | \[[^\]]*\] | \d[\w.]*                                 # a string, range, number or duration
    | (?:by|on|without|ignoring|group_left|group_right)\s*\([^)]*\)
    | (?:and|or|unless|bool|offset)\b
    | \w+(?=\s*\(|\s+(?:by|without)\b)                              # a function or aggregation
    | prometheus_\w+                                                # belongs to no environment
    | (?P<metric>[A-Za-z_][\w:]*)(?:\{(?P<matchers>[^}]*)\})?
    """,
    re.VERBOSE,
)


def format_name(environment: str) -> str:
    """Return the name of an environment's directory, which is also the prefix of its jobs and rule groups."""
    return f"cistern-{environment}"


def restrict_selectors(expression: str, environment: str) -> str:
    name = format_name(environment)

    def restrict(token: re.Match[str]) -> str:
        if not token["metric"]:
            return token[0]
        matchers = ", ".join(filter(None, [f'{LABEL}="{environment}"', token["matchers"]]))
        matchers = re.sub(r'\bjob="', f'job="{name}-', matchers)
        matchers = re.sub(r'\bjob=~"([^"]*)"', rf'job=~"{name}-(\1)"', matchers)
        return f"{token['metric']}{{{matchers}}}"

    return _TOKEN.sub(restrict, expression)


def restrict_rules(text: str, environment: str) -> list[TaskData]:
    """Return the groups of a rule file."""
    # Like Prometheus, this loader reads a label such as `on` or `010` as a string.
    groups = yaml.load(text, yaml.BaseLoader)["groups"]
    for group in groups:
        group["name"] = f"{format_name(environment)}-{group['name']}"
        for rule in group["rules"]:
            expression = restrict_selectors(" ".join(rule["expr"].split()), environment)
            # Intermediate results must keep the label, or they would no longer match the recorded series.
            rule["expr"] = re.sub(r"\b(by|on) ?\((?!\))", rf"\1 ({LABEL}, ", expression)
            rule["labels"] = {**rule.get("labels", {}), LABEL: environment}
            for key, value in rule.get("annotations", {}).items():
                rule["annotations"][key] = re.sub(
                    r'query \(printf "[^{]*\{', rf'\g<0>{LABEL}=\\"{environment}\\",', value
                )
    return groups


def restrict_dashboard(text: str, environment: str) -> TaskData:
    """Return a dashboard that can be imported next to those of other environments."""

    def restrict(part: TaskData) -> TaskData:
        if "expr" in part:
            part["expr"] = restrict_selectors(part["expr"], environment)
        for key in ("query", "definition"):
            if found := re.fullmatch(r"label_values\((.+), (\w+)\)", str(part.get(key))):
                part[key] = f"label_values({restrict_selectors(found[1], environment)}, {found[2]})"
        return part

    board = json.loads(text, object_hook=restrict)
    return {**board, "uid": f"{board['uid']}-{environment}", "title": f"{board['title']} ({environment})"}
