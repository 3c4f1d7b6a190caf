"""What the instances of a deployment say of their users, put together for people and for programs. Pure."""

import re

from ansible_collections.cistern.core.plugins.module_utils.host.formatting import count_text
from ansible_collections.cistern.core.plugins.module_utils.redis import commands as redis_commands
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis import users as redis_users

# More of them say nothing to people; the JSON document has all.
SHOWN = 8
# The sign of the rule that allows what ACL LOG has as refused, by its reason.
SIGNS = {"command": "+", "key": "~", "channel": "&"}
# Commands that need a pattern of channels.
ON_CHANNELS = {"publish", "spublish", "subscribe", "ssubscribe", "psubscribe"}


def together(deployments, audited):
    """Return {deployment: {instances, silent, users, differ, refused, calls, loses, shared, latency, proposed}}.

    `shared` are commands of `calls` and `loses` that others send as well, {command: who}; `proposed` are rules by user.

    `audited` are {host: result of the module redis_audit}, of the hosts that answered.
    """
    found = {}
    for name, deployment in deployments.items():
        hosts = [node["host"] for node in deployment["nodes"]]
        servers = {*hosts, *(each["host"] for each in deployment["sentinels"])}
        results = {host: audited[host] for host in hosts if "users" in (audited.get(host) or {})}
        rules: dict = {}
        users: dict = {}
        for host, result in results.items():
            for user in result["users"]:
                rules.setdefault(user["name"], {})[host] = (user["on"], user["open"], frozenset(user["rules"].split()))
                known = users.setdefault(user["name"], {**user, "connected": []})
                known["connected"] = sorted({*known["connected"], *user["connected"]})
        about = found[name] = {
            "instances": len(results),
            "silent": [host for host in hosts if host not in results],
            "users": [users[each] for each in sorted(users)],
            # a failover to another instance would change what they may
            "differ": sorted(each for each, of in rules.items() if len(set(of.values())) > 1 or len(of) < len(results)),
            "refused": [each for each in _refused(results) if not _by_password(each, servers)],
            **{part: _summed(result[part] for result in results.values()) for part in ("calls", "loses")},
            "latency": {host: result["latency"] for host, result in results.items() if result["latency"]},
        }
        about["shared"] = _shared({**about["calls"], **about["loses"]}, deployment["mode"])
        about["proposed"] = {**_instead_of_default(about, deployment["mode"]), **_of_refused(about)}
    return found


def _by_password(refusal, servers):
    """Whether it is of a server or a program: their certificates are no logins, and a password follows."""
    user = refusal["user"]
    return refusal["reason"] == "tls-cert" and (user in servers or user.startswith("programs of "))


def _refused(results):
    counts: dict = {}
    for host, result in results.items():
        for each in result["refused"]:
            key = (each["user"], each["reason"], each["what"], each["from"])
            counts.setdefault(key, {"count": 0, "instances": []})
            counts[key]["count"] += each["count"]
            counts[key]["instances"].append(host)
    names = ("user", "reason", "what", "from")
    return [{**dict(zip(names, key)), **of} for key, of in sorted(counts.items(), key=lambda each: -each[1]["count"])]


def _shared(calls, mode):
    """Return {command: who} of what others than applications send as well."""
    others = {**redis_commands.needed(mode), **dict.fromkeys(("client", "cluster", "time"), "the toolkit")}
    # of SCRIPT a Sentinel sends KILL alone
    whole = {name: name if name in ("script|load", "script|exists") else name.partition("|")[0] for name in calls}
    return {name: others[whole[name]] for name in calls if whole[name] in others}


def _summed(parts):
    found: dict = {}
    for part in parts:
        for name, count in part.items():
            found[name] = found.get(name, 0) + count
    return dict(sorted(found.items(), key=lambda each: -each[1]))


def remember(found, before, today):
    """Add the day on which an audit has last `seen` each user connected, and `since` when they look for it.

    `before` is the document of the last one: servers themselves remember no logins. What it has of one that is silent
    now stays.
    """
    for name, about in found.items():
        last = before.get(name, {})
        about["since"] = last.get("since", today)
        now = {user["name"]: today for user in about["users"] if user["connected"]}
        about["seen"] = {**last.get("seen", {}), **now}


def lines(found):
    """Return the report."""
    text = []
    for name, each in found.items():
        silent = f", {', '.join(each['silent'])} silent" if each["silent"] else ""
        text += [f"{name} ({count_text(each['instances'], 'instance')}{silent})", "", *_users(each)]
        text += _section("Refused", [_refusal(one) for one in each["refused"]])
        text += _section("Commands that an application with the rights of the cache would lose", [*_losses(each)])
        text += _section(
            "Held up", [f"{host}: {event} {ms} ms" for host, of in each["latency"].items() for event, ms in of.items()]
        )
        text += _proposal(each)
        text.append("")
    return text


def _users(each):
    width = max([len(user["name"]) for user in each["users"]], default=0) + 2
    for user in each["users"]:
        state = "" if user["on"] else "off; "
        state += "[ACL_USER_NOPASS] OPEN TO EVERYBODY; " if user["open"] else ""
        state += "[ACL_USER_INCONSISTENT] differs between its instances; " if user["name"] in each["differ"] else ""
        there = f"connected from {', '.join(user['connected'][:SHOWN])}" if user["connected"] else _away(each, user)
        yield f"  {user['name']:<{width}}{state}{there}"
        yield f"  {'':<{width}}{user['rules']}"


def _away(each, user):
    if seen := each.get("seen", {}).get(user["name"]):
        return f"not connected now, last seen on {seen}"
    return "not connected now" + (f", nor in any audit since {each['since']}" if "since" in each else "")


def _refusal(one):
    return f"{one['count']} x {one['what']} of {one['user']} from {one['from'] or 'its own machine'} ({one['reason']})"


def _losses(each):
    """Yield what is surely of an application first."""
    for name, count in sorted(each["loses"].items(), key=lambda loss: loss[0] in each["shared"]):
        also = f"; {each['shared'][name]} sends it, too" if name in each["shared"] else ""
        yield f"{name.upper()}: {count_text(count, 'call')}{also}"


def _section(title, entries):
    more = [f"    and {len(entries) - SHOWN} more"] if len(entries) > SHOWN else []
    return ["", f"  {title}:", *(f"    {entry}" for entry in entries[:SHOWN]), *more] if entries else []


def _instead_of_default(each, mode):
    """Return {default: rules}, where somebody logs in as that: what was called; which keys are theirs, they know."""
    user = next((user for user in each["users"] if user["name"] == redis_users.DEFAULT and user["connected"]), None)
    if not user or not each["calls"]:
        return {}
    clients = [redis_commands.CLIENTS, *([redis_commands.CLIENTS_OF_CLUSTER] if modes.of(mode).has_slots else [])]
    own = [f"+{name}" for name in sorted(each["calls"]) if name not in each["shared"]]
    # before 6.2 there are no rules of channels
    channels = ["&<its channels>*"] if ON_CHANNELS & {*each["calls"]} and "&" in user["rules"] else []
    return {user["name"]: " ".join([*clients, *own, "~<its keys>*", *channels])}


def _of_refused(each):
    """Return {user: rules} that would allow what those of `redis_users` were refused."""
    found: dict = {}
    names = {user["name"] for user in each["users"] if not user["name"].startswith(redis_users.PREFIX)}
    for one in each["refused"]:
        if one["reason"] in SIGNS and one["user"] in names - {redis_users.DEFAULT}:
            what = one["what"] if one["reason"] == "command" else _pattern(one["what"])
            found.setdefault(one["user"], set()).add(SIGNS[one["reason"]] + what)
    return {user: " ".join(sorted(rules)) for user, rules in sorted(found.items())}


def _pattern(name):
    """Return what fits names that differ in their numbers; a sign that a rule cannot have may be any."""
    safe = re.sub(r"[\s*?\[\]\\\"']", "?", name)
    found = re.sub(r"(?<=:)[^:]*\d[^:]*|\d+", "*", safe)
    # a name of numbers alone would open everything
    return found if found.strip("*:") else safe


def _proposal(each):
    """Return what is proposed, as it goes into an inventory; whether a refusal was right, people judge."""
    rules, text = dict(each["proposed"]), []
    by_default = rules.pop(redis_users.DEFAULT, "")
    if rules:
        text += ["", "  If they are to do what they were refused, add to their rules in redis_users:"]
        text += [f"    {user}: {more}" for user, more in rules.items()]
    if by_default:
        text += [
            "",
            "  Somebody logs in as default, who may do everything. What was called here needs no more than this:",
            f"    redis_users: [{{name: <application>, rules: '{by_default}', password: <from the vault>}}]",
        ]
        unsure = " ".join(f"+{name}" for name in sorted(each["calls"]) if name in each["shared"])
        text += [f"    and of these what it sends, which others here do as well: {unsure}"] if unsure else []
    return text
