"""A name that a client chooses cannot run a command, even if the fix is copied with the escapes of JSON."""

import json
import subprocess
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import quoting
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import psql

NAMES = ["$(touch owned)", "`touch owned`", "; touch owned #", '"; touch owned; "', "a > owned", "x\ntouch owned\n"]


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("quote", [quoting.quote_literal, quoting.quote_identifier])
@pytest.mark.parametrize("copy", [str, lambda text: json.dumps(text)[1:-1]], ids=["plain", "json"])
def test_pasted_fix_runs_no_other_command(tmp_path, name, quote, copy):
    fix = psql.format_psql(types.SimpleNamespace(port=5432), f"SELECT {quote(name)}")
    subprocess.run(["bash", "-c", f"runuser() {{ touch ran; }}; {copy(fix)}"], cwd=tmp_path, check=False)
    assert [path.name for path in tmp_path.iterdir()] == ["ran"]


def test_backslash_in_a_literal_does_not_depend_on_standard_conforming_strings():
    assert quoting.quote_literal("a\\'") == r"E'a\U0000005c\U00000027'"
    assert quoting.quote_literal("a\\'", for_shell=False) == r"E'a\\'''"
