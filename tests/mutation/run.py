#!/usr/bin/env python3
"""Mutation testing: change one place in pure code or data, and check that a unit test fails.

tests/mutation/run.py                       200 mutants with seed 1; takes ten minutes
tests/mutation/run.py --count 20 --seed 7   a different sample
tests/mutation/run.py --only redis/instance only files whose path contains this string
tests/mutation/run.py --safety --count 2000 all mutants of the code that protects data; takes hours

Runs in a temporary copy of the repository and prints each mutant that no test detects. survivors.yml lists the accepted
survivors with a reason. Exits with status 1 if more than 5% of the mutants survive without being listed.
"""

import argparse
import ast
import contextlib
import functools
import multiprocessing
import os
import random
import shutil
import signal
import sys
import tempfile
import time
from pathlib import Path

import mutators
import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
PREFIX = "ansible_collections.cistern.core.plugins."
RUN_TIMEOUT, TEST_CPU_SECONDS = 300, 30  # a test that uses more CPU time is assumed to be in an infinite loop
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
# Skip tests that compare generated documentation with its source, because they would detect any change to data.
TEST_FILTER = "not (generated_reference or test_ansible_doc)"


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


def preload():
    """Import third-party dependencies once, so that forked runs inherit them, and compile the project's modules."""
    with quiet():
        pytest.main(["--collect-only", "-q", "-p", "no:cacheprovider", "tests/unit"])
    here = f"{Path.cwd()}/"
    for name, module in list(sys.modules.items()):
        if name.startswith("ansible_collections") or (getattr(module, "__file__", None) or "").startswith(here):
            del sys.modules[name]


@contextlib.contextmanager
def quiet():
    with open(os.devnull, "w", encoding="utf-8") as nowhere, contextlib.redirect_stdout(nowhere):
        yield


def is_detected(tests, expression):
    """Run the tests that match the -k expression, and return whether one fails or times out."""
    if not tests:
        return False
    process = multiprocessing.get_context("fork").Process(target=_run, args=(tests, expression))
    process.start()
    process.join(RUN_TIMEOUT)
    if process.exitcode is None:
        os.killpg(process.pid, signal.SIGKILL)
    process.join()
    return process.exitcode not in (0, 5)


class CpuTimeLimit:
    """A pytest plugin that kills the run if collection or a single test exceeds the CPU time limit."""

    def pytest_sessionstart(self):
        signal.setitimer(signal.ITIMER_PROF, TEST_CPU_SECONDS)

    def pytest_runtest_logstart(self):
        signal.setitimer(signal.ITIMER_PROF, TEST_CPU_SECONDS)


def _run(tests, expression):
    os.setpgid(0, 0)
    for name in ("stdout", "stderr"):
        os.dup2(os.open(os.devnull, os.O_WRONLY), getattr(sys, name).fileno())
    os._exit(pytest.main(["-q", "-x", "-p", "no:cacheprovider", "-k", expression, *tests], [CpuTimeLimit()]))


def copy_repository(directory):
    copy = Path(directory) / "copy"
    ignored = shutil.ignore_patterns(".git", ".venv", ".state", "site", "__pycache__", ".*_cache")
    shutil.copytree(ROOT, copy, symlinks=True, ignore=ignored)
    return copy


@contextlib.contextmanager
def replaced_content(target, text):
    """Replace a file's content temporarily. Its mtime is restored too, so that cached bytecode stays valid."""
    original, times = target.read_bytes(), target.stat()
    target.write_text(text, encoding="utf-8")
    yield original.decode()
    target.write_bytes(original)
    os.utime(target, ns=(times.st_atime_ns, times.st_mtime_ns))


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--count", type=int, default=200)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--only", nargs="*", default=[])
    parser.add_argument("--safety", action="store_true", help="only the code that protects data")
    parser.add_argument("--skip", type=int, default=0, help="skip this many mutants")
    args = parser.parse_args()
    listed = yaml.safe_load((Path(__file__).parent / "survivors.yml").read_text(encoding="utf-8"))
    reasons = {(each["file"], each["line"], each["mutation"]): each["reason"] for each in listed}
    imports, survived, accepted, began = map_test_imports(), [], [], time.monotonic()
    chosen = sample_mutants(args.count, args.seed, args.only, SAFETY if args.safety else [*PURE, *DATA])[args.skip :]
    tests_by_file = {name: select_tests(name, imports) for name, *_more in chosen}
    with tempfile.TemporaryDirectory(prefix="cistern-mutants-") as directory:
        copy = copy_repository(directory)
        os.chdir(copy)
        preload()
        if is_detected(sorted({test for tests in tests_by_file.values() for test in tests}), TEST_FILTER):
            sys.exit("The unit tests fail without any mutation. Run `pytest tests/unit` and fix them first.")
        sys.dont_write_bytecode = True
        for number, (name, line, description, text) in enumerate(chosen, start=1):
            with replaced_content(copy / name, text) as original:
                detected = is_detected(tests_by_file[name], TEST_FILTER)
            if not detected:
                source, location = original.splitlines()[line - 1].strip(), f"{name}:{line}: {description}"
                reason = reasons.get((name, source, description))
                (accepted if reason else survived).append(location)
                print(f"{'accepted' if reason else 'SURVIVED'}  {location}\n          {source}", flush=True)
            if number % 20 == 0:
                print(f"{number} of {len(chosen)}, {time.monotonic() - began:.0f} s", flush=True)
    ratio = len(survived) / max(1, len(chosen))
    print(f"{len(chosen)} mutants, seed {args.seed}: {len(survived)} survived ({ratio:.1%}), {len(accepted)} accepted")
    sys.exit(ratio > MAX_SURVIVAL_RATIO)


if __name__ == "__main__":
    main()
