"""Load and validate the YAML test cases in a directory below tests/unit/cases.

Each file covers one subject and maps case names to cases. A name must be unique within its directory.
"""

import difflib
import functools
from pathlib import Path

import pytest
import yaml
from yaml.constructor import SafeConstructor

ROOT = Path(__file__).resolve().parents[2]
DIRECTORY = ROOT / "tests/unit/cases"


class Cases:
    """The cases of a directory such as `redis/instance`. Unknown keys fail the test, which catches typos.

    `keys` are the allowed top-level keys. Each keyword argument, such as `hosts`, allows a top-level mapping of named
    entries and lists the keys that these entries may have.
    """

    def __init__(self, directory, *keys, **entries):
        self.directory = directory
        self.keys = {*keys, *entries}
        self.entries = entries
        self._cases = _load_directory(DIRECTORY / directory)
        self.names = sorted(self._cases)

    def each(self, test):
        """Parametrize a test with each `case_name`."""
        return pytest.mark.parametrize("case_name", self.names)(test)

    def read(self, name):
        """Return a new copy of a case, which the test may modify."""
        location, node = self._cases[name]
        case = SafeConstructor().construct_document(node)
        errors = list(self._find_errors(case))
        if errors:
            _fail("\n".join(f"{location}: {name}: {text}" for text in errors))
        return case

    def read_all(self):
        return {name: self.read(name) for name in self.names}

    def _find_errors(self, case):
        yield from _find_unknown_keys(case, self.keys, f"a case of {self.directory}")
        for name in [name for name in self.entries if isinstance(case, dict) and isinstance(case.get(name), dict)]:
            for entry, keys in case[name].items():
                if keys is not None:
                    yield from _find_unknown_keys(keys, self.entries[name], f"an entry of {name}", f"{name}: {entry}: ")


@functools.cache
def _load_directory(directory):
    """Return {name: ("file:line", YAML node)}. Fails if a name is repeated, or a file or the directory has no cases."""
    cases = {}
    for path in sorted(directory.glob("*.yml")):
        file_name = path.relative_to(ROOT)
        # yaml.load() would silently keep only the last of two equal keys.
        with path.open("rb") as stream:
            document = yaml.compose(stream, yaml.CSafeLoader)
        if not isinstance(document, yaml.MappingNode) or not document.value:
            _fail(f"{file_name} contains no cases. Map each name to its case, or delete the file.")
        for key, node in document.value:
            location = f"{file_name}:{key.start_mark.line + 1}"
            if key.value in cases:
                first_location, _node = cases[key.value]
                _fail(f"{location}: {key.value} is already defined at {first_location}. Rename one of the cases.")
            cases[key.value] = (location, node)
    if not cases:
        _fail(f"{directory.relative_to(ROOT)} contains no cases. Add a .yml file, or correct the directory name.")
    return cases


def _fail(message):
    pytest.fail(message, pytrace=False)


def _find_unknown_keys(mapping, keys, description, where=""):
    if not isinstance(mapping, dict):
        yield f"{where}must be a mapping; {description} has {', '.join(sorted(keys))}"
        return
    for key in [key for key in mapping if key not in keys]:
        nearest = difflib.get_close_matches(str(key), keys, n=1)
        suggestion = f", meant is perhaps {nearest[0]}" if nearest else ""
        yield f"{where}unknown key {key}{suggestion}; {description} has {', '.join(sorted(keys))}"
