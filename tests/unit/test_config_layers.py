"""Each settings layer is defined at its own inventory level, because Ansible replaces dictionaries."""

from pathlib import Path

import pytest
from fast_yaml import load_yaml

ROOT = Path(__file__).resolve().parents[2]
INVENTORIES = sorted(path.parent for name in ("hosts", "inventory") for path in ROOT.glob(f"*/*/{name}.yml"))
INVENTORIES.remove(ROOT / "molecule/production")  # It overrides the sizes in inventories/production.
LEVELS = {"config": "everything", "group_config": "group", "host_config": "host"}
LAYERS = {f"{role}_{layer}": level for role in ("redis", "citus") for layer, level in LEVELS.items()}


def load(path):
    return load_yaml(path.read_text(encoding="utf-8"))


def layers_in(values, level):
    return [(layer, level) for layer in LAYERS if layer in (values or {})]


def level_of(group):
    """Return the inventory level of a group. An inventory has one Citus cluster, so `citus` counts as `all`."""
    return "everything" if group in ("all", "citus") else "group"


def inventory_layers(path):
    """Yield (layer, level, file) for each layer in an inventory. Vault files are skipped."""
    for file in sorted(path.glob("*_vars/**/*")):
        if not file.is_file() or file.read_text(encoding="utf-8").startswith("$ANSIBLE_VAULT"):
            continue
        kind, name = file.relative_to(path).parts[:2]
        level = "host" if kind == "host_vars" else level_of(name.split(".")[0])
        yield from ((*each, file) for each in layers_in(load(file), level))
    for file in [*path.glob("hosts.yml"), *path.glob("inventory.yml")]:
        yield from ((*each, file) for each in in_groups(load(file)))


def in_groups(groups):
    for name, group in (groups or {}).items():
        group = group or {}
        yield from layers_in(group.get("vars"), level_of(name))
        for values in (group.get("hosts") or {}).values():
            yield from layers_in(values, "host")
        yield from in_groups(group.get("children"))


def test_config_variables_are_set_only_at_their_intended_inventory_level():
    found = [each for path in INVENTORIES for each in inventory_layers(path)]
    assert {"redis_config", "redis_group_config"} <= {layer for layer, _level, _file in found}
    misplaced = [(layer, str(file.relative_to(ROOT))) for layer, level, file in found if level != LAYERS[layer]]
    assert misplaced == []


@pytest.mark.parametrize("path", INVENTORIES, ids=lambda path: str(path.relative_to(ROOT)))
def test_global_config_variable_is_defined_once_per_inventory(path):
    """With one in group_vars/all and one in group_vars/citus, Ansible would use only the second."""
    found = [layer for layer, level, _file in inventory_layers(path) if level == "everything"]
    assert len(found) == len(set(found))


@pytest.mark.parametrize(
    ("text", "layers"),
    [
        ("all: {vars: {redis_config: {}}}", [("redis_config", "everything")]),
        ("all: {children: {redis: {children: {cache: {vars: {redis_config: {}}}}}}}", [("redis_config", "group")]),
        ("all: {children: {redis: {hosts: {one: {redis_host_config: {}}, two: }}}}", [("redis_host_config", "host")]),
        ("all: {children: {citus: {vars: {citus_config: {}}}}}", [("citus_config", "everything")]),
        (
            "all: {children: {citus: {children: {citus_worker: {vars: {citus_group_config: {}}}}}}}",
            [("citus_group_config", "group")],
        ),
    ],
)
def test_inventory_scan_finds_config_variables_in_a_hosts_file(text, layers):
    assert list(in_groups(load_yaml(text))) == layers
