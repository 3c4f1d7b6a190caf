"""redis.conf syntax: convert inventory values to arguments, and quote arguments for the server."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.host.findings import Finding
from ...module_utils.redis.configuration import SPACES, split_arguments
from ..common.validation import describe_type

UNITS = {"": 1, "b": 1, "k": 1000, "kb": 1024, "m": 1000**2, "mb": 1024**2, "g": 1000**3, "gb": 1024**3}
UNQUOTED_ARGUMENT = re.compile(r"[A-Za-z0-9_.:/*@%+=,~&|<>()\[\]!?{}$^;-]+")
# The types with several arguments per line. ARGUMENTS_PER_GROUP has the group size for those that repeat a group.
MULTI_ARGUMENT_TYPES = (
    "flags",
    "addresses",
    "percents",
    "numbers",
    "endpoint",
    "user",
    "module",
    "rename",
    "save",
    "output_limits",
)
ARGUMENTS_PER_GROUP = {"save": 2, "output_limits": 4}


# {directive: value}, as in the inventory.
Directives = Mapping[str, object]


@dataclass(frozen=True)
class Rule:
    """What one version accepts for a directive. data/directives.yml explains the fields."""

    type: str
    # Words, or a string of letters.
    values: Sequence[str] = ()
    min: int = 0
    max: int | None = None
    count: int = 0
    default: str | None = None
    live: bool = False
    many: bool = False
    file_only: bool = False
    secret: bool = False
    package: str = ""


def parse_size(size: object) -> int:
    """Convert a size to bytes as Redis does: 1k is 1000 and 1kb is 1024. Raises ValueError if it is invalid."""
    found = re.fullmatch(r"([0-9]{1,20})([a-z]{0,2})", str(size).lower(), re.ASCII)
    if isinstance(size, bool) or not found or found[2] not in UNITS:
        remedy = "For a share of the memory, see docs/redis/configure.md" if str(size).endswith("%") else ""
        raise ValueError(Finding("VAR_INVALID_SIZE", f"must be a size such as 256mb, not {size!r}", remedy))
    return int(found[1]) * UNITS[found[2]]


def quote_argument(argument: str) -> str:
    """Return an argument for redis.conf, quoted and escaped only if necessary."""
    if UNQUOTED_ARGUMENT.fullmatch(argument):
        return argument
    out = []
    for char in argument:
        if char in '"\\':
            out.append("\\" + char)
        elif char < " " or char == "\x7f":
            out.append(f"\\x{ord(char):02x}")
        elif "\udc80" <= char <= "\udcff":  # a non-UTF-8 byte, preserved by split_arguments
            out.append(f"\\x{ord(char) - 0xDC00:02x}")
        else:
            out.append(char)
    return '"' + "".join(out) + '"'


def format_scalar(value: object) -> str:
    """Return a scalar as a redis.conf argument. Raises ValueError for other types and for line breaks."""
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, (str, int, float)):
        text = str(value)
        if re.search(r"[\n\r\0]", text):
            raise ValueError(Finding("VAR_LINE_BREAK", "must be one line, without line breaks and NUL"))
        return text
    raise ValueError(Finding("VAR_NOT_SCALAR", f"must be a string, number or boolean, not {describe_type(value)}"))


def _parse_arguments(item: object) -> list[str]:
    """Return the arguments of one redis.conf line. A string is split as Redis would split it; a list is not split."""
    if isinstance(item, (list, tuple)):
        return [format_scalar(part) for part in item]
    text = format_scalar(item)
    return split_arguments(text) if text.strip(SPACES) else [text]


def convert_value_to_conf_lines(value: object, spec: Rule) -> list[list[str]]:
    """Convert a directive's inventory value to redis.conf lines, each a list of arguments.

    Raises ValueError if the structure of the value is invalid.
    """
    kind, many, listed = spec.type, spec.many, isinstance(value, (list, tuple))
    items: list[object] = list(value) if isinstance(value, (list, tuple)) else [value]
    if kind not in MULTI_ARGUMENT_TYPES:
        if listed and not many:
            raise ValueError(Finding("REDIS_DIRECTIVE_NOT_REPEATABLE", "takes one value, not a list"))
        return [[format_scalar(item)] for item in items]
    if not many:
        return [_parse_arguments(value)]
    if kind == "save" and listed and not value:
        return [[""]]
    out = []
    for line in [_parse_arguments(item) for item in items]:
        size = ARGUMENTS_PER_GROUP.get(kind)
        # Redis 6 reads only one group per line.
        out += (
            [line[index : index + size] for index in range(0, len(line), size)]
            if size and len(line) % size == 0
            else [line]
        )
    return out


def convert_reported_value(text: str, kind: str) -> object:
    """Convert a value from CONFIG GET to the form that an operator would write. `kind` is its type in the schema."""
    if kind == "bool" and text in ("yes", "no"):  # A newer server may have more values.
        return text == "yes"
    if kind in ("int", "long"):
        return int(text)
    if kind == "memory":
        size = int(text)
        units = [unit for unit in ("gb", "mb", "kb") if size and size % UNITS[unit] == 0]
        return f"{size // UNITS[units[0]]}{units[0]}" if units else size
    if size := ARGUMENTS_PER_GROUP.get(kind, 0):
        words = text.split()
        return [" ".join(words[index : index + size]) for index in range(0, len(words), size)]
    return text
