"""A value from a host cannot run a command, in whichever form Ansible prints the fix."""

import json
import subprocess

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import quoting
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.diagnosis import quote_shell_argument
from hostile_text import split_words

VALUES = [
    *("$(touch owned)", "`touch owned`", "a'$(touch owned)'", "'; touch owned; '", '"; touch owned; "'),
    *("a > owned", "a & touch owned", "\\'$(touch owned)\\'", "x\ntouch owned\n", "é'😀"),
]
# The JSON report and -v, Python's repr(), and a single-quoted scalar with callback_result_format=yaml.
FORMS = {
    "plain": str,
    "json": lambda text: json.dumps(text)[1:-1],
    "repr": lambda text: repr(text)[1:-1],
    "yaml": lambda text: text.replace("'", "''"),
}


@pytest.mark.parametrize("value", VALUES)
@pytest.mark.parametrize("form", FORMS.values(), ids=FORMS)
@pytest.mark.parametrize("quote", [quote_shell_argument, lambda text: quoting.format_extra_variable("name", text)])
def test_pasted_fix_runs_no_other_command(tmp_path, value, form, quote):
    subprocess.run(["bash", "-c", form(f"true {quote(value)}")], cwd=tmp_path, check=False)
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize("value", VALUES)
def test_quoted_value_is_one_unchanged_argument(value):
    assert split_words(quote_shell_argument(value)) == [value]
