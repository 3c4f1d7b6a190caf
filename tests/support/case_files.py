"""Load and validate the YAML test cases in a directory below tests/unit/cases."""

import difflib
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
DIRECTORY = ROOT / "tests/unit/cases"


class Cases:
    """The case files of a directory such as `redis/instance`. Unknown keys fail the test, which catches typos.

    `keys` are the allowed top-level keys. Each keyword argument, such as `hosts`, allows a top-level mapping of named
    entries and lists the keys that these entries may have.
    """

    def __init__(self, directory, *keys, **entries):
        self.directory, self.keys, self.entries = directory, {*keys, *entries}, entries
        self.paths = sorted((DIRECTORY / directory).glob("*.yml"))

    def __len__(self):
        return len(self.paths)

    def each(self, test):
        """Parametrize a test with the `path` of each case file."""
        return pytest.mark.parametrize("path", self.paths, ids=lambda path: path.stem)(test)

    def read(self, path):
        """Return a case, given its Path or its file name without the extension."""
        path = DIRECTORY / self.directory / f"{path}.yml" if isinstance(path, str) else path
        case = yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader) or {}
        errors = list(self._find_errors(case))
        if errors:
            pytest.fail("\n".join(f"{path.relative_to(ROOT)}: {text}" for text in errors), pytrace=False)
        return case

    def read_all(self):
        return {path.stem: self.read(path) for path in self.paths}

    def _find_errors(self, case):
        yield from _find_unknown_keys(case, self.keys, f"a case of {self.directory}")
        for name in [name for name in self.entries if isinstance(case, dict) and isinstance(case.get(name), dict)]:
            for entry, keys in case[name].items():
                if keys is not None:
                    yield from _find_unknown_keys(keys, self.entries[name], f"an entry of {name}", f"{name}: {entry}: ")


def _find_unknown_keys(mapping, keys, description, where=""):
    if not isinstance(mapping, dict):
        yield f"{where}must be a mapping; {description} has {', '.join(sorted(keys))}"
        return
    for key in [key for key in mapping if key not in keys]:
        nearest = difflib.get_close_matches(str(key), keys, n=1)
        suggestion = f", meant is perhaps {nearest[0]}" if nearest else ""
        yield f"{where}unknown key {key}{suggestion}; {description} has {', '.join(sorted(keys))}"
