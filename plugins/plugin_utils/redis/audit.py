"""Combine the ACL audits of a deployment's instances, and format the report."""

import re

from ...module_utils.host.formatting import format_count
from ...module_utils.host.quoting import quote_yaml
from ...module_utils.redis import acl, modes

# The maximum number of entries per list in the text report. The JSON document has all of them.
MAX_LISTED = 8
# {reason in ACL LOG: prefix of the rule that would allow the denied request}
RULE_PREFIXES = {"command": "+", "key": "~", "channel": "&"}
# Commands that need a channel pattern.
CHANNEL_COMMANDS = {"publish", "spublish", "subscribe", "ssubscribe", "psubscribe"}


def combine_audits(deployments, audited):
    """Merge the ACL audits of each Redis deployment's instances, and return {deployment: audit}.

    `audited` is {host: result of the redis_audit module}. Each audit contains:

    * users, denied, calls, would_deny: the module's results, merged across instances.
    * latency: the module's result for each host.
    * instances: the number of hosts that responded.
    * unresponsive: the hosts that did not respond.
    * inconsistent_users: the ACL users that differ between instances.
    * shared_commands: {command: sender} for commands that Redis, Sentinel or Cistern may have sent.
    * suggested_rules: {user: ACL rules}.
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
                rules.setdefault(user["name"], {})[host] = (
                    user["enabled"],
                    user["nopass"],
                    frozenset(user["rules"].split()),
                )
                known = users.setdefault(user["name"], {**user, "connected": []})
                known["connected"] = sorted({*known["connected"], *user["connected"]})
        audit = found[name] = {
            "instances": len(results),
            "unresponsive": [host for host in hosts if host not in results],
            "users": [users[each] for each in sorted(users)],
            # A failover would change the permissions of these users.
            "inconsistent_users": sorted(
                each for each, by_host in rules.items() if len(set(by_host.values())) > 1 or len(by_host) < len(results)
            ),
            "denied": [
                each
                for each in _merge_acl_denials(results)
                if not _is_harmless_certificate_login_failure(each, servers)
            ],
            **{part: _sum_counts(result[part] for result in results.values()) for part in ("calls", "would_deny")},
            "latency": {host: result["latency"] for host, result in results.items() if result["latency"]},
        }
        audit["shared_commands"] = _find_commands_also_sent_internally(
            {**audit["calls"], **audit["would_deny"]}, deployment["mode"]
        )
        audit["suggested_rules"] = {
            **_suggest_acl_rules_to_replace_default_user(audit, deployment["mode"]),
            **_suggest_rules_for_denials(audit),
        }
    return found


def _is_harmless_certificate_login_failure(refusal, servers):
    """Whether an ACL LOG entry is a failed certificate login by a Redis server, Sentinel or local service.

    Such failures are harmless, because these clients then log in with a password.
    """
    user = refusal["user"]
    return refusal["reason"] == "tls-cert" and (user in servers or user.startswith("programs of "))


def _merge_acl_denials(results):
    counts: dict = {}
    for host, result in results.items():
        for each in result["denied"]:
            key = (each["user"], each["reason"], each["object"], each["from"])
            counts.setdefault(key, {"count": 0, "instances": []})
            counts[key]["count"] += each["count"]
            counts[key]["instances"].append(host)
    names = ("user", "reason", "object", "from")
    return [
        {**dict(zip(names, key)), **totals}
        for key, totals in sorted(counts.items(), key=lambda each: -each[1]["count"])
    ]


def _find_commands_also_sent_internally(calls, mode):
    """Return {command: sender} for the commands in `calls` that Redis, Sentinel or Cistern itself may have sent."""
    others = {**modes.list_required_commands(mode), **dict.fromkeys(("client", "cluster", "time"), "Cistern")}
    # The only SCRIPT subcommand that Sentinel sends is KILL.
    parents = {name: name if name in ("script|load", "script|exists") else name.partition("|")[0] for name in calls}
    return {name: others[parents[name]] for name in calls if parents[name] in others}


def _sum_counts(parts):
    found: dict = {}
    for part in parts:
        for name, count in part.items():
            found[name] = found.get(name, 0) + count
    return dict(sorted(found.items(), key=lambda each: -each[1]))


def update_user_last_seen_dates(found, before, today):
    """Record in each deployment's audit the date on which each ACL user was last seen connected.

    Adds `last_seen`, {user: date}, and `since`, the date of the first audit.

    Redis keeps no login history, so the dates carry over from `before`, the previous audit's document.
    """
    for name, audit in found.items():
        last = before.get(name, {})
        audit["since"] = last.get("since", today)
        now = {user["name"]: today for user in audit["users"] if user["connected"]}
        # Earlier versions wrote the key "seen".
        audit["last_seen"] = {**last.get("seen", {}), **last.get("last_seen", {}), **now}


def format_report(found):
    """Return the lines of the text report for a result of combine_audits()."""
    text = []
    for name, each in found.items():
        silent = f", no response from {', '.join(each['unresponsive'])}" if each["unresponsive"] else ""
        text += [f"{name} ({format_count(each['instances'], 'instance')}{silent})", "", *_format_users(each)]
        text += _format_section("Denied requests", [_format_denial(one) for one in each["denied"]])
        text += _format_section(
            "Commands in use that the cache permissions (cache: true) would deny",
            [*_format_commands_denied_by_cache_acl(each)],
        )
        text += _format_section(
            "Latency spikes",
            [f"{host}: {event} {ms} ms" for host, events in each["latency"].items() for event, ms in events.items()],
        )
        text += _format_suggested_acl_rules(each)
        text.append("")
    return text


def _format_users(each):
    width = max([len(user["name"]) for user in each["users"]], default=0) + 2
    for user in each["users"]:
        state = "" if user["enabled"] else "off; "
        state += "[ACL_USER_NOPASS] NO PASSWORD REQUIRED; " if user["nopass"] else ""
        state += (
            "[ACL_USER_INCONSISTENT] differs between instances; " if user["name"] in each["inconsistent_users"] else ""
        )
        activity = (
            f"connected from {', '.join(user['connected'][:MAX_LISTED])}"
            if user["connected"]
            else _format_last_seen(each, user)
        )
        yield f"  {user['name']:<{width}}{state}{activity}"
        yield f"  {'':<{width}}{user['rules']}"


def _format_last_seen(each, user):
    if seen := each.get("last_seen", {}).get(user["name"]):
        return f"not connected now, last seen on {seen}"
    return "not connected now" + (f", nor in any audit since {each['since']}" if "since" in each else "")


def _format_denial(one):
    return f"{one['count']} x {one['object']} by {one['user']} from {one['from'] or 'localhost'} ({one['reason']})"


def _format_commands_denied_by_cache_acl(each):
    """Yield a report line for each command in use that the ACL rules of `cache: true` would deny.

    Commands that Redis, Sentinel or Cistern may have sent themselves are listed last.
    """
    for name, count in sorted(each["would_deny"].items(), key=lambda loss: loss[0] in each["shared_commands"]):
        also = f"; also sent by {each['shared_commands'][name]}" if name in each["shared_commands"] else ""
        yield f"{name.upper()}: {format_count(count, 'call')}{also}"


def _format_section(title, entries):
    more = [f"    and {len(entries) - MAX_LISTED} more"] if len(entries) > MAX_LISTED else []
    return ["", f"  {title}:", *(f"    {entry}" for entry in entries[:MAX_LISTED]), *more] if entries else []


def _suggest_acl_rules_to_replace_default_user(each, mode):
    """Suggest ACL rules for a new user to replace `default`, covering the commands in use.

    Return {"default": rules} with placeholders for the keys, or {} if no client connects as default.
    """
    user = next((user for user in each["users"] if user["name"] == acl.DEFAULT and user["connected"]), None)
    if not user or not each["calls"]:
        return {}
    clients = [modes.CLIENT_RULES, *([modes.CLUSTER_CLIENT_RULES] if modes.get_mode_by_name(mode).has_slots else [])]
    own = [
        f"+{_replace_special_characters(name)}" for name in sorted(each["calls"]) if name not in each["shared_commands"]
    ]
    # Channel rules do not exist before Redis 6.2.
    channels = ["&<its channels>*"] if CHANNEL_COMMANDS & {*each["calls"]} and "&" in user["rules"] else []
    return {user["name"]: " ".join([*clients, *own, "~<its keys>*", *channels])}


def _suggest_rules_for_denials(each):
    """Return {user: rules that would allow the denied requests} for the users in redis_users."""
    found: dict = {}
    names = {user["name"] for user in each["users"] if not user["name"].startswith(acl.PREFIX)}
    for one in each["denied"]:
        if one["reason"] in RULE_PREFIXES and one["user"] in names - {acl.DEFAULT}:
            convert = _replace_special_characters if one["reason"] == "command" else _convert_name_to_acl_pattern
            found.setdefault(one["user"], set()).add(RULE_PREFIXES[one["reason"]] + convert(one["object"]))
    return {user: " ".join(sorted(rules)) for user, rules in sorted(found.items())}


def _replace_special_characters(name):
    """Replace the characters that are special in an ACL rule, in YAML or in a template with "?"."""
    return re.sub(r"[^\w.:/|@=+{}-]|\{(?=\{)|:\Z", "?", name)


def _convert_name_to_acl_pattern(name):
    """Convert a key or channel name to an ACL glob pattern, such as user:* for user:42."""
    safe = _replace_special_characters(name)
    found = re.sub(r"(?<=:)[^:]*\d[^:]*|\d+", "*", safe)
    # A purely numeric name would become a pattern that matches everything.
    return found if found.strip("*:") else safe


def _format_suggested_acl_rules(each):
    """Return the report lines that suggest ACL rules, as YAML for the inventory.

    They are only suggestions, because a denial may have been intended.
    """
    rules, text = dict(each["suggested_rules"]), []
    by_default = rules.pop(acl.DEFAULT, "")
    if rules:
        text += ["", "  To allow the denied requests, add these rules in redis_users:"]
        text += [f"    {quote_yaml(user)}: {more}" for user, more in rules.items()]
    if by_default:
        text += [
            "",
            "  Clients connect as default, which has all permissions. This user covers the commands in use:",
            f"    redis_users: [{{name: <application>, rules: '{by_default}', password: <from the vault>}}]",
        ]
        ambiguous = " ".join(
            f"+{_replace_special_characters(name)}" for name in sorted(each["calls"]) if name in each["shared_commands"]
        )
        text += (
            [f"    Add any of these that the application sends (other clients use them): {ambiguous}"]
            if ambiguous
            else []
        )
    return text
