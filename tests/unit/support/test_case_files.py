"""The case file loader rejects empty sets of cases, duplicate names, and keys that no test reads."""

import case_files
import pytest
import yaml
from messages import Message


@pytest.fixture
def load(tmp_path, monkeypatch):
    monkeypatch.setattr(case_files, "ROOT", tmp_path)
    monkeypatch.setattr(case_files, "DIRECTORY", tmp_path)

    def load_files(**files):
        for name, text in files.items():
            (tmp_path / "a").mkdir(exist_ok=True)
            (tmp_path / f"a/{name}.yml").write_text(text, encoding="utf-8")
        return case_files.Cases("a", "want", "steps", hosts=("says", "machine"))

    return load_files


@pytest.mark.parametrize("text", ["{want: 1, hosts: {x: {says: {hav: 1}}, y: }}", "{}", "hosts: "])
def test_case_file_loader_returns_the_content_of_a_valid_file(load, text):
    cases = load(one=f"first:\n  {text}")
    assert cases.names == ["first"]
    assert cases.read("first") == cases.read_all()["first"] == yaml.safe_load(text)


def test_parametrizes_a_test_with_the_cases_of_all_files(load):
    cases = load(one="c: {}\na: {}", two="b: {}")

    @cases.each
    def test(case_name):
        pass

    assert [mark.args for mark in test.pytestmark] == [("case_name", ["a", "b", "c"])]


def test_modifying_a_case_does_not_affect_later_reads(load):
    cases = load(one="first: &base {steps: [A]}\nsecond: {<<: *base, want: 1}")
    cases.read("second")["steps"].clear()
    assert cases.read_all() == {"first": {"steps": ["A"]}, "second": {"steps": ["A"], "want": 1}}


def test_rejects_directory_without_cases(load):
    with pytest.raises(pytest.fail.Exception, match=r"^a contains no cases"):
        load()


@pytest.mark.parametrize("text", ["", "# comment", "{}", "[second]"])
def test_rejects_file_without_cases(load, text):
    with pytest.raises(pytest.fail.Exception, match=r"a/two\.yml contains no cases"):
        load(one="first: {}", two=text)


def test_rejects_duplicate_name_within_a_file(load):
    with pytest.raises(pytest.fail.Exception, match=r"a/one\.yml:2: first .* a/one\.yml:1"):
        load(one="first: {}\nfirst: {}")


def test_rejects_duplicate_name_across_files(load):
    with pytest.raises(pytest.fail.Exception, match=r"a/two\.yml:1: first .* a/one\.yml:1"):
        load(one="first: {}", two="first: {}")


@pytest.mark.parametrize(
    ("text", "values_by_line"),
    [
        ("wants: 1", [["a/one.yml:1", "first", "wants", "want", "hosts, steps, want"]]),
        ("1: 2", [["a/one.yml:1", "first", 1, "hosts, steps, want"]]),
        ("", [["a/one.yml:1", "first", "mapping", "hosts, steps, want"]]),
        ("[want]", [["a/one.yml:1", "first", "mapping", "hosts, steps, want"]]),
        (
            "hosts: {x: {say: {}}, y: [], z: }",
            [
                ["a/one.yml:1", "first", "hosts", "x", "say", "says", "machine, says"],
                ["a/one.yml:1", "first", "hosts", "y", "mapping", "machine, says"],
            ],
        ),
    ],
)
def test_rejects_case_file_with_unknown_keys_or_wrong_structure(load, text, values_by_line):
    with pytest.raises(pytest.fail.Exception) as error:
        load(one=f"first:\n  {text}").read("first")
    # These errors have no code, and Message needs one.
    lines = [f"[CASE_INVALID] {line}" for line in error.value.msg.splitlines()]
    assert lines == [Message("CASE_INVALID", values) for values in values_by_line]
