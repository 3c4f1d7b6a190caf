"""Detect drift in systemd units, their files and their users."""

from ..host import facts, fs
from ..host.claims import conflicts
from ..host.claims import observe as claims
from . import health
from .observe import read_units_files_and_users
from .options import parse_desired_state
from .plan import plan_unit_changes


def detect_unit_drift(params):
    """Check whether systemd units, their files or their users differ from the desired state.

    Return {differs, notes, health}. Resource conflicts and missing packages count as drift.
    """
    want, _secret = parse_desired_state(params)
    if conflicts.find_host_resource_conflicts(
        want["claims"], claims.inspect_required_host_resources(want["claims"])
    ) or facts.find_missing_packages(want["packages"]):
        return {"differs": True, "notes": []}
    if want["only_if_exists"] and not fs.exists(want["only_if_exists"]):
        return {"differs": False, "notes": []}
    steps = plan_unit_changes(want, read_units_files_and_users(want))
    problems = health.describe_failed_units(want) + health.describe_exposed_exporters(want)
    return {"differs": bool(steps), "notes": [], "health": problems}
