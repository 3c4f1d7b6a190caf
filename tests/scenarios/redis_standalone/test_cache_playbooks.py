"""The invalidation and report playbooks select the right deployment and server."""

import json

from messages import Message
from waiting import wait_for

EVENT = {"cache_event": "message_sent", "user1": 7, "user2": 42}
STALE_KEY = "unread_count:42"


def test_cache_invalidation_affects_only_the_named_deployment(feed, all_instances, playbook):
    (primary, replica), media = feed, all_instances["media1"]
    for instance in (primary, media):
        instance.redis().mset({STALE_KEY: "x", "unread_count:7": "x"})
    run = playbook.run({**EVENT, "cistern_target": "feed"}, name="cache_invalidate")
    assert Message("CACHE_DELETE_KEYS", ["unread_count", 1, STALE_KEY]) in run.steps(primary.name)
    assert run.changed == 1 and run.steps(replica.name) == []
    assert primary.redis().keys() == ["unread_count:7"] and media.redis().dbsize() == 2


def run_report(playbook, instance, directory):
    """Return the report of an instance's deployment. Require that the run changes nothing and leaks no password."""
    name = instance.vars["redis_deployment"]
    request = {"cistern_target": name, "cache_report_dir": str(directory), "cache_report_sample_seconds": 1}
    run = playbook.run({**request, "cache_report_rate": 40_000}, name="cache_report")
    page, data = ((directory / f"{name}.{suffix}").read_text(encoding="utf-8") for suffix in ("html", "json"))
    assert run.changed == 0
    assert {path.stat().st_mode & 0o777 for path in directory.glob(f"{name}.*")} == {0o600}
    # JSON would escape the backslash in the password.
    secret = instance.vars["redis_password"].partition("\\")[0]
    for text in (run.output, page, data):
        assert "message:{message_id}" in text and "message:0" not in text and secret not in text
    return json.loads(data)


def test_cache_report_scans_the_replica(feed, playbook, tmp_path):
    primary, replica = feed
    primary.redis().set("message:0", "x")
    wait_for(lambda: replica.redis().keys() == ["message:0"], 120)
    report = run_report(playbook, primary, tmp_path)
    assert (report["scan"]["host"], report["scan"]["rate"], report["total"]["keys"]) == (replica.name, 40_000, 1)
    assert set(report["instances"]) == {"feed1", "feed2"}


def test_cache_report_covers_every_database_on_redis_8(all_instances, playbook, tmp_path):
    server = all_instances["media1"]
    assert server.redis().info("server")["redis_version"].startswith("8.")
    server.redis().mset({f"message:{number}": "x" for number in range(100)} | {"message:0": "x" * 1000})
    server.redis(db=3).set("user_profile:1", "x", ex=1800)
    report = run_report(playbook, server, tmp_path)
    counts = {
        each["db"]: {name: family["keys"] for name, family in each["families"].items() if family["keys"]}
        for each in report["databases"]
    }
    assert counts == {0: {"message": 100}, 3: {"user_profile": 1}}
    assert (report["scan"]["host"], report["scan"]["role"]) == ("media1", "primary")
