"""The ACL users of an instance, and the passwords that are derived from redis_password."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable

from ...module_utils.redis import acl, modes
from ..common.hostvars import Inventory
from .deployments import Deployment, select_sharing_sentinels
from .spec import Instance, Sentinel, User

# The users that replace `default` for replicas, cluster nodes and Sentinels, with the minimal permissions that work on
# every version (src/replication.c, src/sentinel.c).
REPLICA, SENTINEL = acl.REPLICA, acl.SENTINEL
INTERNAL_USER_RULES = {
    # Valkey's dual-channel replication sends SYNC.
    REPLICA: "+psync +sync +replconf +ping",
    SENTINEL: (
        "allchannels +multi +exec +slaveof +ping +info +role +publish +subscribe +config|rewrite +client|setname "
        "+client|kill +script|kill"
    ),
}
# From Valkey 9 on, a Sentinel pauses the primary and sends it FAILOVER, if the operator requests COORDINATED.
COORDINATED_FAILOVER_RULES = "+failover +client|pause +client|unpause"
# CLUSTER MIGRATESLOTS of Valkey 9 logs in to the target like a replica, and sends the slots' data and the clients'
# concurrent writes as commands. Redis authenticates its migrations with the cluster's internal secret instead.
SLOT_IMPORT_RULES = "~* +@write -@dangerous -function +restore +sort +select +multi +exec +cluster|syncslots"
# The major versions that lack both features, and reject some of their rules.
MAJORS_BEFORE_9 = ("6", "7", "8")

# The default rules of an application's user. The exceptions to -@dangerous read no secret and change no setting:
# BullMQ and Sidekiq send INFO, redis-rb ROLE, RQ CLIENT LIST, and Django's cache.clear() FLUSHDB. Before Redis 7.0, all
# of CLIENT is dangerous. SCRIPT is restricted because SCRIPT DEBUG forks or blocks the server.
APPLICATION_RULES = (
    "~* +@read +@write +@keyspace +@connection +@transaction +@scripting +time -@dangerous +info +role +keys +sort "
    "+flushdb +client|list +client|id +client|getname +client|setname -script +script|load +script|exists"
)
# A user that can replace a function gains the permissions of the next caller.
APPLICATION_RULES_FROM_7 = "+sort_ro -function"
# The data commands of vector sets and Search that the categories above lack. Those of JSON, Bloom and TimeSeries are in
# @read and @write. No flag or category tells these from administration: SEARCH.CLUSTERSET is `readonly` and in @search
# (src/module.c of RediSearch). The host grants those that its server has, so an outdated entry is harmless.
APPLICATION_MODULE_COMMANDS = (
    "vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim "
    "ft._list ft.aliasadd ft.aliasdel ft.aliaslist ft.aliasupdate ft.alter ft.create ft.cursor ft.dictadd ft.dictdel "
    "ft.dictdump ft.dropindex ft.explain ft.explaincli ft.info ft.spellcheck ft.syndump ft.synupdate ft.tagvals"
)
# Rules cannot exclude a channel. These patterns match the names that do not start with __, as acl.HELLO_CHANNEL does.
ORDINARY_CHANNELS = ("[^_]*", "_[^_]*")
# PSUBSCRIBE needs &* or a rule that equals its pattern (ACLCheckChannelAgainstList in src/acl.c).
SUBSCRIBE_TO_ALL = "(&* +subscribe +psubscribe)"
# Redis 6.2 has no selectors, and 6.0 no channel rules either.
OLD_SERIES = {"6.0": (6, 0), "6.2": (6, 2)}
CURRENT_SERIES = (7, 0)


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
        *(_build_peer_user(instance, name) for name in needed),
    ]


def _build_peer_user(instance: Instance, name: str) -> acl.User:
    rules = INTERNAL_USER_RULES[name]
    from_9 = {SENTINEL: COORDINATED_FAILOVER_RULES, REPLICA: SLOT_IMPORT_RULES if instance.mode.has_slots else ""}[name]
    return acl.User(
        name,
        # The exclusions in `from_9` must not remove the replication commands.
        f"{from_9} {rules}".strip(),
        digests=[_hash(get_peer_password(instance, name))],
        rules_by_series=dict.fromkeys(MAJORS_BEFORE_9, rules) if from_9 else {},
    )


def list_users_to_remove(instance: Instance) -> list[str]:
    """Return the names of the ACL users to delete, or a wildcard for all undeclared users if the policy is "exact"."""
    gone = [user.name for user in instance.users if user.state == "absent"]
    return [acl.ALL] if instance.users_policy == "exact" else gone


def build_rules(user: User, mode: modes.Mode, series: tuple[int, ...], cache_rules: str = "") -> str:
    """Return the ACL rules of an entry of redis_users for a Redis series, such as (7, 0).

    `cache_rules` grant access to the cache keys. A user with `cache: true` gets these rules first, and then its own.
    """
    parts = [cache_rules if user.cache else ""]
    if user.has_default_rules:
        parts += [APPLICATION_RULES, APPLICATION_RULES_FROM_7 if series >= (7, 0) else ""]
        parts += [modes.CLUSTER_CLIENT_RULES if mode.has_slots else ""]
    if user.has_default_rules or user.channels:
        parts.append(_build_pubsub_rules(user.channels, mode, series))
    return " ".join(filter(None, [*parts, user.rules]))


def _build_pubsub_rules(channels: list[str], mode: modes.Mode, series: tuple[int, ...]) -> str:
    """Return rules for Pub/Sub on `channels`, or else on every channel that cannot redirect the Sentinels."""
    if series < (6, 2):
        return "+@pubsub -publish" if mode.has_sentinels else "+@pubsub"
    patterns = channels or (ORDINARY_CHANNELS if mode.has_sentinels else ["*"])
    selectors = [SUBSCRIBE_TO_ALL] if mode.has_sentinels and not channels and series >= (7, 0) else []
    return " ".join(["+@pubsub", "resetchannels", *(f"&{pattern}" for pattern in patterns), *selectors])


def build_declared_users(instance: Instance, cache_rules: str = "") -> list[acl.User]:
    """Return the present entries of redis_users, with the hashes of their passwords.

    The host chooses among the rules for each series, because the version is unknown until the package is installed.
    """
    declared = []
    for user in instance.present_users:
        rules = build_rules(user, instance.mode, CURRENT_SERIES, cache_rules)
        older = {name: build_rules(user, instance.mode, series, cache_rules) for name, series in OLD_SERIES.items()}
        declared.append(
            acl.User(
                user.name,
                rules,
                digests=[_hash(password) for password in (user.password, user.previous_password) if password],
                previous=_hash(user.previous_password) if user.previous_password else "",
                rules_by_series={name: text for name, text in older.items() if text != rules},
                optional_commands=APPLICATION_MODULE_COMMANDS.split() if user.has_default_rules else [],
            )
        )
    return declared
