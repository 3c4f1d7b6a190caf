"""Normalization and containment of paths on a host."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.common.paths import is_within_directory, normalize_path


@pytest.mark.parametrize(
    ("path", "normalized"),
    [
        ("/var/lib/redis", "/var/lib/redis"),
        ("/var//lib/./redis/", "/var/lib/redis"),
        ("//var/lib/../log", "/var/log"),
        # A relative path is left unchanged; validation rejects it separately.
        ("var/lib/../log", "var/lib/../log"),
        ("", ""),
    ],
)
def test_normalizes_absolute_paths(path, normalized):
    assert normalize_path(path) == normalized


def test_path_normalization_resolves_known_symlinks():
    real = {"/var/run": "/run", "/var/lock": "/run/lock"}
    assert [normalize_path(path, real) for path in ("/var/run/", "/var/lock", "/var/log")] == [
        "/run",
        "/run/lock",
        "/var/log",
    ]


@pytest.mark.parametrize(
    ("path", "directory", "is_inside"),
    [("/srv/a", "/srv", True), ("/srv", "/srv", True), ("/srv2", "/srv", False), ("/srv", "/srv/a", False)],
)
def test_directory_contains_itself_and_its_descendants(path, directory, is_inside):
    assert is_within_directory(path, directory) is is_inside
