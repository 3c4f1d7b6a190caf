"""The AnsibleModule of every module in the collection. It keeps secrets out of the host's log and out of results.

Ansible masks a `no_log` value only where it appears verbatim, but logs nested options with repr(), which escapes
backslashes, quotes and line breaks.
"""

from __future__ import annotations

import json
import re
import shlex
import sys
import traceback
from collections.abc import Callable
from typing import Any, ClassVar
from urllib.parse import quote, quote_plus

from ansible.module_utils import basic

from .codes import extract_error_code
from .secrets import HIDDEN


def list_spellings(secret: str) -> set[str]:
    """Return a secret as is, and escaped for Python, JSON, redis.conf, URLs and the shell, without outer quotes."""
    data = secret.encode(errors="backslashreplace")
    escaped = {
        secret,
        repr(data)[2:-1],
        json.dumps(secret)[1:-1],
        json.dumps(secret, ensure_ascii=False)[1:-1],
        re.sub(r"[\0-\x1f\x7f]", lambda found: f"\\x{ord(found[0]):02x}", re.sub(r'["\\]', r"\\\g<0>", secret)),
        quote(data, safe=""),
        quote_plus(data),
        shlex.quote(secret),
        *_list_reprs(secret),
    }
    # An exception can contain the repr() of text that is already escaped.
    return escaped.union(*map(_list_reprs, escaped))


def _list_reprs(text: str) -> tuple[str, str]:
    # repr() escapes single quotes only if the whole string also contains a double quote.
    return repr(text)[1:-1], repr(f'"{text}')[2:-1]


class AnsibleModule(basic.AnsibleModule):
    """Logs nothing on the host, does not return its arguments, and masks `no_log` values also if they are escaped."""

    current: ClassVar[AnsibleModule | None] = None

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        AnsibleModule.current = self

    @property
    def no_log(self) -> bool:
        return True

    @no_log.setter
    def no_log(self, _value: bool) -> None:
        """Ignore the controller's setting, which is false by default."""

    def exit_json(self, **result: Any) -> None:
        super().exit_json(**self._hide_secrets(result))

    def fail_json(self, msg: str, **result: Any) -> None:
        if sys.exc_info()[1]:
            # Ansible would add the traceback itself, after the masking.
            result["exception"] = traceback.format_exc()
        super().fail_json(**self._hide_secrets({**result, "msg": str(msg)}))

    def _hide_secrets(self, result: dict[str, Any]) -> dict[str, Any]:
        # ansible-core 2.22 no longer masks results, only the controller's output.
        spellings = {text for secret in self.no_log_values if secret for text in list_spellings(secret)}
        return {**_mask(result, sorted(spellings, key=len, reverse=True)), "invocation": {}}


def _mask(value: Any, secrets: list[str]) -> Any:
    if isinstance(value, dict):
        return {key: _mask(each, secrets) for key, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [_mask(each, secrets) for each in value]
    for secret in secrets if isinstance(value, str) else ():
        if secret in value:
            value = value.replace(secret, HIDDEN)
    return value


def run_main(main: Callable[[], object]) -> None:
    """Run a module. Report an unexpected exception with fail_json(), because Ansible's own handler masks nothing."""
    try:
        main()
    except Exception as error:
        if AnsibleModule.current is None:
            raise
        unexpected = (
            f"[HOST_UNEXPECTED_ERROR] {type(error).__name__}: {error}. "
            "For a traceback, rerun with ANSIBLE_DISPLAY_TRACEBACK=error"
        )
        AnsibleModule.current.fail_json(str(error) if extract_error_code(error) else unexpected)
