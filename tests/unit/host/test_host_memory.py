"""The memory of a machine, with the cgroup files of the kernel's admin-guide/cgroup-v2 and cgroup-v1/memory."""

import os

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import memory

V2 = {"memory.max": 5000, "memory.current": 4500, "memory.stat": "anon 3000\nactive_file 500\ninactive_file 1000"}
V1 = {"memory.limit_in_bytes": 5000, "memory.usage_in_bytes": 4500, "memory.stat": "total_inactive_file 1500"}


@pytest.mark.parametrize(
    ("group", "files", "total", "available"),
    [
        ("", {}, 10240, 8192),
        ("", {**V2, "memory.max": "max"}, 10240, 8192),
        ("", V2, 5000, 2000),
        ("system.slice", V2, 5000, 2000),
        ("system.slice/job.service", V2, 10240, 2000),
        ("user.slice", V2, 10240, 8192),
        ("memory", V1, 5000, 2000),
        ("memory", {**V1, "memory.limit_in_bytes": 9223372036854771712}, 10240, 8192),
    ],
)
def test_cgroup_limits_lower_the_memory(tmp_path, monkeypatch, group, files, total, available):
    for name, content in {
        "meminfo": "MemTotal:  10 kB\nMemAvailable:  8 kB",
        f"{os.getpid()}/cgroup": "0::/system.slice/job.service",
        **{f"cgroup/{group}/{name}": content for name, content in files.items()},
    }.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(f"{content}\n")
    monkeypatch.setattr(memory, "PROC", str(tmp_path))
    monkeypatch.setattr(memory, "CGROUPS", str(tmp_path / "cgroup"))
    assert (memory.read_total_bytes(), memory.read_available_bytes()) == (total, available)


@pytest.mark.parametrize(("root", "name"), [("", "memory.max"), ("memory", "memory.limit_in_bytes")])
def test_units_are_limited_by_their_own_cgroup_and_their_slice(tmp_path, monkeypatch, root, name):
    for group, limit in {
        "a.service": 5000,
        "b.service": 1 << 62,
        "c.slice": 3000,
        "c.slice/c@1.service": "max",
    }.items():
        directory = tmp_path / root / "system.slice" / group
        directory.mkdir(parents=True)
        (directory / name).write_text(f"{limit}\n")
    monkeypatch.setattr(memory, "CGROUPS", str(tmp_path))
    assert memory.read_unit_limits() == {"a.service": 5000, "c@1.service": 3000}
