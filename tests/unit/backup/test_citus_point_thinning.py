"""Size drops, thinning and the printed list, with a restore point every five minutes."""

import time
from dataclasses import replace

from ansible_collections.cistern.core.plugins.module_utils.backup.citus import base_backup, retention
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import NodeSize, RestorePoint
from ansible_collections.cistern.core.plugins.plugin_utils.citus import restore

POINTS_PER_DAY = 288


def build_points(megabytes):
    """Return the points, newest first, for sizes that are oldest first."""
    points = []
    for number, size in enumerate(megabytes):
        name = time.strftime("cistern-%Y%m%dT%H%M%SZ", time.gmtime(number * 300))
        points.append(RestorePoint(name, number * 300, "db1", {}, {"db1": NodeSize(int(size * 2**20), 1)}))
    return points[::-1]


def thin(points):
    surplus = retention.select_surplus_points(points)
    return [point for point in points if point.name not in surplus]


def find_drops(points):
    return base_backup.find_restore_points_after_size_drop(points)[0]


def test_old_points_are_thinned_unless_named_or_accepted():
    points = build_points([100] * 14 * POINTS_PER_DAY)
    points[-5] = replace(points[-5], name="before-migration")
    points[-9] = replace(points[-9], accepted=True)
    kept = thin(points)
    assert kept[:POINTS_PER_DAY] == points[:POINTS_PER_DAY]
    assert kept[-3:] == [points[-9], points[-5], points[-1]]
    assert 435 < len(kept) < 445 and thin(kept) == kept


def test_deletion_that_spans_several_points_is_detected_also_after_thinning():
    points = build_points([100] * 17 + [80, 60] + [45] * 9 * POINTS_PER_DAY)
    for each in (points, thin(points)):
        assert find_drops(each)[points[0].name].earlier == points[-17].name


def test_thinning_does_not_turn_a_slow_decline_into_a_drop():
    points = build_points([*range(300, 20, -1), *[20] * 9 * POINTS_PER_DAY])
    assert find_drops(thin(points)) == {}


def test_list_is_short_and_has_the_notable_points():
    points = build_points([100] * 200 + [1] * 200)
    points[300] = replace(points[300], name="before-migration")
    lines = restore.format_restore_points(restore.Repository(points, {}))
    assert len(lines) < 20
    assert {points[index].name for index in (0, 200, 300, -1)} <= {line.split()[0] for line in lines}
