"""Find what a run would take from the clients of an instance. Read-only."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

from ...host import files, wait
from ...host.access import PROXY_CHECK_SECONDS, Connection, Revocation
from .. import acl, configuration, login, proxy, revocations, runtime
from ..client import Client
from ..permissions import parse_rules
from ..revocations import Logins
from ..topology import Node
from . import conf
from .spec import InstanceSpec
from .state import InstanceState

LISTENER_DIRECTIVES = ("bind", "port", "tls-port", "tls-replication", "tls-cluster", "tls-auth-clients")


def find_revocations(spec: InstanceSpec, client: Client | None) -> list[Revocation]:
    """Compare the inventory with the server's logins, or with those in its files if it does not respond."""
    text = conf.read_existing_config(spec.conf.path)
    if client:
        with contextlib.suppress(*login.ERRORS):
            logins = revocations.read_logins(client)
            return [*_find_passwords(spec, logins, text), *_find_connected_users(spec, logins, text, client)]
    password = configuration.get_directive_value(text, "requirepass", "")
    default = {acl.DEFAULT: ["on", f"#{acl.hash_password(password)}"]} if password else {}
    logins = revocations.parse_logins(default | acl.parse_users(conf.read_saved_users(text)))
    return [*_find_passwords(spec, logins, text)]


def _list_peers(spec: InstanceSpec) -> list[Node]:
    return [node for node in spec.deployment.nodes if node.host != spec.host] if spec.deployment else []


def _list_removed_users(spec: InstanceSpec, logins: Logins) -> set[str]:
    return {*acl.list_managed_users(logins, spec.users, spec.remove_users)} - {user.name for user in spec.users}


def _find_passwords(spec: InstanceSpec, logins: Logins, text: str) -> Iterator[Revocation]:
    declared = {user.name: {*user.digests} for user in spec.users if not user.name.startswith(acl.PREFIX)}
    wanted = declared | dict.fromkeys((acl.DEFAULT, acl.ADMIN), {acl.hash_password(spec.password)})
    revoked = {
        name: {each for each in logins[name] - digests if not acl.is_previous_password(text, each, spec.password)}
        for name, digests in wanted.items()
        if name in logins
    }
    renamed = {
        old: new
        for old in _list_removed_users(spec, logins)
        for new, digests in declared.items()
        if new not in logins and digests & logins[old]
    }
    revoked |= {name: logins[name] for name in renamed}
    passwords = [spec.password, *filter(None, [configuration.get_directive_value(text, "requirepass", "")])]
    for name in revocations.select_working(revoked, _list_peers(spec), passwords, is_sentinel=False):
        if name in renamed:
            alternative = "Correct the name in redis_users, or list both users until the clients have moved."
            yield Revocation(f"rename the user {name} to {renamed[name]}", alternative)
        else:
            yield revocations.describe_password(name, [spec.deployment_name])


def _find_connected_users(spec: InstanceSpec, logins: Logins, text: str, client: Client) -> Iterator[Revocation]:
    removed = _list_removed_users(spec, logins)
    if proxy.USER in removed and _is_checked_by_proxy(client):
        alternative = (
            "Restore redis_proxy_listeners. To remove a proxy, run cistern.core.app_env and cistern.core.redis_proxy "
            "first."
        )
        yield Revocation("remove the login of a running proxy", alternative)
    is_open = logins.get(acl.DEFAULT) == set() and files.HEADER_MARKER not in text
    declared = [user for user in spec.users if user.name in logins and user.name != acl.DEFAULT]
    reduced = [user for user in declared if not user.name.startswith(acl.PREFIX) and _rank_access(user.rules) < 2]
    present = acl.read_users(client) if reduced else {}
    disabled = {user.name for user in reduced if _rank_access(user.rules) < _rank_access(present.get(user.name, "off"))}
    for each in revocations.list_applications(client, _list_peers(spec)) if removed or disabled or is_open else ():
        if each.user in removed:
            alternative = "List the user in redis_users, or move its clients to another user first."
            yield Revocation(f"remove the user {each.user}", alternative, [each.address])
        elif each.user in disabled:
            alternative = "Its rules need a key pattern such as ~*, and no `off`. Or move its clients first."
            yield Revocation(f"take the login or all keys from the user {each.user}", alternative, [each.address])
        elif is_open and each.user == acl.DEFAULT:
            alternative = "Confirm once these clients can switch to redis_password."
            yield Revocation("require a password", alternative, [each.address])


def _rank_access(rules: str) -> int:
    """Return 0 for a disabled user, 1 for one without keys, such as a subscriber, and 2 for any other."""
    user = parse_rules(["on", rules])
    return 1 + any(each.readable_keys or each.writable_keys for each in user.selectors) if user.is_enabled else 0


def _is_checked_by_proxy(client: Client) -> bool:
    """A health check is too brief for CLIENT LIST, but it includes PUBSUB NUMSUB, which the server counts."""

    def count_calls() -> int:
        return sum(each.get_int("calls") for each in client.info("commandstats").get_groups("cmdstat_pubsub").values())

    before = count_calls()
    return bool(before) and wait.until(lambda: count_calls() > before, PROXY_CHECK_SECONDS)


def list_affected_connections(spec: InstanceSpec, state: InstanceState, client: Client | None) -> list[Connection]:
    """Return the applications' connections if the inventory changes how clients connect."""
    running = state.running or {}
    if not client or all(running.get(name) == state.wanted.get(name) for name in LISTENER_DIRECTIVES):
        return []
    sentinels = spec.deployment.sentinels if spec.deployment else []
    return revocations.list_connections(client, runtime.list_ports(running), [*_list_peers(spec), *sentinels])
