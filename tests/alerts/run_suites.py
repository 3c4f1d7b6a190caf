#!/usr/bin/env python3
"""Run the alert test suites with promtool, independently of the wording of annotations.

tests/alerts/run_suites.py              all suites
tests/alerts/run_suites.py redis cache  the named suites

promtool compares annotations literally. This script tests a copy of the rules in which each alert has one annotation,
`values`, with only the template expressions in alphabetical order. For example,
"Redis on {{ $labels.instance }} ({{ $labels.deployment }}) is down" yields "<cache><redis1>".
"""

import re
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

SUITES = Path(__file__).resolve().parent
PROMTOOL = SUITES.parents[1] / "lab/.state/bin/promtool"
DEPTH_CHANGE = {"if": 1, "range": 1, "with": 1, "else": 0, "end": -1}


def read_yaml(path):
    return yaml.safe_load(path.read_text(encoding="utf-8"))


def strip_wording(template):
    """Return a template's distinct expressions and control blocks, sorted and without literal text."""
    blocks, depth = [], 0
    for action in re.findall(r"\{\{-?\s*(.*?)\s*-?\}\}", template, re.DOTALL):
        keyword = action.split()[0]
        if depth == 0:
            blocks.append("")
        blocks[-1] += "{{ " + action + " }}" if keyword in DEPTH_CHANGE else "<{{ " + action + " }}>"
        depth += DEPTH_CHANGE.get(keyword, 0)
    return "".join(sorted(set(blocks)))


def copy_rules(source, directory):
    """Copy a rule file into a directory with its annotations reduced to values, and return the new path."""
    rules = read_yaml(source)
    for group in rules["groups"]:
        for rule in group["rules"]:
            if values := strip_wording(" ".join(rule.pop("annotations", {}).values())):
                rule["annotations"] = {"values": values}
    target = directory / source.name
    target.write_text(yaml.safe_dump(rules), encoding="utf-8")
    return str(target)


def run_suite(suite):
    """Run a parsed suite and return promtool's CompletedProcess."""
    with tempfile.TemporaryDirectory() as directory:
        rule_files = [copy_rules(SUITES / name, Path(directory)) for name in suite["rule_files"]]
        path = Path(directory, "suite.yml")
        path.write_text(yaml.safe_dump({**suite, "rule_files": rule_files}), encoding="utf-8")
        return subprocess.run([PROMTOOL, "test", "rules", path], capture_output=True, text=True, check=False)


def main(names):
    has_failures = False
    for name in names or sorted(path.stem for path in SUITES.glob("*.yml")):
        result = run_suite(read_yaml(SUITES / f"{name}.yml"))
        print(f"{name}: FAILED\n{result.stdout}{result.stderr}" if result.returncode else f"{name}: ok", flush=True)
        has_failures |= result.returncode != 0
    return int(has_failures)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
