"""The programs that the roles install on hosts. Roles can be updated separately, so programs must be independent."""

import itertools
import re
from pathlib import Path, PurePosixPath

from ansible_collections.cistern.core.plugins.module_utils.host.steps import WriteFile
from ansible_collections.cistern.core.plugins.module_utils.units.plan import summarize_steps
from ansible_collections.cistern.core.plugins.plugin_utils.model import (
    base,
    cache,
    citus_backup,
    monitoring,
    redis_backup,
)
from messages import Message

ROLES = Path(__file__).resolve().parents[3] / "roles"
PROGRAMS = {
    "cache": ("cache", cache.PROGRAM_DIRECTORY),
    "citus": ("backup", citus_backup.PROGRAM_DIR),
    "monitoring": ("monitoring", monitoring.PROGRAM_DIRECTORY),
    "redis": ("backup", redis_backup.PROGRAM_DIRECTORY),
}


def test_background_jobs_do_not_share_installed_python_files():
    paths = [
        {file.path for file in base.build_python_package_file_specs(path, name)}
        for name, path in set(PROGRAMS.values())
    ]
    assert not any(one & other for one, other in itertools.combinations(paths, 2))


def test_pythonpath_of_each_systemd_unit_points_to_its_own_job_directory():
    for role, (_name, directory) in PROGRAMS.items():
        templates = "".join(path.read_text() for path in (ROLES / role / "templates").rglob("*.j2"))
        assert set(re.findall(r"PYTHONPATH=(\S+)", templates)) == {str(PurePosixPath(directory).parent)}


def test_removing_monitoring_deletes_the_prom_files_of_the_certificate_metrics_service():
    unit = (ROLES / "monitoring/templates/etc/systemd/system/cistern-certificates.service.j2").read_text()
    written = set(re.findall(r"\S+\.prom\b", unit))
    assert written and written <= {path for removal in monitoring.REMOVALS for path in removal.paths}


def test_installing_a_program_is_reported_as_one_line():
    for name, directory in PROGRAMS.values():
        steps = [WriteFile(file) for file in base.build_python_package_file_specs(directory, name)]
        assert summarize_steps(steps) == [Message("FILE_WRITE", PurePosixPath(directory).parent)]
