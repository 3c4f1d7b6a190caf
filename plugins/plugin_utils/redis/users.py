"""The ACL users of an instance, and the passwords that are derived from redis_password."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable

from ...module_utils.redis import acl
from ..common.hostvars import Inventory
from .deployments import Deployment, select_sharing_sentinels
from .spec import Instance, Sentinel

# The users that replace `default` for replicas, cluster nodes and Sentinels, with the minimal permissions that work on
# every version (src/replication.c, src/sentinel.c).
REPLICA, SENTINEL = acl.REPLICA, acl.SENTINEL
INTERNAL_USER_RULES = {
    REPLICA: "+psync +replconf +ping",
    SENTINEL: (
        "allchannels +multi +exec +slaveof +ping +info +role +publish +subscribe +config|rewrite +client|setname "
        "+client|kill +script|kill"
    ),
}


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def derive_replication_or_sentinel_password(password: str, user: str) -> str:
    """Derive the password of the replication or Sentinel ACL user from redis_password with a one-way hash."""
    return _hash(f"{user} {password}")


def get_peer_password(instance: Instance, user: str) -> str:
    """Return the password with which replicas (`user` is REPLICA) or Sentinels (SENTINEL) log in to an instance."""
    password = instance.password
    return password if instance.default_user else derive_replication_or_sentinel_password(password, user)


def derive_sentinel_admin_password(passwords: Iterable[str]) -> str:
    """Derive the default password of the Sentinels' administrator from each redis_password, with a one-way hash."""
    return _hash("\n".join(["Sentinel administrator", *sorted({*passwords})]))


def list_sentinel_passwords(inventory: Inventory, deployment: Deployment, others: Iterable[Deployment]) -> list[str]:
    """Return [password of cistern-admin, password of default] for a deployment's Sentinels, or [] without any."""
    if not deployment.sentinels:
        return []
    sentinel = Sentinel(inventory[deployment.sentinels[0].host])
    admin = sentinel.admin_password or derive_sentinel_admin_password(
        Instance(inventory[each.nodes[0].host]).password for each in select_sharing_sentinels(deployment, others)
    )
    return [admin, sentinel.password]


def build_internal_users(instance: Instance) -> list[acl.User]:
    """Return the admin, replication and Sentinel ACL users, which replace a disabled default user."""
    if instance.default_user:
        return []
    needed = [*([REPLICA] if instance.mode.linked else []), *([SENTINEL] if instance.mode.has_sentinels else [])]
    return [
        acl.User(acl.ADMIN, "~* &* +@all", digests=[_hash(instance.password)]),
        *(
            acl.User(name, INTERNAL_USER_RULES[name], digests=[_hash(get_peer_password(instance, name))])
            for name in needed
        ),
    ]


def list_users_to_remove(instance: Instance) -> list[str]:
    """Return the names of the ACL users to delete, or a wildcard for all undeclared users if the policy is "exact"."""
    gone = [user.name for user in instance.users if user.state == "absent"]
    return [acl.ALL] if instance.users_policy == "exact" else gone


def build_declared_users(instance: Instance, cache_rules: str = "") -> list[acl.User]:
    """Return the present entries of redis_users, with the hashes of their passwords.

    `cache_rules` grant access to the cache keys. A user with `cache: true` gets these rules first, and then its own.
    """
    return [
        acl.User(
            user.name,
            " ".join(filter(None, [cache_rules if user.cache else "", user.rules])),
            digests=[_hash(password) for password in (user.password, user.previous_password) if password],
        )
        for user in instance.present_users
    ]
