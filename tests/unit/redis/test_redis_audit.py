"""What instances say of their users, put together."""

import re

from ansible_collections.cistern.core.plugins.plugin_utils.redis import audit

DEPLOYMENTS = {
    "cache": {"mode": "sentinel", "nodes": [{"host": "a"}, {"host": "b"}, {"host": "c"}], "sentinels": [{"host": "d"}]}
}
DEFAULT = {"name": "default", "on": True, "open": False, "rules": "~* &* +@all", "connected": []}
CART = {"name": "cart", "on": True, "open": False, "rules": "~cart:* +get", "connected": ["10.0.0.9"]}
REFUSED = {"user": "cart", "reason": "command", "what": "set", "count": 2, "from": "10.0.0.9"}


def result(*users, **more):
    return {"users": [DEFAULT, *users], "refused": [], "calls": {}, "loses": {}, "latency": {}, **more}


def report(**audited):
    return audit.together(DEPLOYMENTS, audited)["cache"]


def test_instances_are_one_deployment():
    found = report(a=result(CART, refused=[REFUSED]), b=result(CART, refused=[REFUSED]), c={"unreachable": True})
    assert (found["instances"], found["silent"], found["differ"]) == (2, ["c"], [])
    assert [user["name"] for user in found["users"]] == ["cart", "default"]
    [refused] = found["refused"]
    assert (refused["count"], refused["instances"]) == (4, ["a", "b"])


def test_certificates_that_are_nobodys_login_are_no_refusals():
    """Servers and programs show one, and log in by password; that of an application names a user who is missing."""
    names = ("b", "d", "programs of a", "cart")
    shown = [{**REFUSED, "reason": "tls-cert", "what": "", "user": name} for name in names]
    assert [each["user"] for each in report(a=result(refused=shown))["refused"]] == ["cart"]


def test_users_that_a_failover_would_change_are_named():
    other = {**CART, "rules": "~* +@all"}
    assert report(a=result(CART), b=result(other), c=result(CART))["differ"] == ["cart"]
    assert report(a=result(CART), b=result(), c=result(CART))["differ"] == ["cart"]


def test_who_was_seen_is_remembered_from_one_audit_to_the_next():
    away = {**CART, "connected": []}
    shown, before = [], {}
    # on the third day the server is down
    for day, user in (("2026-12-01", away), ("2026-12-02", CART), ("2026-12-03", None), ("2026-12-09", away)):
        found = audit.together(DEPLOYMENTS, {"a": result(user)} if user else {})
        audit.remember(found, before, day)
        shown += [line.split("; ")[-1].strip() for line in audit.lines(found) if line.startswith("  cart")]
        before = found
    assert [re.findall(r"\d[\d.-]+\d", line) for line in shown] == [["2026-12-01"], ["10.0.0.9"], ["2026-12-02"]]


def test_who_logs_in_as_default_gets_a_proposal():
    """Whatever connects and transactions need is in it; what Sentinels send as well is named, and not left out."""
    there = {**DEFAULT, "connected": ["10.0.0.9"]}
    calls = {"calls": {"set": 3, "get": 9, "publish": 4}, "loses": {"publish": 4, "keys": 1, "script|load": 1}}
    lines = audit.lines(audit.together(DEPLOYMENTS, {"a": {**result(**calls), "users": [there]}}))
    losses = {match.groups(): line for line in lines if (match := re.match(r" +([A-Z|]+): (\d+)", line))}
    assert list(losses) == [("KEYS", "1"), ("SCRIPT|LOAD", "1"), ("PUBLISH", "4")]
    assert ["Sentinel" in line for line in losses.values()] == [False, False, True]
    rules = re.escape("'+@connection +@transaction -@dangerous +get +set ") + r"~<.+>\* &<.+>\*'"
    assert any(re.search(rules, line) for line in lines)
    assert any(line.endswith(" +publish") for line in lines)
    assert not any("redis_users" in line for line in audit.lines(audit.together(DEPLOYMENTS, {"a": result(**calls)})))


def test_what_a_user_was_refused_becomes_rules_to_add():
    refused = [
        REFUSED,
        *({**REFUSED, "reason": "key", "what": f"session:{number}f-2:a b"} for number in (1, 2)),
        *({**REFUSED, "reason": "key", "what": name} for name in ("17", "item17")),
        {**REFUSED, "reason": "channel", "what": "news"},
        {**REFUSED, "reason": "auth", "what": "AUTH"},
        # who is gone, or is nobody's to change
        *({**REFUSED, "user": name} for name in ("gone", "default", "cistern-report")),
    ]
    users = [CART, {**CART, "name": "cistern-report"}]
    found = report(a=result(*users, refused=refused))
    assert found["proposed"] == {"cart": "&news +set ~17 ~item* ~session:*:a?b"}
    assert "    cart: &news +set ~17 ~item* ~session:*:a?b" in audit.lines({"cache": found})
