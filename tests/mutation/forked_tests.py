"""Run unit tests on changed code, in forks of one pytest session.

The parent only collects the tests, so no fork inherits a cache or fixture that a test has filled.
"""

import ast
import builtins
import collections
import contextlib
import functools
import gc
import itertools
import multiprocessing
import os
import signal
import sys
import time
import types
from pathlib import Path

import pytest
from _pytest.runner import runtestprotocol

# A test that takes longer is assumed to be in an infinite loop.
TEST_CPU_SECONDS = 30
TEST_TIMEOUT_SECONDS = 300
# Skip tests that compare generated documentation with its source, because they would detect any change to data.
TEST_FILTER = "not (generated_reference or test_ansible_doc)"
OPTIONS = ["-qq", "--tb=native", "--assert=plain", "-p", "no:cacheprovider", "--basetemp=../tmp", "-k", TEST_FILTER]


def collect(files, action):
    """Collect the test files, and return action({test ID: pytest item}), or None if the collection fails."""
    results = []

    class Plugin:
        def pytest_runtestloop(self, session):
            if not session.testsfailed:
                results.append(action({item.nodeid: item for item in session.items}))
            return True

    pytest.main([*OPTIONS, *files], [Plugin()])
    return results[0] if results else None


def run_in_fork(generator):
    """Exhaust a generator in a child process. Return its values, up to a timeout or crash."""
    reader, writer = multiprocessing.Pipe(duplex=False)

    def send_values():
        for value in generator:
            writer.send(value)
        os._exit(0)

    process = multiprocessing.get_context("fork").Process(target=send_values)
    process.start()
    writer.close()
    values = []
    with reader, contextlib.suppress(EOFError):
        while reader.poll(TEST_TIMEOUT_SECONDS):
            values.append(reader.recv())
    process.kill()
    process.join()
    return values


def run_items(items):
    """Run each pytest item, and yield whether it passed."""
    for item, following in zip(items, [*items[1:], None]):
        signal.setitimer(signal.ITIMER_PROF, TEST_CPU_SECONDS)
        yield not any(report.failed for report in runtestprotocol(item, log=False, nextitem=following))


class Probes(ast.NodeTransformer):
    """Makes each statement report its file and lines before it runs. Unlike tracing, this slows no other file."""

    def __init__(self, name):
        self.name = name

    def visit(self, node):
        self.generic_visit(node)
        if not isinstance(node, ast.stmt) or node.col_offset == 0:
            return node
        last = max(node.lineno, node.body[0].lineno - 1) if hasattr(node, "body") else node.end_lineno
        (probe,) = ast.parse(f"record_statement({(self.name, node.lineno, last)})").body
        for part in ast.walk(probe):
            ast.copy_location(part, node)
        return [probe, node]


def walk_code(code):
    for constant in code.co_consts:
        if isinstance(constant, types.CodeType):
            yield constant
            yield from walk_code(constant)


class Source:
    """A file to mutate, and the loaded functions and methods that it defines."""

    def __init__(self, name, functions):
        self.name = name
        self.text = Path(name).read_text(encoding="utf-8")
        self.functions = {
            (each.__code__.co_name, each.__code__.co_firstlineno): each
            for each in functions
            if each.__code__.co_filename.endswith(f"/{name}") and "<" not in each.__code__.co_qualname
        }
        self.function_by_line = {}
        for node in ast.walk(ast.parse(self.text)) if self.functions else ():
            if isinstance(node, ast.FunctionDef):
                key = (node.name, min(each.lineno for each in [node, *node.decorator_list]))
                # The code of a method that calls super() is not interchangeable with code that does not.
                if key in self.functions and not self.functions[key].__closure__:
                    self.function_by_line |= dict.fromkeys(range(node.body[0].lineno, node.end_lineno + 1), key)

    def swap(self, source, keys):
        """Replace the code of the functions `keys` with that in `source`: the whole file, as a string or AST."""
        module = compile(source, os.path.abspath(self.name), "exec")
        codes = {(code.co_name, code.co_firstlineno): code for code in walk_code(module)}
        for key in keys:
            self.functions[key].__code__ = codes[key]


class Session:
    """Finds a test that detects a mutant. `test_files` maps each file to mutate to the test files that may use it."""

    def __init__(self, items, test_files):
        self.items = items
        self.test_files = test_files
        gc.unfreeze()
        functions = [each for each in gc.get_objects() if type(each) is types.FunctionType]
        gc.freeze()
        self.sources = {name: Source(name, functions) for name in test_files}
        self.seconds = {}
        self.last_kill = collections.defaultdict(float)
        self.verified = set()
        # {file: {line: test IDs}}
        self.coverage = {name: collections.defaultdict(set) for name in test_files}
        for test, (passed, seconds, statements) in zip(items, run_in_fork(self._run_baseline())):
            if passed:
                self.seconds[test] = seconds
            for name, first, last in statements:
                for line in range(first, last + 1):
                    self.coverage[name][line].add(test)
        if failed := [test for test in items if test not in self.seconds]:
            pytest.exit(f"{failed[0]} fails without any mutation. Run `pytest tests/unit` and fix it first.")

    def _run_baseline(self):
        statements = set()
        builtins.record_statement = statements.add
        for name, source in self.sources.items():
            if source.functions:
                source.swap(Probes(name).visit(ast.parse(source.text)), source.functions)
        began = time.monotonic()
        for passed in run_items(list(self.items.values())):
            yield passed, time.monotonic() - began, statements
            statements.clear()
            began = time.monotonic()

    def find_killer(self, name, line, text):
        """Return a test or test file that fails if the file `name` contains `text`, which differs in `line`."""
        source = self.sources[name]
        coverage = self.coverage[name]
        if key := source.function_by_line.get(line):
            run = functools.partial(self._run_swapped, source, key)
            tests = sorted(coverage[line], key=self.seconds.get)
        else:
            run = functools.partial(self._run_reimported, source)
            files = collections.Counter(
                file for tests in coverage.values() for file in {test.partition("::")[0] for test in tests}
            )
            tests = [file for file, _lines in files.most_common()] or self.test_files[name]
        tests = sorted(tests, key=lambda test: -self.last_kill[name, test])
        passed = run(text, tests)
        if passed == len(tests):
            return None
        # The failure counts only if the same procedure and order of tests succeed with the original code.
        control = tests[: passed + 1]
        if (name, key, *control) not in self.verified and run(source.text, control) < len(control):
            pytest.exit(f"These tests fail in this order without a mutation of {name}. Isolate them: {control}")
        self.verified.add((name, key, *control))
        self.last_kill[name, tests[passed]] = time.monotonic()
        return tests[passed]

    def _run_swapped(self, source, key, text, tests):
        """Replace one function, and return the number of tests that pass before the first failure."""

        def run():
            source.swap(text, [key])
            yield from itertools.takewhile(bool, run_items([self.items[test] for test in tests]))

        return len(run_in_fork(run()))

    def _run_reimported(self, source, text, files):
        """Change the file on disk, and return the number of test files that pass before the first failure."""

        def is_passing(items):
            return all(run_items(list(items.values())))

        def run():
            os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
            here = f"{Path.cwd()}/"
            for name, module in list(sys.modules.items()):
                if name.startswith("ansible_collections") or (getattr(module, "__file__", None) or "").startswith(here):
                    del sys.modules[name]
            yield from itertools.takewhile(bool, (collect([file], is_passing) for file in files))

        with replaced_content(Path(source.name), text):
            return len(run_in_fork(run()))


@contextlib.contextmanager
def replaced_content(target, text):
    """Replace a file's content temporarily. Its mtime is restored too, so that cached bytecode stays valid."""
    original = target.read_bytes()
    times = target.stat()
    sys.dont_write_bytecode = True
    target.write_text(text, encoding="utf-8")
    yield
    target.write_bytes(original)
    os.utime(target, ns=(times.st_atime_ns, times.st_mtime_ns))
