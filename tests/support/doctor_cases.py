"""The case files of the doctor's findings. A file is named after its code, optionally followed by .VARIANT."""

import re

from case_files import Cases
from doctor_cluster import make_healthy_cluster
from doctor_evidence import make_healthy_citus_groups, make_healthy_deployment

CASES = Cases("doctor/findings", "fires", "quiet")


def get_code(path):
    return path.name.partition(".")[0].upper().replace("-", "_")


def select_baseline(path):
    """Return the function that makes the healthy state which a case file modifies."""
    if re.match(
        r"etcd-|citus-(no-|multiple-|standby-|patroni-|etcd-|failover-|node-(data|foreign|address)|coord)", path.name
    ):
        return make_healthy_citus_groups
    return make_healthy_cluster if path.name.startswith("cluster-") else make_healthy_deployment
