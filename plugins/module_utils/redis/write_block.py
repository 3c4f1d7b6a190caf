"""Block writes with a min-replicas-to-write that no deployment can meet. Does no I/O.

Each operation has its own range, so the value identifies the operation and still contains the regular value.

CLIENT PAUSE is no alternative: it expires, and the server then acknowledges the waiting writes.
"""

from __future__ import annotations

import enum

from ..host.quoting import format_extra_variable

DIRECTIVE = "min-replicas-to-write"
# Redis ignores DIRECTIVE while this directive is 0.
MAX_LAG = "min-replicas-max-lag"
DEFAULT_MAX_LAG = "10"
RANGE_SIZE = 1_000_000


class Block(enum.IntEnum):
    """The first value of each range."""

    NONE = 0
    RESTORE = RANGE_SIZE
    SWITCHOVER = 2 * RANGE_SIZE
    # Another site was promoted, with all writes of this one.
    PROMOTION = 3 * RANGE_SIZE
    # The operator has retired a site that the promotion did not reach. It may have writes that the other site lacks.
    OPERATOR = 4 * RANGE_SIZE

    def add_to(self, value: int | str) -> int:
        """Return the directive's value with this block in place of any other."""
        return self.value + remove(value)


def identify(value: int | str | None) -> Block:
    number = int(str(value)) if str(value).isdecimal() else 0
    return max(block for block in Block if block <= number)


def remove(value: int | str) -> int:
    """Return the regular value."""
    return int(value) % RANGE_SIZE


def is_retired(value: int | str | None) -> bool:
    """Whether the value marks a member of a site that another site has replaced."""
    return identify(value) >= Block.PROMOTION


def format_reopen_confirmation(deployment: str) -> str:
    """Return the entry of cistern_confirm. The plain name confirms other risks, and must not also reopen a site."""
    return f"reopen:{deployment}"


def format_reopen_command(deployment: str) -> str:
    return f"cistern.core.redis {format_extra_variable('cistern_confirm', format_reopen_confirmation(deployment))}"
