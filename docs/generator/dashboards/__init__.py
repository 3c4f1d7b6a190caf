"""Generate the Grafana dashboards of the monitoring role."""

import json

from generator.dashboards.citus import build_citus_dashboard
from generator.dashboards.families import build_families_dashboard
from generator.dashboards.instance import build_instance_dashboard
from generator.dashboards.overview import build_overview_dashboard


def render_dashboards():
    """Return {file name: JSON} of the dashboards."""
    boards = [
        build_overview_dashboard(),
        build_instance_dashboard(),
        build_families_dashboard(),
        build_citus_dashboard(),
    ]
    return {f"{board['uid']}.json": json.dumps(board, indent=1, ensure_ascii=False) + "\n" for board in boards}
