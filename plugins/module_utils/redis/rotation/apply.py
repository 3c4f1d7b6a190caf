"""Run one phase of a password rotation on the local Redis instance."""

from __future__ import annotations

from collections.abc import Callable

from ...host import files, safety
from ...host.findings import Finding
from ...host.steps import require_convergence
from .. import acl, configuration, flavors, login
from ..client import Client
from ..connection import parse_pairs
from . import clients
from .plan import RotationState, list_users_with_old_passwords, plan_rotation
from .spec import RotationResult, RotationSpec


def rotate(spec: RotationSpec, check_mode: bool, begin_changes: Callable[[], None]) -> RotationResult:
    """Raises Refused, RuntimeError and login.ERRORS."""
    found = files.read_file_state(spec.conf)
    if not found or not found.text or files.HEADER_MARKER not in found.text:
        # An instance that is not configured yet will only get the new passwords.
        return RotationResult()
    client = _connect_with_old_or_new_password(spec, found.text)
    state = read_state(client)
    if spec.phase == "wait":
        names = [name for name in list_users_with_old_passwords(spec, state) if not name.startswith(acl.PREFIX)]
        return RotationResult() if check_mode else clients.wait_for_clients(spec, client, names)
    _require_same_default_user(spec, state)
    steps = plan_rotation(spec, state, spec.phase)
    safety.refuse_unconfirmed_risks(steps, spec, state)
    if steps and not check_mode:
        begin_changes()
        for step in steps:
            step.apply(client)
        if _read_setting(client, "aclfile"):
            client.execute_command("ACL", "SAVE")
        client.execute_command("CONFIG", "REWRITE")
        state = read_state(client)
        require_convergence(plan_rotation(spec, state, spec.phase))
    if spec.phase == "accept" and not check_mode:
        clients.mark_old_connections(spec, client, is_new=bool(steps))
    return RotationResult(
        changed=bool(steps),
        steps=[str(step) for step in steps],
        users_with_old_password=list_users_with_old_passwords(spec, state),
        phases=["use"] if spec.phase == "accept" and plan_rotation(spec, state, "use") else [],
    )


def read_state(client: Client) -> RotationState:
    users = {name: rules.split() for name, rules in acl.read_users(client).items()}
    return RotationState(
        version=flavors.read_installed_version(),
        is_default_enabled="on" in users[acl.DEFAULT],
        digests={name: {word[1:] for word in rules if word[:1] == "#"} for name, rules in users.items()},
        masterauth=_read_setting(client, "masterauth"),
    )


def _read_setting(client: Client, name: str) -> str:
    return parse_pairs(client.execute_command("CONFIG", "GET", name))[name]


def _connect_with_old_or_new_password(spec: RotationSpec, text: str) -> Client:
    """`text` is the content of redis.conf."""
    ports = [int(configuration.get_directive_value(text, name, "0")) for name in ("port", "tls-port")]
    passwords = [
        configuration.get_directive_value(text, "requirepass", ""),
        configuration.get_directive_value(text, "masterauth", ""),
    ]
    return login.connect_to_server(
        spec.addresses[:1], [port for port in [*ports, spec.port] if port], [spec.password, *passwords]
    )


def _require_same_default_user(spec: RotationSpec, state: RotationState) -> None:
    if state.is_default_enabled != spec.default_user:
        raise RuntimeError(
            Finding(
                "ACL_DEFAULT_USER_MISMATCH",
                f"The Redis user `default` is {'on' if state.is_default_enabled else 'off'} on the server, which "
                "differs from redis_default_user",
                "Put the previous passwords back in the inventory, run cistern.core.redis to apply "
                "redis_default_user, then rotate the passwords",
            )
        )
