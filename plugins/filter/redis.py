"""The filter that the configuration templates use."""

from __future__ import annotations

from collections.abc import Callable

from ..plugin_utils.redis import directives, schema
from ..plugin_utils.redis.conf_syntax import Directives


def redis_lines(settings: Directives) -> list[str]:
    """Return the lines of redis.conf for {directive: value}."""
    return directives.format_config_lines(settings, schema.load_directives())


class FilterModule:
    def filters(self) -> dict[str, Callable[[Directives], list[str]]]:
        return {"redis_lines": redis_lines}
