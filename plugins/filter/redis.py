"""The filter that the configuration templates use."""

from ..plugin_utils.redis import directives, schema


def redis_lines(settings):
    """Return the lines of redis.conf for {directive: value}."""
    return directives.format_config_lines(settings, schema.load_directives())


class FilterModule:
    def filters(self):
        return {"redis_lines": redis_lines}
