"""Read a machine's pending updates from its package lists, and predict their effect. Read-only."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from ..citus import client, collations, errors, extension, update_paths
from ..host import fs, packages, services
from ..host.boot import find_reboot_reason
from ..host.errors import Failed
from ..host.findings import Finding
from ..host.formatting import format_size
from ..reboot.spec import Machine
from . import apt
from .plan import KERNEL_PREFIX, find_refusals, plan_restarts, select_targets
from .spec import PatchSpec, PatchState, Restarts, Update


def observe(spec: PatchSpec) -> PatchState:
    selection = spec.selection
    offers = packages.query_package_updates(["*"])
    holds = apt.list_holds()
    try:
        targets = select_targets(selection, apt.simulate(None).updates, offers, holds)
        transaction = apt.simulate(targets) if targets else apt.Transaction(updates=[], removals=[])
    except Failed as error:
        return PatchState(refusals=[*error.args])
    security = {name for name, each in offers.items() if each.security}
    updates = [replace(each, is_security=each.name in security) for each in transaction.updates]
    wanted = {name for name, each in offers.items() if each.security or each.patch or not selection.security_only}
    running = services.list_services(spec.machine.servers)
    installed = packages.query_installed_packages(selection.servers) if selection.servers else {}
    return PatchState(
        updates=updates,
        kept=sorted(wanted - {each.name for each in updates}),
        restarts=predict_restarts(spec.machine, updates, running),
        is_unfinished=apt.is_unfinished(),
        refusals=[
            *find_refusals(transaction, selection, holds, _read_extension_series(installed)),
            *_check_space(updates),
            *_check_update_paths(spec.machine, updates),
        ],
        versions={name: each.version for name, each in installed.items()},
        running=[each.unit for each in running],
        mismatches=[*find_mismatches(spec.machine)],
    )


def predict_restarts(
    machine: Machine, updates: Sequence[Update], running: Sequence[services.Service] | None = None
) -> Restarts:
    """Return the restarts that the machine needs after these updates."""
    files = apt.list_files([each.name for each in updates if each.installed])
    running = running or services.list_services(machine.servers)
    return plan_restarts(machine, running, find_reboot_reason(), updates, files)


def _read_extension_series(installed: Mapping[str, packages.Package]) -> dict[str, str]:
    """Citus 14.4.0 has the extension 14.3-1, on which the library of 14.4.1 refuses to work."""
    found = {}
    for name in installed:
        if major := re.match(r"postgresql-(\d+)-citus", name):
            control = fs.read_text_or_empty(f"/usr/share/postgresql/{major[1]}/extension/citus.control")
            if version := re.search(r"^default_version *= *'(.+)'", control, re.MULTILINE):
                found[name] = version[1]
    return found


def _check_update_paths(machine: Machine, updates: Sequence[Update]) -> Iterator[Finding]:
    for node in machine.citus:
        for each in (each for each in updates if each.name.startswith(f"postgresql-{node.config_dir.split('/')[-2]}")):
            try:
                files = update_paths.read_package([], f"{each.name}={each.version}")
                yield from update_paths.find_gaps(update_paths.list_extensions(node.connection), files)
            except errors.FAILURES as error:
                yield errors.describe_error(error)


def _check_space(updates: Sequence[Update]) -> Iterator[Finding]:
    downloads, contents = apt.measure(updates)
    needs = {apt.ARCHIVES: downloads, "/usr": contents}
    if any(each.name.startswith(KERNEL_PREFIX) for each in updates):
        # The initial RAM disk is built on the machine, so the largest existing one is the estimate.
        sizes = (
            [fs.stat(path, follow=False).st_size for path in fs.glob(f"/boot/{name}*")] for name in ("vm", "initrd")
        )
        needs["/boot"] = sum(max(each, default=0) for each in sizes)
    devices: dict[int, list[str]] = {}
    for path in filter(fs.exists, needs):
        devices.setdefault(fs.stat(path).st_dev, []).append(path)
    for paths in devices.values():
        needed, free = sum(needs[path] for path in paths), fs.read_free_bytes(paths[0])
        if needed > free:
            problem = (
                f"the updates need {format_size(needed)} in {' and '.join(paths)}, but {format_size(free)} are free"
            )
            yield Finding(
                "PATCH_DISK_SPACE_LOW", problem, "Free space, as with `apt-get clean` or `apt-get autoremove`"
            )


def find_mismatches(machine: Machine) -> Iterator[Finding]:
    for node in machine.citus:
        try:
            with client.connect(node.connection, client.OBSERVE_TIMEOUT) as session:
                changed = collations.list_changed(session)
                outdated = session.fetch_rows(extension.Mismatch, extension.OUTDATED_QUERY)
        except errors.FAILURES as error:
            yield Finding("CITUS_NODE_UNREACHABLE", errors.format_error(error), "Run cistern.core.doctor", node.host)
            continue
        if changed:
            problem = f"the C library or ICU may sort differently than the indexes: {', '.join(changed)}"
            remedy = "Rebuild the indexes, as in the section Collations of docs/infrastructure/os-upgrade.md"
            yield Finding("CITUS_COLLATION_MISMATCH", problem, remedy, node.host)
        for each in outdated:
            problem = f"the extension {each.name} has version {each.installed}, and its package {each.available}"
            remedy = f"Run cistern.core.citus_upgrade -e cistern_target={shlex.quote(node.connection.database)}"
            yield Finding("PATCH_EXTENSION_OUTDATED", problem, remedy, node.host)
