"""What the units that load an nftables table need from the distribution's nftables.service."""

from __future__ import annotations

from ..common.rendering import FileTemplate
from .base import build_file_spec


def describe_reload_hook(unit: str) -> FileTemplate:
    """Return the drop-in that reloads an active `unit` when nftables.service starts."""
    content = (
        "# Written by Cistern (cistern_firewall): the start of nftables.service flushes all tables.\n"
        f"[Service]\nExecStartPost=-/bin/systemctl --no-block try-reload-or-restart {unit}\n"
    )
    path = f"/etc/systemd/system/nftables.service.d/{unit.removesuffix('.service')}.conf"
    return build_file_spec(path, content=content, needs_daemon_reload=True)
