"""Validate and normalize a redis.conf with a temporary server that listens only on a private Unix socket."""

import contextlib
import functools
import os
import pwd
import re
import shutil
import subprocess
import tempfile
import time

from ansible_collections.cistern.core.plugins.module_utils.host.errors import ConfigRejected
from ansible_collections.cistern.core.plugins.module_utils.redis import acl_file as redis_acl_file
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import conf as redis_conf
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors
from ansible_collections.cistern.core.plugins.module_utils.redis import include as redis_include
from ansible_collections.cistern.core.plugins.module_utils.redis import users as redis_users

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
_LEFT_OUT = {*redis_conf.SERVER_OWNED, "daemonize", "supervised", *_NOT_APPLIED}


class DirectivesRejected(ConfigRejected):
    """The server rejected the directives in `names`. The message omits their values, which may be secret."""

    def __init__(self, names: list[str], reason: str):
        super().__init__(f"{', '.join(names)}: {reason}")
        self.names, self.reason = names, reason


def parse_settings(text, users=(), names=()):
    """Parse a redis.conf with the installed Redis, and return {directive: value}, including defaults.

    `users` is {name: rules}. Their normalized rules are returned under the keys "user NAME". Hidden directives are
    included if they are in `text` or in `names`. Raises ConfigRejected if the server rejects the configuration.
    """
    return query_version_and_settings(text, users, names)[1]


def query_version_and_settings(text, users=(), names=()):
    """Parse a redis.conf with a temporary server. Return the Redis version and the settings, as in parse_settings().

    The server itself resolves units, aliases and defaults, which takes about 20 ms. Raises ConfigRejected if it
    rejects the configuration.
    """
    found: dict = {}
    text = _expand_includes(text)
    for name, args, line in redis_conf.parse_directives(text):
        if args is None:
            raise ConfigRejected(f"unbalanced quotes in: {redis_conf.mask_secrets(line).strip()}")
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
        redis_conf.remove_directives(text, _LEFT_OUT), rules, (acl_file, acl), asked
    )
    settings = dict(known)
    for name, default in _NOT_APPLIED.items():
        settings[name] = _normalize_value(name, " ".join(found[name][-1])) if name in found else default
    return version, settings


def find_rejected_directives(text: str) -> dict[str, str]:
    """Return {directive: reason} for the directives in a redis.conf that the installed server rejects.

    The server stops at the first error, so it is started again without each rejected directive. Errors that name no
    directive are omitted. Raises the errors of redis_include.expand_includes().
    """
    text = _expand_includes(text)
    rejected: dict[str, str] = {}
    while True:
        try:
            parse_settings(text)
        except DirectivesRejected as error:
            if not rejected.keys() >= {*error.names}:
                rejected.update(dict.fromkeys(error.names, error.reason))
                text = redis_conf.remove_directives(text, error.names)
                continue
        except ConfigRejected:
            pass
        return rejected


def find_immutable_directives(text: str, values: dict[str, str]) -> list[str]:
    """Return the directives in {directive: value} that the server accepts only at startup. Requires Redis 7.0.

    The temporary server loads the modules of the redis.conf `text`, which may define directives. Raises ConfigRejected.
    """
    modules = redis_conf.select_directives(_expand_includes(text), ("loadmodule",))
    names = [name for name in values if name not in _LEFT_OUT]
    return _query(modules, lambda client: [name for name in names if _is_immutable(client, name, values[name])])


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
    lines = [f"{line}\n" for line in redis_conf.split_lines(text)]
    end = max(
        (number for number, line in enumerate(lines, 1) if redis_conf.get_directive_value(line, "include")), default=0
    )
    head = redis_include.expand_includes("".join(lines[:end]), redis_server.USER)
    return head + (f"include {os.devnull}\n" if end else "") + "".join(lines[end:])


@functools.cache
def _query_settings_cached(text, rules, acl, names):
    """Start a temporary server with this configuration, and return its (version, settings).

    The result is cached, because the module parses the same configuration again after applying changes.
    """
    return _query(text, lambda client: _read_settings(client, dict(rules), names), acl=acl)


def normalize_sentinel_rules(users):
    """Return each user's ACL rules as the installed Sentinel normalizes them. `users` is {name: rules}."""
    return _query("", lambda client: redis_users.normalize_acl_rules_on_server(client, users), ["--sentinel"])


def _query(text, query, options=(), acl=("", "")):
    """Return query(client) for a temporary server with the configuration `text`."""
    directory = tempfile.mkdtemp(prefix="cistern-shadow-")
    try:
        return _query_temporary_server(directory, text, query, options, acl)
    finally:
        # The directory contains no secrets, so a failed cleanup is harmless.
        shutil.rmtree(directory, ignore_errors=True)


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
        return os.path.realpath(text)
    if name == "unixsocketperm":
        return text.lstrip("0") or "0"
    return text.lower() if text.lower() in ("yes", "no") else text


def _query_temporary_server(directory, text, query, options=(), acl=("", "")):
    account = pwd.getpwnam(redis_server.USER)
    socket = os.path.join(directory, "socket")
    acl_file, acl = acl
    users = _create_memory_file(acl) if acl else None
    acl_path = f"/proc/self/fd/{users}"
    # With an ACL file, requirepass is ignored.
    password = "" if acl else redis_conf.get_directive_value(text, "requirepass")
    text += f"aclfile {acl_path}\n" if acl else ""
    text += f'port 0\nunixsocket {socket}\nunixsocketperm 700\ndir {directory}\nlogfile ""\n'
    os.chown(directory, account.pw_uid, account.pw_gid)
    # A host may have only the Sentinel package.
    program = redis_server.SENTINEL if options else redis_server.BINARY
    with _provide_config_input(directory, text, account, options) as (source, words):
        server = subprocess.Popen(
            # Terminate the server if the module is killed.
            ["setpriv", "--pdeathsig", "KILL", program, *words],
            stdin=source,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            cwd=directory,
            user=account.pw_uid,
            group=account.pw_gid,
            extra_groups=[] if os.geteuid() == 0 else None,  # only root may call setgroups()
            pass_fds=[] if users is None else [users],
            text=True,
            errors="replace",
        )
    try:
        for _try in range(2000):
            if os.path.exists(socket):
                client = redis_server.Client(socket=socket, password=password)
                try:
                    return query(client)
                except OSError:
                    pass
            if server.poll() is not None:
                output = server.stdout.read() if server.stdout else ""
                if acl:
                    redis_acl_file.raise_acl_errors(output, acl_path, acl_file)
                raise _parse_error(output, text)
            time.sleep(0.002)
        raise ConfigRejected("the temporary server did not respond within 4 s")
    finally:
        server.kill()
        server.communicate()
        if users is not None:
            os.close(users)


def _create_memory_file(text):
    """Return the descriptor of an in-memory file, so that password hashes never reach the disk."""
    descriptor = os.memfd_create("users")
    os.write(descriptor, text.encode("utf-8", "surrogateescape"))
    return descriptor


@contextlib.contextmanager
def _provide_config_input(directory, text, account, options):
    """Yield the (stdin, command-line arguments) that pass a configuration to a temporary Redis server or Sentinel.

    A Redis configuration contains passwords, so it is passed on stdin and leaves no file behind. Sentinel accepts only
    a file path, so its configuration, which has no secrets, is written to `directory`.
    """
    if options:
        path = os.path.join(directory, "sentinel.conf")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        os.chown(path, account.pw_uid, account.pw_gid)
        yield subprocess.DEVNULL, [path, *options]
        return
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="surrogateescape") as file:
        file.write(text + "appendonly no\n")
        file.seek(0)
        yield file, ["-"]


def _parse_error(output: str, text: str) -> ConfigRejected:
    """Return the error for the output of a server that did not start with the configuration `text`.

    The parser prints an invalid line and the reason (loadServerConfigFromString in src/config.c). Directives that may
    belong to a module are checked later: any unknown name in Redis 8, which lists them, and otherwise names with a dot.
    """
    if found := re.search(r"(?m)^>>> '(\S+).*'\n(.*)", output):
        return DirectivesRejected([found[1].lower()], found[2])
    if "Module Configuration detected" in output:
        listed = re.findall(r"(?:>>> '|Unused Module Configuration: )([^\s']+)", output)
        names = listed or sorted(name for name in redis_conf.list_directive_names(text) if "." in name)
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
