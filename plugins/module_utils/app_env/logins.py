"""Keep passwords that the servers reject out of an .env file."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator

from ..host.errors import Refused
from ..host.safety import Risk, list_unconfirmed
from . import edit
from .plan import Plan
from .spec import EnvSpec, EnvState, Login


def require_working_logins(spec: EnvSpec, state: EnvState, plan: Plan, test: Callable[[Login], bool | None]) -> None:
    """Raise Refused unless the logins in the files to write work. `test` returns None if no server responds."""
    if errors := list_unconfirmed(dict.fromkeys(_find_risks(spec, state, plan, test)), spec.confirm):
        raise Refused(*errors)


def _find_risks(spec: EnvSpec, state: EnvState, plan: Plan, test: Callable[[Login], bool | None]) -> Iterator[Risk]:
    for login in spec.logins:
        path = login.path or state.path
        file, have = next((each for each in plan.writes if each.path == path), None), state.files.get(path)
        if not file:
            continue
        before, after = (edit.read_values((each and each.text) or "") for each in (have, file))
        keys = [key for key in login.keys if key in after and after[key] != before.get(key)]
        is_accepted = test(login) if keys else True
        if is_accepted is False:
            yield Risk(
                "APP_ENV_PASSWORD_REJECTED",
                f"Is this the right vault for {login.service}? It rejects the inventory's login for {login.user}. "
                f"{spec.path} was not changed.",
                f"If the user or the password is new, apply it to the servers first with {login.playbooks}.",
            )
        elif is_accepted is None and any(
            _get_secret(before.get(key)) not in ("", _get_secret(after[key])) for key in keys
        ):
            yield Risk(
                "APP_ENV_PASSWORD_UNTESTED",
                f"The login in {spec.path} would change, but {login.service} does not respond, so the new one cannot "
                "be tested. The file was not changed.",
                "Check the vault, and rerun when the servers are reachable.",
                spec.host,
            )


def _get_secret(value: str | None) -> str:
    """Return the password in a URL, or any other value without its quotes."""
    text = (value or "").strip("'\"")
    url = re.match(r"[\w+.-]+://(?:[^:@/]*:([^@]*)@)?", text)
    return (url[1] or "") if url else text
