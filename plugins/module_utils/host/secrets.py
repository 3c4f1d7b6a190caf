"""The names of secret settings and variables, used to mask them in diffs, messages and logs."""

from __future__ import annotations

import re

HIDDEN = "(hidden)"
# Directives in redis.conf. The new name in rename-command is secret because it controls access to the command.
REDIS = (
    "requirepass",
    "masterauth",
    "primaryauth",
    "user",
    "rename-command",
    "tls-key-file-pass",
    "tls-client-key-file-pass",
)
# `sentinel` directives in sentinel.conf. In auth-pass, the monitor name precedes the value.
SENTINEL = ("auth-pass", "sentinel-pass")
# Suffixes of secret inventory variables. Receivers, routes, backup settings and users can contain credentials.
VARIABLES = ("_password", "_passphrase", "_ca_key", "_receivers", "_route", "_backup", "_users", "_external_primary")
# Words that can precede a secret in a log. Servers echo invalid configuration lines.
_WORDS = (*REDIS, *SENTINEL, "AUTH", r"PASSWORD(?=\s+')")
_IN_LOG = re.compile(rf"\b({'|'.join(_WORDS)})(\s+).*", re.IGNORECASE)


def mask_setting(name: str, value: str | None) -> str:
    """Return the value of a Redis or Sentinel setting for display, masked if it is secret."""
    if name in REDIS or name in SENTINEL:
        return HIDDEN
    return value if value is not None and value != "" else '""'


def mask_log_line(line: str) -> str:
    """Return a log line with possible secrets masked."""
    return _IN_LOG.sub(rf"\1\2{HIDDEN}", line)
