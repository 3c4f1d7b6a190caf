"""Stable codes of errors, warnings and steps.

A message is a string that starts with its code in square brackets. The code is a public interface for scripts and
tests; the text after it may change in any release. Write the code literally, so that a search finds its source.
"""

import re

CODE = re.compile(r"\[([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)\] ?")


def code_of(message):
    """Return the code that a string or exception starts with, or None."""
    match = CODE.match(str(message))
    return match[1] if match else None


def text_of(message):
    """Return a string or exception as a string without its leading code."""
    match = CODE.match(str(message))
    return str(message)[match.end() if match else 0 :]


def with_context(context, message):
    """Return "[CODE] context: text". Use it to add a host, variable or location and keep the code first."""
    return with_prefix(f"{context}:", message)


def with_prefix(words, message):
    """Return "[CODE] words text", for a message that completes a phrase."""
    code = code_of(message)
    return f"[{code}] {words} {text_of(message)}" if code else f"{words} {message}"


def with_default(prefix, error):
    """Return an exception's message, preceded by `prefix` (a bracketed code) unless it already has a code."""
    return str(error) if code_of(error) else f"{prefix} {error}"
