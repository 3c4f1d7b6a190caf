#!/usr/bin/env python3
"""Print the coverage of each directory of plugins/ by the unit and integration tests. Arguments replace the test paths.

Only the test processes are measured, not the programs that they start. So the tests that only run ansible-playbook are
left out, and the figures for the action plugins are low.
"""

import json
import subprocess
import sys
from collections import Counter, defaultdict
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
REPORTS = ROOT / "reports/coverage"
TESTS = ("tests/integration", "tests/unit", "--ignore=tests/integration/playbooks", "--ignore=tests/integration/roles")
COUNTS = ("covered_lines", "num_statements", "covered_branches", "num_branches")


def format_share(covered: int, total: int) -> str:
    return f"{covered / total:.0%}" if total else "-"


def print_table(report: Path) -> None:
    """Sum coverage.py's JSON report by directory, down to two levels below plugins/."""
    totals: dict[str, Counter[str]] = defaultdict(Counter)
    for path, file in json.loads(report.read_text(encoding="utf-8"))["files"].items():
        for directory in Path(path).parents:
            if 1 <= len(directory.parts) <= 3:
                totals[str(directory)].update({name: file["summary"][name] for name in COUNTS})
    print(f"{'directory':<36}{'statements':>11}{'covered':>9}{'branches':>10}{'covered':>9}")
    for name, total in sorted(totals.items()):
        lines = format_share(total["covered_lines"], total["num_statements"])
        branches = format_share(total["covered_branches"], total["num_branches"])
        print(f"{name:<36}{total['num_statements']:>11}{lines:>9}{total['num_branches']:>10}{branches:>9}")


def main() -> int:
    report = REPORTS / "coverage.json"
    report.unlink(missing_ok=True)
    command = ["pytest", "--numprocesses=4", "--dist=loadfile", "--cov", f"--cov-report=json:{report}"]
    done = subprocess.run([*command, f"--cov-report=html:{REPORTS}", *(sys.argv[1:] or TESTS)], cwd=ROOT, check=False)
    if report.exists():
        print_table(report)
    return done.returncode


if __name__ == "__main__":
    sys.exit(main())
