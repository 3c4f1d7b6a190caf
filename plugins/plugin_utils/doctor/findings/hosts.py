"""Check hosts and their machines: reachability, kernel settings, memory, disks and clocks. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.doctor.machine import Disk, MachineState
from ....module_utils.host.findings import Severity
from ....module_utils.host.formatting import format_duration, format_size
from ..diagnosis import Details, Diagnosis, DoctorFinding, HostEvidence, Part, format_percent, quote_shell_argument
from . import citus_ha

# timedatectl fails if no NTP service is installed.
ENABLE_NTP = "timedatectl set-ntp true || apt-get install systemd-timesyncd"


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for host, evidence in case.evidence.items():
        yield from _check_inspection(case, host, evidence)
        yield from _check_redis_py_is_installed(case, host, evidence)
    for host, machine in case.iter_machines(with_redis=True):
        yield from _check_kernel_settings(case, host, machine)
    for host, machine in case.iter_machines():
        yield from _check_memory(case, host, machine)
        yield from _check_clock_synchronization(case, host, machine)
        yield from _check_exporters(case, host, machine)
        yield from _check_pending_restarts(case, host, machine)
        for unit, journal in machine.failed_units.items():
            fix = f"journalctl --no-pager --lines=50 --unit={quote_shell_argument(unit)}"
            yield case.make_finding("UNIT_FAILED", host, f"{unit} has failed.", {"journal": journal}, fix)
    yield from _check_frozen_processes(case)
    yield from _check_disks(case)
    yield from _check_clock_skew(case)


def _check_inspection(case: Diagnosis, host: str, evidence: HostEvidence) -> Iterator[DoctorFinding]:
    if evidence.state == "unreachable":
        fix = f"ansible {case.inventory} {quote_shell_argument(host)} -m ansible.builtin.ping"
        yield case.make_finding(
            "HOST_UNREACHABLE", host, "Ansible cannot reach the host.", {"error": evidence.error}, fix
        )
    elif evidence.state == "failed":
        fix = case.format_playbook_command("doctor", "-vvv", limit=host)
        yield case.make_finding(
            "HOST_NOT_INSPECTED", host, "The host could not be inspected.", {"error": evidence.error}, fix
        )
    elif evidence.state == "refused":
        text = "The host responds, but was not inspected because it has an unsafe path."
        fix = case.format_playbook_command("doctor", limit=host)
        yield case.make_finding("HOST_PATHS_UNSAFE", host, text, {"error": str(evidence.refusal)}, fix)


def _check_frozen_processes(case: Diagnosis) -> Iterator[DoctorFinding]:
    for first, machine in case.iter_machines():
        owners = {
            unit: (host, name)
            for host, node, _state in case.iter_citus_nodes()
            if case.hosts[host].machine == case.hosts[first].machine
            for unit, name in (
                (node.unit, "PostgreSQL or Patroni" if node.has_ha else "PostgreSQL"),
                (node.pgbouncer_unit, "PgBouncer"),
            )
        }
        for unit, pids in machine.frozen.items():
            # Other PostgreSQL clusters on the machine are not Cistern's.
            if unit in owners or unit.startswith("cistern-"):
                host, name = owners.get(unit, (first, unit))
                text = f"{name} on {host} does not respond, because a signal has stopped a process."
                evidence = {"unit": unit, "process": ", ".join(map(str, pids[:10]))}
                fix = f"systemctl kill --signal=CONT {quote_shell_argument(unit)}"
                yield case.make_finding("PROCESS_FROZEN", host, text, evidence, fix)


def _check_pending_restarts(case: Diagnosis, host: str, machine: MachineState) -> Iterator[DoctorFinding]:
    for unit, replaced in machine.replaced.items():
        text = f"{unit} needs a restart because an upgrade replaced {replaced}."
        if unit.endswith("-proxy.service"):
            # HAProxy's master executes its program again, and the old workers finish their connections.
            fix = f"systemctl reload {quote_shell_argument(unit)}"
        elif unit == "cistern-etcd.service":
            # A run restarts one member at a time.
            fix = case.format_playbook_command("citus")
        else:
            text += " The restart closes the connections of its clients."
            fix = f"systemctl restart {quote_shell_argument(unit)}"
        yield case.make_finding("UNIT_RESTART_PENDING", host, text, {"unit": unit}, fix)


def _check_exporters(case: Diagnosis, host: str, machine: MachineState) -> Iterator[DoctorFinding]:
    ports = machine.unfiltered
    if exposed := {unit: f"port {port}" for unit, port in ports.items() if port not in machine.firewalled_ports}:
        message = (
            "Any host can use the exporters: systemd's IP filter is not in effect, and Cistern's firewall does not "
            "protect them. Enable the firewall, and keep `cistern_firewall: true` in the inventory."
        )
        fix = case.format_playbook_command("firewall", "-e cistern_firewall=true")
        yield case.make_finding("MONITORING_EXPORTER_EXPOSED", host, message, exposed, fix)


def _check_redis_py_is_installed(case: Diagnosis, host: str, evidence: HostEvidence) -> Iterator[DoctorFinding]:
    skipped = [part.value for part in Part if part.name.lower() in evidence.needs_redis_py]
    severity = None if skipped else Severity.WARNING
    if evidence.app and evidence.app.needs_redis_py:
        skipped.append("the application's connections to Redis")
    if skipped:
        message = f"Cannot inspect {' and '.join(skipped)}, because python3-redis is not installed."
        install = "--become -m ansible.builtin.apt -a name=python3-redis"
        fix = f"ansible {case.inventory} {quote_shell_argument(host)} {install}"
        yield case.make_finding("REDIS_PY_MISSING", host, message, {"package": "python3-redis"}, fix, severity)


def _check_kernel_settings(case: Diagnosis, host: str, machine: MachineState) -> Iterator[DoctorFinding]:
    """Report kernel settings that harm Redis: memory overcommit, transparent huge pages and somaxconn."""

    def report(code: str, text: str, evidence: Details, command: str) -> DoctorFinding:
        if not machine.container:
            return case.make_finding(code, host, text, evidence, case.format_playbook_command("redis", limit=host))
        # A container cannot change these settings.
        return case.make_finding(
            code, host, text, {"run the fix on": "the container's host", **evidence}, command, Severity.NOTE
        )

    if (overcommit := machine.kernel.get("vm.overcommit_memory", "1")) != "1":
        text = f"vm.overcommit_memory is {overcommit}, so a fork for a snapshot may fail."
        yield report("KERNEL_OVERCOMMIT", text, {}, "sysctl vm.overcommit_memory=1")
    if machine.kernel.get("transparent_hugepage") == "always":
        text = "Transparent huge pages are always enabled, which increases latency and memory use after a fork."
        yield report("KERNEL_HUGEPAGES", text, {}, "echo madvise > /sys/kernel/mm/transparent_hugepage/enabled")
    backlog, limit = case.get_setting(host, "tcp-backlog"), machine.kernel.get("net.core.somaxconn")
    if backlog and limit and int(limit) < int(backlog):
        text = "net.core.somaxconn limits the connection backlog to less than tcp-backlog."
        evidence = {"net.core.somaxconn": f"{limit} connections", "tcp-backlog": f"{backlog} connections"}
        yield report("KERNEL_SOMAXCONN", text, evidence, f"sysctl net.core.somaxconn={int(backlog)}")


def _check_memory(case: Diagnosis, host: str, machine: MachineState) -> Iterator[DoctorFinding]:
    memory = machine.memory
    # In a container, the available memory is that of the container's host.
    if memory.available < case.limits.machine_memory_ratio * memory.total:
        evidence = {"available": format_size(memory.available), "total": format_size(memory.total)}
        fix = "ps -eo rss,pid,comm --sort=-rss | head"
        yield case.make_finding("MACHINE_MEMORY_LOW", host, "The machine is almost out of memory.", evidence, fix)
    if machine.oom_kills:
        text = "The OOM killer has killed a process in the last 24 hours."
        fix = "journalctl --since=-24h --grep='oom-kill|Out of memory'"
        yield case.make_finding("MEMORY_OOM_KILL", host, text, {"journal": machine.oom_kills}, fix)


def _check_disks(case: Diagnosis) -> Iterator[DoctorFinding]:
    """Report full or read-only file systems, once per directory and machine."""
    checked = set()
    for host, evidence in case.evidence.items():
        machine = case.hosts[host].machine
        for directory, disk in evidence.machine.disks.items() if evidence.machine else ():
            if (machine, directory) not in checked:
                checked.add((machine, directory))
                yield from _check_disk(case, host, directory, disk)


def _advise_on_citus(case: Diagnosis, host: str) -> dict[str, str]:
    if not (node := case.hosts[host].citus):
        return {}
    advice = {"recovery": "Enlarge the volume, or delete other files. Never delete files from pg_wal."}
    if node.has_ha and host not in citus_ha.find_standby_hosts(case):
        target = f"-e cistern_target={quote_shell_argument(host)}"
        advice["to move to a standby"] = case.format_playbook_command("citus_switchover", target)
    return advice


def _check_disk(case: Diagnosis, host: str, directory: str, disk: Disk) -> Iterator[DoctorFinding]:
    evidence = {
        "directory": directory,
        "free": f"{format_size(disk.free)} ({format_percent(disk.free, disk.total)})",
        "size": format_size(disk.total),
    }
    name, fix = (
        f"The file system of {directory}",
        f"du -xh --max-depth=1 {quote_shell_argument(directory)} | sort -h | tail",
    )
    if disk.read_only:
        yield case.make_finding("DISK_READ_ONLY", host, f"{name} is read-only.", evidence, "dmesg | tail -n 30")
    if disk.total and disk.free <= case.limits.disk_full_ratio * disk.total:
        yield case.make_finding("DISK_FULL", host, f"{name} is full.", evidence | _advise_on_citus(case, host), fix)
    elif disk.total and disk.free < case.limits.disk_low_ratio * disk.total:
        yield case.make_finding("DISK_LOW", host, f"{name} is low on space.", evidence, fix)
    if disk.files and disk.files_free <= case.limits.disk_full_ratio * disk.files:
        inodes = {"directory": directory, "free": f"{disk.files_free} inodes", "size": f"{disk.files} inodes"}
        yield case.make_finding("DISK_INODES", host, f"{name} is almost out of inodes.", inodes, fix)


def _check_clock_synchronization(case: Diagnosis, host: str, machine: MachineState) -> Iterator[DoctorFinding]:
    # A container uses its host's clock.
    if machine.clock.synchronized is False and not machine.container:
        evidence = {"service": machine.clock.service or "none"}
        yield case.make_finding("CLOCK_UNSYNCHRONIZED", host, "The clock is not synchronized.", evidence, ENABLE_NTP)


def _check_clock_skew(case: Diagnosis) -> Iterator[DoctorFinding]:
    """Report clock skew between hosts, based on how far each host's clock can be from the controller's."""
    bounds = {host: clock for host, _machine in case.iter_machines() if (clock := case.evidence[host].clock)}
    if len(bounds) < 2:
        return
    behind = min(bounds, key=lambda host: bounds[host].most)
    ahead = max(bounds, key=lambda host: bounds[host].least)
    skew = bounds[ahead].least - bounds[behind].most
    if skew > case.limits.clock_skew_seconds:
        # Report the host that is further from the controller's clock.
        skewed = max((behind, ahead), key=lambda host: abs(bounds[host].least + bounds[host].most))
        text = f"The clock differs from the clock on {ahead if skewed == behind else behind}."
        yield case.make_finding(
            "CLOCK_DIFFERS", skewed, text, {"difference": f"at least {format_duration(skew)}"}, ENABLE_NTP
        )
