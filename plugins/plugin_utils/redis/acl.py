"""ACL rules: validate `user` and `rename-command` lines as the server would, and find administrative permissions."""

from __future__ import annotations

import dataclasses
import fnmatch
import re

from ...module_utils.host.findings import Finding
from ...module_utils.host.versions import Version
from ...module_utils.redis.configuration import SPACES, split_arguments

# Commands by the release series that introduced them. MODULE_COMMANDS come from built-in modules.
COMMANDS = {
    (6, 0): """acl append asking auth bgrewriteaof bgsave bitcount bitfield bitfield_ro bitop bitpos blpop brpop
        brpoplpush bzpopmax bzpopmin client cluster command config dbsize debug decr decrby del discard dump echo eval
        evalsha exec exists expire expireat flushall flushdb geoadd geodist geohash geopos georadius georadius_ro
        georadiusbymember georadiusbymember_ro get getbit getrange getset hdel hello hexists hget hgetall hincrby
        hincrbyfloat hkeys hlen hmget hmset hscan hset hsetnx hstrlen hvals incr incrby incrbyfloat info keys lastsave
        latency lindex linsert llen lolwut lpop lpos lpush lpushx lrange lrem lset ltrim memory mget migrate module
        monitor move mset msetnx multi object persist pexpire pexpireat pfadd pfcount pfdebug pfmerge pfselftest ping
        psetex psubscribe psync pttl publish pubsub punsubscribe randomkey readonly readwrite rename renamenx replconf
        replicaof restore restore-asking role rpop rpoplpush rpush rpushx sadd save scan scard script sdiff sdiffstore
        select set setbit setex setnx setrange shutdown sinter sinterstore sismember slaveof slowlog smembers smove
        sort spop srandmember srem sscan strlen subscribe substr sunion sunionstore swapdb sync time touch ttl type
        unlink unsubscribe unwatch wait watch xack xadd xclaim xdel xgroup xinfo xlen xpending xrange xread xreadgroup
        xrevrange xsetid xtrim zadd zcard zcount zincrby zinterstore zlexcount zpopmax zpopmin zrange zrangebylex
        zrangebyscore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex
        zrevrangebyscore zrevrank zscan zscore zunionstore""",
    (6, 2): """blmove copy failover geosearch geosearchstore getdel getex hrandfield lmove reset smismember xautoclaim
        zdiff zdiffstore zinter zmscore zrandmember zrangestore zunion""",
    (7, 0): """blmpop bzmpop eval_ro evalsha_ro expiretime fcall fcall_ro function lcs lmpop pexpiretime quit
        sintercard sort_ro spublish ssubscribe sunsubscribe zintercard zmpop""",
    (7, 2): "waitaof",
    (7, 4): "hexpire hexpireat hexpiretime hpersist hpexpire hpexpireat hpexpiretime hpttl httl",
    (8, 0): "hgetdel hgetex hsetex",
}
MODULE_COMMANDS = {(8, 0): "vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrem vsetattr vsim"}
# Container commands. Since Redis 7.0, each subcommand has its own ACL permission.
SUBCOMMANDS = {
    "acl": "cat deluser dryrun genpass getuser help list load log save setuser users whoami",
    "client": "caching getname getredir help id info kill list no-evict no-touch pause reply setinfo setname "
    "tracking trackinginfo unblock unpause",
    "cluster": "addslots addslotsrange bumpepoch count-failure-reports countkeysinslot delslots delslotsrange "
    "failover flushslots forget getkeysinslot help info keyslot links meet myid myshardid nodes replicas "
    "replicate reset saveconfig set-config-epoch setslot shards slaves slots",
    "command": "count docs getkeys getkeysandflags help info list",
    "config": "get help resetstat rewrite set",
    "function": "delete dump flush help kill list load restore stats",
    "latency": "doctor graph help histogram history latest reset",
    "memory": "doctor help malloc-stats purge stats usage",
    "module": "help list load loadex unload",
    "object": "encoding freq help idletime refcount",
    "pubsub": "channels help numpat numsub shardchannels shardnumsub",
    "script": "debug exists flush help kill load",
    "slowlog": "get help len reset",
    "xgroup": "create createconsumer delconsumer destroy help setid",
    "xinfo": "consumers groups help stream",
}
SUBCOMMANDS_SINCE_72 = ("client|no-touch", "client|setinfo", "cluster|myshardid")
CATEGORIES = {
    "all",
    "keyspace",
    "read",
    "write",
    "set",
    "sortedset",
    "list",
    "hash",
    "string",
    "bitmap",
    "hyperloglog",
    "geo",
    "stream",
    "pubsub",
    "admin",
    "fast",
    "slow",
    "blocking",
    "dangerous",
    "connection",
    "transaction",
    "scripting",
}


def list_commands(series: Version, modules: bool = False) -> set[str]:
    """Return the command names of a Redis release series, such as 7.0, optionally with those of built-in modules."""
    tables = [COMMANDS, MODULE_COMMANDS] if modules else [COMMANDS]
    return {name for table in tables for since, names in table.items() if since <= series for name in names.split()}


def validate_rename_command_lines(lines: list[list[str]], series: Version) -> Finding | None:
    """Return the first error in the rename-command lines, or None. Errors omit the new names, which are secrets."""
    names = list_commands(series)
    for line in lines:
        if len(line) != 2:
            return Finding("REDIS_RENAME_MALFORMED", "must be a command and its new name, or '' to disable the command")
        old, new = line[0].lower(), line[1].lower()
        if old not in names:
            return Finding(
                "REDIS_RENAME_UNKNOWN_COMMAND",
                f"renames {line[0]!r}, which is not a command of Redis {series[0]}.{series[1]} or is already renamed",
            )
        names.remove(old)
        if new in names:
            return Finding("REDIS_RENAME_NAME_TAKEN", f"renames {line[0]!r} to a name that is already in use")
        if new:
            names.add(new)
    return None


def validate_user_lines(lines: list[list[str]], series: Version, channels: bool, modules: bool) -> Finding | None:
    """Return the first error in the `user` (ACL) lines of redis.conf, or None.

    `channels` is true if acl-pubsub-default is allchannels. `modules` is true if the server may load Redis modules.
    """
    seen: set[str] = set()
    for line in lines:
        name = line[0] if line else ""
        if not name or re.search(r"[\s\0]", name):
            return Finding("ACL_USER_NAME_INVALID", "must start with the user's name, without spaces")
        if name in seen:
            return Finding("ACL_USER_DUPLICATE", f"defines {name!r} twice")
        seen.add(name)
        found = _RuleValidator(series, channels, modules).find_error(line[1:])
        if found:
            return dataclasses.replace(
                found, problem=f"user {name!r} {found.problem}", values={"detail": found.problem}
            )
    return None


class _RuleValidator:
    """Validates the ACL rules of one user or selector in order, tracking the same state as the server's parser."""

    def __init__(self, series: Version, channels: bool, modules: bool) -> None:
        self.series, self.modules, self.open_channels = series, modules, channels
        self.passwords: set[str] = set()
        self._reset_permissions()

    def _reset_permissions(self) -> None:
        self.all_keys, self.all_channels, self.granted = False, self.open_channels, False
        self.passwords.clear()

    def find_error(self, rules: list[str]) -> Finding | None:
        """Return the error for the first ACL rule that the server would reject, or None. Errors omit passwords."""
        merged: list[str] = []
        for rule in rules:
            if self.series >= (7, 0) and merged and merged[-1].startswith("(") and not merged[-1].endswith(")"):
                merged[-1] += " " + rule
            else:
                merged.append(rule)
        return next((found for rule in merged if rule for found in [self._check_user_rule(rule)] if found), None)

    def _check_user_rule(self, rule: str) -> Finding | None:
        word, mark, rest = rule.lower(), rule[0], rule[1:]
        if word in ("on", "off") or (word in ("sanitize-payload", "skip-sanitize-payload") and self.series >= (6, 2)):
            return None
        if word in ("nopass", "resetpass"):
            self.passwords.clear()
            return None
        if mark in "><":
            if mark == "<" and rest not in self.passwords:
                return Finding("ACL_PASSWORD_NOT_PRESENT", "removes a password that the user does not have")
            (self.passwords.add if mark == ">" else self.passwords.discard)(rest)
            return None
        if mark in "#!":
            fits = re.fullmatch(r"[0-9a-f]{64}", rest)
            if not fits or (mark == "!" and mark + rest not in self.passwords):
                return Finding(
                    "ACL_PASSWORD_HASH_INVALID",
                    "has a hash that is not 64 lower-case hexadecimal digits, "
                    "or removes a hash that the user does not have",
                )
            (self.passwords.add if mark == "#" else self.passwords.discard)("!" + rest)
            return None
        if self.series >= (7, 0) and (mark == "(" or word == "clearselectors"):
            return None if word == "clearselectors" else self._check_selector(rule)
        if word == "reset":
            self._reset_permissions()
            return None
        return self._check_rule(rule)

    def _check_selector(self, rule: str) -> Finding | None:
        if not rule.endswith(")"):
            return Finding("ACL_SELECTOR_UNCLOSED", "has a selector that is not closed")
        inner = _RuleValidator(self.series, False, self.modules)
        try:
            parts = split_arguments(rule[1:-1])
        except ValueError:
            return Finding("ACL_SELECTOR_QUOTE_UNCLOSED", "has an unclosed quote in a selector")
        return next((found for part in parts for found in [inner._check_rule(part)] if found), None)

    def _check_rule(self, rule: str) -> Finding | None:
        word = rule.lower()
        if word in ("allkeys", "~*", "resetkeys"):
            self.all_keys = word != "resetkeys"
            return None
        if word in ("allchannels", "&*", "resetchannels") and self.series >= (6, 2):
            self.all_channels = word != "resetchannels"
            return None
        if word in ("allcommands", "nocommands"):
            self.granted = word == "allcommands"
            return None
        keys = re.match(r"~|%(r|w|rw|wr)~", word) if self.series >= (7, 0) else re.match("~", word)
        if keys or (rule[:1] == "&" and self.series >= (6, 2)):
            if self.all_keys if keys else self.all_channels:
                return Finding(
                    "ACL_PATTERN_AFTER_WILDCARD",
                    f"has the pattern {rule!r} after a rule that allows all keys or all channels, which Redis rejects",
                    f"Put {'resetkeys' if keys else 'resetchannels'} before the pattern",
                )
            return (
                Finding("ACL_PATTERN_HAS_SPACE", f"has {rule!r}, which must not contain spaces")
                if any(char in SPACES for char in rule)
                else None
            )
        if rule[:1] in ("+", "-") and len(rule) > 1:
            return self._check_command_rule(rule[0], word[1:])
        return Finding(
            "ACL_RULE_UNKNOWN", f"has {rule!r}, which is not an ACL rule in Redis {self.series[0]}.{self.series[1]}"
        )

    def _check_command_rule(self, sign: str, name: str) -> Finding | None:
        if name.startswith("@"):
            self.granted = sign == "+"
            return (
                None
                if name[1:] in CATEGORIES or self.modules
                else Finding("ACL_CATEGORY_UNKNOWN", f"names {name!r}, which is not an ACL category")
            )
        command, bar, sub = name.partition("|")
        unknown = Finding(
            "ACL_COMMAND_UNKNOWN", f"names {name!r}, which is not a command of Redis {self.series[0]}.{self.series[1]}"
        )
        if command not in list_commands(self.series, modules=True):
            # A module may provide commands whose names contain a dot.
            return None if self.modules and "." in command else unknown
        if not bar:
            self.granted = self.granted or sign == "+"
            return None
        if self.series < (7, 0):
            is_invalid = sign == "-" or not sub or (self.series < (6, 2) and self.granted)
            return (
                Finding(
                    "ACL_SUBCOMMAND_UNSUPPORTED",
                    f"has {sign + name!r}, but Redis before 7.0 cannot deny a subcommand. "
                    "Redis before 6.2 also cannot allow a subcommand of a command that is already allowed",
                )
                if is_invalid
                else None
            )
        is_too_new = name in SUBCOMMANDS_SINCE_72 and self.series < (7, 2)
        if command in SUBCOMMANDS:
            return unknown if is_too_new or sub not in SUBCOMMANDS[command].split() else None
        return unknown if sign == "-" or not sub or "|" in sub else None


# -- Find the permissions with which an ACL user can become an administrator. Does no I/O.

HELLO_CHANNEL = "__sentinel__:hello"
# These commands reveal the administrator's password, grant permissions, run code, or make a server or a Sentinel log
# in to an address of the client's choice. Their categories are from the server's src/commands/*.json.
ADMIN_COMMANDS = (
    *("config|get", "config|set", "acl|setuser", "debug", "module|load", "replicaof", "slaveof", "psync", "sync"),
    "cluster|meet",
)
_ADMIN_CATEGORIES = ("@admin", "@dangerous", "@slow")
_PUBLISH_CATEGORIES = ("@pubsub", "@fast")
_SELECTOR = re.compile(r"(?<!\S)\((.*?)\)(?!\S)")


def list_admin_commands(rules: str) -> list[str]:
    """Return the ADMIN_COMMANDS that a user's rules allow, in the form CONFIG GET."""
    return [
        command.replace("|", " ").upper()
        for command in ADMIN_COMMANDS
        if any(_allows_command(words, command, _ADMIN_CATEGORIES) for words in _split_selectors(rules))
    ]


def can_announce_primary(rules: str, has_all_channels: bool) -> bool:
    """Whether a user may publish to HELLO_CHANNEL, on which the Sentinels accept any address as the new primary.

    `has_all_channels` is whether a user without channel rules may use all channels (acl-pubsub-default).
    """
    return any(
        _allows_command(words, "publish", _PUBLISH_CATEGORIES) and _allows_hello_channel(words, has_all_channels)
        for words in _split_selectors(rules)
    )


def _split_selectors(rules: str) -> list[list[str]]:
    """Return the user's own rules and those of each selector. A command needs the permission of only one."""
    return [text.split() for text in (_SELECTOR.sub("", rules), *_SELECTOR.findall(rules))]


def _allows_command(words: list[str], command: str, categories: tuple[str, ...]) -> bool:
    """Whether the last rule that covers the command allows it. A rule such as +debug|reload allows a part of it."""
    names, is_allowed = {"@all", *categories, command, command.partition("|")[0]}, False
    for word in map(str.lower, words):
        rule = {"allcommands": "+@all", "nocommands": "-@all"}.get(word, word)
        if rule[0] in "+-" and (rule[1:] in names or rule.startswith(f"+{command}|")):
            is_allowed = rule[0] == "+"
    return is_allowed


def _allows_hello_channel(words: list[str], is_allowed: bool) -> bool:
    for word in words:
        if word.lower() in ("allchannels", "resetchannels"):
            is_allowed = word.lower() == "allchannels"
        elif word[0] == "&":
            # Redis negates a class with ^, and escapes with a backslash (stringmatchlen in src/util.c).
            pattern = re.sub(r"\\(\w|:)", r"\1", word[1:]).replace("[!", "[\0!").replace("[^", "[!")
            is_allowed |= fnmatch.fnmatchcase(HELLO_CHANNEL, pattern)
    return is_allowed
