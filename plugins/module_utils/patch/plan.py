"""Select a machine's updates and restarts, and refuse those that a patch run must not make. Does no I/O."""

from __future__ import annotations

import re
import shlex
from collections.abc import Collection, Iterable, Iterator, Mapping

from ..etcd.spec import UNIT as ETCD_UNIT
from ..host import packages, services, versions
from ..host.findings import Finding
from ..reboot.spec import Machine, Part
from .apt import Transaction
from .spec import Restarts, Selection, Update

KERNEL_PREFIX = "linux-image-"
# {a server's package: the way to its next series}
NEW_SERIES = {
    r"(redis|valkey)-(server|sentinel)": "Set redis_version to the installed series and run cistern.core.redis, or "
    "move to the new series with cistern.core.redis_upgrade",
    r"postgresql-\d+-citus.*": "Run cistern.core.citus_upgrade, which also updates the extension",
    r"postgresql-\d+": "Remove or hold the package that depends on it, such as `postgresql`. For a major upgrade, see "
    "docs/citus/major-upgrade.md",
    r"etcd(-server)?": "Exclude it with `apt-mark hold`, or see docs/infrastructure/os-upgrade.md",
    "patroni": "Exclude it with `apt-mark hold patroni`, or see the section Patroni of docs/citus/upgrade.md",
}


def select_targets(
    selection: Selection, upgrade: Iterable[Update], offers: Mapping[str, packages.Update], holds: Collection[str]
) -> dict[str, str]:
    """Return {package: version} from a full upgrade, and from the servers' packages, which their holds omit there."""
    # A pin can make APT downgrade a package. `offers` has only newer versions, and only the native architecture.
    newer = (each for each in upgrade if each.name in offers or (each.installed and ":" in each.name))
    found = {each.name: each.version for each in newer if each.name not in holds}
    found |= {name: each.offered for name, each in offers.items() if name in selection.own_holds}
    if selection.security_only:
        urgent = {name: each for name, each in offers.items() if each.security or each.patch}
        found = {name: urgent[name].patch or version for name, version in found.items() if name in urgent}
    return {name: version for name, version in found.items() if name not in selection.pinned}


def find_refusals(
    transaction: Transaction, selection: Selection, holds: Collection[str], series: Mapping[str, str]
) -> Iterator[Finding]:
    """`series` is {package: version} where the data has another series than the installed package."""
    if transaction.removals:
        remedy = "If they are obsolete, remove them yourself. Otherwise exclude their replacement with `apt-mark hold`"
        yield Finding("PATCH_REMOVES_PACKAGES", f"the updates would remove {', '.join(transaction.removals)}", remedy)
    excluded = {*holds} - selection.own_holds | {*selection.pinned}
    for each in transaction.updates:
        change = f"{each.name} ({each.installed or 'not installed'} -> {each.version})"
        if each.name in excluded:
            remedy = f"Release it with `apt-mark unhold {shlex.quote(each.name)}`, or also hold its dependents"
            yield Finding("PATCH_CHANGES_HELD_PACKAGE", f"other updates require the excluded {change}", remedy)
        # The series of PostgreSQL is part of the package's name, so a new one is not among the servers.
        is_postgresql = re.fullmatch(r"postgresql-\d+", each.name)
        numbers = 1 if is_postgresql or each.name == "patroni" else 2
        old, new = (versions.parse(text)[:numbers] for text in (series.get(each.name, each.installed), each.version))
        if old != new and (each.name in selection.servers or is_postgresql):
            for pattern, remedy in NEW_SERIES.items():
                if re.fullmatch(pattern, each.name):
                    yield Finding("PATCH_NEW_SERIES", f"{change} is a new series of a server", remedy)


def plan_restarts(
    machine: Machine,
    running: Iterable[services.Service],
    reboot: str,
    updates: Iterable[Update] = (),
    files: Iterable[str] = (),
) -> Restarts:
    """`reboot` is the reason for a pending reboot, and `files` are those that `updates` will replace."""
    replaced = services.normalize_paths(files)
    outdated = [each for each in running if each.is_outdated or each.files & replaced]
    reasons = [
        *([reboot] if reboot else []),
        *(f"{each.name} is a new kernel" for each in updates if each.name.startswith(KERNEL_PREFIX)),
        *(f"{each.unit} cannot restart safely" for each in outdated if each.needs_reboot),
    ]
    if reasons:
        return Restarts(reboot=reasons[0], stops=["machine"])
    parts = {each.unit: _get_part(machine, each) for each in outdated}
    # systemd comes first, and then each server before those that depend on it.
    order = [services.SYSTEMD, ETCD_UNIT, *(node.unit for node in machine.citus), *machine.units, *sorted(parts)]
    return Restarts(units=sorted(parts, key=order.index), stops=sorted({part for part in parts.values() if part}))


def _get_part(machine: Machine, service: services.Service) -> Part | None:
    for server in machine.redis_services:
        if server.unit == service.unit:
            return "sentinel" if server.is_sentinel else "redis"
    if service.unit == ETCD_UNIT:
        return "etcd"
    if service.unit in machine.servers:
        return "citus"
    return None if service.is_packaged or service.unit.startswith("cistern-") else "application"
