"""The application and the operational playbooks connect to servers that require client certificates."""

import json

import doctor_run
import instances


def test_client_key_is_readable_only_by_root_and_the_client_certificate_cannot_act_as_a_server_certificate(primary):
    directory = "/etc/ssl/cistern-redis/feed"
    assert primary.run(f"stat --format '%U %a' {directory}/client.key").strip() == "root 600"
    purposes = primary.run(f"openssl x509 -noout -purpose -in {directory}/client.crt")
    assert "SSL client : Yes" in purposes and "SSL server : No" in purposes


def test_application_connects_with_its_env_file(playbook, primary, inventory, tmp_path):
    host = instances.read_instances(inventory, "app")["app1"].host
    assert playbook.run(name="app_env").changed > 0 and playbook.run(name="app_env").changed == 0
    # The application host has no Redis client.
    login = r"""printf 'AUTH %s "%s"\r\nPING\r\nQUIT\r\n' "$REDIS_USERNAME" "$REDIS_PASSWORD" """
    command = (
        f"set -a; . /srv/app/.env; {login} | openssl s_client -quiet -verify_return_error -CAfile $REDIS_TLS_CA "
        f"-cert $REDIS_TLS_CERT -key $REDIS_TLS_KEY -connect {primary.address}:{primary.port} 2> /dev/null"
    )
    assert "+PONG" in host.check_output("runuser -u ops -- sh -c %s", command)
    assert host.run("runuser -u nobody -- cat /etc/ssl/cistern-redis/feed/application.key").rc != 0
    # The doctor uses the same certificate.
    found = doctor_run.run_doctor(playbook, inventory, tmp_path / "doctor.json")
    assert found.critical | found.of("warning") == set()


def test_cache_and_failover_playbooks_use_the_host_client_certificate(all_instances, primary, playbook, tmp_path):
    primary.redis().flushall()
    for number in range(9):
        primary.redis().set(f"message:{number}", "x", ex=250)
    playbook.run(
        name="cache_report", options=["-e", f"cache_report_dir={tmp_path}", "-e", "cache_report_sample_seconds=1"]
    )
    assert json.loads((tmp_path / "feed.json").read_text(encoding="utf-8"))["total"]["keys"] == 9
    playbook.run(name="cache_invalidate", options=["-e", "cache_family=message"])
    assert primary.redis().dbsize() == 0
    playbook.run({"cistern_target": "feed"}, name="redis_switchover")
    assert instances.list_primaries(all_instances) != [primary]
