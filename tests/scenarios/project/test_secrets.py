"""No secret reaches a log with Ansible's default configuration. The tests depend on each other and run in order.

Every secret starts and ends with a marker that no kind of escaping changes, and the tests search for the markers.
They also search for each secret in base64 and hexadecimal.
"""

import hashlib
import json
import re
import subprocess
import sys

import apt_archive
import pytest
import redis
import temporary_files
import yaml
from leaks import count_occurrences, list_encodings
from messages import Message, extract_messages
from projects import ROOT, Project
from redis.sentinel import Sentinel


def build_secret(name, characters='\'a "b" '):
    return f"Secret7{name}{characters}\\n\\$HOME%s%41#für€`{{x}}\\7terceS"


# Sentinel cannot store spaces or quotes.
VAULT = {name: build_secret(name, "") for name in ("redis", "sentinel", "redis2", "sentinel2")} | {
    name: build_secret(name)
    for name in ("acl", "acl2", "ca", "restic", "cloud", "citus", "citus2", "user", "cipher", "hook", "session")
}
# Redis stores unsalted hashes. The brackets keep the pattern from matching itself in sudo's log.
HASHES = [re.sub("^.", r"[\g<0>]", hashlib.sha256(secret.encode()).hexdigest()) for secret in VAULT.values()]
LEAK = "|".join(["Sec[r]et7", "7ter[c]eS", "BEGIN [A-Z ]*PRIV[A]TE KEY", "SCRAM-SHA-256.[0-9]+:", *HASHES])
ENCODED = [re.escape(form) for secret in VAULT.values() for form in list_encodings(secret) if "Secret7" not in form]
READABLE = "/etc /run /srv /usr/local /var"
PLACES = {
    "journal": "journalctl --all --no-pager --output=export",
    # Citus copies the roles to a new worker in its own sessions. docs/concepts/security.md describes this exception.
    "log files": "find /var/log -type f ! -path '*/journal/*' -exec sed '/citus_internal/s/SCRAM-SHA//g' {} +",
    "arguments": "cat /proc/[0-9]*/cmdline",
    "units": "systemctl show '*'",
    "temporary files": "find /tmp /var/tmp /root /home ~postgres/.ansible* -type f -exec cat {} +",
    "readable files": f"runuser -u nobody -- grep -rIE -D skip '{LEAK}' {READABLE}",
}
REDIS_BACKUP = {
    "repository": "/srv/backup/cache",
    "password": "{{ vault.restic }}",
    "environment": {"AWS_SECRET_ACCESS_KEY": "{{ vault.cloud }}"},
    "schedule": "yearly",
    "verify": "yearly",
}
CITUS_BACKUP = {
    "repository": {"path": "/srv/backup/citus"},
    "password": "{{ vault.cipher }}",
    "options": {"compress-type": "lz4"},
} | dict.fromkeys(("full", "differential", "restore_point", "verify"), "yearly")
WARMING = {"sql": "SELECT 1 AS user_id, 'a' AS value", "every": "1h"}


def build_inventory(hosts):
    variables = {
        "cistern_monitoring": True,
        "redis_mode": "sentinel",
        "redis_initial_primary": "s3",  # Cache warming cannot log in with a password from a Citus node.
        "redis_password": "{{ vault['redis' ~ generation] }}",
        "redis_sentinel_password": "{{ vault['sentinel' ~ generation] }}",
        "redis_users": [{"name": "chat", "cache": True, "password": "{{ vault['acl' ~ generation] }}"}],
        "redis_config": {"loglevel": "verbose", "rename-command": ["SORT Secret7command7terceS"]},
        "redis_tls": "both",
        "redis_ca_passphrase": "{{ vault.ca }}",
        "redis_backup": REDIS_BACKUP,
        "cache_families": {"user": {"key": "user:{user_id}", "type": "string", "ttl": 7200, "warm": WARMING}},
        "cache_warm_database": {"user": "reporting"},
        "cache_warm_password": "{{ vault.user }}",
        **yaml.safe_load((ROOT / "lab/citus.yml").read_text()),
        "citus_version": (ROOT / "lab/.state/citus-series-project").read_text(),
        "citus_apt_repository": {
            "uri": f"http://{hosts['s3'].address}:8099/archive",
            "suite": "bookworm",
            "components": ["main"],
            "key": str(ROOT / "lab/.state/citus-archive-project.asc"),
        },
        "citus_password": "{{ vault['citus' ~ citus_generation] }}",
        "citus_users": [{"name": "reporting", "password": "{{ vault.user }}"}],
        "citus_ca_passphrase": "{{ vault.ca }}",
        "citus_client_networks": ["10.213.19.0/24"],
        "citus_config": {"log_statement": "all", "log_transaction_sample_rate": 1, "log_line_prefix": "%m %a "},
        "citus_pgbouncer": True,
        "citus_backup": CITUS_BACKUP,
        "monitoring_receivers": [
            {
                "name": "hook",
                "webhook_configs": [
                    {
                        "url": "http://127.0.0.1:9/",
                        "http_config": {"authorization": {"credentials": "{{ vault.hook }}"}},
                    }
                ],
            }
        ],
        "app_env": {"SESSION_KEY": "{{ vault.session }}"},
        "app_env_redis_user": "chat",
        "generation": "",
        "citus_generation": "",
    }
    connections = {
        name: {key: value for key, value in host.vars.items() if key.startswith("ansible_")}
        for name, host in hosts.items()
    }
    connections["s2"]["ansible_user"] = "root"  # The others use sudo.
    groups = {
        "redis": {"hosts": connections},
        "citus": {"children": {"citus_coordinator": {"hosts": {"s1": {}}}, "citus_worker": {"hosts": {"s2": {}}}}},
        "monitoring": {"hosts": {"s3": {}}},
        "app": {"hosts": {"s3": {}}},
    }
    return {"all": {"vars": variables, "children": groups}}


def assert_no_leak(text, place="output"):
    matches = [found for pattern in (LEAK, *ENCODED) for found in re.finditer(pattern, text)]
    leaks = sorted({text[max(0, found.start() - 100) : found.end() + 30] for found in matches})
    if leaks:
        pytest.fail("\n".join([f"{place}:", *leaks[:10]]), pytrace=False)


@pytest.fixture(scope="module")
def hosts(inventory):
    subprocess.run([sys.executable, ROOT / "tests/support/citus_archive.py", inventory], check=True)
    hosts = {host.name: host for host in apt_archive.read_hosts(inventory, "secrets")}
    hosts["s2"].run(
        "cp -r ~ops/.ssh /root/ && echo PermitRootLogin yes > /etc/ssh/sshd_config.d/0.conf && systemctl reload ssh"
    )
    for host in hosts.values():
        temporary_files.start_watching(host, LEAK)
    return hosts


@pytest.fixture(scope="module")
def project(tmp_path_factory, hosts):
    project = Project(tmp_path_factory.mktemp("secrets"), "inventory.json", {"vault": VAULT})
    (project.directory / "inventory.json").write_text(json.dumps(build_inventory(hosts)))
    return project


@pytest.fixture
def run(project):
    """Run a playbook of the collection. -vvv prints the arguments and results of all tasks."""

    def run(name, *options, fails=False, **variables):
        (project.directory / "more.json").write_text(json.dumps(variables))
        options = ("-vvv", "--diff", "-e", "@vault.yml", "-e", "@more.json", *options)
        output = project.run([{"import_playbook": f"cistern.core.{name}"}], *options, fails=fails)
        assert_no_leak(output)
        return output

    return run


def test_provisioning_prints_no_secret(run):
    run("site")


def test_passwords_work(run, hosts):
    run("app_env")
    options = {"protocol": 2, "socket_timeout": 30}
    sentinels = Sentinel(
        [(host.address, 26379) for host in hosts.values()], sentinel_kwargs={"password": VAULT["sentinel"], **options}
    )
    assert sentinels.master_for("redis", username="chat", password=VAULT["acl"], **options).ping()
    assert redis.Redis(hosts["s1"].address, password=VAULT["redis"], **options).ping()
    assert hosts["s3"].run('. /srv/app/.env; printf %s "$SESSION_KEY"') == VAULT["session"]
    # The doctor logs in to Redis and Citus with the values in .env.
    run("doctor")


def test_backups_and_cache_warming_print_no_secret(run):
    run("redis_backup", cistern_target="redis")
    run("citus_backup", cistern_target="chat")
    run("cache_warm", cistern_target="redis")


def test_restore_and_cache_report_print_no_secret(run, hosts, tmp_path):
    client = redis.Redis(hosts["s3"].address, password=VAULT["redis"], protocol=2, socket_timeout=30)
    client.set(f"{{{{lookup('pipe','>{tmp_path}/marker')}}}}", "written after the backup")
    run("cache_report", cistern_target="redis", cache_report_dir=str(tmp_path), cache_report_sample_seconds=1)
    assert {path.name for path in tmp_path.iterdir()} == {"redis.html", "redis.json"}
    run("redis_restore", cistern_target="redis", cistern_confirm="redis", redis_restore_to="latest")
    assert client.keys("*marker*") == []


def test_failures_print_no_secret(run):
    output = run("cache_warm", fails=True, cistern_target="redis", cache_warm_password="{{ vault.hook }}")
    assert Message("CACHE_WARM_INCOMPLETE") in extract_messages(output)
    receivers = [{"name": "hook", "webhook_configs": [{"url": "http://a b/{{ vault.hook }}"}]}]
    output = run("monitoring", "--limit=s3", fails=True, monitoring_receivers=receivers)
    assert Message("FILE_VALIDATION_FAILED") in extract_messages(output)


def test_password_changes_print_neither_the_old_nor_the_new_password(run):
    new = {"generation": "2", "citus_generation": "2"}
    run("site", "--check", **new)
    run("redis_rotate", generation="2", cistern_target="redis", redis_rotate_grace_seconds=1)
    run("citus_rotate", **new, cistern_target="chat", citus_rotate_grace_seconds=1)


def test_log_file_on_the_controller_contains_no_secret(project):
    log = (project.directory / "ansible.log").read_text()
    assert "PLAY RECAP" in log
    assert_no_leak(log)


def test_no_temporary_file_has_contained_a_secret(hosts):
    assert {name: temporary_files.list_matches(host) for name, host in hosts.items()} == {name: [] for name in hosts}


def test_hosts_log_by_default_and_the_pattern_finds_secrets(hosts):
    for host in hosts.values():
        assert "Invoked with" in host.run("journalctl --no-pager --output=cat")
        assert re.search(LEAK, host.run("cat /etc/redis/redis.conf"))


@pytest.mark.parametrize("place", PLACES)
def test_hosts_contain_no_secret(hosts, place):
    for name, host in hosts.items():
        text = apt_archive.run_with_input(host, f"{PLACES[place]}; true").decode(errors="replace")
        assert text or place == "readable files"
        assert_no_leak(text, name)


def test_readable_files_contain_no_encoded_secret(hosts):
    command = f"runuser -u nobody -- find {READABLE} -type f -size -2M -exec cat {{}} +"
    for name, host in hosts.items():
        assert [kind for kind, secret in VAULT.items() if count_occurrences(host, secret, command)] == [], name
