"""Validate and normalize a redis.conf with a temporary server that listens only on a private Unix socket."""

import functools
import os
import re

from ..host import fs, sandbox
from ..host.errors import ConfigRejected
from . import acl_file as redis_acl_file
from . import client as redis_server
from . import conf, flavors, include, launcher
from . import users as redis_users

# {directive: default} for directives that the temporary server must not apply. Their values come from the file's text.
_NOT_APPLIED = {
    "port": "6379",
    "tls-port": "0",
    # These would load certificates, which may not exist yet.
    "tls-replication": "no",
    "tls-cluster": "no",
    "unixsocket": "",
    "unixsocketperm": "0",
    "dir": "",
    "logfile": "",
    "pidfile": "",
    "aclfile": "",
    "appendonly": "no",
    "cluster-enabled": "no",
    "syslog-enabled": "no",
    "maxclients": "10000",
}
# Directives that are not passed to the temporary server.
_LEFT_OUT = {*conf.SERVER_OWNED, "daemonize", "supervised", *_NOT_APPLIED}
_ACL_COPY = "cistern-copy.acl"
_CONNECT_SECONDS = 60


class DirectivesRejected(ConfigRejected):
    """The server rejected the directives in `names`. The message omits their values, which may be secret."""

    def __init__(self, names: list[str], reason: str):
        super().__init__(f"{', '.join(names)}: {reason}")
        self.names, self.reason = names, reason


def parse_settings(text, users=(), names=(), declared=""):
    """Parse a redis.conf with the installed Redis, and return {directive: value}, including defaults.

    `users` is {name: rules}. Their normalized rules are returned under the keys "user NAME". Hidden directives are
    included if they are in `text` or in `names`. Raises ConfigRejected if the server rejects the configuration.

    `text` is untrusted. Raises launcher.ModuleUndeclared unless each of its modules is packaged or in `declared`, which
    is configuration text from the inventory.
    """
    return query_version_and_settings(text, users, names, declared)[1]


def query_version_and_settings(text, users=(), names=(), declared=""):
    """Parse a redis.conf with a temporary server. Return the Redis version and the settings, as in parse_settings().

    The server itself resolves units, aliases and defaults. Raises ConfigRejected if it rejects the configuration.
    """
    found: dict = {}
    text = _expand_includes(text)
    for name, *args in launcher.parse_lines(text):
        found.setdefault(name, []).append(args)
    acl_file = found.get("aclfile", [[""]])[-1][0]
    acl = (
        redis_acl_file.make_default_user_unrestricted(redis_acl_file.read_acl_file(acl_file, redis_server.USER))
        if acl_file
        else ""
    )
    rules = tuple((name, tuple(words)) for name, words in dict(users).items())
    asked = frozenset({*found, *names} - _LEFT_OUT)
    version, known = _query_settings_cached(
        conf.remove_directives(text, _LEFT_OUT), rules, (acl_file, acl), asked, declared
    )
    settings = dict(known)
    for name, default in _NOT_APPLIED.items():
        settings[name] = _normalize_value(name, " ".join(found[name][-1])) if name in found else default
    return version, settings


def find_rejected_directives(text: str) -> dict[str, str]:
    """Return {directive: reason} for the directives in the inventory's redis.conf that the installed server rejects.

    The server stops at the first error, so it is started again without each rejected directive. Errors that name no
    directive are omitted. Raises the errors of include.expand_includes().
    """
    text = _expand_includes(text)
    rejected: dict[str, str] = {}
    while True:
        try:
            parse_settings(text, declared=text)
        except DirectivesRejected as error:
            if not rejected.keys() >= {*error.names}:
                rejected.update(dict.fromkeys(error.names, error.reason))
                text = conf.remove_directives(text, error.names)
                continue
        except ConfigRejected:
            pass
        return rejected


def find_immutable_directives(text: str, values: dict[str, str]) -> list[str]:
    """Return the directives in {directive: value} that the server accepts only at startup. Requires Redis 7.0.

    The temporary server loads the modules of the inventory's redis.conf `text`, which may define directives. Raises
    ConfigRejected.
    """
    modules = conf.select_directives(_expand_includes(text), ("loadmodule",))
    names = [name for name in values if name not in _LEFT_OUT]
    return _query(
        modules, lambda client: [name for name in names if _is_immutable(client, name, values[name])], declared=text
    )


def _is_immutable(client, name: str, value: str) -> bool:
    """Try CONFIG SET. This can depend on the value: Redis 8.8 enables memory statistics of slots only at startup."""
    try:
        client.execute_command("CONFIG", "SET", name, value)
    except redis_server.RedisError as error:
        return bool(re.search("(immutable|protected) config|at runtime", str(error)))
    return False


def _expand_includes(text):
    """Return the configuration with each include line replaced by the content of the included file.

    Redis 7 changes how it parses `save` lines once it has read an include: each line then replaces the previous ones
    (setConfigSaveOption in src/config.c). To keep that behavior, `include /dev/null` is added after the last included
    file.
    """
    lines = [f"{line}\n" for line in conf.split_lines(text)]
    end = max((number for number, line in enumerate(lines, 1) if conf.get_directive_value(line, "include")), default=0)
    head = include.expand_includes("".join(lines[:end]), redis_server.USER)
    return head + (f"include {os.devnull}\n" if end else "") + "".join(lines[end:])


@functools.cache
def _query_settings_cached(text, rules, acl, names, declared):
    """Start a temporary server with this configuration, and return its (version, settings).

    The result is cached, because the module parses the same configuration again after applying changes.
    """
    return _query(text, lambda client: _read_settings(client, dict(rules), names), acl, declared)


def normalize_sentinel_rules(users):
    """Return each user's ACL rules as the installed Sentinel normalizes them. `users` is {name: rules}."""
    return _query("", lambda client: redis_users.normalize_acl_rules_on_server(client, users), is_sentinel=True)


def _query(text, query, acl=("", ""), declared="", is_sentinel=False):
    """Return query(client) for a temporary server with the redis.conf `text`. `acl` is an ACL file's (path, text)."""
    (acl_path, acl_text), directives = acl, launcher.parse_lines(text)
    # With an ACL file, requirepass is ignored.
    password = "" if acl_text else conf.get_directive_value(text, "requirepass")
    # A host may have only the Sentinel package.
    program = redis_server.SENTINEL if is_sentinel else redis_server.BINARY
    with sandbox.create_scratch_directory() as directory:
        if acl_text:
            fs.write_text(os.path.join(directory, _ACL_COPY), acl_text, 0o600, "surrogateescape")
            directives.append(("aclfile", _ACL_COPY))
        launch = launcher.Launch(program, redis_server.USER, directives, declared, is_sentinel=is_sentinel)
        try:
            with launcher.run_server(directory, launch) as server:
                client = redis_server.Client(socket=server.socket, password=password)
                return server.wait_for(lambda: [query(client)], _CONNECT_SECONDS)[0]
        except launcher.Exited as error:
            redis_acl_file.raise_acl_errors(str(error), _ACL_COPY, acl_path)
            raise _parse_error(str(error), text) from None


def _read_settings(client, users, names=()):
    meanings = {
        redis_users.KEY + name: text for name, text in redis_users.normalize_acl_rules_on_server(client, users).items()
    }
    return _read_version(client), {**redis_server.read_running_settings(client, names), **meanings}


def _read_version(client):
    try:
        return flavors.get_server_version(client.info("server"))
    except redis_server.RedisError:  # An existing configuration may have renamed INFO.
        return redis_server.read_version(redis_server.BINARY)


def _normalize_value(name, text):
    """Return a value from redis.conf in the form in which CONFIG GET would report it."""
    if name == "dir":  # The server reports getcwd(), which resolves symlinks.
        return fs.realpath(text)
    if name == "unixsocketperm":
        return text.lstrip("0") or "0"
    return text.lower() if text.lower() in ("yes", "no") else text


def _parse_error(output: str, text: str) -> ConfigRejected:
    """Return the error for the output of a server that did not start with the configuration `text`.

    The parser prints an invalid line and the reason (loadServerConfigFromString in src/config.c). Directives that may
    belong to a module are checked later: any unknown name in Redis 8, which lists them, and otherwise names with a dot.
    """
    if found := re.search(r"(?m)^>>> '(\S+).*'\n(.*)", output):
        return DirectivesRejected([found[1].lower()], found[2])
    if "Module Configuration detected" in output:
        listed = re.findall(r"(?:>>> '|Unused Module Configuration: )([^\s']+)", output)
        names = listed or sorted(name for name in conf.list_directive_names(text) if "." in name)
        return DirectivesRejected(
            [name.lower() for name in names], "Neither the server nor a module has this directive"
        )
    if found := re.search(r"Module (\S+) initialization failed", output):
        return ConfigRejected(
            f"the module {found[1]} did not initialize. Check its arguments. If the installed package contains the "
            "same module under another file name, remove your loadmodule line or set redis_packaged_modules: false"
        )
    lines = [line for line in output.splitlines() if line.strip() and not re.match(r"\d+:\S+ \d+ \w+ \d{4} ", line)]
    return ConfigRejected(" ".join(line.strip() for line in (lines or output.splitlines()[-3:])))
