"""The scenarios use the Ansible configuration that a new user has."""

import json
import re

import pytest
from doc_pages import ROOT
from messages import decode_results


def read_settings(text: str) -> dict[str, str]:
    return dict(re.findall(r"^(\w+) = (.*)$", text, re.MULTILINE))


def test_scenarios_have_the_settings_of_the_quickstart():
    quickstart = read_settings((ROOT / "docs/getting-started/quickstart.md").read_text(encoding="utf-8"))
    scenarios = read_settings((ROOT / "molecule/shared/ansible.cfg").read_text(encoding="utf-8"))
    del quickstart["vault_password_file"], scenarios["collections_path"], scenarios["internal_poll_interval"]
    assert scenarios == quickstart


@pytest.mark.parametrize("indent", [None, 4])
def test_json_escapes_are_decoded_only_in_results(indent):
    text = 'a "quoted"\nback\\name für'
    assert decode_results(f"{text}\nok: [a] => {json.dumps({'msg': text}, indent=indent)}\n{text}").count(text) == 3
