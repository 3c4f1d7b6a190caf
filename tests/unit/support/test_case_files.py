"""The case file loader rejects keys that no test reads."""

import case_files
import pytest
from messages import Message


@pytest.fixture
def read(tmp_path, monkeypatch):
    monkeypatch.setattr(case_files, "ROOT", tmp_path)
    monkeypatch.setattr(case_files, "DIRECTORY", tmp_path)

    def load(text):
        (tmp_path / "a").mkdir()
        (tmp_path / "a/one.yml").write_text(text, encoding="utf-8")
        cases = case_files.Cases("a", "want", "steps", hosts=("says", "machine"))
        assert [path.stem for path in cases.paths] == ["one"] and len(cases) == 1
        assert cases.read("one") == cases.read(cases.paths[0]) == cases.read_all()["one"]
        return cases.read("one")

    return load


@pytest.mark.parametrize("text", ["{want: 1, hosts: {x: {says: {hav: 1}}, y: }}", "{}", "", "hosts: "])
def test_case_file_loader_returns_the_content_of_a_valid_file(read, text):
    assert read(text) == (case_files.yaml.safe_load(text) or {})


@pytest.mark.parametrize(
    ("text", "values_by_line"),
    [
        ("wants: 1", [["a/one.yml", "wants", "want", "hosts, steps, want"]]),
        ("1: 2", [["a/one.yml", 1, "hosts, steps, want"]]),
        ("[want]", [["a/one.yml", "mapping", "hosts, steps, want"]]),
        (
            "hosts: {x: {say: {}}, y: [], z: }",
            [
                ["a/one.yml", "hosts", "x", "say", "says", "machine, says"],
                ["a/one.yml", "hosts", "y", "mapping", "machine, says"],
            ],
        ),
    ],
)
def test_rejects_case_file_with_unknown_keys_or_wrong_structure(read, text, values_by_line):
    with pytest.raises(pytest.fail.Exception) as error:
        read(text)
    # These errors have no code, and Message needs one.
    lines = [f"[CASE_INVALID] {line}" for line in error.value.msg.splitlines()]
    assert lines == [Message("CASE_INVALID", values) for values in values_by_line]
