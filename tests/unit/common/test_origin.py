"""The location of a value, as error messages show it."""

import os

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.cistern.core.plugins.plugin_utils import ansible_compat
from ansible_collections.cistern.core.plugins.plugin_utils.ansible_compat import (
    Origin,
    format_source_location,
    get_source_position,
)

requires_tags = pytest.mark.skipif(not ansible_compat.HAS_DATA_TAGGING, reason="requires ansible-core 2.19")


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


@requires_tags
def test_source_location_of_an_extra_var_is_the_command_line_option():
    tagged = Origin(description="<CLI option '-e'>").tag("x")
    assert (
        format_source_location(tagged) == "<CLI option '-e'>"
        and format_source_location("x") == "" == format_source_location()
    )
    assert get_source_position("x") == (None, None, None)


@requires_tags
def test_source_location_without_a_line_number_is_the_file_path(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    tagged = Origin(path=os.fspath(tmp_path / "vars.yml")).tag("x")
    assert format_source_location(tagged) == "vars.yml" and get_source_position(tagged) == (
        os.fspath(tmp_path / "vars.yml"),
        None,
        None,
    )


@requires_tags
@pytest.mark.parametrize("changed", [None, object, type("Origin", (), {"get_tag": staticmethod(str)})])
def test_locations_are_omitted_if_ansible_stores_them_differently(monkeypatch, changed):
    tagged = Origin(path="/vars.yml", line_num=1).tag("x")
    monkeypatch.setattr(ansible_compat, "Origin", changed)
    assert (format_source_location(tagged), get_source_position(tagged)) == ("", (None, None, None))
