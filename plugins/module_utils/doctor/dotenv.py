"""Parse an application's .env file with python-dotenv. Nothing in the file is executed."""

import io
import re

try:
    import dotenv
except ImportError:
    dotenv = None  # type: ignore[assignment]  # None marks the missing library


def is_dotenv_installed():
    return dotenv is not None


def parse_env_file(text):
    """Parse a .env file, and return its variables and the numbers of its invalid lines. Requires python-dotenv.

    The result is ({key: value}, [line number]). A line is invalid if it is not an assignment.
    """
    values = {key: value for key, value in dotenv.dotenv_values(stream=io.StringIO(text)).items() if value is not None}
    if not hasattr(dotenv, "parser"):
        # Version 0.9.1 (Debian 11) reports no errors and does not decode the two escapes that the app_env role writes.
        invalid = [number for number, line in enumerate(text.split("\n"), 1) if re.fullmatch(r"\s*[^#=\s][^=]*", line)]
        return {key: re.sub(r'\\(["\\])', r"\1", value) for key, value in values.items()}, invalid
    bindings = dotenv.parser.parse_stream(io.StringIO(text))
    statements = [each.original for each in bindings if each.error or (each.key and each.value is None)]
    # A statement includes the blank lines before it.
    return values, [line + source.removesuffix(source.lstrip()).count("\n") for source, line in statements]
