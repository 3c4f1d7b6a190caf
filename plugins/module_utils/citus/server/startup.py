"""The paths that PostgreSQL needs in order to start. See host/startup.py."""

from __future__ import annotations

import contextlib
import glob
import os
from collections.abc import Collection, Iterable

from ...host import fs, startup
from ...host.certificate import Pair
from ...host.files import File
from ...host.startup import Need, StartCheck
from ...host.systemd import UnitState
from ..spec import SOCKET_DIR, SUPERUSER
from .settings import parse_settings


def check_start(
    units: dict[str, UnitState],
    config_dir: str,
    data_dir: str,
    log: str,
    repairable: Iterable[File] = (),
    pending: Collection[str] = (),
) -> StartCheck:
    """Check whether a server could start with the files in `config_dir`.

    `data_dir` is "" if the data is about to be replaced, and `log` is "" under Patroni. The forbidden modes are those
    of checkDataDir() and check_ssl_key_file_permissions() in PostgreSQL's source.
    """
    included: list[str] = []
    settings: dict[str, str] = {}
    with contextlib.suppress(fs.UnsafePath), fs.as_user(SUPERUSER):
        included = fs.glob(f"{glob.escape(config_dir)}/conf.d/*.conf")
        settings = parse_settings("\n".join(map(fs.read_text_or_empty, included)))
    certificate, key, ca = (settings.get(f"ssl_{name}_file", "") for name in ("cert", "key", "ca"))
    needs = [
        *startup.list_log_needs(log),
        *(Need(f"{config_dir}/{name}") for name in ("postgresql.conf", "pg_hba.conf", "conf.d")),
        *map(Need, included),
        *(Need(path, forbidden_mode=0o077 * (path == key)) for path in (certificate, key, ca) if os.path.isabs(path)),
        Need(SOCKET_DIR, "create files in", is_optional=True),
    ]
    if data_dir:
        needs += [
            Need(data_dir, "create files in", forbidden_mode=0o027),
            Need(f"{data_dir}/PG_VERSION"),
            Need(f"{data_dir}/postgresql.auto.conf", is_optional=True),
            Need(f"{data_dir}/global/pg_control", "write"),
            Need(f"{data_dir}/pg_wal", "create files in"),
        ]
    pair = Pair(certificate, key) if os.path.isabs(key) else None
    return startup.check_start(SUPERUSER, needs, units, pair, repairable, pending)


def describe_log(path: str) -> list[File]:
    """Return a log file and its directory with the permissions that postgresql-common gives them."""
    return [File(os.path.dirname(path), "root", SUPERUSER, "1775"), File(path, SUPERUSER, "adm", "0640")]
