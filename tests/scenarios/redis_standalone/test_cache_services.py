"""Cache warming and metrics on hosts: systemd units, credentials, the warming playbook and removal."""

import json
from concurrent.futures import ThreadPoolExecutor

import chat_policy
import instances
import pytest
import redis
from messages import Message, extract_messages
from waiting import wait_for

READER_PASSWORD = "read-only test password"
USERS, ROWS, TIMEOUT_SECONDS = 100, 5000, 120
MEMBERS = ("feed1", "feed2")
# `sessions` is not a cache, but shares its machine with one.
LIMIT = ["--limit", "feed:sessions"]
WITH_MONITORING = ["--inventory", str(instances.ROOT / "molecule/redis_standalone/monitoring.yml"), *LIMIT]
# {} is the name of an instance.
STATE_DIRECTORY = "/var/lib/cistern/cache-warm/redis-{}"
DATA_DIRECTORY = "/var/lib/cistern/cache-warm-data/redis-{}"
METRICS_FILE = "/var/lib/prometheus/node-exporter/cistern-cache-redis-{}.prom"
COLLECT_METRICS = "systemctl start cistern-cache-metrics-redis-{}.service"
LIST_INSTALLED = (
    "systemctl list-units --all --no-legend --plain 'cistern-cache-*'; ls /etc/systemd/system /etc/cistern"
    " | grep -E 'cache-(wa|metrics)'; find /var/lib/cistern/cache-warm-data -type f"
)
SET_UP_DATABASE = f"""
set -e
cd /etc/postgresql/*/main
echo 'host postgres cache_reader samenet scram-sha-256' >> pg_hba.conf
echo "listen_addresses = '*'" > conf.d/lab.conf
pg_ctlcluster $(ls /etc/postgresql) main restart
runuser -u postgres -- psql -Xq -v ON_ERROR_STOP=1 <<'END'
CREATE TABLE IF NOT EXISTS users AS SELECT n AS user_id, 'user' || n AS username FROM generate_series(1, {USERS}) n;
DROP ROLE IF EXISTS cache_reader;
CREATE ROLE cache_reader LOGIN PASSWORD '{READER_PASSWORD}' IN ROLE pg_read_all_data;
END
"""


@pytest.fixture(scope="module")
def variables(store, tmp_path_factory):
    """Extra variables that warm key families from PostgreSQL and from a file."""
    store.run(SET_UP_DATABASE)
    path = tmp_path_factory.mktemp("warm") / "messages.jsonl"
    path.write_text("".join(json.dumps({"message_id": number, "value": "x"}) + "\n" for number in range(ROWS)))
    usernames = "SELECT username, user_id AS value FROM users"
    settings = {
        "cache_warm_database": {"host": store.address, "name": "postgres", "user": "cache_reader"},
        "cache_warm_password": READER_PASSWORD,
        "cache_families": {
            "user_profile": {"warm": {"sql": "SELECT user_id, username AS value FROM users"}},
            "user_username": {"warm": {"sql": usernames, "after": ["restart", "failover"]}},
            "unread_count": {"warm": {"sql": "SELECT user_id, 0 AS value FROM users LIMIT 10", "every": "5s"}},
            "message": {"ttl": 3600, "warm": {"file": str(path), "after": ["failover"]}},
        },
    }
    return chat_policy.extend(settings)


@pytest.fixture(scope="module", autouse=True)
def installed_services(playbook, all_instances, variables, override):
    """Install the services. After the tests, verify their removal."""
    for name in ("redis", "cache"):
        playbook.run(options=[*WITH_MONITORING, *override(MEMBERS, variables)], name=name)
    yield
    machine = all_instances["feed1"]
    machine.run(f"touch {DATA_DIRECTORY.format('feed1')}/obsolete.jsonl")
    manual = {"warm": {"file": variables["cache_families"]["message"]["warm"]["file"]}}
    manual_only = chat_policy.extend({"cache_families": {"message": manual}})
    playbook.run(options=[*LIMIT, *override(MEMBERS, manual_only)], name="cache")
    data_files = [f"{DATA_DIRECTORY.format(name)}/message.jsonl" for name in MEMBERS]
    assert sorted(machine.run(LIST_INSTALLED).splitlines()) == data_files
    assert not any(has_metrics(all_instances[name]) for name in MEMBERS)
    # Only a run on all instances of the machine removes the passwords of the jobs.
    playbook.run(options=["--limit", "feed:sessions:orders"], name="site")
    assert machine.run(LIST_INSTALLED) == ""
    for name in MEMBERS:
        assert not {"cistern-warm", "cistern-report"} & set(all_instances[name].redis().acl_users())


def has_metrics(instance):
    return instance.host.file(METRICS_FILE.format(instance)).exists


def count_keys(instance, family):
    return len(instance.redis().keys(f"{family}:*"))


def wait_for_keys(instance, family, count):
    wait_for(lambda: count_keys(instance, family) == count, TIMEOUT_SECONDS)


def test_only_root_and_the_warming_services_can_read_the_data_files(feed):
    for instance in feed:
        directory = DATA_DIRECTORY.format(instance)
        found = instance.run(f"stat --format '%a %U %G' {directory} {directory}/message.jsonl")
        assert found.splitlines() == ["750 root cistern-warm", "640 root cistern-warm"]


def test_cache_warming_timer_writes_keys_on_the_primary_and_skips_the_replica(feed):
    primary, replica = feed
    primary.redis().flushall()
    wait_for_keys(primary, "unread_count", 10)
    journal = f"journalctl -u 'cistern-cache-warm-redis-{replica}@unread_count' -o cat"
    wait_for(lambda: Message("CACHE_WARM_REPLICA_SKIPPED") in extract_messages(replica.run(journal)), TIMEOUT_SECONDS)


def test_cache_warming_timer_renews_keys_as_the_restricted_user(feed):
    primary, _replica = feed
    wait_for_keys(primary, "unread_count", 10)
    key = primary.redis().keys("unread_count:*")[0]
    primary.redis().expire(key, 200)
    wait_for(lambda: primary.redis().ttl(key) > 200, TIMEOUT_SECONDS)


def test_killed_cache_warming_resumes_and_leaks_no_password(feed, playbook, variables):
    primary, replica = feed
    directory = STATE_DIRECTORY.format(primary)
    request = {**variables, "cistern_target": "feed", "cache_warm_families": "message,user_profile"}
    check = playbook.check(request, LIMIT, name="cache_warm")
    assert Message("CACHE_WARM_FAMILY", ["message", ROWS, 200, 200]) in check.steps(primary.name)
    assert count_keys(primary, "message") == count_keys(primary, "user_profile") == 0

    def read_checkpoint():
        state = json.loads(primary.host.run(f"cat {directory}/family-message.checkpoint").stdout or "{}")
        return state["message"]["position"][0] if "message" in state else 0

    process = playbook.start({**request, "cache_warm_rate": 20}, ["-vvv", *LIMIT], "cache_warm")
    with ThreadPoolExecutor() as pool:
        finished = pool.submit(process.communicate, timeout=300)
        wait_for(lambda: finished.done() or count_keys(primary, "message") > 20 and read_checkpoint(), TIMEOUT_SECONDS)
        assert not finished.done(), finished.result()[0]
        processes = primary.run(f"ps axww -o args; cat /proc/[0-9]*/environ | tr '\\0' '\\n'; ls -la {directory}")
        job = primary.run(f"cat {directory}/job-*.json")
        primary.run(f"kill -9 {json.loads(job)['pid']}")
        output = finished.result()[0]
    assert process.returncode and Message("CACHE_WARM_KILLED") in extract_messages(output)

    position, written = read_checkpoint(), count_keys(primary, "message")
    assert 0 < position <= written < ROWS
    run = playbook.run(request, LIMIT, name="cache_warm")
    resumed = Message("CACHE_WARM_FAMILY", ["message", ROWS - position, ROWS - written, position + 1])
    assert resumed in run.steps(primary.name)
    assert run.changed == 1 and run.steps(replica.name) == []
    assert (count_keys(primary, "message"), count_keys(primary, "user_profile")) == (ROWS, USERS)

    journal = primary.run(f"journalctl --no-pager; cat {directory}/*.json")
    for text in (processes, job, check.output, output, run.output, journal):
        assert READER_PASSWORD not in text and primary.vars["redis_password"] not in text


def test_only_one_redis_instance_exports_the_cache_metrics_and_its_acl_user_cannot_read_values(feed):
    primary, replica = feed
    for instance in feed:
        instance.run(f"systemctl stop cistern-cache-metrics-redis-{instance}.timer")
    primary.redis().mset({f"message:{number}": "x" for number in range(40)} | {"unknown key": "x"})
    wait_for_keys(replica, "message", 40)
    wait_for(lambda: primary.redis().info("replication")["slave0"]["offset"], TIMEOUT_SECONDS)
    replica.redis().acl_log_reset()
    for instance in feed:
        instance.run(COLLECT_METRICS.format(instance))
    assert not has_metrics(primary)
    metrics = replica.run(f"cat {METRICS_FILE.format(replica)}").splitlines()
    assert 'cistern_cache_family_keys{deployment="feed",family="message"} 40.0' in metrics
    assert 'cistern_cache_family_keys_without_ttl{deployment="feed",family="message"} 40.0' in metrics
    assert 'cistern_cache_unknown_keys{deployment="feed"} 1.0' in metrics
    assert replica.run(f"stat --format '%a %U' {METRICS_FILE.format(replica)}") == "644 cistern-report"

    assert replica.redis().execute_command("ACL", "LOG") == []
    password = replica.run("cat /etc/cistern/cistern-report.password").strip()
    for command in (("GET", "message:1"), ("SET", "a", "b"), ("CONFIG", "GET", "*")):
        with pytest.raises(redis.ResponseError, match="no permissions|NOPERM"):
            replica.redis(password, username="cistern-report").execute_command(*command)

    replica.run(f"systemctl stop {replica.unit}")
    try:
        primary.run(COLLECT_METRICS.format(primary))
        # The job waits for its server.
        replica.run(f"{COLLECT_METRICS.format(replica)} --no-block")
        wait_for(lambda: not has_metrics(replica), TIMEOUT_SECONDS)
        assert has_metrics(primary)
    finally:
        replica.run(f"systemctl start {replica.unit} && {COLLECT_METRICS.format(replica)}")
        for instance in feed:
            instance.run(f"systemctl start cistern-cache-metrics-redis-{instance}.timer")


def test_redis_restart_triggers_cache_warming_only_for_the_configured_key_families(feed):
    primary, _replica = feed
    primary.run(f"systemctl restart {primary.unit}")
    wait_for_keys(primary, "user_username", USERS)
    # The watcher records the new run ID when it has finished warming.
    run_id = primary.redis().info("server")["run_id"]
    wait_for(lambda: run_id in primary.run(f"cat {STATE_DIRECTORY.format(primary)}/seen.json"), TIMEOUT_SECONDS)
    assert count_keys(primary, "message") == 0


def test_switchover_triggers_cache_warming_on_the_new_primary(feed, playbook):
    _primary, replica = feed
    playbook.run({"cistern_target": "feed", "redis_switchover_to": replica.name}, name="redis_switchover")
    wait_for_keys(replica, "user_username", USERS)
    wait_for_keys(replica, "message", ROWS)
