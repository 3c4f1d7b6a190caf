"""The desired state of the exporters, Prometheus and Alertmanager on one machine."""

from __future__ import annotations

import dataclasses
import json
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path

from ...module_utils.host import records
from ...module_utils.host.claims.spec import Claims, RetentionLimit, Takeover
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_count
from ...module_utils.units.apply import UnitsResult
from ...module_utils.units.spec import Check, Removal, Unit, UnitsSpec
from ..citus.spec import read_node
from ..common import role_files
from ..common.certificates import read_signing_ca, read_trusted_cas
from ..common.hostvars import HostVariables, Inventory
from ..common.rendering import FileTemplate
from ..common.results import Register
from ..monitoring import services
from ..monitoring.services import MonitoringCheck, PrometheusCheck
from ..monitoring.spec import THRESHOLDS, Settings, normalize_network, read_settings
from . import firewall
from .base import (
    Model,
    build_file_spec,
    build_python_package_file_specs,
    get_python_package_install_directory,
    list_installed_python_module_globs,
)

NODE_EXPORTER = "prometheus-node-exporter.service"
REDIS_EXPORTER = "prometheus-redis-exporter.service"
POSTGRES_EXPORTER = "prometheus-postgres-exporter.service"
PROMETHEUS = "prometheus.service"
ALERTMANAGER = "prometheus-alertmanager.service"

SHIPPED = role_files.ROLES / "monitoring/files"
UNITS = "/etc/systemd/system"
LIBRARY = "/usr/local/lib/cistern"
PROGRAM_DIRECTORY = get_python_package_install_directory("monitoring")
RULES = "/etc/prometheus/rules"
TARGETS = "/etc/prometheus/targets"
DASHBOARDS = "/usr/local/share/cistern/dashboards"
CERTIFICATES = f"{UNITS}/cistern-certificates"
SYSUSERS = "/etc/sysusers.d/cistern-exporter.conf"
REDIS_PASSWORD = services.REDIS_PASSWORD.path
REDIS_WRAPPER = f"{LIBRARY}/redis-exporter-passwords"
POSTGRES_WRAPPER = "/usr/local/lib/cistern/postgres-exporter"
CITUS_QUERIES = "/etc/cistern/postgres-exporter-citus.yml"
CITUS_HA_QUERIES = "/etc/cistern/postgres-exporter-citus-ha.yml"
CITUS_CA = "/etc/prometheus/citus-ca.crt"
PROMETHEUS_CONFIG = "/etc/prometheus/prometheus.yml"
ALERTMANAGER_CONFIG = "/etc/prometheus/alertmanager.yml"
JOBS = ("node", "redis", "sentinel", "postgresql", "patroni", "etcd", "proxy")
# Files that match these patterns and are no longer declared are removed.
SWEEP = [f"{RULES}/*.yml", f"{RULES}/own/*", *(f"{TARGETS}/{job}.json" for job in JOBS), f"{DASHBOARDS}/*.json"]
# The operator may have written these.
SHARED = [f"{RULES}/*.yml", PROMETHEUS_CONFIG, ALERTMANAGER_CONFIG]
RULES_HEADER = "# Written by Cistern. To add rules, use monitoring_rules.\n"
CHECKS = [
    Check(
        ["promtool", "check", "config", "{root}" + PROMETHEUS_CONFIG], [PROMETHEUS_CONFIG, f"{RULES}/", f"{TARGETS}/"]
    ),
    Check(["amtool", "check-config", "{root}" + ALERTMANAGER_CONFIG], [ALERTMANAGER_CONFIG]),
]

Component = tuple[list[FileTemplate], list[Unit]]


def _format_drop_in_path(unit: str) -> str:
    return f"{UNITS}/{unit}.d/cistern.conf"


def _build_template_file_spec(path: str, values: Mapping[str, object] | None = None) -> FileTemplate:
    """Return a file specification that renders the role's templates/<path>.j2 to `path` on the host."""
    return build_file_spec(path, template=f"{path[1:]}.j2", vars=values)


def _build_static_file_spec(path: str, mode: str = "0644") -> FileTemplate:
    return build_file_spec(path, mode, source=path[1:])


def _build_copied_file_specs(sources: Iterable[object], directory: str) -> list[FileTemplate]:
    return [build_file_spec(f"{directory}/{Path(path).name}", source=path) for path in sorted(map(str, sources))]


def link_runbooks(rules: str, url: str) -> str:
    """Return a rule file with the path of each runbook replaced by its link below monitoring_runbook_url."""
    template = url if "{alert}" in url else url.rstrip("/") + "/{alert}.md"
    return re.sub(
        r"(?<=runbook_url: )\S+/(\w+)\.md", lambda found: json.dumps(template.replace("{alert}", found[1])), rules
    )


def describe_expected_values(check: PrometheusCheck, settings: Settings) -> dict[str, object]:
    """Return the variables of the template thresholds.yml.j2."""
    return {
        "thresholds": {**THRESHOLDS, **{str(name): value for name, value in settings.thresholds.items()}},
        "deployments": check.deployments,
        "instances": check.instances,
        "families": check.families,
        "backs_up_citus": check.backs_up_citus,
        "citus_pool_size": check.citus_pool_size,
    }


def read_citus_cas(inventory: Inventory) -> str:
    """Return the CAs with which Prometheus verifies Patroni, or "" if they are not on the controller yet."""
    authority = read_node(inventory[inventory.groups["citus"][0]]).authority
    return read_signing_ca(authority.dir, authority.certificate) + read_trusted_cas(authority.dir)


def _describe_takeover(unit: str, has_external_prometheus: bool) -> Takeover:
    replaced = {PROMETHEUS: [PROMETHEUS_CONFIG, *SWEEP], ALERTMANAGER: [ALERTMANAGER_CONFIG]}
    if unit in replaced:
        alternative = "To keep it, remove the host from the group monitoring and set monitoring_external_addresses."
    elif unit == NODE_EXPORTER:
        alternative = "To keep it, set monitoring_manage_node_exporter: false."
    else:
        alternative = "To keep it, move it to a unit with another name and port."
    return Takeover(
        unit=unit,
        marker=_format_drop_in_path(unit),
        files=[f"/etc/default/{unit.removesuffix('.service')}", *replaced.get(unit, [])],
        protects_running=has_external_prometheus and unit not in replaced,
        alternative=alternative,
    )


def _bracket_ipv6(address: str) -> str:
    return f"[{address}]" if ":" in address else address


def describe_removal(removal: Removal) -> UnitsSpec:
    """Return the systemd_units module's options for removing one component."""
    return UnitsSpec(files=[], keep_foreign=SHARED, removals=[removal])


REDIS_EXPORTER_REMOVAL = Removal(
    [REDIS_EXPORTER], [REDIS_WRAPPER, REDIS_PASSWORD, _format_drop_in_path(REDIS_EXPORTER)]
)
POSTGRES_EXPORTER_REMOVAL = Removal(
    [POSTGRES_EXPORTER], [CITUS_QUERIES, POSTGRES_WRAPPER, _format_drop_in_path(POSTGRES_EXPORTER)]
)
CERTIFICATE_METRICS_REMOVAL = Removal(
    ["cistern-certificates.timer"],
    [
        "/var/lib/prometheus/node-exporter/cistern-certificates.prom",
        *list_installed_python_module_globs(PROGRAM_DIRECTORY),
        SYSUSERS,
        f"{CERTIFICATES}.service",
        f"{CERTIFICATES}.timer",
    ],
)
PROMETHEUS_REMOVAL = Removal(
    [PROMETHEUS, ALERTMANAGER],
    [*SWEEP, CITUS_CA, ALERTMANAGER_CONFIG, PROMETHEUS_CONFIG, *map(_format_drop_in_path, (ALERTMANAGER, PROMETHEUS))],
)
NODE_EXPORTER_REMOVAL = Removal([NODE_EXPORTER], [_format_drop_in_path(NODE_EXPORTER)])
REMOVALS = [
    REDIS_EXPORTER_REMOVAL,
    POSTGRES_EXPORTER_REMOVAL,
    CERTIFICATE_METRICS_REMOVAL,
    PROMETHEUS_REMOVAL,
    NODE_EXPORTER_REMOVAL,
]


class Monitoring(Model):
    """The desired state of the exporters, Prometheus and Alertmanager on one machine.

    One inventory host, the owner, acts for its machine.
    """

    def __init__(self, variables: HostVariables) -> None:
        super().__init__(variables)
        self.check = self.results.require(Register.MONITORING_CHECK, MonitoringCheck)

    @property
    def is_owner(self) -> bool:
        """False also on a host of the play that is in none of the monitored groups."""
        return self.host in self.check.machines and self.machine.is_owner

    @property
    def machine(self) -> services.MachineServices:
        return self.check.machines[self.host]

    def describe_systemd_units(self) -> UnitsSpec:
        """Return the systemd_units options that install this machine's monitoring services and remove unneeded ones."""
        machine = self.machine
        has_server = bool(machine.redis or machine.postgresql)
        components = (
            (self._describe_node_exporter, NODE_EXPORTER_REMOVAL, read_settings(self.variables).manage_node_exporter),
            (self._describe_certificate_metrics_service, CERTIFICATE_METRICS_REMOVAL, has_server),
            (self._describe_redis_exporter, REDIS_EXPORTER_REMOVAL, machine.redis),
            (self._describe_postgres_exporter, POSTGRES_EXPORTER_REMOVAL, machine.postgresql),
            (self._describe_prometheus, PROMETHEUS_REMOVAL, machine.runs_prometheus),
        )
        present = [component() for component, _removal, wanted in components if wanted]
        foreign = self._list_foreign_components()
        return UnitsSpec(
            files=[file for files, _units in present for file in files],
            users=["cistern-exporter"] if has_server else [],
            units=[unit for _files, units in present for unit in units],
            remove_unlisted=SWEEP if machine.runs_prometheus else [],
            keep_foreign=SHARED,
            removals=[removal for _component, removal, wanted in components if not (wanted or removal in foreign)],
            checks=CHECKS if machine.runs_prometheus else [],
            checks_exporters=not self.variables.get_optional_boolean("cistern_firewall"),
            ownership_marker=_format_drop_in_path(PROMETHEUS) if machine.runs_prometheus else None,
        )

    def _list_foreign_components(self) -> list[Removal]:
        """Return the components that may belong to another inventory or play, and so are never removed implicitly."""
        own = normalize_network(self.machine.address)
        is_scraper = bool(own) and own in map(normalize_network, self.check.prometheus_addresses)
        is_foreign = (
            (REDIS_EXPORTER_REMOVAL, not self.groups["redis"]),
            (POSTGRES_EXPORTER_REMOVAL, not self.groups["citus"]),
            (PROMETHEUS_REMOVAL, is_scraper),
        )
        return [removal for removal, applies in is_foreign if applies]

    def describe_guarded_units(self) -> UnitsSpec:
        """Like describe_systemd_units(), but nothing is changed while a package is missing or a port is in use."""
        claims = self._describe_claims()
        # In check mode, the Redis role has not created the exporter's password file.
        if self["ansible_check_mode"]:
            claims = dataclasses.replace(claims, prerequisites=[])
        units = self.describe_systemd_units()
        return dataclasses.replace(units, packages=self.list_packages(), requires_packages=True, claims=claims)

    def describe_takeover_check(self) -> UnitsSpec:
        """Return systemd_units options that change nothing, and only report conflicts and unconfirmed risks."""
        return UnitsSpec(files=[], claims=dataclasses.replace(self._describe_claims(), prerequisites=[]))

    def _describe_claims(self) -> Claims:
        """Return the machine's claims, with the risks that cistern_confirm does not accept."""
        claims, settings = self.check.claims[self.host], read_settings(self.variables)
        if self.host in (str(name).strip() for name in self.confirmations):
            return claims
        drop_in = _format_drop_in_path(PROMETHEUS)
        retention = [
            RetentionLimit("monitoring_retention", settings.retention, "--storage.tsdb.retention.time", drop_in),
            RetentionLimit(
                "monitoring_retention_size", settings.retention_size, "--storage.tsdb.retention.size", drop_in
            ),
        ]
        return dataclasses.replace(
            claims,
            takeovers=[_describe_takeover(unit, bool(settings.external_addresses)) for unit in claims.managed_units],
            retention=retention if self.machine.runs_prometheus else [],
        )

    def list_packages(self) -> list[str]:
        machine = self.machine
        packages = {
            "prometheus-node-exporter": read_settings(self.variables).manage_node_exporter,
            **dict.fromkeys(("python3-prometheus-client", "openssl"), machine.redis or machine.postgresql),
            "prometheus-redis-exporter": machine.redis,
            "prometheus-postgres-exporter": machine.postgresql,
            # Their units reload with /bin/kill, which is in procps.
            **dict.fromkeys(("prometheus", "prometheus-alertmanager", "procps"), machine.runs_prometheus),
        }
        return [name for name, wanted in packages.items() if wanted]

    def format_resource_conflicts(self) -> str:
        """Return one error message that lists the resource conflicts on all machines of the play, or ""."""
        results = self.results.collect(Register.MONITORING_CONFIGURED, UnitsResult).values()
        errors = [text for result in results for text in result.refused]
        summary = Finding(
            "INVENTORY_INVALID",
            f"The inventory has {format_count(len(errors), 'error')}. The affected machines were not changed, and no "
            "packages were installed.",
        )
        return "\n".join([str(summary), *(f"- {text}" for text in errors)]) if errors else ""

    def build_uninstall_options(self) -> list[UnitsSpec]:
        """Return the units and files to remove for each monitoring component, or [] if this host is not a target."""
        target = self["cistern_target"]
        is_target = target == self.host or (target == "all" and self.is_owner)
        return [*map(describe_removal, REMOVALS)] if is_target else []

    def describe_firewall_removal(self) -> list[UnitsSpec]:
        """Return the removal of the firewall if this host is a target that runs only monitoring, or else []."""
        is_needed = self.build_uninstall_options() and self._would_orphan_firewall()
        return [describe_removal(firewall.REMOVAL)] if is_needed else []

    def _would_orphan_firewall(self) -> bool:
        """Whether this inventory manages the machine's firewall, and would no longer do so without monitoring."""
        locate = self.inventory.get_ssh_address_and_port
        servers = (name for key in ("redis", "redis_sentinel", "citus", "citus_etcd") for name in self.groups[key])
        is_managed = self.variables.get_optional_boolean("cistern_firewall") is not None
        return is_managed and locate(self.host) not in map(locate, servers)

    def _describe_exporter(
        self, unit: str, endpoint: str, other_files: Sequence[str] = (), other_addresses: Sequence[str] = ()
    ) -> tuple[FileTemplate, Unit]:
        """Return an exporter's systemd drop-in and unit. Changes to the drop-in or `other_files` cause a restart."""
        allowed = ["localhost", self.machine.address, *self.check.prometheus_addresses, *other_addresses]
        drop_in = _build_template_file_spec(
            _format_drop_in_path(unit), {"machine": self.machine, "allowed": " ".join(dict.fromkeys(allowed))}
        )
        return drop_in, Unit(unit, [*other_files, drop_in.path], ready=f"http://{endpoint}/metrics")

    def _describe_node_exporter(self) -> Component:
        drop_in, unit = self._describe_exporter(NODE_EXPORTER, self.machine.listen.node)
        return [drop_in], [unit]

    def _describe_certificate_metrics_service(self) -> Component:
        files = [
            _build_static_file_spec(SYSUSERS),
            _build_template_file_spec("/etc/tmpfiles.d/cistern-report.conf"),
            build_file_spec(LIBRARY, "0755"),
            *build_python_package_file_specs(PROGRAM_DIRECTORY, "monitoring"),
            _build_template_file_spec(f"{CERTIFICATES}.service"),
            _build_template_file_spec(f"{CERTIFICATES}.timer"),
        ]
        return files, [Unit("cistern-certificates.timer", [f"{CERTIFICATES}.timer"])]

    def _describe_redis_exporter(self) -> Component:
        machine = self.machine
        drop_in, unit = self._describe_exporter(
            REDIS_EXPORTER, machine.listen.redis, [REDIS_WRAPPER], machine.redis_hosts
        )
        # The exporter reads its credentials only at startup.
        credentials = [REDIS_PASSWORD, "/etc/ssl/cistern-redis/*/ca.crt", "/etc/ssl/cistern-redis/*/client.crt"]
        unit = dataclasses.replace(unit, files=[*unit.files, *credentials], unordered_files=[drop_in.path])
        return [_build_static_file_spec(REDIS_WRAPPER, "0755"), drop_in], [unit]

    def _describe_postgres_exporter(self) -> Component:
        paths = [CITUS_QUERIES, POSTGRES_WRAPPER]
        drop_in, unit = self._describe_exporter(POSTGRES_EXPORTER, self.machine.listen.postgresql, paths)
        queries, server = _build_static_file_spec(CITUS_QUERIES), self.machine.postgresql
        if server and server.group is not None:
            # The exporter reads only one file.
            sources = (role_files.ROLES / f"monitoring/files{path}" for path in (CITUS_QUERIES, CITUS_HA_QUERIES))
            queries = build_file_spec(CITUS_QUERIES, content="".join(each.read_text("utf-8") for each in sources))
        wrapper = _build_static_file_spec(POSTGRES_WRAPPER, "0755")
        return [build_file_spec("/etc/cistern", "0755"), queries, wrapper, drop_in], [unit]

    def _list_citus_ca_files(self) -> list[FileTemplate]:
        content = read_citus_cas(self.inventory)
        return [build_file_spec(CITUS_CA, content=content)] if content else []

    def _describe_prometheus(self) -> Component:
        check, settings = (
            self.results.require(Register.MONITORING_CHECK, PrometheusCheck),
            read_settings(self.variables),
        )
        bind = settings.bind
        local = _bracket_ipv6({"0.0.0.0": "127.0.0.1", "::": "::1"}.get(bind, bind))
        files = [
            *(build_file_spec(path, "0755") for path in (RULES, TARGETS, DASHBOARDS)),
            _build_template_file_spec(
                PROMETHEUS_CONFIG,
                {
                    "local_address": local,
                    "jobs": list(check.targets),
                    "deployments": check.deployments,
                    "external_name": "",
                },
            ),
            _build_template_file_spec(f"{RULES}/thresholds.yml", describe_expected_values(check, settings)),
            build_file_spec(
                ALERTMANAGER_CONFIG, "0600", "prometheus", template=f"{ALERTMANAGER_CONFIG[1:]}.j2", secret=True
            ),
            *(
                _build_template_file_spec(_format_drop_in_path(unit), {"listen_address": _bracket_ipv6(bind)})
                for unit in (PROMETHEUS, ALERTMANAGER)
            ),
            *(
                build_file_spec(f"{TARGETS}/{job}.json", content=json.dumps(records.dump(targets), indent=2) + "\n")
                for job, targets in sorted(check.targets.items())
            ),
            *(self._list_citus_ca_files() if "patroni" in check.targets else ()),
            *(
                build_file_spec(
                    f"{RULES}/{path.name}",
                    content=RULES_HEADER + link_runbooks(path.read_text("utf-8"), settings.runbook_url),
                )
                for path in sorted(SHIPPED.glob("rules/*.yml"))
            ),
            *_build_copied_file_specs(settings.rules, f"{RULES}/own"),
            *_build_copied_file_specs(SHIPPED.glob("dashboards/*.json"), DASHBOARDS),
        ]
        # Prometheus rereads target files without a reload.
        rules = [file.path for file in files if file.path.startswith(f"{RULES}/")]
        return files, [
            Unit(unit, [_format_drop_in_path(unit)], reloads, ready=f"http://{local}:{port}/-/ready")
            for unit, reloads, port in (
                (ALERTMANAGER, [ALERTMANAGER_CONFIG], settings.alertmanager_port),
                (PROMETHEUS, [PROMETHEUS_CONFIG, CITUS_CA, RULES, f"{RULES}/own", *rules], settings.prometheus_port),
            )
        ]


def _build_host_inspection_options(variables: HostVariables) -> dict[str, object]:
    """Return a request for the action observe, which is empty if monitoring was not validated."""
    status = variables.inventory.results.get_status(Register.MONITORING_CHECK)
    if not (status and status.succeeded and (model := Monitoring(variables)).is_owner):
        return {}
    return {"exporters": model.describe_guarded_units(), "needs_changes": {"exporters": {}}}


SPECS: dict[str, Callable[[HostVariables], object]] = {
    "is_enabled": lambda variables: variables.inventory.is_monitored,
    "is_owner": lambda variables: Monitoring(variables).is_owner,
    "packages": lambda variables: Monitoring(variables).list_packages(),
    "guarded_units": lambda variables: Monitoring(variables).describe_guarded_units(),
    "takeovers": lambda variables: Monitoring(variables).describe_takeover_check(),
    "units": lambda variables: Monitoring(variables).describe_systemd_units(),
    "conflicts": lambda variables: Monitoring(variables).format_resource_conflicts(),
    "removals": lambda variables: Monitoring(variables).build_uninstall_options(),
    "firewall_removal": lambda variables: Monitoring(variables).describe_firewall_removal(),
    "observation": _build_host_inspection_options,
}
