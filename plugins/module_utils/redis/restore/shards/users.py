"""Block and unblock writes to a cluster through ACL changes that are not saved to any file."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Mapping

from ... import acl
from ...cluster.observe import Nodes

# cistern.core.redis abandons a restore: it removes this user, and gives the others their permissions back.
USER = acl.RESTORE
# {user: rules}
Rules = dict[str, list[str]]


def read_user_rules(nodes: Nodes, endpoint: str) -> Rules:
    """Return {name: rules} for a node's users, in a form that ACL SETUSER accepts."""
    lines = [line.split(" ") for line in nodes.command(endpoint, "ACL", "LIST")]
    return {name: rules for _user, name, *rules in lines if name != USER and not name.startswith(acl.ORIGINAL_PREFIX)}


def is_write_blocked(nodes: Nodes, endpoint: str) -> bool:
    return any(line.split(" ")[1] == USER for line in nodes.command(endpoint, "ACL", "LIST"))


class WriteBlock:
    """Blocks writes for all users. `original` is their rules before the block, by endpoint."""

    def __init__(self, nodes: Nodes, original: Mapping[str, Rules]) -> None:
        self.nodes, self.original, self.password = nodes, original, secrets.token_hex(32)

    def revoke_write_permissions(self) -> None:
        """Revoke write permissions on all reachable nodes."""
        self._for_each_node(self._revoke_writes)

    def restore_write_permissions(self) -> list[str]:
        """Give the ACL users their original permissions back on every node. Return the unreachable nodes' endpoints."""
        return self._for_each_node(self._restore_permissions)

    def _for_each_node(self, action: Callable[[str, Rules], None]) -> list[str]:
        unreachable = []
        for endpoint, users in self.original.items():
            try:
                action(endpoint, users)
            except OSError:
                unreachable.append(endpoint)
        return unreachable

    def _revoke_writes(self, endpoint: str, users: Rules) -> None:
        rules = ["on", f">{self.password}", "~*", "+@write", "+select", "+ping"]
        self.nodes.command(endpoint, "ACL", "SETUSER", USER, "reset", *rules)
        for name, words in users.items():
            # No client can use a disabled `default`, but it replays the AOF, and CONFIG REWRITE would save the block.
            if name == acl.DEFAULT and "off" in words:
                continue
            # Only one host has the journal, but each host abandons a restore by itself.
            original = acl.select_command_rules(words)
            self.nodes.command(endpoint, "ACL", "SETUSER", acl.ORIGINAL_PREFIX + name, "reset", *original)
            # Selectors grant permissions independently of the user's root rules.
            more = ["clearselectors"] if any(word.startswith("(") for word in words) else []
            self.nodes.command(endpoint, "ACL", "SETUSER", name, *more, "-@write")

    def _restore_permissions(self, endpoint: str, users: Rules) -> None:
        for name, words in users.items():
            self.nodes.command(endpoint, "ACL", "SETUSER", name, "reset", *words)
        self.nodes.command(endpoint, "ACL", "DELUSER", USER, *(acl.ORIGINAL_PREFIX + name for name in users))
