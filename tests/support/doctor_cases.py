"""The test cases of the doctor's findings. A case is named after its code, optionally followed by .VARIANT."""

import functools
import re

from ansible_collections.cistern.core.plugins.plugin_utils.doctor.diagnosis import DoctorFinding, HostEvidence
from case_files import Cases
from doctor_cluster import make_healthy_cluster
from doctor_evidence import evaluate_changes, make_healthy_citus_groups, make_healthy_deployment

CASES = Cases("doctor/findings", "fires", "quiet")


def get_code(case_name):
    return case_name.partition(".")[0].upper().replace("-", "_")


def select_baseline(case_name):
    """Return the function that makes the healthy state which a case modifies."""
    if re.match(
        r"etcd-|citus-(no-|multiple-|standby-|patroni-|etcd-|disconnect-|failover-|node-(data|foreign|address)|coord)",
        case_name,
    ):
        return make_healthy_citus_groups
    return make_healthy_cluster if case_name.startswith("cluster-") else make_healthy_deployment


@functools.cache
def evaluate_case(case_name: str, part: str) -> tuple[list[DoctorFinding], dict[str, HostEvidence]]:
    """Return (findings, evidence) for the "fires" or "quiet" part of a case. Do not modify the shared result."""
    return evaluate_changes(CASES.read(case_name)[part], select_baseline(case_name))
