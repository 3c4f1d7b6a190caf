"""Put text from a server into messages and remedies so that it stays text."""

import re
import shlex

# Strings that need no quoting in a shell, in `-e name=value` or in YAML.
_PLAIN = re.compile(r"[\w/][\w.,:/@+-]*(?<!:)", re.ASCII)


def escape_unprintable(text: str) -> str:
    r"""Return `text` as one line, with control characters and line separators written as \xNN or \uNNNN."""
    return text if text.isprintable() else "".join(map(_escape_character, text))


def _escape_character(character: str) -> str:
    if character.isprintable():
        return character
    number = ord(character)
    return f"\\x{number:02x}" if number < 0x100 else f"\\u{number:04x}" if number < 0x10000 else f"\\U{number:08x}"


def quote_shell(*words: str) -> str:
    """Return words for Bash, in a command that the operator will paste. Use shlex for commands that Cistern runs.

    JSON and YAML output changes quotes, so quotes alone must not be what keeps a word from running a command.
    """
    return " ".join(map(_quote_word, words))


def _quote_word(word: str) -> str:
    if word.isprintable() and not re.search(r"['$`;&|<>()]", word):
        return shlex.quote(word)
    return "$'" + re.sub(r"[^\w.,:/@+=-]", _escape_bytes, word, flags=re.ASCII) + "'"


def _escape_bytes(found: re.Match[str]) -> str:
    is_raw_byte = "\udc80" <= found[0] <= "\udcff"
    encoded = found[0].encode("utf-8", "surrogateescape" if is_raw_byte else "surrogatepass")
    return "".join(f"\\x{byte:02x}" for byte in encoded)


def _escape_sql(text: str, escape: str) -> str:
    """Leave no character that a shell interprets. A command that is copied from JSON loses its quotes."""
    return re.sub(r"[^A-Za-z0-9_ .,:@/+=-]", lambda found: escape.format(ord(found[0])), text)


def quote_literal(text: str, for_shell: bool = True) -> str:
    """Return an SQL literal that has the same value with any setting of standard_conforming_strings.

    Without `for_shell`, it is easier to read, but must not become part of a shell command.
    """
    escaped = _escape_sql(text, "\\U{:08x}") if for_shell else text.replace("\\", "\\\\").replace("'", "''")
    return f"E'{escaped}'" if "\\" in escaped else f"'{escaped}'"


def quote_identifier(name: str) -> str:
    escaped = _escape_sql(name, "\\+{:06x}")
    return f'"{name}"' if escaped == name else f'U&"{escaped}"'


def quote_yaml(text: str) -> str:
    """Return `text` as an inventory value that Ansible does not evaluate as a template."""
    if _PLAIN.fullmatch(text):
        return text
    quoted = escape_unprintable(text.replace("\\", "\\\\").replace('"', '\\"'))
    # Ansible would convert a string such as "-1" with this tag to a number.
    return f'{"!unsafe " if has_template_marker(text) else ""}"{quoted}"'


def has_template_marker(text: str) -> bool:
    """Whether Ansible may evaluate `text`. A `#jinja2:` header can replace the braces with any other delimiter."""
    return "{" in text or "#" in text


def format_extra_variable(name: str, value: str) -> str:
    """Return the `-e` option that sets one variable to a literal string, for a shell.

    Shell quoting is not enough: Ansible splits `name=value` at spaces, and evaluates templates in the value.
    """
    if _PLAIN.fullmatch(value):
        return f"-e {name}={value}"
    return "-e " + quote_shell(f"{{{name}: {quote_yaml(value)}}}")
