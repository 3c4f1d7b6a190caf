"""Parse redis.conf as the server does, and edit it without disturbing unmanaged lines."""

import os
import re

from ..host import fs, secrets
from ..host.findings import Finding

# Redis maintains its replication source and ACL users in the file. These lines are kept when the file is replaced.
SERVER_OWNED = ("replicaof", "slaveof", "user")

# The header of a generated file; a file without it was made by the package or by the operator.
HEADER_MARKER = "Written by Cistern"

_ESCAPES = {"n": "\n", "r": "\r", "t": "\t", "b": "\b", "a": "\a"}
_HEX = re.compile(r"\\x([0-9a-fA-F]{2})")
# The characters that separate arguments, and those that end an unquoted argument.
SPACES, _ENDS = " \t\n\r\v\f", " \t\n\r"


def split_lines(text):
    """Split a file into lines as the server does, at line feeds only."""
    found = text.split("\n")
    return found if found[-1] else found[:-1]


def split_arguments(text):
    r"""Return the arguments of one line. Raises ValueError for invalid quoting.

    The rules are those of sdssplitargs() in the server's src/sds.c: double quotes support escapes and \xHH, single
    quotes support only \', and a closing quote must be followed by whitespace.
    """
    # The server works on bytes. Latin-1 maps each byte to one character.
    raw = text.encode("utf-8", "surrogateescape").decode("latin-1")
    found: list = []
    index = 0
    while True:
        while index < len(raw) and raw[index] in SPACES:
            index += 1
        if index == len(raw):
            return [word.encode("latin-1").decode("utf-8", "surrogateescape") for word in found]
        word, index = _read_argument(raw, index)
        found.append(word)


def _read_argument(raw, index):
    """Return the argument that starts at `index`, and the index after it."""
    word, quote = "", ""
    while index < len(raw):
        char = raw[index]
        if quote == '"' and char == "\\" and index + 1 < len(raw):
            found = _HEX.match(raw, index)
            word += chr(int(found[1], 16)) if found else _ESCAPES.get(raw[index + 1], raw[index + 1])
            index = found.end() if found else index + 2
        elif quote == "'" and raw.startswith("\\'", index):
            word, index = word + "'", index + 2
        elif quote and char == quote:
            if raw[index + 1 : index + 2].strip(SPACES):
                raise ValueError(Finding("REDIS_TEXT_AFTER_QUOTE", "has text right after a closing quote"))
            return word, index + 1
        elif not quote and char in _ENDS:
            return word, index
        else:
            opens = not quote and char in "\"'"
            word, quote, index = (word, char, index + 1) if opens else (word + char, quote, index + 1)
    if quote:
        raise ValueError(Finding("REDIS_QUOTE_UNCLOSED", "has a quote that is not closed"))
    return word, index


def parse_directives(text):
    """Yield (name, arguments, line) for each directive in a redis.conf. Invalid quoting gives None as arguments."""
    for line in split_lines(text):
        if line.strip(SPACES) and not line.lstrip(SPACES).startswith("#"):
            try:
                words = split_arguments(line)
            except ValueError:
                yield line.split(None, 1)[0].lower(), None, line
            else:
                yield words[0].lower(), words[1:], line


def list_directive_names(text: str) -> set[str]:
    """Return the names of the directives in a redis.conf, in lower case."""
    return {name for name, _args, _line in parse_directives(text)}


def get_directive_value(text, name, default=None):
    """Return the arguments of the last occurrence of a directive, joined with spaces."""
    found = [args for key, args, _line in parse_directives(text) if key == name and args]
    return " ".join(found[-1]) if found else default


def remove_directives(text, names):
    """Return the configuration text without the lines of the directives in `names`."""
    drop = {line for name, _args, line in parse_directives(text) if name in names}
    return "".join(line + "\n" for line in split_lines(text) if line not in drop)


def select_directives(text, names):
    """Return only those lines of a configuration that set one of the directives in `names`."""
    return "".join(line + "\n" for name, _args, line in parse_directives(text) if name in names)


def get_replicaof(text):
    """Return the configured primary as "address port", or "" if the server starts as a primary."""
    found = get_directive_value(text, "replicaof", get_directive_value(text, "slaveof", ""))
    return "" if found.lower() == "no one" else found.lower().replace(". ", " ")


def preserve_lines_written_by_redis(text, on_disk, follow=None, ours=()):
    """Return the new redis.conf (`text`) with the `replicaof` and `user` lines of the old one (`on_disk`) appended.

    Redis writes these lines itself, so they must survive an update. Two kinds of `user` lines are dropped: those for
    Cistern's own users (`ours`), and the one for `default`, whose old password would override a new requirepass.

    To change the `replicaof` line, pass `follow`: "address port" to replicate that primary, or "" to remove the line.
    """
    if follow is not None:
        text += f"replicaof {follow}\n" if follow else ""
        on_disk = remove_directives(on_disk, ("replicaof", "slaveof"))
    kept = [
        line
        for name, args, line in parse_directives(on_disk)
        if name in SERVER_OWNED and not (name == "user" and args and args[0] in ("default", *ours))
    ]
    return text + "".join(line + "\n" for line in kept)


def resolve_paths_redis_writes_to(text):
    """Return {path: path with symlinks resolved} for the data, log, socket and ACL paths in a redis.conf."""
    found = {name: get_directive_value(text, name) for name in ("dir", "logfile", "unixsocket", "aclfile")}
    files = [get_directive_value(text, name) for name in ("dbfilename", "appenddirname", "appendfilename")]
    written = [path for path in found.values() if path]
    written += [os.path.join(found["dir"], name) for name in files if found["dir"] and name]
    return {os.path.normpath(path): fs.realpath(path) for path in written}


def mask_secrets(text):
    """Return the text with the arguments of secret directives hidden."""
    lines = []
    for line in split_lines(text):
        words = line.split(None, 1)
        lines.append(f"{words[0]} {secrets.HIDDEN}" if len(words) > 1 and words[0].lower() in secrets.REDIS else line)
    return "".join(line + "\n" for line in lines)
