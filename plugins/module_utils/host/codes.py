"""Stable codes of errors, warnings and steps.

A message is a string that starts with its code in square brackets. The code is a public interface for scripts and
tests; the text after it may change in any release. Write the code literally, so that a search finds its source.
"""

import re

CODE = re.compile(r"\[([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)\] ?")


def extract_error_code(message):
    """Return the error code, such as UNIT_FAILED, at the start of a message or exception, or None."""
    match = CODE.match(str(message))
    return match[1] if match else None


def strip_error_code(message):
    """Return the text of a message or exception without its leading error code."""
    match = CODE.match(str(message))
    return str(message)[match.end() if match else 0 :]


def add_context_to_message(context, message):
    """Insert a host, variable or location after a message's error code: "[CODE] context: text"."""
    return insert_after_error_code(f"{context}:", message)


def insert_after_error_code(words, message):
    """Insert words between a message's error code and its text: "[CODE] words text"."""
    code = extract_error_code(message)
    return f"[{code}] {words} {strip_error_code(message)}" if code else f"{words} {message}"


def add_default_error_code(prefix, error):
    """Return an exception's message, adding the default error code `prefix` (in brackets) if it has no code."""
    return str(error) if extract_error_code(error) else f"{prefix} {error}"
