"""The desired state of the exporters, Prometheus and Alertmanager on one machine."""

import json
from pathlib import Path

from ..common import role_files
from .base import (
    Model,
    build_file_spec,
    build_python_package_file_specs,
    get_python_package_install_directory,
    list_installed_python_module_globs,
)

THRESHOLDS = role_files.load_yaml_file(Path(__file__).parents[1] / "monitoring/data/thresholds.yml")

NODE_EXPORTER = "prometheus-node-exporter.service"
REDIS_EXPORTER = "prometheus-redis-exporter.service"
POSTGRES_EXPORTER = "prometheus-postgres-exporter.service"
PROMETHEUS = "prometheus.service"
ALERTMANAGER = "prometheus-alertmanager.service"

UNITS = "/etc/systemd/system"
LIBRARY = "/usr/local/lib/cistern"
PROGRAM_DIRECTORY = get_python_package_install_directory("monitoring")
RULES = "/etc/prometheus/rules"
TARGETS = "/etc/prometheus/targets"
DASHBOARDS = "/usr/local/share/cistern/dashboards"
CERTIFICATES = f"{UNITS}/cistern-certificates"
SYSUSERS = "/etc/sysusers.d/cistern-exporter.conf"
REDIS_PASSWORD = "/etc/cistern/cistern-exporter.password"
REDIS_WRAPPER = f"{LIBRARY}/redis-exporter-passwords"
CITUS_QUERIES = "/etc/cistern/postgres-exporter-citus.yml"
CITUS_HA_QUERIES = "/etc/cistern/postgres-exporter-citus-ha.yml"
PROMETHEUS_CONFIG = "/etc/prometheus/prometheus.yml"
ALERTMANAGER_CONFIG = "/etc/prometheus/alertmanager.yml"
# Files that match these patterns and are no longer declared are removed.
SWEEP = [f"{RULES}/*.yml", f"{RULES}/own/*", f"{TARGETS}/*.json", f"{DASHBOARDS}/*.json"]
CHECKS = [
    {
        "command": ["promtool", "check", "config", "{root}" + PROMETHEUS_CONFIG],
        "files": [PROMETHEUS_CONFIG, f"{RULES}/", f"{TARGETS}/"],
    },
    {"command": ["amtool", "check-config", "{root}" + ALERTMANAGER_CONFIG], "files": [ALERTMANAGER_CONFIG]},
]


def _format_drop_in_path(unit):
    return f"{UNITS}/{unit}.d/cistern.conf"


def _build_template_file_spec(path, values=None, **options):
    """Return a file specification that renders the role's templates/<path>.j2 to `path` on the host."""
    return build_file_spec(path, template=f"{path[1:]}.j2", vars=values or {}, **options)


def _build_static_file_spec(path, mode="0644"):
    return build_file_spec(path, mode, source=path[1:])


def _build_copied_file_specs(sources, directory):
    return [build_file_spec(f"{directory}/{Path(path).name}", source=path) for path in sorted(map(str, sources))]


def _bracket_ipv6(address):
    return f"[{address}]" if ":" in address else address


def _build_unit_removal_options(units, *paths):
    """Return the systemd_units module's options for removing `units` and then deleting `paths` in order.

    The module removes nothing unless the last entry of `paths` exists, because only the monitoring role creates that
    file.
    """
    return {
        "units": [{"name": name, "absent": True} for name in units],
        "remove_unlisted": list(paths),
        "only_if_exists": paths[-1],
    }


REDIS_EXPORTER_REMOVAL = _build_unit_removal_options(
    [REDIS_EXPORTER], REDIS_WRAPPER, REDIS_PASSWORD, _format_drop_in_path(REDIS_EXPORTER)
)
CERTIFICATE_METRICS_REMOVAL = _build_unit_removal_options(
    ["cistern-certificates.timer"],
    "/var/lib/prometheus/node-exporter/cistern-certificates.prom",
    *list_installed_python_module_globs(PROGRAM_DIRECTORY),
    *(f"{LIBRARY}/certificates", f"{CERTIFICATES}.service", f"{CERTIFICATES}.timer"),
)
NODE_EXPORTER_REMOVAL = _build_unit_removal_options([NODE_EXPORTER], SYSUSERS, _format_drop_in_path(NODE_EXPORTER))
REMOVALS = [
    REDIS_EXPORTER_REMOVAL,
    _build_unit_removal_options([POSTGRES_EXPORTER], CITUS_QUERIES, _format_drop_in_path(POSTGRES_EXPORTER)),
    CERTIFICATE_METRICS_REMOVAL,
    _build_unit_removal_options(
        [PROMETHEUS, ALERTMANAGER],
        *(
            *SWEEP,
            ALERTMANAGER_CONFIG,
            PROMETHEUS_CONFIG,
            _format_drop_in_path(ALERTMANAGER),
            _format_drop_in_path(PROMETHEUS),
        ),
    ),
    NODE_EXPORTER_REMOVAL,
]


class Monitoring(Model):
    """The desired state of the exporters, Prometheus and Alertmanager on one machine.

    One inventory host, the owner, acts for its machine. Each component method returns (files, units).
    """

    def __init__(self, variables):
        super().__init__(variables)
        self.check = self.require_registered_result("__monitoring_check")
        # Empty on a host of the play that is in none of the monitored groups.
        self.machine = self.check["machines"].get(self.host, {})
        self.has_redis, self.has_postgresql = bool(self.machine.get("redis")), bool(self.machine.get("postgresql"))

    def compute_task_conditions(self):
        """Return {is_owner}: whether this inventory host configures monitoring for its machine."""
        return {"is_owner": self.machine.get("is_owner", False)}

    def describe_prerequisites(self):
        """Return the systemd_units module's options for checking that a machine is ready for monitoring.

        They list the packages that must be installed, and the ports and unit names that must be free.
        """
        packages = {
            "prometheus-node-exporter": True,
            "python3-prometheus-client": self.has_redis or self.has_postgresql,
            "prometheus-redis-exporter": self.has_redis,
            "prometheus-postgres-exporter": self.has_postgresql,
            **dict.fromkeys(("prometheus", "prometheus-alertmanager"), self.machine["watches"]),
        }
        claims = self.check["claims"][self.host]
        # In check mode, the Redis role has not created the exporter's password file.
        if self["ansible_check_mode"] or not self.has_redis:
            claims = {**claims, "needs": []}
        return {
            "packages": [name for name, wanted in packages.items() if wanted],
            "requires_packages": True,
            "claims": claims,
        }

    def describe_systemd_units(self):
        """Return the systemd_units options that install this machine's exporters, Prometheus and Alertmanager."""
        has_server, has_prometheus = self.has_redis or self.has_postgresql, self.machine["watches"]
        components = (
            (self._describe_node_exporter, True),
            (self._describe_certificate_metrics_service, has_server),
            (self._describe_redis_exporter, self.has_redis),
            (self._describe_postgres_exporter, self.has_postgresql),
            (self._describe_prometheus, has_prometheus),
        )
        present = [component() for component, wanted in components if wanted]
        return {
            "files": [file for files, _units in present for file in files],
            "users": ["cistern-exporter"] if has_server else [],
            "units": [unit for _files, units in present for unit in units],
            "remove_unlisted": SWEEP if has_prometheus else [],
            "checks": CHECKS,
            "checks_exporters": not self.variables.get_optional_boolean("cistern_firewall"),
            **({"ownership_marker": _format_drop_in_path(PROMETHEUS)} if has_prometheus else {}),
        }

    def format_resource_conflicts(self):
        """Return one error message that lists the resource conflicts on all machines of the play, or ""."""
        results = self.collect_registered_results("__monitoring_configured").values()
        errors = [text for result in results for text in result.get("refused", [])]
        summary = (
            f"[INVENTORY_INVALID] The inventory has {len(errors)} error{'s' if len(errors) > 1 else ''}. "
            "The affected machines were not changed, and no packages were installed."
        )
        return "\n".join([summary, *(f"- {text}" for text in errors)]) if errors else ""

    def build_uninstall_options(self):
        """Return the systemd_units options that uninstall each component, if cistern_target selects this host."""
        target = self["cistern_target"]
        return REMOVALS if target == self.host or (target == "all" and self.machine.get("is_owner")) else []

    def _describe_exporter(self, unit, kind, other_files=(), other_addresses=()):
        """Return an exporter's systemd drop-in and unit. Changes to the drop-in or `other_files` cause a restart."""
        allowed = ["localhost", self.machine["address"], *self.check["prometheus_addresses"], *other_addresses]
        drop_in = _build_template_file_spec(
            _format_drop_in_path(unit), {"machine": self.machine, "allowed": " ".join(dict.fromkeys(allowed))}
        )
        ready = f"http://{self.machine['listen'][kind]}/metrics"
        return drop_in, {"name": unit, "files": [*other_files, drop_in["path"]], "ready": ready}

    def _describe_node_exporter(self):
        drop_in, unit = self._describe_exporter(NODE_EXPORTER, "node")
        return [drop_in], [unit]

    def _describe_certificate_metrics_service(self):
        files = [
            _build_static_file_spec(SYSUSERS),
            _build_template_file_spec("/etc/tmpfiles.d/cistern-report.conf"),
            build_file_spec(LIBRARY, "0755"),
            *build_python_package_file_specs(PROGRAM_DIRECTORY, "monitoring"),
            _build_template_file_spec(f"{UNITS}/cistern-certificates.service"),
            _build_template_file_spec(f"{CERTIFICATES}.timer"),
            # Earlier versions installed a shell script.
            build_file_spec(f"{LIBRARY}/certificates", absent=True),
        ]
        return files, [{"name": "cistern-certificates.timer", "files": [f"{CERTIFICATES}.timer"]}]

    def _describe_redis_exporter(self):
        drop_in, unit = self._describe_exporter(REDIS_EXPORTER, "redis", [REDIS_WRAPPER], self.machine["redis_hosts"])
        # The exporter reads its credentials only at startup.
        unit["files"] += [REDIS_PASSWORD, "/etc/ssl/cistern-redis/*/ca.crt", "/etc/ssl/cistern-redis/*/client.crt"]
        return [_build_static_file_spec(REDIS_WRAPPER, "0755"), drop_in], [unit]

    def _describe_postgres_exporter(self):
        drop_in, unit = self._describe_exporter(POSTGRES_EXPORTER, "postgresql", [CITUS_QUERIES])
        queries = _build_static_file_spec(CITUS_QUERIES)
        if self.machine["postgresql"].get("group") is not None:
            # The exporter reads only one file.
            sources = (role_files.ROLES / f"monitoring/files{path}" for path in (CITUS_QUERIES, CITUS_HA_QUERIES))
            queries = build_file_spec(CITUS_QUERIES, content="".join(each.read_text("utf-8") for each in sources))
        return [build_file_spec("/etc/cistern", "0755"), queries, drop_in], [unit]

    def _describe_prometheus(self):
        bind, shipped = self["monitoring_bind"], role_files.ROLES / "monitoring/files"
        local = _bracket_ipv6({"0.0.0.0": "127.0.0.1", "::": "::1"}.get(bind, bind))
        targets, deployments = self.check["targets"], self.check["deployments"]
        declared = {key: self.check[key] for key in ("deployments", "instances", "families", "backs_up_citus")}
        thresholds = {**THRESHOLDS, **self["monitoring_thresholds"]}
        files = [
            *(build_file_spec(path, "0755") for path in (RULES, TARGETS, DASHBOARDS)),
            _build_template_file_spec(
                PROMETHEUS_CONFIG, {"local_address": local, "jobs": list(targets), "deployments": deployments}
            ),
            _build_template_file_spec(f"{RULES}/thresholds.yml", {"thresholds": thresholds, **declared}),
            _build_template_file_spec(ALERTMANAGER_CONFIG, mode="0600", owner="prometheus", secret=True),
            *(
                _build_template_file_spec(_format_drop_in_path(unit), {"listen_address": _bracket_ipv6(bind)})
                for unit in (PROMETHEUS, ALERTMANAGER)
            ),
            *(
                build_file_spec(f"{TARGETS}/{job}.json", content=json.dumps(targets[job], indent=2) + "\n")
                for job in sorted(targets)
            ),
            *_build_copied_file_specs(shipped.glob("rules/*.yml"), RULES),
            *_build_copied_file_specs(self["monitoring_rules"], f"{RULES}/own"),
            *_build_copied_file_specs(shipped.glob("dashboards/*.json"), DASHBOARDS),
        ]
        # Prometheus rereads target files without a reload.
        rules = [file["path"] for file in files if file["path"].startswith(f"{RULES}/")]
        services = (
            (ALERTMANAGER, [ALERTMANAGER_CONFIG], self["monitoring_alertmanager_port"]),
            (PROMETHEUS, [PROMETHEUS_CONFIG, RULES, f"{RULES}/own", *rules], self["monitoring_prometheus_port"]),
        )
        return files, [
            {
                "name": unit,
                "files": [_format_drop_in_path(unit)],
                "reloads": reloads,
                "ready": f"http://{local}:{port}/-/ready",
            }
            for unit, reloads, port in services
        ]


def _build_host_inspection_options(variables):
    """Return the observe action's options for inspecting the exporters, or {} if monitoring was not validated."""
    if not Model(variables).get_registered_result("__monitoring_check").get("machines"):
        return {}
    model = Monitoring(variables)
    if not model.compute_task_conditions()["is_owner"]:
        return {}
    return {
        "exporters": {**model.describe_systemd_units(), **model.describe_prerequisites()},
        "needs_changes": {"exporters": {}},
    }


SPECS = {
    "is_enabled": lambda variables: bool(variables["groups"]["monitoring"]),
    "state": lambda variables: Monitoring(variables).compute_task_conditions(),
    "prerequisites": lambda variables: Monitoring(variables).describe_prerequisites(),
    "units": lambda variables: Monitoring(variables).describe_systemd_units(),
    "conflicts": lambda variables: Monitoring(variables).format_resource_conflicts(),
    "removals": lambda variables: Monitoring(variables).build_uninstall_options(),
    "observation": _build_host_inspection_options,
}
