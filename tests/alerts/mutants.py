#!/usr/bin/env python3
"""Mutation testing for the alert rules.

tests/alerts/mutants.py              all rules; takes a few minutes
tests/alerts/mutants.py redis cache  the rules in the named files

A mutant changes a comparison or aggregation, removes or doubles a `for`, or removes a clause. Mutants that no test
detects are printed, and the exit code is 1.
"""

import copy
import re
import sys
import tempfile
from pathlib import Path

import yaml
from run_suites import run_suite

ROOT = Path(__file__).resolve().parents[2]
TESTS, RULES = ROOT / "tests/alerts", ROOT / "roles/monitoring/files/rules"
COMPARISON_MUTATIONS = {
    ">": (">=", "<"),
    "<": ("<=", ">"),
    ">=": (">", "<"),
    "<=": ("<", ">"),
    "==": ("!=",),
    "!=": ("==",),
}
CLAUSE = re.compile(r"\b(and|or|unless)\b")
AGGREGATION_MUTATIONS = {"max": "min", "min": "max", "sum": "max", "count": "max"}


def mutate_expression(text):
    """Yield (description, expression) for each single mutation of an expression."""
    bare = re.sub(r'"[^"]*"', lambda found: "x" * len(found[0]), text)  # Ignore operators inside strings.
    for found in re.finditer(r"(?<![=!~<>])(>=|<=|==|!=|>|<)(?![=~])", bare):
        for other in COMPARISON_MUTATIONS[found[1]]:
            yield f"{found[1]} is {other}", text[: found.start()] + other + text[found.end() :]
    for found in re.finditer(r"\b(max|min|sum|count) by", bare):
        yield (
            f"{found[1]} is {AGGREGATION_MUTATIONS[found[1]]}",
            text[: found.start()] + AGGREGATION_MUTATIONS[found[1]] + text[found.end(1) :],
        )
    for begin, end in find_clauses(bare):
        yield f"without `{text[begin:end].strip()}`", text[:begin] + text[end:]


def find_clauses(bare):
    """Yield (start, end) of each and/or/unless clause. It ends at the next clause or its closing parenthesis."""
    for found in CLAUSE.finditer(bare):
        depth, end = 0, len(bare)
        for place in range(found.end(), len(bare)):
            depth += {"(": 1, ")": -1}.get(bare[place], 0)
            if depth < 0 or (depth == 0 and CLAUSE.match(bare, place)):
                end = place
                break
        yield found.start(), end


def generate_mutants(groups):
    for number, rule in enumerate(groups[0]["rules"]):
        name = rule.get("alert") or rule["record"]
        for description, text in mutate_expression(rule["expr"]):
            yield f"{name}: {description}", number, {**rule, "expr": text}
        if "for" in rule:
            value, unit = re.fullmatch(r"(\d+)([a-z]+)", rule["for"]).groups()
            yield f"{name}: without for", number, {key: rule[key] for key in rule if key != "for"}
            yield f"{name}: for is {int(value) * 2}{unit}", number, {**rule, "for": f"{int(value) * 2}{unit}"}


def find_suites(name):
    """Return (path, suite) for each test file that loads the named rule file."""
    found = [path for path in TESTS.glob("*.yml") if f"files/rules/{name}.yml" in path.read_text(encoding="utf-8")]
    return [(path, yaml.safe_load(path.read_text(encoding="utf-8"))) for path in sorted(found)]


def list_tested_alerts(test):
    return {case["alertname"] for case in test.get("alert_rule_test", [])}


def is_detected(directory, name, groups, alert=None):
    """Return whether a test fails with these rules. If `alert` is given, run only its cases."""
    rules = directory / f"{name}.yml"
    rules.write_text(yaml.safe_dump({"groups": groups}), encoding="utf-8")
    for _path, suite in find_suites(name):
        files = [str(rules) if file.endswith(f"/{name}.yml") else str(TESTS / file) for file in suite["rule_files"]]
        tests = [test for test in suite["tests"] if alert is None or alert in list_tested_alerts(test)]
        if not tests:
            continue
        if run_suite({**suite, "rule_files": files, "tests": tests}).returncode:
            return True
    return False


def main(names):
    survivors, mutant_count = [], 0
    for name in names or sorted(path.stem for path in RULES.glob("*.yml")):
        groups = yaml.safe_load((RULES / f"{name}.yml").read_text(encoding="utf-8"))["groups"]
        with tempfile.TemporaryDirectory() as directory:
            if is_detected(Path(directory), name, groups):
                sys.exit(f"{name}: the tests fail without a mutation")
            for description, number, rule in generate_mutants(groups):
                changed = copy.deepcopy(groups)
                changed[0]["rules"][number] = rule
                mutant_count += 1
                if not is_detected(Path(directory), name, changed, rule.get("alert")):
                    survivors.append(f"{name}, {description}")
                    print(f"survives: {survivors[-1]}", flush=True)
    print(f"{mutant_count} mutants, {len(survivors)} survive")
    sys.exit(bool(survivors))


if __name__ == "__main__":
    main(sys.argv[1:])
