"""Text that an attacker would put in a server's reply, and checks of what the controller makes of it."""

import os
import re
import subprocess

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from any_ansible import trust_as_template
from hypothesis import strategies as st

MARKER = "zqzq"
FRAGMENTS = (
    *("{{ 6 * 7 }}", "{% if 1 %}", "{# a #}", "#jinja2:variable_start_string:'[[',variable_end_string:']]'\n[[ 6*7 ]]"),
    *("\n", "\r", "\x85", "\u2028", "\u2029", "\ufeff", "\udc9b", "\0", "\t", "\x1b[2J", "\x9b", "\x7f", "\u202e"),
    *("all: {vars: {a: 1}}", "---", "!!python/name:os.system", "!vault", "&a", "*a", "<<", "a[1:3]", "0o7", "no", "~"),
    *("'", '"', "\\", " ", "`a`", "$(a)", ";", "--", "-e", "../", "<script>", "</td>", "[VAR_UNKNOWN] ", "é", "😀"),
)
TEXT = st.lists(st.sampled_from(FRAGMENTS) | st.text(min_size=1, max_size=3), min_size=1, max_size=5).map("".join)


def assert_printable(lines):
    """Fail if a line could control the terminal or pass for several lines."""
    assert [line for line in lines if re.search("[\0-\x1f\x7f-\x9f\u2028\u2029\u202a-\u202e]", line)] == []


def evaluate_yaml(text, variables=None):
    """Return the data of a variables file after Ansible has loaded it and evaluated its templates."""
    data = DataLoader().load(trust_as_template(text))
    return Templar(DataLoader(), variables or {}).template(data)


def remove_quoted_text(command):
    """Return the parts of a command line that the shell interprets, which are all but those in single quotes."""
    return re.sub(r"""\\.|("(?:\\.|[^"\\])*")|'[^']*'""", lambda found: found[1] or "", command, flags=re.DOTALL)


def split_words(command):
    """Like shlex.split(), but with Bash, which also has $'...'. Bash executes whatever `command` leaves unquoted."""
    output = subprocess.check_output(["bash", "-c", f"printf '%s\\0' {command}"])
    return os.fsdecode(output).split("\0")[:-1]
