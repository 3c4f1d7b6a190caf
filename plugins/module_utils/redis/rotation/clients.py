"""Find the connections that depend on an old password.

A server does not report which password a connection has used. But client IDs only increase (CLIENT ID), so a record
below /run separates the connections that cannot have the new password from those that may have either.
"""

from __future__ import annotations

import json
import os
from collections.abc import Collection
from dataclasses import dataclass, replace

from ...host import access, fs, records, systemd, wait
from .. import acl, revocations
from ..client import Client
from .spec import RotationResult, RotationSpec

# The CLIENT LIST flag of a client in MONITOR mode, which is not an application.
MONITOR = "O"


@dataclass(frozen=True)
class Boundary:
    """The connections up to `last_id` have an old password."""

    # Identifies the server process and the new passwords.
    rotation: str
    last_id: int
    # Whether the applications had their new .env file by then.
    is_delivered: bool = False


def _get_path(spec: RotationSpec) -> str:
    return os.path.join(systemd.RUNTIME_DIRECTORY, f"{os.path.basename(spec.conf)}.rotation")


def _save(spec: RotationSpec, boundary: Boundary) -> Boundary:
    fs.makedirs(systemd.RUNTIME_DIRECTORY)
    fs.write_text(_get_path(spec), json.dumps(records.dump(boundary)), 0o600)
    return boundary


def mark_old_connections(spec: RotationSpec, client: Client, is_new: bool = False) -> Boundary:
    """Return the Boundary of an unfinished rotation to the same passwords, or record a new one."""
    secrets = [spec.password, spec.sentinel_password, *(each for user in spec.users for each in user.digests)]
    rotation = acl.hash_password("\n".join([client.info("server").get_text("run_id"), *sorted(secrets)]))
    saved = records.load(Boundary, json.loads(text)) if (text := fs.read_text_or_empty(_get_path(spec))) else None
    if saved and saved.rotation == rotation and not is_new:
        return saved
    return _save(spec, Boundary(rotation, client.execute_command("CLIENT", "ID")))


def wait_for_clients(spec: RotationSpec, client: Client, users: Collection[str]) -> RotationResult:
    """Return once the old passwords of `users` may be revoked, or raise Refused."""
    boundary = mark_old_connections(spec, client)
    if not boundary.is_delivered:
        # Without a restart, no client has read the new .env file yet.
        last_id = boundary.last_id if spec.restarted else client.execute_command("CLIENT", "ID")
        boundary = _save(spec, replace(boundary, last_id=last_id, is_delivered=True))

    def list_connections() -> dict[int, str]:
        return {
            int(each.id): f"{each.user} from {each.address} {each.name}".strip()
            for each in revocations.list_applications(client)
            if (each.user in users or spec.rotates_sentinels) and MONITOR not in each.flags
        }

    def list_old() -> list[str]:
        return [text for number, text in list_connections().items() if number <= boundary.last_id]

    if spec.grace_seconds is not None:
        wait.until(lambda: False, spec.grace_seconds, 1)
    else:
        if spec.restarted and spec.deployment not in spec.confirm:
            access.wait_while_closing(list_old)
        access.refuse_early_revocation(list_old(), spec.deployment, spec.confirm)
    return RotationResult(old_connections=access.format_names(list_connections().values()))
