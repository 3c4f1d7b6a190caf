"""Inspect a service: systemd unit, logs, package, sockets, configuration file and certificates. Read-only."""

import calendar
import re
import time

from ..host import facts, fs, logs, systemd
from ..redis import flavors

UNIT_PROPERTIES = ("SubState", "Result", "NRestarts", "ExecMainStatus")


def collect_unit_state_and_logs(unit, log=""):
    """Return a unit's state. If it is not active or was restarted, include the end of its journal and log file."""
    try:
        state: dict = {**systemd.read_unit_state(unit)}
    except OSError:
        return {"load": "unknown", "active": "unknown", "pid": 0, "replaced": "", "why": "systemd is not available"}
    output = logs.read_command_output("systemctl", "show", unit, "--property", ",".join(UNIT_PROPERTIES))
    properties = {key: text for key, _sep, text in (line.partition("=") for line in output.splitlines())}
    state.update(
        sub=properties.get("SubState", ""),
        result=properties.get("Result", ""),
        restarts=int(properties.get("NRestarts") or 0),
        status=properties.get("ExecMainStatus", ""),
        journal=[],
        log=[],
    )
    if state["active"] != "active" or state["restarts"]:
        state["journal"] = logs.extract_last_lines(
            logs.read_command_output(
                "journalctl", "--no-pager", "--output=cat", f"--lines={logs.LINES}", f"--unit={unit}"
            )
        )
        state["log"] = logs.extract_last_lines(logs.read_file_tail(log))
    return state


def query_redis_updates() -> dict[str, dict]:
    """Return the pending updates of this machine's Redis or Valkey packages, as facts.query_package_updates() does."""
    flavor = flavors.LOCAL
    return facts.query_package_updates([flavor.server, flavor.sentinel, f"{flavor.name}-tools"])


def list_listening_sockets():
    """Return the machine's listening TCP sockets, each as {address, port, pid, program}."""
    sockets = []
    for line in logs.read_command_output(
        "ss", "--no-header", "--listening", "--tcp", "--numeric", "--processes"
    ).splitlines():
        columns = line.split()
        if len(columns) < 4:
            continue
        address, _sep, port = columns[3].rpartition(":")
        process = re.search(r'\("([^"]+)",pid=(\d+)', line)
        if port.isdigit():
            sockets.append(
                {
                    "address": address.strip("[]").partition("%")[0],
                    "port": int(port),
                    "pid": int(process.group(2)) if process else 0,
                    "program": process.group(1) if process else "",
                }
            )
    return sockets


def read_config_file(path):
    """Read a configuration file, and return whether it exists, its mode and its text.

    The result is {exists, mode, text}, with `why` if the file is unreadable. `text` must not leave the host.
    """
    try:
        state = fs.stat(path)
        with fs.open(path, encoding="utf-8", errors="surrogateescape") as file:
            return {"exists": True, "mode": f"{state.st_mode & 0o7777:04o}", "text": file.read()}
    except OSError as error:
        return {"exists": False, "mode": "", "text": "", "why": error.strerror}


def read_certificate_expiry(path):
    """Return whether a certificate file exists and when the certificate expires.

    The result is {exists, ends}. `ends` is in seconds since the epoch, or None without a certificate.
    """
    if not fs.exists(path):
        return {"exists": False, "ends": None}
    output = (
        logs.read_command_output("openssl", "x509", "-noout", "-enddate", text=fs.read_text_or_empty(path))
        .strip()
        .partition("=")[2]
    )
    try:
        return {"exists": True, "ends": calendar.timegm(time.strptime(output, "%b %d %H:%M:%S %Y GMT"))}
    except ValueError:
        return {"exists": True, "ends": None}
