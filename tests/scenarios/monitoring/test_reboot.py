"""Exporters, Prometheus and Alertmanager start at boot."""

from concurrent.futures import ThreadPoolExecutor

import faults


def test_monitoring_resumes_after_reboot(machines, prometheus_host, wait_for_targets):
    with ThreadPoolExecutor() as pool:
        list(pool.map(faults.reboot_host, [machines["redis3"], machines["worker1"], prometheus_host]))
    wait_for_targets()
