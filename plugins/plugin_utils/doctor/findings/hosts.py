"""Check hosts and their machines: reachability, kernel settings, memory, disks and clocks. Pure."""

from ....module_utils.host.formatting import format_size
from ..context import format_duration, format_percent, quote_shell_argument

# timedatectl fails if no NTP service is installed.
ENABLE_NTP = "timedatectl set-ntp true || apt-get install systemd-timesyncd"


def collect_findings(case):
    for host, state in case.evidence.items():
        if state.get("state") == "unreachable":
            fix = f"ansible {case.want['inventory']} {quote_shell_argument(host)} -m ansible.builtin.ping"
            yield case.make_finding(
                "host-unreachable", host, "Ansible cannot reach the host.", {"error": state["why"]}, fix
            )
        elif state.get("state") == "failed":
            fix = case.format_playbook_command("doctor", "-vvv", limit=host)
            yield case.make_finding(
                "host-not-inspected", host, "The host could not be inspected.", {"error": state["why"]}, fix
            )
    for host, machine in case.iter_machines("redis", "sentinel"):
        yield from _check_kernel_settings(case, host, machine)
    for host, machine in case.iter_machines():
        yield from _check_memory(case, host, machine)
        yield from _check_clock_synchronization(case, host, machine)
        yield from _check_exporters(case, host, machine)
    yield from _check_disks(case)
    yield from _check_clock_skew(case)
    yield from _check_redis_py_is_installed(case)


def _check_exporters(case, host, machine):
    ports = machine.get("unfiltered", {})
    if exposed := {unit: f"port {port}" for unit, port in ports.items() if port not in machine["guarded"]}:
        message = (
            "Any host can use the exporters: systemd's IP filter is not in effect, and Cistern's firewall does not "
            "protect them. Enable the firewall, and keep `cistern_firewall: true` in the inventory."
        )
        fix = case.format_playbook_command("firewall", "-e cistern_firewall=true")
        yield case.make_finding("exporter-exposed", host, message, exposed, fix)


def _check_redis_py_is_installed(case):
    names = {"redis": "Redis", "sentinel": "Sentinel"}
    for host, state in case.evidence.items():
        skipped = [names[part] for part in state.get("needs_redis_py", [])]
        severity = "critical" if skipped else "warning"
        if state.get("app", {}).get("needs_redis_py"):
            skipped.append("the application's connections to Redis")
        if skipped:
            message = f"Cannot inspect {' and '.join(skipped)}, because python3-redis is not installed."
            install = "--become -m ansible.builtin.apt -a name=python3-redis"
            fix = f"ansible {case.want['inventory']} {quote_shell_argument(host)} {install}"
            yield case.make_finding("redis-py-missing", host, message, {"package": "python3-redis"}, fix, severity)


def _check_kernel_settings(case, host, machine):
    """Report kernel settings that harm Redis: memory overcommit, transparent huge pages and somaxconn.

    In a container, which cannot change these settings, the findings are only informational.
    """
    kernel, redis = machine["kernel"], case.want["hosts"][host].get("redis")
    severity = "note" if machine["container"] else ""
    evidence = {"run the fix on": "the container's host"} if machine["container"] else {}
    fix = case.format_playbook_command("redis", limit=host)
    overcommit = kernel.get("vm.overcommit_memory")
    if redis and overcommit not in (None, "1"):
        yield case.make_finding(
            "kernel-overcommit",
            host,
            f"vm.overcommit_memory is {overcommit}, so a fork for a snapshot may fail.",
            evidence,
            "sysctl vm.overcommit_memory=1" if evidence else fix,
            severity,
        )
    pages = kernel.get("transparent_hugepage")
    if redis and pages == "always":
        yield case.make_finding(
            "kernel-hugepages",
            host,
            "Transparent huge pages are always enabled, which increases latency and memory use after a fork.",
            evidence,
            "echo madvise > /sys/kernel/mm/transparent_hugepage/enabled" if evidence else fix,
            severity,
        )
    reported = case.get_observed_state(host, "redis") or {}
    backlog, limit = reported.get("config", {}).get("tcp-backlog"), kernel.get("net.core.somaxconn")
    if backlog and limit and int(limit) < int(backlog):
        yield case.make_finding(
            "kernel-somaxconn",
            host,
            "net.core.somaxconn limits the connection backlog to less than tcp-backlog.",
            {**evidence, "net.core.somaxconn": f"{limit} connections", "tcp-backlog": f"{backlog} connections"},
            f"sysctl net.core.somaxconn={int(backlog)}" if evidence else fix,
            severity,
        )


def _check_memory(case, host, machine):
    memory = machine["memory"]
    # In a container, the available memory is that of the container's host.
    if memory["available"] < case.limits["machine_memory_ratio"] * memory["total"]:
        yield case.make_finding(
            "machine-memory-low",
            host,
            "The machine is almost out of memory.",
            {"available": format_size(memory["available"]), "total": format_size(memory["total"])},
            "ps -eo rss,pid,comm --sort=-rss | head",
        )
    if machine["killed"]:
        yield case.make_finding(
            "memory-oom-kill",
            host,
            "The OOM killer has killed a process in the last 24 hours.",
            {"journal": machine["killed"]},
            "journalctl --since=-24h --grep='oom-kill|Out of memory'",
        )


def _check_disks(case):
    """Report full or read-only file systems, once per directory and machine."""
    checked = set()
    for host, state in case.evidence.items():
        machine = case.want["hosts"][host]["machine"]
        for directory, disk in state.get("machine", {}).get("disks", {}).items():
            if (machine, directory) not in checked:
                checked.add((machine, directory))
                yield from _check_disk(case, host, directory, disk)


def _check_disk(case, host, directory, disk):
    evidence = {
        "directory": directory,
        "free": f"{format_size(disk['free'])} ({format_percent(disk['free'], disk['total'])})",
        "size": format_size(disk["total"]),
    }
    fix = f"du -xh --max-depth=1 {quote_shell_argument(directory)} | sort -h | tail"
    if disk["read_only"]:
        yield case.make_finding(
            "disk-read-only", host, f"The file system of {directory} is read-only.", evidence, "dmesg | tail -n 30"
        )
    if disk["total"] and disk["free"] <= case.limits["disk_full_ratio"] * disk["total"]:
        yield case.make_finding("disk-full", host, f"The file system of {directory} is full.", evidence, fix)
    elif disk["total"] and disk["free"] < case.limits["disk_low_ratio"] * disk["total"]:
        yield case.make_finding("disk-low", host, f"The file system of {directory} is low on space.", evidence, fix)
    if disk["files"] and disk["files_free"] <= case.limits["disk_full_ratio"] * disk["files"]:
        inodes = {"directory": directory, "free": f"{disk['files_free']} inodes", "size": f"{disk['files']} inodes"}
        yield case.make_finding(
            "disk-inodes", host, f"The file system of {directory} is almost out of inodes.", inodes, fix
        )


def _check_clock_synchronization(case, host, machine):
    clock = machine["clock"]
    # A container uses its host's clock.
    if clock["synchronized"] is False and not machine["container"]:
        yield case.make_finding(
            "clock-unsynchronized",
            host,
            "The clock is not synchronized.",
            {"service": clock["service"] or "none"},
            ENABLE_NTP,
        )


def _check_clock_skew(case):
    """Report clock skew between hosts, based on how far each host's clock can be from the controller's."""
    bounds = {
        host: case.evidence[host]["clock"] for host, _machine in case.iter_machines() if "clock" in case.evidence[host]
    }
    if len(bounds) < 2:
        return
    behind = min(bounds, key=lambda host: bounds[host]["most"])
    ahead = max(bounds, key=lambda host: bounds[host]["least"])
    skew = bounds[ahead]["least"] - bounds[behind]["most"]
    if skew > case.limits["clock_skew_seconds"]:
        # Report the host that is further from the controller's clock.
        skewed = max((behind, ahead), key=lambda host: abs(bounds[host]["least"] + bounds[host]["most"]))
        other = ahead if skewed == behind else behind
        yield case.make_finding(
            "clock-differs",
            skewed,
            f"The clock differs from the clock on {other}.",
            {"difference": f"at least {format_duration(skew)}"},
            ENABLE_NTP,
        )
