"""The packages of a Citus node, their repositories, and the changes that an upgrade makes."""

from __future__ import annotations

import dataclasses
import hashlib
import pathlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from urllib.parse import urlsplit

from ...module_utils.citus.inspection.spec import SOURCES_FILE
from ...module_utils.citus.server.spec import Upgrade
from ...module_utils.host import versions
from ...module_utils.host.apt_sources import Source
from ...module_utils.host.files import File
from ...module_utils.host.findings import Finding
from ...module_utils.host.packages import Package
from ...module_utils.host.repositories import Candidates, Query, WantedPackage
from ..citus import changes, high_availability, series, spec
from ..citus.observation import Packages
from ..common import certificates, repositories
from ..common.repositories import Repository
from ..common.results import Register
from .base import build_file_spec
from .citus_cluster import ClusterModel

CREATECLUSTER_FILE = "/etc/postgresql-common/createcluster.d/cistern.conf"
# APT pins by host name, so a mirror is not restricted: its host may serve other repositories too.
VENDOR_HOST = "repos.citusdata.com"
VENDOR_PACKAGES = "postgresql-*-citus-*"
PIN_TEMPLATE = "etc/apt/preferences.d/cistern-citus.pref.j2"


@dataclass(frozen=True)
class PackageChanges:
    """The packages to install, upgrade and hold, and the APT files to write."""

    missing: list[str]
    # Otherwise the candidates are not queried, because installing them would upgrade a running server.
    is_server_missing: bool
    files: list[File]
    # Arguments of the apt module.
    install: list[str]
    # The packages that need the dpkg selection `selection`.
    wrongly_held: list[str]
    selection: str
    upgrades: dict[str, Upgrade]
    downgrades: list[str]
    # The Citus packages of another series.
    replaced: list[str]
    # The installed Citus extensions.
    extensions: list[str]
    is_extension_outdated: bool
    # The directory for copies of the old packages. It changes with any node's extensions, which makes them useless.
    copies: str


def find_upgrades(offered: Iterable[str], installed: Mapping[str, Package]) -> dict[str, Upgrade]:
    """Return the packages whose version would change. `offered` lists APT's candidates as "name=version" strings."""
    upgrades = {}
    for name, _sign, version in (candidate.partition("=") for candidate in offered):
        current = installed[name].version if name in installed else ""
        if current != version:
            upgrades[name] = Upgrade(current, version)
    return upgrades


def find_downgrades(upgrades: Mapping[str, Upgrade]) -> list[str]:
    """Return "name version" for the installed packages that are newer than their candidates."""
    return [
        f"{name} {change.installed}"
        for name, change in upgrades.items()
        if versions.parse(change.candidate) < versions.parse(change.installed)
    ]


def list_citus_package_globs(node: spec.Node) -> list[str]:
    """Return the globs that match Citus of any series, for any PostgreSQL version."""
    return ["postgresql-*-citus*", spec.format_package_name(node.package_pattern, "*", "")]


def _read_offered_series(offered: Candidates) -> str:
    """`offered` is the result of build_apt_query(), which ends with Citus."""
    return series.read_series(offered.install[-1].partition("=")[2])


def check_offered_series(model: ClusterModel) -> Finding | None:
    """Return an error if the nodes of a new cluster would get different series."""
    offers = model.results.collect(Register.CITUS_OFFERED, Candidates)
    return series.check_offers_agree({host: _read_offered_series(each) for host, each in offers.items()})


def resolve_node(model: ClusterModel) -> spec.Node:
    """Return the node with citus_version, or else the cluster's series, or else the one that APT has offered."""
    node = model.node.with_series(model.validated.citus_series)
    offered = model.results.get(Register.CITUS_OFFERED, Candidates)
    return node.with_series(_read_offered_series(offered)) if offered else node


def list_packages(model: ClusterModel, node: spec.Node) -> Packages:
    # postgresql-common has a logrotate rule, but only recommends logrotate.
    names = [*node.server_packages, "python3-psycopg2", "python3-cryptography", "openssl", "logrotate"]
    # For HTTPS repositories, and for ss, which the doctor runs.
    names += ["ca-certificates", "iproute2"]
    if model.has_ha:
        # Patroni's etcd3 driver needs python3-etcd, which is only one of the package's alternative dependencies.
        # The package's unit reloads with /bin/kill, which is in procps.
        names += ["patroni", "python3-etcd", "procps"]
    if model.is_backed_up:
        names += ["pgbackrest", "acl", "python3-prometheus-client"] if model.is_monitored else ["pgbackrest"]
    names += [name for name in node.database_packages if name not in names]
    return Packages(names, node.server_packages, node.package_hold)


def _describe_source(name: str, repository: Repository) -> Source:
    return Source(
        name=name,
        uri=repository.uri,
        suite=repository.suite,
        components=repository.components.split() if isinstance(repository.components, str) else repository.components,
        key_path=f"/etc/apt/keyrings/cistern-{name}.asc",
        key=repository.key,
        fingerprints=repository.fingerprints,
        variable=repository.variable,
        only_packages=VENDOR_PACKAGES if urlsplit(repository.uri).hostname == VENDOR_HOST else "",
    )


def attach_signing_key(source: Source) -> Source:
    """Return a repository with `key_url`, or with `key_content` if its key is a file on the controller."""
    if repositories.is_url(source.key):
        return dataclasses.replace(source, key_url=source.key)
    return dataclasses.replace(source, key_content=certificates.read_text_file(pathlib.Path(source.key)))


def _list_sources(model: ClusterModel) -> list[Source]:
    found = changes.list_repositories(model.node, model.facts)
    return [_describe_source(name, repository) for name, repository in found.items()]


def build_apt_query(model: ClusterModel) -> Query:
    """Return the options of the module apt_candidates that look up the available PostgreSQL and Citus versions."""
    node = resolve_node(model)
    postgresql, citus = node.server_packages
    packages = [
        WantedPackage(name=postgresql, suggest_prefix="postgresql-"),
        WantedPackage(name=citus, suggest_prefix=node.citus_package_prefix, version=node.citus_version),
    ]
    return Query([*map(attach_signing_key, _list_sources(model))], packages, SOURCES_FILE)


def build_replacement_query(model: ClusterModel) -> Query:
    """Like build_apt_query(), for the packages with extensions that an upgrade has not installed yet."""
    plan, query = plan_package_changes(model), build_apt_query(model)
    others = [WantedPackage(name, name) for name in model.node.database_packages if name.startswith("postgresql-")]
    names = plan.missing if model.validated.major_upgrade else plan.upgrades
    return dataclasses.replace(query, packages=[each for each in (*query.packages, *others) if each.name in names])


def check_patroni_candidate(model: ClusterModel) -> Finding | None:
    """Return an error if the Patroni version that APT would install is too old."""
    [candidate] = model.results.require(Register.PATRONI_OFFERED, Candidates).install
    return high_availability.check_patroni_version(model.host, candidate.partition("=")[2])


def plan_package_changes(model: ClusterModel) -> PackageChanges:
    """The result is complete only after the module apt_candidates has looked up the available versions."""
    node = resolve_node(model)
    installed, packages = model.facts.packages, list_packages(model, node)
    offered = model.results.get(Register.CITUS_OFFERED, Candidates)
    candidates, missing = offered.install if offered else [], packages.find_missing(installed)
    upgrades = find_upgrades(candidates, installed)
    # Each series has its own package, which replaces that of another series.
    replaced = {
        name: Upgrade(package.version, upgrades[node.package].candidate)
        for name, package in series.select_citus_packages(node, installed).items()
        if node.package in upgrades
    }
    found = (each for report in model.reports.values() for each in report.database.extensions.values())
    in_cluster = sorted({(each.name, each.installed_version) for each in found if each.installed_version})
    own = {name: each for name, each in model.report.database.extensions.items() if each.installed_version}
    return PackageChanges(
        missing=missing,
        is_server_missing=any(name in missing for name in packages.held),
        files=[
            build_file_spec(CREATECLUSTER_FILE, template="etc/postgresql-common/createcluster.d/cistern.conf.j2"),
            build_file_spec("/etc/apt/preferences.d/cistern-citus.pref", template=PIN_TEMPLATE),
            *(offered.files if offered else []),
        ],
        install=[*candidates, *(name for name in missing if name not in packages.held)],
        wrongly_held=packages.find_apt_hold_mismatches(installed),
        selection="hold" if packages.hold else "install",
        upgrades=upgrades,
        downgrades=find_downgrades(upgrades | replaced),
        replaced=[name for name in replaced if name != node.package],
        extensions=[*own],
        is_extension_outdated=any(each.installed_version != each.default_version for each in own.values()),
        copies=f"/var/cache/cistern-citus-{node.cluster}/{hashlib.sha256(str(in_cluster).encode()).hexdigest()[:12]}",
    )
