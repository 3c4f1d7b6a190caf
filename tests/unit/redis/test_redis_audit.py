"""Merging the ACL audit results of all instances into one report."""

import re

from ansible_collections.cistern.core.plugins.plugin_utils.redis import audit

DEPLOYMENTS = {
    "cache": {"mode": "sentinel", "nodes": [{"host": "a"}, {"host": "b"}, {"host": "c"}], "sentinels": [{"host": "d"}]}
}
DEFAULT = {"name": "default", "enabled": True, "nopass": False, "rules": "~* &* +@all", "connected": []}
CART = {"name": "cart", "enabled": True, "nopass": False, "rules": "~cart:* +get", "connected": ["10.0.0.9"]}
REFUSED = {"user": "cart", "reason": "command", "object": "set", "count": 2, "from": "10.0.0.9"}


def result(*users, **more):
    return {"users": [DEFAULT, *users], "denied": [], "calls": {}, "would_deny": {}, "latency": {}, **more}


def report(**audited):
    return audit.combine_audits(DEPLOYMENTS, audited)["cache"]


def test_merges_audit_results_of_all_instances_of_a_deployment():
    found = report(a=result(CART, denied=[REFUSED]), b=result(CART, denied=[REFUSED]), c={"unreachable": True})
    assert (found["instances"], found["unresponsive"], found["inconsistent_users"]) == (2, ["c"], [])
    assert [user["name"] for user in found["users"]] == ["cart", "default"]
    [refused] = found["denied"]
    assert (refused["count"], refused["instances"]) == (4, ["a", "b"])


def test_audit_reports_failed_certificate_logins_only_for_applications():
    """Servers and services present a certificate but authenticate by password. For an application, the denial means
    that its user is missing.
    """
    names = ("b", "d", "programs of a", "cart")
    shown = [{**REFUSED, "reason": "tls-cert", "object": "", "user": name} for name in names]
    assert [each["user"] for each in report(a=result(denied=shown))["denied"]] == ["cart"]


def test_audit_lists_users_that_differ_between_instances():
    other = {**CART, "rules": "~* +@all"}
    assert report(a=result(CART), b=result(other), c=result(CART))["inconsistent_users"] == ["cart"]
    assert report(a=result(CART), b=result(), c=result(CART))["inconsistent_users"] == ["cart"]


def test_audit_remembers_when_each_user_was_last_connected():
    disconnected = {**CART, "connected": []}
    shown, before = [], {}
    # The server is down on the third day.
    for day, user in (
        ("2026-12-01", disconnected),
        ("2026-12-02", CART),
        ("2026-12-03", None),
        ("2026-12-09", disconnected),
    ):
        found = audit.combine_audits(DEPLOYMENTS, {"a": result(user)} if user else {})
        audit.update_user_last_seen_dates(found, before, day)
        shown += [line.split("; ")[-1].strip() for line in audit.format_report(found) if line.startswith("  cart")]
        before = found
    assert [re.findall(r"\d[\d.-]+\d", line) for line in shown] == [["2026-12-01"], ["10.0.0.9"], ["2026-12-02"]]


def test_audit_keeps_last_seen_dates_from_a_report_in_the_older_format():
    found = audit.combine_audits(DEPLOYMENTS, {"a": result()})
    audit.update_user_last_seen_dates(found, {"cache": {"seen": {"default": "2026-12-01"}}}, "2026-12-09")
    assert found["cache"]["last_seen"] == {"default": "2026-12-01"}


def test_audit_suggests_acl_rules_for_applications_that_still_log_in_as_the_default_user():
    """The rules include connection and transaction commands. Those that Sentinel also sends are listed separately."""
    connected_default = {**DEFAULT, "connected": ["10.0.0.9"]}
    calls = {"calls": {"set": 3, "get": 9, "publish": 4}, "would_deny": {"publish": 4, "keys": 1, "script|load": 1}}
    lines = audit.format_report(
        audit.combine_audits(DEPLOYMENTS, {"a": {**result(**calls), "users": [connected_default]}})
    )
    losses = {match.groups(): line for line in lines if (match := re.match(r" +([A-Z|]+): (\d+)", line))}
    assert list(losses) == [("KEYS", "1"), ("SCRIPT|LOAD", "1"), ("PUBLISH", "4")]
    assert ["Sentinel" in line for line in losses.values()] == [False, False, True]
    rules = re.escape("'+@connection +@transaction -@dangerous +get +set ") + r"~<.+>\* &<.+>\*'"
    assert any(re.search(rules, line) for line in lines)
    assert any(line.endswith(" +publish") for line in lines)
    assert not any(
        "redis_users" in line for line in audit.format_report(audit.combine_audits(DEPLOYMENTS, {"a": result(**calls)}))
    )


def test_audit_proposes_acl_rules_from_denied_requests():
    refused = [
        REFUSED,
        *({**REFUSED, "reason": "key", "object": f"session:{number}f-2:a b"} for number in (1, 2)),
        *({**REFUSED, "reason": "key", "object": name} for name in ("17", "item17")),
        {**REFUSED, "reason": "channel", "object": "news"},
        {**REFUSED, "reason": "auth", "object": "AUTH"},
        # No rules are proposed for deleted users, `default` or the collection's own users.
        *({**REFUSED, "user": name} for name in ("gone", "default", "cistern-report")),
    ]
    users = [CART, {**CART, "name": "cistern-report"}]
    found = report(a=result(*users, denied=refused))
    assert found["suggested_rules"] == {"cart": "&news +set ~17 ~item* ~session:*:a?b"}
    assert "    cart: &news +set ~17 ~item* ~session:*:a?b" in audit.format_report({"cache": found})
