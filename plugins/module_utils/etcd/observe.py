"""Read the state of this host's etcd member and of its cluster."""

import socket

from ..host import certificate, files, fs, packages, systemd
from . import api, plan
from .contract import Have
from .options import DATA_DIR, PACKAGE, UNIT


def has_data():
    """Whether the member has a write-ahead log, which is how etcd distinguishes a restart from a first start."""
    return bool(fs.glob(f"{DATA_DIR}/member/wal/*.wal"))


def observe_member(want) -> Have:
    return {
        "unit": systemd.read_unit_state(UNIT),
        "files": files.read_file_states([file["path"] for file in want["files"]]),
        "why": certificate.find_renewal_reason(want["tls"]),
        "has_data": has_data(),
        "members": api.list_members(want),
    }


def find_listen_errors(address, ports):
    """Return why etcd could not listen on `ports`. A listener on any address of the machine counts as a conflict."""
    family, wildcard = (socket.AF_INET6, "::") if ":" in address else (socket.AF_INET, "0.0.0.0")
    errors = []
    for port in ports:
        try:
            for each in (address, wildcard):
                with socket.socket(family) as probe:
                    probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                    probe.bind((each, port))
        except OSError as error:
            errors.append(f"{address} port {port} ({error.strerror})")
    return errors


def detect_member_drift(want):
    """Check whether the local etcd member differs from the inventory (`differs`), and report its state and health."""
    have = observe_member(want)
    is_running = bool(have["unit"]["pid"])
    return {
        "why": have["why"],
        "has_data": have["has_data"],
        "members": have["members"],
        "differs": bool(plan.plan_member_changes(want, have)),
        "is_running": is_running,
        "version": packages.query_installed_packages([PACKAGE]).get(PACKAGE, {}).get("version", ""),
        "listen_errors": [] if is_running else find_listen_errors(want["bind"], want["ports"]),
        "health": plan.find_health_problems(want, have),
        "notes": [],
    }
