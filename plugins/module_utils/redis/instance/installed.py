"""Read the names, mode and addresses with which Cistern has configured the instances of this machine.

The service user can write these files, and the values appear in remedies. Unexpected characters discard a value.
"""

from __future__ import annotations

import os
import re

from ...host import files, fs
from ...host.endpoint import PLAIN_ADDRESS
from .. import configuration, modes
from .results import InstalledInstance
from .spec import InstanceSpec

DEPLOYMENT = re.compile(rf"^# {files.HEADER_MARKER} for the deployment ([a-z0-9_-]+)[ .]", re.MULTILINE)
CONF_NAME = re.compile(r"(?:redis|valkey)(?:-([a-z0-9-]+))?\.conf")
PORT = re.compile(r"[1-9][0-9]{0,4}")


def read_installed_instance(spec: InstanceSpec) -> InstalledInstance | None:
    """Return the instance as its files describe it, or None if Cistern has not configured it."""
    guard = [file.path for file in spec.files if file.path.endswith(f"/{spec.unit}.json")]
    return _read(spec.conf.path, "".join(map(_read_text, guard)))


def list_other_installed_instances(spec: InstanceSpec) -> list[InstalledInstance]:
    """Return the machine's other instances that Cistern has configured. Sentinel mode is reported as replication."""
    try:
        paths = fs.glob(f"{os.path.dirname(spec.conf.path)}/*.conf")
    except fs.UnsafePath:  # The inspection of this instance reports it.
        return []
    return [found for path in paths if path != spec.conf.path and (found := _read(path, ""))]


def _read(path: str, guard: str) -> InstalledInstance | None:
    named = CONF_NAME.fullmatch(os.path.basename(path))
    return parse_installed_instance(named[1] or "", _read_text(path), guard) if named else None


def _read_text(path: str) -> str:
    try:
        return fs.read_text_or_empty(path)
    except fs.UnsafePath:  # The inspection of the instance that uses the file reports this.
        return ""


def parse_installed_instance(name: str, text: str, guard: str) -> InstalledInstance | None:
    """Return None unless Cistern wrote the redis.conf `text`. `guard` is the start guard's configuration, or ""."""
    if files.HEADER_MARKER not in text:
        return None
    settings = {directive: words for directive, words, _line in configuration.parse_directives(text) if words}

    def select(pattern: re.Pattern[str], *directives: str) -> list[str]:
        return [word for each in directives for word in settings.get(each, []) if pattern.fullmatch(word)]

    if settings.get("cluster-enabled") == ["yes"]:
        mode = modes.CLUSTER
    elif select(PLAIN_ADDRESS, "replica-announce-ip"):
        mode = modes.SENTINEL if f'"mode": "{modes.SENTINEL.name}"' in guard else modes.REPLICATION
    else:
        mode = modes.STANDALONE
    header = DEPLOYMENT.search(text)
    return InstalledInstance(
        name=name,
        deployment=header[1] if header else "",
        mode=mode.name,
        ports=[int(port) for port in select(PORT, "port", "tls-port")],
        bind=select(PLAIN_ADDRESS, "bind"),
        announced_address="".join(select(PLAIN_ADDRESS, "replica-announce-ip")),
        announced_port=next(map(int, select(PORT, "replica-announce-port")), 0),
    )
