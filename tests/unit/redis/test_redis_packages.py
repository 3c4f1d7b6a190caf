"""Selection of packages to install or hold, and the directives that need a restart in each series."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.packages import Package
from ansible_collections.cistern.core.plugins.plugin_utils.redis import observation, packages, schema
from converged_instance import load_instance, make_converged_instance

NAMES = ["redis-server", "python3-redis"]


@pytest.mark.parametrize(
    "installed, version, wanted",
    [
        ({}, "", NAMES),
        ({"redis-server": "5:7.0.15-1", "python3-redis": "4.3.4-3"}, "", []),
        ({"redis-server": "5:7.0.15-1", "python3-redis": "4.3.4-3"}, "7.0", []),
        ({"redis-server": "5:7.0.15-1", "python3-redis": "4.3.4-3"}, "7.0.15", []),
        ({"redis-server": "5:7.0.15-1", "python3-redis": "4.3.4-3"}, "7.0.1", ["redis-server"]),
        ({"redis-server": "5:7.0.15-1", "python3-redis": "4.3.4-3"}, "7.2", ["redis-server"]),
        ({"redis-server": "5:7.0.15-1"}, "", ["python3-redis"]),
        ({"python3-redis": "4.3.4-3"}, "7.0", ["redis-server"]),
    ],
)
def test_installs_a_package_only_if_it_is_missing_or_differs_from_the_pinned_version(installed, version, wanted):
    found = {name: Package(text) for name, text in installed.items()}
    assert packages.list_packages_to_install(NAMES, found, version) == wanted


@pytest.mark.parametrize(
    "held, hold, mismatched",
    [
        ([], False, []),
        (["redis-server"], False, ["redis-server"]),
        (["redis-server", "redis-tools"], True, []),
        (["redis-tools"], True, ["redis-server"]),
        # Holds on other packages are not managed.
        (["python3-redis"], False, []),
    ],
)
def test_finds_redis_packages_with_the_wrong_apt_hold_state(held, hold, mismatched):
    names = ["redis-server", "redis-tools", "python3-redis"]
    installed = {name: Package("5:7.0.15-1", name in held) for name in names}
    assert packages.find_apt_hold_mismatches(installed, hold) == mismatched


INSTALLED = {name: {"version": "5:7.0.15-1", "hold": False} for name in NAMES}
HELD = {**INSTALLED, "redis-server": {"version": "5:7.0.15-1", "hold": True}}


@pytest.mark.parametrize(
    "installed, files, differs, instance, sentinel",
    [
        (INSTALLED, [], False, False, False),
        ({"redis-server": INSTALLED["redis-server"]}, [], False, True, True),
        # Holds are managed with the instance, not with Sentinel.
        (HELD, [], False, True, False),
        (INSTALLED, ["/etc/apt/sources.list.d/redis.sources"], False, True, False),
        (INSTALLED, [], True, True, True),
    ],
)
def test_package_or_configuration_drift_marks_a_host_as_needing_changes(installed, files, differs, instance, sentinel):
    observed = {"facts": {"packages": installed}, "differing_files": files}
    observed |= dict.fromkeys(("instance", "sentinel"), {"differs": differs})
    due = dict.fromkeys(("instance", "sentinel"), records.dump(packages.PackageRequirements(NAMES, "7.0", False)))
    assert observation.decide_changes(observed, {**due, "cache": {}}) == {"instance": instance, "sentinel": sentinel}


@pytest.mark.parametrize(
    "installed, files, expected", [(INSTALLED, [], False), (HELD, [], True), (INSTALLED, ["/etc/apt/a.pref"], True)]
)
def test_host_with_only_a_sentinel_follows_the_apt_variables(installed, files, expected):
    observed = {"facts": {"packages": installed}, "differing_files": files, "sentinel": {"differs": False}}
    due = {"sentinel": records.dump(packages.PackageRequirements(NAMES, "7.0", False))}
    assert observation.decide_changes(observed, due) == {"sentinel": expected}


def test_immutable_directives_differ_between_redis_versions():
    by_series = schema.list_immutable_directives()
    assert "port" in by_series["6.0"] and "port" not in by_series["6.2"]
    assert "dir" in by_series["7.0"] and "dir" not in by_series["6.2"]
    assert all("databases" in names and "maxmemory" not in names for names in by_series.values())


@pytest.mark.parametrize("version, series", [("7.0.15", "7.0"), ("7.3.0", "7.2"), ("9.1.0", "8.0"), ("", None)])
def test_unknown_redis_version_uses_the_directives_of_the_closest_older_known_release(version, series):
    spec, state = make_converged_instance()
    spec, _state = load_instance({**spec, "immutable": {each: [each] for each in ("7.0", "7.2", "8.0")}}, state)
    assert spec.list_immutable_directives(version) == ([series] if series else [])
