"""Match errors, warnings and steps by code and values, independently of their wording."""

import contextlib
import json
import re
from typing import TypeVar

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding

T = TypeVar("T")
CODE = re.compile(r"\[([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)\] ?")
# A task's result in the output of Ansible's default callback, on one line or indented.
RESULT = re.compile(r'(?<= => )\{(?:".*\}$|\n(?: .*\n)*\})', re.MULTILINE)
JSON_ESCAPE = re.compile(r'\\(?:["\\/bfnrt]|u[0-9a-f]{4})')


def format_message(message):
    """Return the text of a string, Step, Finding or exception, or of a Finding in a module's result."""
    return str(records.load(Finding, message) if isinstance(message, dict) else message)


def extract_error_code(message):
    """Return the code at the start of a message, or None."""
    match = CODE.match(format_message(message))
    return match[1] if match else None


def strip_error_code(message):
    return re.sub(f"^{CODE.pattern}", "", format_message(message))


class Message:
    """Compares equal to a message (see format_message) that starts with `code` and contains all `values`.

    Values are data: hosts, variables, paths, numbers. They match whole words in any order. The items of a nested
    list must appear in order, for example ["hz", 10, 20] for an old and a new value.
    """

    def __init__(self, code, *values):
        assert CODE.fullmatch(f"[{code}]"), f"{code!r} is not a message code"
        self.code, self.values = code, values

    def __eq__(self, other):
        text = " ".join(strip_error_code(other).split())
        return extract_error_code(other) == self.code and all(
            re.search(_build_value_pattern(value), text) for value in self.values
        )

    def __repr__(self):
        return f"Message({', '.join(map(repr, [self.code, *self.values]))})"


def _build_value_pattern(value):
    if isinstance(value, (list, tuple)):
        return ".*".join(map(_build_value_pattern, value))
    text = " ".join(str(value).split())
    assert text, "an empty value would match every message"
    return (r"(?<!\w)" if text[0].isalnum() else "") + re.escape(text) + (r"(?!\w)" if text[-1].isalnum() else "")


def parse_expected_messages(entries):
    """Return a Message for each entry of a case file. An entry is CODE or [CODE, value, ...]."""
    return [Message(entry) if isinstance(entry, str) else Message(*entry) for entry in entries or []]


def sort_as_expected(messages: list[T], entries: list[object] | None) -> list[T]:
    """Return messages in the order of a case file's entries, followed by those that match no entry."""
    remaining, found = list(messages), []
    for expected in parse_expected_messages(entries):
        if expected in remaining:
            found.append(remaining.pop(remaining.index(expected)))
    return found + remaining


def decode_results(output: str) -> str:
    """Undo the JSON escapes in the task results of a playbook's output, which would hide messages and secrets."""

    def decode(result: re.Match[str]) -> str:
        return JSON_ESCAPE.sub(lambda escape: json.loads(f'"{escape[0]}"'), result[0])

    return RESULT.sub(decode, output)


def extract_messages(output):
    """Return the coded messages in program output. Each ends at the next code or blank line."""
    text = str(output)
    starts = [match.start() for match in CODE.finditer(text)]
    return [" ".join(text[start:end].split("\n\n")[0].split()) for start, end in zip(starts, [*starts[1:], None])]


def extract_codes(output):
    """Return the codes in a string, an exception or a list of messages, in order."""
    items = output if isinstance(output, (list, tuple)) else [output]
    return [code for item in items for code in CODE.findall(format_message(item))]


@contextlib.contextmanager
def raises(exception, code, *values):
    """Like pytest.raises, and require a message with this code and these values."""
    with pytest.raises(exception) as caught:
        yield caught
    wanted = Message(code, *values)
    assert wanted in [caught.value, *extract_messages(caught.value)], f"{wanted} is not in: {caught.value}"
