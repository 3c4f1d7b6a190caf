#!/usr/bin/env python3
"""Mutation testing: change one place in pure code or data, and check that a unit test fails.

tests/mutation/run.py                       200 mutants with seed 1
tests/mutation/run.py --count 20 --seed 7   a different sample
tests/mutation/run.py --only redis/instance only files whose path contains this string
tests/mutation/run.py --safety --count 2000 all mutants of the code that protects data; takes minutes
tests/mutation/run.py ... --rerun           only the survivors of the previous run

Runs in a temporary copy of the repository and prints each mutant that no test detects. survivors.yml lists the accepted
survivors with a reason. Exits with status 1 if more than 5% of the mutants survive without being listed, or with
--safety if any does.

A mutant of a function runs only the tests that execute its line. Execution during an import or in a subprocess is not
recorded, so such a mutant is reported as a survivor. Other mutants need a new import, which takes seconds.
"""

import argparse
import ast
import difflib
import functools
import os
import random
import shutil
import sys
import tempfile
import time
import zlib
from pathlib import Path

import forked_tests
import mutators
import yaml

ROOT = Path(__file__).resolve().parents[2]
PREFIX = "ansible_collections.cistern.core.plugins."
LAST_SURVIVORS = ROOT / "reports/mutation-survivors.txt"
MAX_SURVIVAL_RATIO = 0.05
# Only code without side effects is mutated. The Molecule scenarios cover code that reads or changes hosts.
HOST, CONTROLLER = "plugins/module_utils", "plugins/plugin_utils"
# The code that decides whether a change endangers data.
SAFETY = [
    f"{HOST}/host/safety.py",
    *(f"{HOST}/**/{name}.py" for name in ("risks", "*_risks")),
    *(f"{HOST}/redis/{name}.py" for name in ("data_sets", "start_guard/decision", "cluster/failover")),
    *(f"{HOST}/redis/{name}/steps.py" for name in ("instance", "sentinel", "cluster", "switchover", "removal")),
    f"{HOST}/redis/restore/**/steps.py",
    *(f"{HOST}/citus/{name}/steps.py" for name in ("server", "nodes", "rebalance", "restore")),
    f"{HOST}/citus/membership.py",
    *(f"{CONTROLLER}/{name}.py" for name in ("citus/data_safety", "redis/start_risks")),
]
# Its own tests. Others, such as the simulations of whole clusters, would add seconds to each mutant.
SAFETY_TESTS = [
    "test_safety.py",
    "_risks.py",
    "test_redis_restore_shards.py",
    *(f"test_redis_{name}.py" for name in ("data_sets", "start_guard", "plan", "removal", "switchover", "restore")),
    *(f"test_citus_{name}.py" for name in ("data_safety", "lost_data", "node", "patroni", "rebalance", "restore_plan")),
]
# Of these files, which also change hosts, only the methods find_risks() are mutated.
MIXED = {"steps.py", "failover.py"}
PURE = [
    *SAFETY,
    *(f"{HOST}/**/{name}.py" for name in ("plan", "describe", "replication")),
    *(f"{HOST}/host/claims/{name}.py" for name in ("conflicts", "overrides")),
    *(f"{HOST}/redis/{name}.py" for name in ("configuration", "info", "topology", "sentinel/conf")),
    *(f"{HOST}/redis/{name}.py" for name in ("restarts", "instance/access", "sentinel/logins")),
    *(f"{HOST}/citus/{name}.py" for name in ("server/settings", "tables/keys", "tables/spec")),
    *(f"{HOST}/cache/{name}.py" for name in ("key_patterns", "inspect/key_stats")),
    *(f"{HOST}/host/{name}.py" for name in ("endpoint", "secrets")),
    f"{HOST}/backup/citus/base_backup.py",
    *(f"{CONTROLLER}/**/*.py", "plugins/filter/*.py"),
]
# These files read variables or controller files through Ansible.
NOT_PURE = {"hostvars.py", "rendering.py", "role_files.py", "polling.py", "module_args.py", "__init__.py", "check.py"}
DATA = [f"{CONTROLLER}/**/data/*.yml", "roles/*/defaults/main.yml", "roles/*/vars/main/baseline.yml"]


def list_python_mutants(path, text):
    """Return the mutants of a Python file, apart from those in a decorator such as @dataclass(frozen=True)."""
    lines = text.splitlines()
    mutants = [each for each in mutators.mutate_python(text) if not lines[each[0] - 1].lstrip().startswith("@")]
    if path.name not in MIXED:
        return mutants
    methods = [node for node in ast.walk(ast.parse(text)) if getattr(node, "name", "") == "find_risks"]
    return [each for each in mutants if any(node.lineno <= each[0] <= node.end_lineno for node in methods)]


def sample_mutants(count, seed, only, patterns):
    """Return [(path, line number, description, mutated source)], sampled evenly across files regardless of size."""
    found = []
    paths = [path for pattern in patterns for path in sorted(ROOT.glob(pattern)) if path.name not in NOT_PURE]
    for path in dict.fromkeys(paths):
        name = str(path.relative_to(ROOT))
        if only and not any(word in name for word in only):
            continue
        text = path.read_text(encoding="utf-8")
        mutants = mutators.mutate_yaml(text) if path.suffix == ".yml" else list_python_mutants(path, text)
        random.Random(seed).shuffle(mutants)  # seed per file, so that editing one file does not affect the others
        found.append([(name, *each) for each in mutants])
    interleaved = [each[turn] for turn in range(max(map(len, found), default=0)) for each in found if turn < len(each)]
    return interleaved[:count]


def map_test_imports():
    """Return {test file: paths of the plugin and support modules that it imports, directly or indirectly}."""
    modules = {
        PREFIX + ".".join(path.relative_to(ROOT / "plugins").with_suffix("").parts): path
        for path in ROOT.glob("plugins/**/*.py")
    }
    modules |= {path.stem: path for path in ROOT.glob("tests/support/*.py")}
    tests = [*ROOT.glob("tests/unit/**/test_*.py")]
    direct = {path: _find_imports(path, modules) for path in [*modules.values(), *tests]}
    found = {}
    for test in tests:
        reached, waiting = set(), [test]
        while waiting:
            for path in direct[waiting.pop()] - reached:
                reached.add(path)
                waiting.append(path)
        found[test] = reached
    return found


def _find_imports(path, modules):
    found, own = set(), ".".join(path.relative_to(ROOT).parts[1:-1])
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Import):
            found |= {modules[alias.name] for alias in node.names if alias.name in modules}
        elif isinstance(node, ast.ImportFrom):
            base = node.module or ""
            if node.level:
                parts = own.split(".")
                base = PREFIX + ".".join([*parts[: len(parts) - node.level + 1], *([base] if base else [])])
            names = [base, *[f"{base}.{alias.name}" for alias in node.names]]
            found |= {modules[name] for name in names if name in modules}
    return found


def select_tests(name, imports):
    """Return the test files that can detect a mutant of this file: same domain first, then fewest imports."""
    path = ROOT / name
    candidates = [
        test
        for test, reached in imports.items()
        if path in reached or any(map(make_reader_check(path), [test, *reached]))
    ]
    domain = path.relative_to(ROOT).parts[1 if path.suffix == ".yml" and name.startswith("roles/") else 2]
    is_other_domain = {test: domain != test.parent.name for test in candidates}
    return [
        str(test.relative_to(ROOT))
        for test in sorted(candidates, key=lambda test: (is_other_domain[test], len(imports[test]), test))
    ]


def make_reader_check(path):
    """Return a predicate for whether a Python file appears to load this data file or filter by name."""
    patterns = ["plugins/filter/*.py"] if path.parent.name == "filter" else []
    if path.suffix == ".yml":
        patterns = [path.name] if "data" in path.parts else ["roles/", '"roles"', "role_files"]
    return lambda reader: any(word in read_text(reader) for word in patterns)


@functools.cache
def read_text(path):
    return path.read_text(encoding="utf-8")


def copy_repository(directory):
    copy = Path(directory) / "copy"
    ignored = shutil.ignore_patterns(".git", ".venv", ".state", "site", "__pycache__", ".*_cache")
    shutil.copytree(ROOT, copy, symlinks=True, ignore=ignored)
    return copy


def run_mutants(mutants, test_files, items):
    """Print the survivors and a summary. Return the survivors that survivors.yml does not list."""
    listed = yaml.safe_load(read_text(Path(__file__).with_name("survivors.yml")))
    accepted = {(each["file"], each["line"], each["mutation"]) for each in listed}
    session = forked_tests.Session(items, test_files)
    print(f"{len(items)} tests pass without a mutation in {sum(session.seconds.values()):.0f} s", flush=True)
    began = time.monotonic()
    survivors = []
    killed = 0
    for number, mutant in enumerate(mutants, start=1):
        name, line, description, text = mutant
        if name.endswith(".py"):
            ast.parse(text, name)  # a syntax error is a bug in mutators.py, and must not count as detected
        if session.find_killer(name, line, text):
            killed += 1
        elif (name, session.sources[name].text.splitlines()[line - 1].strip(), description) not in accepted:
            survivors.append(mutant)
            changed = difflib.unified_diff(session.sources[name].text.splitlines(), text.splitlines(), n=0)
            print(f"SURVIVED {name}:{line}: {description}", *list(changed)[3:], sep="\n", flush=True)
        if number % 100 == 0:
            print(f"{number} of {len(mutants)}, {time.monotonic() - began:.0f} s", flush=True)
    total = len(mutants)
    print(f"{total} mutants: {killed} detected, {total - killed - len(survivors)} accepted, {len(survivors)} survived")
    return survivors


def identify(mutant):
    name, line, _description, text = mutant
    return f"{name}:{line}:{zlib.crc32(text.encode()):08x}"


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--count", type=int, default=200)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--only", nargs="*", default=[])
    parser.add_argument("--tests", nargs="+", help="only test files whose path contains such a string")
    parser.add_argument("--safety", action="store_true", help="only the code that protects data")
    parser.add_argument("--rerun", action="store_true", help="only the previous run's survivors, in unchanged files")
    args = parser.parse_args()
    mutants = sorted(sample_mutants(args.count, args.seed, args.only, SAFETY if args.safety else [*PURE, *DATA]))
    if args.rerun:
        mutants = [each for each in mutants if identify(each) in read_text(LAST_SURVIVORS).split()]
    imports = map_test_imports()
    words = args.tests or (SAFETY_TESTS if args.safety else [""])
    test_files = {
        name: [test for test in select_tests(name, imports) if any(word in test for word in words)]
        for name in {name for name, *_more in mutants}
    }
    files = sorted(set().union(*test_files.values()))
    if not files:
        sys.exit("The options select no mutant or no test. Check --only, --tests and --rerun.")
    with tempfile.TemporaryDirectory(prefix="cistern-mutants-") as directory:
        os.chdir(copy_repository(directory))
        survivors = forked_tests.collect(files, functools.partial(run_mutants, mutants, test_files))
    if survivors is None:
        sys.exit(2)
    LAST_SURVIVORS.parent.mkdir(exist_ok=True)
    LAST_SURVIVORS.write_text("\n".join(map(identify, survivors)), encoding="utf-8")
    sys.exit(len(survivors) > (0 if args.safety else MAX_SURVIVAL_RATIO * len(mutants)))


if __name__ == "__main__":
    main()
