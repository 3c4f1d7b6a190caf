"""Exporters, backups and cache metrics connect to servers that require client certificates."""

import instances

# The test scrapes the exporters directly, so --limit skips the installation of Prometheus.
MONITORED = ["--inventory", str(instances.ROOT / "molecule/security/monitored.yml"), "--limit", "feed"]
SCRAPE = "python3 -c 'import urllib.request as u; print(u.urlopen(\"http://{0}:9121/scrape?target=rediss://{0}:{1}\").read().decode())'"


def test_exporter_backup_and_cache_jobs_use_the_host_client_certificate(playbook, all_instances):
    """The services stay installed, because no later test runs a playbook."""
    playbook.run(options=MONITORED, name="site")
    for server in all_instances.values():
        assert "\nredis_up 1\n" in server.run(SCRAPE.format(server.address, server.port))
        server.run("systemctl start cistern-cache-metrics-redis cistern-redis-backup-redis@take")
    [replica] = [each for each in all_instances.values() if each.role() == "slave"]
    assert '"took": true' in replica.run("cat /var/lib/cistern/redis-backup/redis/take.json")
    assert "cistern_cache_family_keys" in replica.run("cat /var/lib/prometheus/node-exporter/cistern-cache*.prom")
