"""The inventories of the examples, labs, scenarios, drills and benchmarks are valid, and use only their addresses."""

import importlib
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import stack
import yaml
from example_passwords import OWN_PASSWORDS

ROOT = Path(__file__).resolve().parents[2]
# Parts of inventories, test cases, and the files that a benchmark leaves behind.
SKIPPED = re.compile(r"(^|/)\.|/node_modules|^(tests/changes/stacks|tests/unit/cases|bench/inventory|collections)\b")
EXAMPLES = {f"inventories/{name}/hosts.yml" for name in ("dev", "staging", "production")}
# These only start machines. Their tests write the inventories for Cistern, or do not run it.
WITHOUT_SERVERS = [f"molecule/{name}/inventory.yml" for name in ("production", "project", "quickstart", "setup")]
WITHOUT_SERVERS += ["tests/conformance/inventory/hosts.yml"]
# Files that a lab run creates in lab/.state, and that inventories read.
STATE_FILES = {
    "id_ed25519": "-----BEGIN OPENSSH PRIVATE KEY-----",
    "known_hosts": "* ssh-ed25519 AAAA",
    "packages-archive.fingerprint": "A" * 40,
    "citus-series-changes-citus": "13.2",
}
# {variable: value} that must each be reported on a host of the smoke scenario.
MISTAKES = {"redis_prot": 1, "citus_prot": 1, "redis_bind": ["{{ ansible_host }}", "10.213.44.10"]}
MISTAKES |= {"lab_subnet": None, "lab_network": None}
# A misspelled key of a group, which must also be reported.
UNKNOWN_KEY = "childern"


def is_inventory(path: Path) -> bool:
    text = path.read_text(encoding="utf-8")
    groups = re.search(r"(?m)^\w+:", text) and yaml.load(text, yaml.CBaseLoader)
    return isinstance(groups, dict) and any(
        isinstance(group, dict) and (name == "all" or group.keys() & {"hosts", "children", "vars"})
        for name, group in groups.items()
    )


def find_inventories() -> Iterator[str]:
    for directory, children, files in os.walk(ROOT):
        children[:] = [name for name in children if not SKIPPED.search(os.path.relpath(f"{directory}/{name}", ROOT))]
        paths = {Path(directory, name) for name in files if name.endswith(".yml")}
        yield from (str(path.relative_to(ROOT)) for path in paths if is_inventory(path))


def list_sources(path: Path) -> list[Path]:
    """A file without `lab_subnet` extends the file that its first line names, by default inventory.yml."""
    text = path.read_text(encoding="utf-8")
    if "lab_subnet:" in text or path.name in ("inventory.yml", "hosts.yml"):
        return [path]
    base = re.match(r"#.*?([\w./]+\.yml)", text)
    return [*list_sources(path.parent / (base[1] if base else "inventory.yml")), path]


def replace_passwords(inventory: Path) -> None:
    """Ansible reads the files of a group in alphabetical order, and the last value wins."""
    for group in inventory.with_name("group_vars").iterdir():
        (group / "zz_passwords.json").write_text(OWN_PASSWORDS)


def write_subnet(directory: Path, subnet: str) -> Path:
    path = directory / "subnet.yml"
    path.write_text(json.dumps({"all": {"vars": {"lab_network": "test", "lab_subnet": subnet}}}))
    return path


def write_stacks(root: Path, patch: pytest.MonkeyPatch) -> Iterator[list[Path]]:
    patch.setattr(stack, "ROOT", root)
    for name in stack.NETWORKS:
        each = stack.Stack(name, project=None)
        each.edit({})
        yield [write_subnet(each.directory, f"{each.network}.0/24"), each.directory / "hosts.yml"]


def list_subclasses(base: type) -> list[type]:
    return [base, *(each for child in base.__subclasses__() for each in list_subclasses(child))]


def write_benchmarks(root: Path, patch: pytest.MonkeyPatch) -> Iterator[list[Path]]:
    patch.syspath_prepend(ROOT / "bench")
    provisioners, scale, stacks, targets = map(importlib.import_module, ("provisioners", "scale", "stacks", "targets"))
    directory = shutil.copytree(ROOT / "bench/inventory", root / "bench/inventory")
    shutil.copy(ROOT / "lab/citus.yml", root / "lab")
    for name, path in {"ROOT": root, "STATE": root / "bench/.state", "INVENTORY": directory}.items():
        patch.setattr(provisioners, name, path)
    kinds = [kind for kind in list_subclasses(provisioners.Cistern) if kind is not targets.Operation]
    setups = {kind.__name__: kind(kind.__name__, 1) for kind in kinds}
    setups |= {layout: targets.Operation("redis", layout) for layout in (targets.SHARED, targets.SEPARATE)}
    for name, setup in setups.items():
        setup.slug = name.replace(" ", "-")
        setup.archive_scripts = ()
        setup.prepare(4 if isinstance(setup, provisioners.Citus) else 3, "128mb")
        # The separate machines do not exist.
        subnet = "0.0.0.0/0" if name == targets.SEPARATE else f"{provisioners.SUBNET}.0/24"
        yield [write_subnet(directory, subnet), directory / f"{setup.slug}.yml"]
    (root / "bench/.state").mkdir(exist_ok=True)
    for each in (kind(is_large=True) for kind in stacks.STACKS.values()):
        each.write_inventory()
        yield [each.inventory]
    (root / "bench/scale").mkdir()
    scale.write_inventory(root / "bench/scale", 20)
    yield [root / "bench/scale"]


def write_mistakes(root: Path) -> Iterator[list[Path]]:
    for name, value in MISTAKES.items():
        group = "citus" if name.startswith("citus_") else "redis"
        (root / f"{name}.yml").write_text(json.dumps({group: {"vars": {name: value}}}))
        yield [root / "molecule/smoke/inventory.yml", root / f"{name}.yml"]
    (root / f"{UNKNOWN_KEY}.yml").write_text(json.dumps({"all": {UNKNOWN_KEY: {"app": {}}}}))
    yield [root / "molecule/smoke/inventory.yml", root / f"{UNKNOWN_KEY}.yml"]


@pytest.mark.exhaustive
def test_inventories_are_valid(tmp_path):
    """Works on copies, so that the result does not depend on the contents of lab/.state."""
    found = sorted(find_inventories())
    assert {*EXAMPLES, "tests/drill/full_cache/sentinel.yml", "tests/vm/inventory.yml"} <= {*found}
    ignored = shutil.ignore_patterns(".*", "__pycache__", "node_modules")
    for directory in {Path(name).parent for name in found}:
        shutil.copytree(ROOT / directory, tmp_path / directory, ignore=ignored, dirs_exist_ok=True)
    (tmp_path / "lab/.state").mkdir(parents=True)
    for name, text in STATE_FILES.items():
        (tmp_path / "lab/.state" / name).write_text(text)
    for name in EXAMPLES:
        replace_passwords(tmp_path / name)
    inventories = [list_sources(tmp_path / name) for name in found]
    with pytest.MonkeyPatch.context() as patch:
        inventories += [*write_stacks(tmp_path, patch), *write_benchmarks(tmp_path, patch), *write_mistakes(tmp_path)]

    output = subprocess.check_output(
        [sys.executable, ROOT / "tests/support/inventory_check.py"],
        input=json.dumps({str(each[-1].relative_to(tmp_path)): each for each in inventories}, default=str),
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
        cwd=tmp_path,
        text=True,
    )

    errors = json.loads(output)
    for name in (*MISTAKES, UNKNOWN_KEY):
        assert any(name in error for error in errors.pop(f"{name}.yml"))
    for name in WITHOUT_SERVERS:
        assert "[INVENTORY_GROUP_MISSING]" in errors[name].pop()
    lines = [f"{name}: {error}" for name, own in errors.items() for error in own]
    assert not lines, "\n".join(lines)
