"""The two logins of a Sentinel: `default` for discovery by clients, and cistern-admin for Cistern and the Sentinels.

A client that may publish to __sentinel__:hello can announce any address as the primary. The Sentinels then send the
instances' password to that address (sentinelProcessHelloMessage in src/sentinel.c).

Sentinel 6.0 has no ACLs and logs in to its peers as `default`. While one exists, all Sentinels share that user.
"""

from __future__ import annotations

import contextlib
import typing
from concurrent.futures import ThreadPoolExecutor

from .. import connection, flavors, runtime, topology
from ..connection import ADMIN_USER, LibraryMissing, RedisError, WrongPassword, parse_pairs
from . import conf
from .contract import Have, Login, Peer, Step, Want

DEFAULT = "default"
# Values of Login["access"]
FULL, DISCOVERY, OTHER = "full", "discovery", "other"
FULL_RULES = ("~*", "&*", "+@all")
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
STEPS = ("admin", "admin only", "accept", "accept only", "restrict", "share")


def list_discovery_rules(version: str) -> list[str]:
    """Return the ACL rules of `default`. A Sentinel does not start if a rule names a command that it lacks.

    The versions are from src/commands/*.json of each release.
    """
    series = runtime.parse_major_minor_version(version or "0.0")
    # Clients subscribe to patterns such as *, which only &* allows. The channels are read-only without +publish.
    channels = ["&*"] if series >= [7, 0] else ["resetchannels", *(f"&{name}" for name in _SERVER_EVENTS.split())]
    rules = [*channels, _DISCOVERY_RULES, "" if version == "7.0.0" else "+sentinel|slaves"]
    rules += ["+client|setinfo"] if series >= [7, 2] else []
    rules += [_VALKEY_8_RULES] if flavors.LOCAL == flavors.VALKEY and series >= [8, 0] else []
    return " ".join(rules).split()


def parse_login(rules: str, discovery: str = "") -> Login:
    """Parse a user's normalized ACL rules, which are "" if the user is absent.

    `discovery` is the normalized form of `on` and list_discovery_rules(). If it is "", any user qualifies whose rules
    start from -@all and do not add PUBLISH.
    """
    words = rules.split()
    passwords = [word.lstrip("#") for word in words if word[0] == "#" or word == conf.NO_PASSWORD]
    rest = {word for word in words if word.lstrip("#") not in passwords}
    if {"on", "&*", "+@all"} <= rest and not any(word[0] == "-" for word in rest):
        return {"passwords": passwords, "access": FULL}
    is_discovery = rest == {*discovery.split()} if discovery else "-@all" in rest and "+publish" not in rest
    return {"passwords": passwords, "access": DISCOVERY if is_discovery else OTHER}


def hash_client_password(want: Want) -> str:
    """Return the entry of Login["passwords"] that `default` must have."""
    return conf.hash_password(want["password"]) if want["password"] else conf.NO_PASSWORD


def accepts_cistern(want: Want, have: Have) -> bool:
    """Whether a password in the inventory grants all commands on this Sentinel."""
    candidates = (
        (have["admin"], conf.hash_password(want["admin_password"])),
        (have["default"], hash_client_password(want)),
    )
    return any(login["access"] == FULL and digest in login["passwords"] for login, digest in candidates)


# -- Other Sentinels


def query_peers(want: Want, have: Have) -> list[Peer]:
    """Query the logins of the other Sentinels. Unreachable ones are omitted, so that they block nothing."""
    hosts = {topology.get_endpoint(one): one["host"] for each in want["deployments"] for one in each["sentinels"]}
    managed = {each["name"] for each in want["deployments"]}
    foreign = {one for name, known in have["knows"].items() if name not in managed for one in known["sentinel"]}
    names = {endpoint: hosts.get(endpoint, endpoint) for endpoint in sorted({*hosts, *foreign} - {want["me"]})}
    passwords = [want["admin_password"], want["password"], *filter(None, [have["own"].get("sentinel-pass")])]
    with ThreadPoolExecutor(max_workers=16) as pool:
        peers = list(filter(None, pool.map(lambda each: _query_peer(want, passwords, *each), names.items())))
    # In check mode, the earlier phases have changed nothing.
    ready = want["hosts_in_play"] if want["check"] else []
    return [{**peer, "accepts": True, "uses": True} if peer["name"] in ready else peer for peer in peers]


def _query_peer(want: Want, passwords: list[str], endpoint: str, name: str) -> Peer | None:
    peer: Peer = {"name": name, "has_acl": True, "accepts": False, "uses": False}
    address, port = endpoint.rsplit(" ", 1)
    try:
        client = connection.connect_remote(address, port, passwords, topology.TIMEOUT, sentinel=True)
        with contextlib.closing(client):
            peer["has_acl"] = conf.supports_runtime_config_changes(flavors.get_server_version(client.info("server")))
            peer["accepts"] = client.login == (ADMIN_USER, want["admin_password"])
            if peer["accepts"]:
                own = parse_pairs(client.execute_command("SENTINEL", "CONFIG", "GET", "sentinel-*"))
                peer["uses"] = (own.get("sentinel-user"), own.get("sentinel-pass")) == client.login
    except (WrongPassword, RedisError, ValueError):
        pass
    except (OSError, LibraryMissing):
        return None
    return peer


def is_shared(have: Have) -> bool:
    """Whether another Sentinel has no ACLs, so that the Sentinels must log in to each other as `default`."""
    return not all(peer["has_acl"] for peer in have["peers"])


# -- Planning. Does no I/O.


def plan_changes(want: Want, have: Have) -> list[Step]:
    """Return the steps that change the logins of a running Sentinel with ACLs.

    All Sentinels accept a login (phase `change`), then use it (`rotate`), then revoke the previous one (`finish`).
    """
    client, admin, shared = have["default"], have["admin"], is_shared(have)
    digest, admin_digest = hash_client_password(want), conf.hash_password(want["admin_password"])
    is_locked = not (want["password"] or client["passwords"])
    needed: list[tuple[Step, bool]] = [
        ({"do": "admin", "phase": "change"}, admin_digest not in admin["passwords"] or admin["access"] != FULL),
        ({"do": "accept", "phase": "change"}, bool(want["password"]) and digest not in client["passwords"]),
        ({"do": "share", "phase": "change"}, shared and client["access"] != FULL),
        ({"do": "restrict", "phase": "finish"}, not shared and client["access"] != DISCOVERY),
        ({"do": "accept only", "phase": "finish"}, _has_other_password(client, digest) or is_locked),
        ({"do": "admin only", "phase": "finish"}, _has_other_password(admin, admin_digest)),
    ]
    steps = [step for step, is_needed in needed if is_needed]
    user, password = ("", want["password"]) if shared else (ADMIN_USER, want["admin_password"])
    outgoing = {"sentinel-user": user, "sentinel-pass": password}
    if drift := {option: value for option, value in outgoing.items() if have["own"].get(option) != value}:
        before = {option: have["own"].get(option) for option in drift}
        steps.append({"do": "set own", "phase": "rotate", "have": before, "want": drift})
    return steps


def _has_other_password(login: Login, digest: str) -> bool:
    # Adding a password clears the flag nopass.
    return bool({*login["passwords"]} - {digest, conf.NO_PASSWORD})


def predict_state_after_write(want: Want, have: Have) -> Have:
    """Return the state of a Sentinel that starts with the lines of format_config_lines()."""
    return typing.cast(
        "Have",
        {
            **have,
            "default": {"passwords": [hash_client_password(want)], "access": DISCOVERY},
            "admin": {"passwords": [conf.hash_password(want["admin_password"])], "access": FULL},
            "own": {**have["own"], "sentinel-user": ADMIN_USER, "sentinel-pass": want["admin_password"]},
        },
    )


def must_keep_in_file(want: Want, have: Have) -> bool:
    """Whether an edit of sentinel.conf must keep its logins, because the other Sentinels may still need them."""
    if have["first"] and not have["running_version"]:
        return False
    if not conf.supports_runtime_config_changes(have["running_version"] or have["version"]):
        return False
    if have["running_version"]:
        return is_shared(have) or bool(plan_changes(want, have))
    return not all(peer["accepts"] for peer in have["peers"])


def explain_deferral(step: Step, want: Want, have: Have) -> str:
    """Return why a step must wait for a later run, because it would disconnect Sentinels or clients, or ""."""
    if step["phase"] != "rotate" and (step["phase"] != "finish" or step["do"] not in STEPS):
        return ""
    pending = {each["phase"] for each in plan_changes(want, have)} if not want["check"] else set()
    is_rotation = step["phase"] == "rotate"
    waiting = ["this Sentinel"] if pending & ({"change"} if is_rotation else {"change", "rotate"}) else []
    if not is_shared(have):
        waiting += [peer["name"] for peer in have["peers"] if not peer["accepts" if is_rotation else "uses"]]
    if waiting:
        return (
            f"[SENTINEL_LOGIN_CHANGE_DEFERRED] the Sentinel's previous logins stay valid, with their permissions, "
            f"until the login {ADMIN_USER} is current on {', '.join(waiting)}. Run cistern.core.redis on all Sentinels"
        )
    is_protected = have["settings"].get("protected-mode") == ["yes"] and not want["check"]
    if is_protected and not want["password"] and step["do"] in ("restrict", "accept only"):
        return (
            "[SENTINEL_LOGIN_CHANGE_DEFERRED] discovery requires a password until the Sentinel restarts without "
            "protected-mode. Run cistern.core.redis with -e redis_restart_policy=rolling"
        )
    return ""


# -- Changes


def _build_rules(digests: typing.Iterable[str], permissions: typing.Iterable[str]) -> list[str]:
    return ["on", *(each if each == conf.NO_PASSWORD else f"#{each}" for each in digests), *permissions]


def format_config_lines(want: Want, have: Have) -> list[str]:
    """Return the lines of sentinel.conf that define the logins for the next start."""
    if must_keep_in_file(want, have):
        return conf.select_login_lines(have["text"] or "")
    # After an upgrade from 6.0, the other Sentinels may not have restarted yet.
    if not conf.supports_runtime_config_changes(have["running_version"] or have["version"]):
        escaped = want["password"].replace("\\", "\\\\")
        return [f'requirepass "{escaped}"']
    users = {
        DEFAULT: _build_rules([hash_client_password(want)], list_discovery_rules(have["version"])),
        ADMIN_USER: _build_rules([conf.hash_password(want["admin_password"])], FULL_RULES),
    }
    lines = [" ".join(["user", name, *rules]) for name, rules in users.items()]
    return [*lines, f"sentinel sentinel-user {ADMIN_USER}", f"sentinel sentinel-pass {want['admin_password']}"]


def build_config(want: Want, have: Have) -> str:
    """Return sentinel.conf for the installed version, with its logins and without monitors."""
    content = conf.adapt_to_version(want["conf"]["content"], have["version"])
    return content + "".join(line + "\n" for line in format_config_lines(want, have))


def apply_step(step: Step, want: Want, have: Have, client) -> None:
    """Apply one of STEPS to a running Sentinel, and save sentinel.conf. ACL SETUSER is atomic."""
    do, digest = step["do"], hash_client_password(want)
    if do in ("admin", "admin only"):
        kept = {*have["admin"]["passwords"]} - {conf.NO_PASSWORD} if do == "admin" else set()
        digests = sorted({*kept, conf.hash_password(want["admin_password"])})
        rules = [ADMIN_USER, "reset", *_build_rules(digests, FULL_RULES)]
    elif do == "accept":
        rules = [DEFAULT, *_build_rules([digest], [])]
    elif do == "share":
        rules = [DEFAULT, "on", "allchannels", "+@all"]
    else:
        permissions = FULL_RULES if is_shared(have) else list_discovery_rules(have["running_version"] or "")
        rules = [DEFAULT, "reset", *_build_rules([digest], permissions)]
    client.execute_command("ACL", "SETUSER", *rules)
    client.execute_command("SENTINEL", "FLUSHCONFIG")
