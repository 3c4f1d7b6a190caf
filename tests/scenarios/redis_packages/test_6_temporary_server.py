"""The sandbox of the temporary server, observed from a module that the inventory declares."""

import apt_archive
import marker_library
from waiting import wait_for

LIBRARY = "/usr/local/lib/probe/probe.so"
# Records what it can do in its working directory, and then keeps the server from starting.
PROBE = r"""
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <unistd.h>

__attribute__((constructor)) static void probe(void) {
    struct sockaddr_in ssh = {AF_INET, htons(22), {htonl(INADDR_LOOPBACK)}};
    const char *paths[] = {"own", "/var/lib/redis/marker", "/etc/redis/marker", "/dev/shm/marker"};
    FILE *report = fopen("report.new", "w");
    fprintf(report, "%d", getpid());
    for (int index = 0; index < 4; index++)
        if (creat(paths[index], 0600) >= 0)
            fprintf(report, " %s", paths[index]);
    if (connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&ssh, sizeof ssh) == 0)
        fprintf(report, " network");
    if (access("/bin/sh", X_OK) == 0)
        fprintf(report, " shell");
    fclose(report);
    rename("report.new", "report");
    for (;;)
        pause();
}
"""
SCRATCH = "/run/cistern-temporary-*"


def test_temporary_server_is_confined_and_ends_with_its_caller(all_instances, playbook, tmp_path):
    host = all_instances["pinned-counters"]
    marker_library.build(tmp_path / "probe.so", source=PROBE)
    apt_archive.run_with_input(host, f"install -D /dev/stdin {LIBRARY}", (tmp_path / "probe.so").read_bytes())

    def can_open(path):
        return host.host.run(f"runuser -u redis -- python3 -c 'import os; os.open(\"{path}\", 0)'").rc == 0

    def inspect():
        report = host.run(f"cat {SCRATCH}/work/report 2>/dev/null || true").split()
        if report:
            pid, *abilities = report
            assert abilities == ["own"]
            assert host.run(f"stat -c %U /proc/{pid}") == "redis"
            private = [host.run(f"echo {SCRATCH}/work"), *(f"/proc/{pid}/{name}" for name in ("cwd/", "root/", "mem"))]
            assert list(filter(can_open, ["/etc/redis", *private])) == ["/etc/redis"]
            assert host.vars["redis_password"] not in host.run(
                "cat /proc/[0-9]*/cmdline /run/systemd/transient/*; true"
            )
            host.run("kill -KILL $(ps -o ppid= -C systemd-run)")
            wait_for(lambda: not host.run(f"ls -d /proc/{pid} {SCRATCH} 2>/dev/null; true"))
        return report

    variables = {"redis_host_config": {"loadmodule": [LIBRARY]}}
    playbook.kill_when(inspect, variables, ["--limit", host.name, "--check"])
    assert host.vars["redis_password"] not in host.run("journalctl --unit 'cistern-temporary-*'")
