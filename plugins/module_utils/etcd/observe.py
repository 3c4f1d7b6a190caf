"""Read the state of this host's etcd member and of its cluster."""

from __future__ import annotations

import socket
from collections.abc import Iterable

from ..host import certificate, files, fs, startup, systemd
from ..host.certificate import Certificate
from ..host.findings import Finding
from . import api
from .spec import DATA_DIR, UNIT, USER, EtcdSpec
from .state import EtcdState


def has_data() -> bool:
    """Whether the member has a write-ahead log, which is how etcd distinguishes a restart from a first start."""
    return bool(fs.glob(f"{DATA_DIR}/member/wal/*.wal"))


def observe_member(spec: EtcdSpec) -> EtcdState:
    return EtcdState(
        unit=systemd.read_unit_state(UNIT),
        files=files.read_file_states(file.path for file in spec.files),
        renewal=certificate.find_renewal_reason(spec.tls),
        has_data=has_data(),
        members=api.list_members(spec.tls, spec.members),
    )


def find_start_obstacles(tls: Certificate) -> list[Finding]:
    """Return the reasons why etcd could not start. systemd itself repairs the owner of the data directory."""
    needs = map(startup.Need, (tls.certificate, tls.key, tls.ca))
    return startup.check_start(USER, needs, systemd.read_unit_states([UNIT]), tls).obstacles


def find_listen_errors(address: str, ports: Iterable[int]) -> list[str]:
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
