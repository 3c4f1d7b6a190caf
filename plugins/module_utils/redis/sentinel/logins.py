"""The two logins of a Sentinel: `default` for discovery by clients, and cistern-admin for Cistern and the Sentinels.

A client that may publish to __sentinel__:hello can announce any address as the primary. The Sentinels then send the
instances' password to that address (sentinelProcessHelloMessage in src/sentinel.c).

Sentinel 6.0 has no ACLs and logs in to its peers as `default`. While one exists, all Sentinels share that user.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable
from dataclasses import dataclass, field

from ...host import versions
from .. import acl, flavors
from ..connection import ADMIN_USER
from . import conf
from .spec import SentinelSpec
from .state import LocalSentinelState, Login

# Sentinel 6.2 publishes a new auth-pass in the event +set (sentinelSetCommand in src/sentinel.c), so there, clients may
# subscribe only to events about servers. The names are from the section "Pub/Sub messages" of Sentinel's manual.
_SERVER_EVENTS = (
    "+switch-master +sdown -sdown +odown -odown +slave +sentinel -dup-sentinel +reset-master +slave-reconf-done "
    "+convert-to-slave +failover-end +failover-end-for-timeout +new-epoch +try-failover +elected-leader +tilt -tilt"
)
_DISCOVERY_RULES = (
    "+auth +hello +ping +role +info +command +subscribe +unsubscribe +psubscribe +punsubscribe +client|id "
    "+client|getname +client|setname +sentinel|get-master-addr-by-name +sentinel|master +sentinel|masters "
    "+sentinel|replicas +sentinel|sentinels +sentinel|myid +sentinel|ckquorum"
)
_VALKEY_8_RULES = "+sentinel|get-primary-addr-by-name +sentinel|primary +sentinel|primaries"


def list_discovery_rules(version: str) -> list[str]:
    """Return the ACL rules of `default`. A Sentinel does not start if a rule names a command that it lacks.

    The versions are from src/commands/*.json of each release.
    """
    series = versions.parse_series(version)
    # Clients subscribe to patterns such as *, which only &* allows. The channels are read-only without +publish.
    channels = ["&*"] if series >= (7, 0) else ["resetchannels", *(f"&{name}" for name in _SERVER_EVENTS.split())]
    rules = [*channels, _DISCOVERY_RULES, "" if version == "7.0.0" else "+sentinel|slaves"]
    rules += ["+client|setinfo"] if series >= (7, 2) else []
    rules += [_VALKEY_8_RULES] if flavors.LOCAL == flavors.VALKEY and series >= (8, 0) else []
    return " ".join(rules).split()


def build_rules(digests: Iterable[str], permissions: Iterable[str]) -> list[str]:
    return ["on", *(each if each == conf.NO_PASSWORD else f"#{each}" for each in digests), *permissions]


def parse_login(rules: str, discovery: str = "") -> Login:
    """Parse a user's normalized ACL rules, which are "" if the user is absent.

    `discovery` is the normalized form of `on` and list_discovery_rules(). If it is "", any user qualifies whose rules
    start from -@all and do not add PUBLISH.
    """
    words = rules.split()
    passwords = [word.lstrip("#") for word in words if word[0] == "#" or word == conf.NO_PASSWORD]
    rest = {word for word in words if word.lstrip("#") not in passwords}
    if {"on", "&*", "+@all"} <= rest and not any(word[0] == "-" for word in rest):
        return Login(passwords, "full")
    is_discovery = rest == {*discovery.split()} if discovery else "-@all" in rest and "+publish" not in rest
    return Login(passwords, "discovery" if is_discovery else "other")


def hash_client_password(spec: SentinelSpec) -> str:
    """Return the entry of Login.passwords that `default` must have."""
    return conf.hash_password(spec.password) if spec.password else conf.NO_PASSWORD


def accepts_cistern(spec: SentinelSpec, state: LocalSentinelState) -> bool:
    """Whether a password in the inventory grants all commands on this Sentinel."""
    candidates = ((state.admin, conf.hash_password(spec.admin_password)), (state.default, hash_client_password(spec)))
    return any(login.access == "full" and digest in login.passwords for login, digest in candidates)


@dataclass(frozen=True)
class Differences:
    """How the logins of a Sentinel with ACLs differ from the inventory."""

    # The new login of cistern-admin, the new password of `default`, and the permissions that Sentinel 6.0 needs.
    lacks_admin: bool = False
    lacks_password: bool = False
    lacks_shared_login: bool = False
    # The values of sentinel-user and sentinel-pass that must change.
    outgoing: dict[str, str] = field(default_factory=dict, repr=False)
    # Whether `default` can do more than discovery, and whether each user has another password.
    is_unrestricted: bool = False
    has_old_password: bool = False
    has_old_admin_password: bool = False

    def __bool__(self) -> bool:
        return self != Differences()


def compare(spec: SentinelSpec, state: LocalSentinelState) -> Differences:
    client, admin, is_shared = state.default, state.admin, state.is_login_shared
    digest, admin_digest = hash_client_password(spec), conf.hash_password(spec.admin_password)
    user, password = ("", spec.password) if is_shared else (ADMIN_USER, spec.admin_password)
    outgoing = {"sentinel-user": user, "sentinel-pass": password}
    is_locked = not (spec.password or client.passwords)
    return Differences(
        lacks_admin=admin_digest not in admin.passwords or admin.access != "full",
        lacks_password=bool(spec.password) and digest not in client.passwords,
        lacks_shared_login=is_shared and client.access != "full",
        outgoing={option: value for option, value in outgoing.items() if state.options.get(option) != value},
        is_unrestricted=not is_shared and client.access != "discovery",
        has_old_password=_has_other_password(client, digest) or is_locked,
        has_old_admin_password=_has_other_password(admin, admin_digest),
    )


def _has_other_password(login: Login, digest: str) -> bool:
    # Adding a password clears the flag nopass.
    return bool({*login.passwords} - {digest, conf.NO_PASSWORD})


def predict_state_after_write(spec: SentinelSpec, state: LocalSentinelState) -> LocalSentinelState:
    """Return the state of a Sentinel that starts with the lines of format_config_lines()."""
    return dataclasses.replace(
        state,
        default=Login([hash_client_password(spec)], "discovery"),
        admin=Login([conf.hash_password(spec.admin_password)], "full"),
        options={**state.options, "sentinel-user": ADMIN_USER, "sentinel-pass": spec.admin_password},
    )


def must_keep_in_file(spec: SentinelSpec, state: LocalSentinelState) -> bool:
    """Whether an edit of sentinel.conf must keep its logins, because the other Sentinels may still need them."""
    if (state.is_new and not state.is_running) or not state.has_acl:
        return False
    if state.is_running:
        return state.is_login_shared or bool(compare(spec, state))
    return not all(peer.accepts for peer in state.peers)


def format_config_lines(spec: SentinelSpec, state: LocalSentinelState) -> list[str]:
    """Return the lines of sentinel.conf that define the logins for the next start."""
    if must_keep_in_file(spec, state):
        return conf.select_login_lines(state.text or "")
    # After an upgrade from 6.0, the other Sentinels may not have restarted yet.
    if not state.has_acl:
        escaped = spec.password.replace("\\", "\\\\")
        return [f'requirepass "{escaped}"']
    users = {
        acl.DEFAULT: build_rules([hash_client_password(spec)], list_discovery_rules(state.version)),
        ADMIN_USER: build_rules([conf.hash_password(spec.admin_password)], acl.FULL_RULES),
    }
    lines = [" ".join(["user", name, *rules]) for name, rules in users.items()]
    return [*lines, f"sentinel sentinel-user {ADMIN_USER}", f"sentinel sentinel-pass {spec.admin_password}"]


def build_config(spec: SentinelSpec, state: LocalSentinelState) -> str:
    """Return sentinel.conf for the installed version, with its logins and without monitors."""
    content = conf.adapt_to_version(spec.conf_text, state.version)
    return content + "".join(line + "\n" for line in format_config_lines(spec, state))
