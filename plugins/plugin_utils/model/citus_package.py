"""The packages of a Citus node, their repositories, and the changes that an upgrade makes."""

import re

from ..citus import groups, pending_changes, schema
from ..common import certificates, repositories
from .base import build_file_spec
from .citus_catalog import CatalogModel
from .citus_cluster import ClusterModel

SOURCES_FILE = "/etc/apt/sources.list.d/cistern-citus.sources"
CREATECLUSTER_FILE = "/etc/postgresql-common/createcluster.d/cistern.conf"


def attach_signing_key(source):
    """Return an APT repository with its signing key added: `key_url`, or `key_content` for a controller file."""
    if repositories.is_url(source["key"]):
        return {**source, "key_url": source["key"]}
    return {**source, "key_content": certificates.read_text_file(source["key"])}


def find_upgrades(offered, installed):
    """Return the packages whose version would change, as {package: {"has": installed version, "gets": new version}}.

    `offered` lists APT's candidates as "name=version" strings. `installed` is {package: {version}}.
    """
    upgrades = {}
    for candidate in offered:
        name, _sign, version = candidate.partition("=")
        has = installed.get(name, {}).get("version", "")
        if has != version:
            upgrades[name] = {"has": has, "gets": version}
    return upgrades


def find_downgrades(upgrades):
    """Return "name version" for the installed packages that are newer than their candidates."""
    return [
        f"{name} {change['has']}"
        for name, change in upgrades.items()
        if _parse_upstream_version(change["gets"]) < _parse_upstream_version(change["has"])
    ]


def _parse_upstream_version(version):
    """Return the upstream part of a Debian version: [13, 2, 1] for 13.2.1.citus-1."""
    found = re.match(r"(?:\d+:)?([\d.]*\d)", version)
    return [int(part) for part in found[1].split(".")] if found else []


class PackageModel(ClusterModel):
    @property
    def server_packages(self):
        """The PostgreSQL package and the Citus package. citus_package_hold applies to these."""
        postgresql = self["postgresql_version"]
        return [
            f"postgresql-{postgresql}",
            schema.format_package_name(self["citus_package"], postgresql, self["citus_version"]),
        ]

    @property
    def citus_prefix(self):
        """The package name prefix that all Citus releases for this PostgreSQL version share."""
        return f"postgresql-{self['postgresql_version']}-citus"

    @property
    def apt(self):
        """The APT packages of a Citus node, as a dictionary with three keys.

        * packages: the names of all packages to install.
        * held: the names of the PostgreSQL and Citus packages.
        * hold: true if `apt-mark hold` must protect those two packages from upgrades (citus_package_hold).
        """
        packages = [*self.server_packages, "python3-psycopg2", "python3-cryptography"]
        if self.has_ha:
            # Patroni's etcd3 driver needs python3-etcd, which is only one of the package's alternative dependencies.
            packages += ["patroni", "python3-etcd"]
        if self.is_backed_up:
            packages += ["pgbackrest", "acl", "python3-prometheus-client"] if self.is_monitored else ["pgbackrest"]
        packages += sorted({each["package"] for each in CatalogModel(self.variables).extensions} - {"", *packages})
        return {"packages": packages, "held": self.server_packages, "hold": self.is_enabled("citus_package_hold")}

    def list_apt_repositories(self):
        """Return the APT repositories, each {name, uri, suite, components, key, fingerprints, variable, key_path}."""
        release, distribution = self.report["facts"]["release"], self.report["facts"]["distribution"].lower()
        pgdg = {
            "uri": "https://apt.postgresql.org/pub/repos/apt",
            "suite": f"{release}-pgdg",
            "components": ["main"],
            **repositories.PGDG_KEY,
        }
        community = {
            "uri": f"https://repos.citusdata.com/community/{distribution}/",
            "suite": release,
            "components": ["main"],
            **repositories.CITUS_KEY,
        }
        vendors = {
            "postgresql": pgdg if self["postgresql_package_source"] == "pgdg" else None,
            "citus": None if (self["citus_apt_repository"] or {}).get("uri") else community,
        }
        if self["postgresql_package_source"] == "distribution":
            del vendors["postgresql"]
        return [
            {
                **repositories.describe(f"{name}_apt_repository", self[f"{name}_apt_repository"], vendor),
                "name": name,
                "key_path": f"/etc/apt/keyrings/cistern-{name}.asc",
            }
            for name, vendor in vendors.items()
        ]

    def build_apt_candidates_args(self):
        """Return the apt_candidates module arguments that look up the available PostgreSQL and Citus versions."""
        postgresql, citus = self.server_packages
        return {
            "sources": [attach_signing_key(source) for source in self.list_apt_repositories()],
            "packages": [
                {"name": postgresql, "suggest_prefix": "postgresql-"},
                {"name": citus, "version": self["citus_version"], "suggest_prefix": self.citus_prefix},
            ],
        }

    def check_patroni_candidate(self):
        """Return an error if the Patroni version that APT would install is too old, or else ""."""
        [candidate] = self.require_registered_result("__citus_patroni_offered")["install"]
        return groups.check_patroni_version(self.host, candidate.partition("=")[2])

    def plan_package_changes(self):
        """Return the packages to install, upgrade and hold, and the APT files to write.

        The result is complete only after the apt_candidates module has looked up the available versions.
        """
        installed, offered, apt = (
            self.report["facts"]["packages"],
            self.get_registered_result("__citus_offered"),
            self.apt,
        )
        missing = [name for name in apt["packages"] if name not in installed]
        candidates = offered.get("install", [])
        upgrades = find_upgrades(candidates, installed)
        extensions = self.report["database"].get("extensions", {})
        sources = {"sources": self.list_apt_repositories()}
        return {
            "missing": missing,
            # Otherwise the candidates are not queried, because installing them would upgrade a running server.
            "is_server_missing": any(name in missing for name in apt["held"]),
            "files": [
                build_file_spec(SOURCES_FILE, template="etc/apt/sources.list.d/repository.sources.j2", vars=sources),
                build_file_spec(CREATECLUSTER_FILE, template="etc/postgresql-common/createcluster.d/cistern.conf.j2"),
                *offered.get("key_files", []),
            ],
            "install": [*candidates, *(name for name in missing if name not in apt["held"])],
            "wrongly_held": pending_changes.find_apt_hold_mismatches(installed, apt["held"], apt["hold"]),
            "selection": "hold" if apt["hold"] else "install",
            "upgrades": upgrades,
            "downgrades": find_downgrades(upgrades),
            "extensions": [name for name, extension in extensions.items() if extension.get("has")],
        }
