"""The data-safety guard, and the classification of every step type."""

import ast
import importlib
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import safety
from ansible_collections.cistern.core.plugins.module_utils.host.codes import code_of
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData

ROOT = Path(__file__).resolve().parents[2]
SOURCES = sorted(ROOT.glob("plugins/module*/**/*.py"))
TABLES = [path for path in SOURCES if "\nSTEP_HAZARDS" in path.read_text()]
# Files that create steps for a planner in another directory.
FOREIGN_TABLES = {
    "plugins/module_utils/redis/users.py": "plugins/module_utils/redis/instance/hazards.py",
    "plugins/modules/citus_server.py": "plugins/module_utils/citus/server/hazards.py",
    "plugins/modules/redis_cluster.py": "plugins/module_utils/redis/cluster/hazards.py",
    "plugins/modules/redis_failover.py": "plugins/module_utils/redis/cluster/hazards.py",
}
HAZARDS = {
    "read": safety.HARMLESS,
    "erase": safety.Hazard(
        safety.Effect.DESTROYS_DATA, lambda step, _want, _have: [safety.Risk("[TEST_LOSS] Loss.", "Fix.", step["on"])]
    ),
}


def load_table(path):
    name = ".".join(path.relative_to(ROOT).with_suffix("").parts)
    return importlib.import_module(f"ansible_collections.cistern.core.{name}").STEP_HAZARDS


def find_step_types(path):
    """Return the literal types in `{"do": ...}` and `_step(...)`. The guard rejects computed types at run time."""
    values = []
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.Dict):
            values += [value for key, value in zip(node.keys, node.values) if getattr(key, "value", None) == "do"]
        elif isinstance(node, ast.Call) and getattr(node.func, "id", None) == "_step":
            values += node.args[:1]
    for value in values:
        if isinstance(value, ast.IfExp):
            values += [value.body, value.orelse]
    return {value.value for value in values if isinstance(value, ast.Constant)}


def test_every_step_type_is_classified():
    unclassified, count = {}, 0
    for path in SOURCES:
        name, types = str(path.relative_to(ROOT)), find_step_types(path)
        candidates = [ROOT / FOREIGN_TABLES.get(name, name), path.with_name("hazards.py"), path.with_name("plan.py")]
        table = next((load_table(each) for each in candidates if each in TABLES), {})
        count += len(types)
        if missing := types - table.keys():
            unclassified[name] = missing
    assert count > 50, "the search no longer finds the planners' steps"
    assert not unclassified


@pytest.mark.parametrize("path", TABLES, ids=lambda path: str(path.relative_to(ROOT)))
def test_every_hazard_has_an_assessment_or_a_safeguard(path):
    for step_type, hazard in load_table(path).items():
        assert bool(hazard.effects) == bool(hazard.assess or hazard.safeguard), step_type


def test_guard_rejects_an_unclassified_step():
    with pytest.raises(KeyError):
        safety.guard([{"do": "unknown"}], HAZARDS, {}, {})


@pytest.mark.parametrize(
    ("confirm", "refused"),
    [([], ["db1", "db2"]), (["db1"], ["db2"]), (["db", "db10", "all", "true", "*", ""], ["db1", "db2"])],
)
def test_guard_reports_every_unconfirmed_target(confirm, refused):
    steps = [{"do": "read"}, {"do": "erase", "on": "db1"}, {"do": "erase", "on": "db2"}]
    with pytest.raises(LosesData) as raised:
        safety.guard(steps, HAZARDS, {"confirm": confirm}, {})
    found = [(code_of(message), message.split()[-1]) for message in raised.value.args]
    assert found == [("TEST_LOSS", f"cistern_confirm={target}") for target in refused]


def test_guard_returns_confirmed_risks():
    risks = safety.guard([{"do": "erase", "on": "db2"}], HAZARDS, {"confirm": ["db1", " db2"]}, {})
    assert [risk.target for risk in risks] == ["db2"]


def test_a_risk_without_a_target_cannot_be_confirmed():
    with pytest.raises(LosesData):
        safety.guard([{"do": "erase", "on": None}], HAZARDS, {"confirm": ["", "None"]}, {})
