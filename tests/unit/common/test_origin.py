"""The location of a value, as error messages show it."""

import os

from ansible.parsing.dataloader import DataLoader
from ansible_collections.cistern.core.plugins.plugin_utils.ansible_compat import (
    Origin,
    format_source_location,
    get_source_position,
)


def test_source_location_of_a_variable_from_a_file_is_its_path_and_line(tmp_path, monkeypatch):
    path = tmp_path / "vars.yml"
    path.write_text("a: 1\nb: two\n", encoding="utf-8")
    read = DataLoader().load_from_file(os.fspath(path))
    monkeypatch.chdir(tmp_path)
    assert format_source_location("nowhere", read["b"]) == "vars.yml:2"
    assert get_source_position(read["b"])[:2] == (os.fspath(path), 2)
    (tmp_path / "below").mkdir()
    monkeypatch.chdir(tmp_path / "below")
    assert format_source_location(read["b"]) == f"{path}:2"


def test_source_location_of_an_extra_var_is_the_command_line_option():
    tagged = Origin(description="<CLI option '-e'>").tag("x")
    assert (
        format_source_location(tagged) == "<CLI option '-e'>"
        and format_source_location("x") == "" == format_source_location()
    )
    assert get_source_position("x") == (None, None, None)


def test_source_location_without_a_line_number_is_the_file_path(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    tagged = Origin(path=os.fspath(tmp_path / "vars.yml")).tag("x")
    assert format_source_location(tagged) == "vars.yml" and get_source_position(tagged) == (
        os.fspath(tmp_path / "vars.yml"),
        None,
        None,
    )
