"""The PgBouncer service of a coordinator member."""

from __future__ import annotations

from ...module_utils.citus.access import POOLER
from ...module_utils.host.certificate import Pair
from ...module_utils.units.spec import Check, Unit, UnitsSpec
from ...module_utils.units.validate import ROOT
from ..citus import observation, pgbouncer_access, pgbouncer_config, spec
from .base import build_file_spec
from .citus_cluster import ClusterModel


def is_wanted(model: ClusterModel) -> bool:
    return model.is_present and model.node.pgbouncer is not None


def needs_tasks(model: ClusterModel) -> bool:
    """Whether this node has a PgBouncer service to configure or to remove."""
    return is_wanted(model) or observation.has_unit_installed(model.facts, model.node.pgbouncer_unit)


def build_units_spec(model: ClusterModel) -> UnitsSpec:
    """Return PgBouncer's files and unit. On a node that runs no PgBouncer, they are marked absent."""
    node, is_absent = model.node, not is_wanted(model)
    prefix, service = f"/etc/pgbouncer/cistern-{node.cluster}", node.pgbouncer_unit
    unit, script = f"/etc/systemd/system/{service}", f"{prefix}.sh"
    config, hba = f"{prefix}.ini", f"{prefix}-hba.conf"
    checker, settings = f"{prefix}-check.sh", node.pgbouncer.settings if node.pgbouncer else {}
    values = {
        "config_path": config,
        "hba_path": hba,
        "script_path": script,
        "socket_dir": spec.SOCKET_DIR,
        "runtime_dir": f"/run/{service.removesuffix('.service')}",
        "auth_user": POOLER,
        "addresses": ",".join(node.bind),
        "networks_by_role": pgbouncer_access.list_networks_by_role(node),
        "tls": Pair(spec.CERTIFICATE_FILE, spec.KEY_FILE),
        "pool_size": node.pgbouncer.pool_size if node.pgbouncer else 0,
        "settings": settings,
        "startup_settings": {name: settings[name] for name in pgbouncer_config.NEED_RESTART if name in settings},
    }
    templates = {
        config: "etc/pgbouncer/cistern.ini.j2",
        hba: "etc/pgbouncer/cistern-hba.conf.j2",
        script: "etc/pgbouncer/cistern.sh.j2",
        unit: "etc/systemd/system/cistern-pgbouncer.service.j2",
        checker: "etc/pgbouncer/cistern-check.sh.j2",
    }
    files = [build_file_spec(path, template=name, vars=values, absent=is_absent) for path, name in templates.items()]
    if is_absent:
        return UnitsSpec(files, units=[Unit(service, absent=True)])
    own = Unit(service, files=[unit, script], reloads=[config, hba, spec.CERTIFICATE_FILE])
    check = Check(["sh", ROOT + checker, ROOT + config], files=[config, checker])
    return UnitsSpec(files, units=[Unit("pgbouncer.service", absent=True), own], checks=[check], packages=["pgbouncer"])
