"""The data-safety guard, and the classification of every step type."""

import ast
import importlib
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.describe import PHASES
from ansible_collections.cistern.core.plugins.module_utils.host import safety
from messages import extract_error_code
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData

ROOT = Path(__file__).resolve().parents[2]
# In the cache report, "do" is advice for the operator.
SOURCES = sorted({*ROOT.glob("plugins/**/*.py")} - {*ROOT.glob("plugins/plugin_utils/cache/advice*.py")})
OPEN_SLOTS = "plugins/module_utils/redis/cluster/open_slots.py"
TABLES = [path for path in SOURCES if "\nSTEP_HAZARDS" in path.read_text()]
# Files that create steps for a planner in another directory.
FOREIGN_TABLES = {
    "plugins/module_utils/redis/users.py": "plugins/module_utils/redis/instance/hazards.py",
    "plugins/modules/citus_server.py": "plugins/module_utils/citus/server/hazards.py",
    "plugins/modules/redis_cluster.py": "plugins/module_utils/redis/cluster/hazards.py",
    "plugins/modules/redis_failover.py": "plugins/module_utils/redis/cluster/hazards.py",
    "plugins/plugin_utils/citus/restore.py": "plugins/module_utils/citus/restore/hazards.py",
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


def list_type_expressions(node):
    """Return the expressions that a node stores as "do": in a dict, as a keyword argument or by item assignment."""
    if isinstance(node, ast.Dict):
        return [value for key, value in zip(node.keys, node.values) if getattr(key, "value", None) == "do"]
    if isinstance(node, ast.Assign):
        return [node.value for each in node.targets if ast.unparse(each).endswith("['do']")]
    return [node.value] if isinstance(node, ast.keyword) and node.arg == "do" else []


def find_step_types(source):
    """Return the step types in a planner's source. A computed type is returned as "<expression>", which no table has.

    A function that stores one of its parameters as "do" is a step builder, whatever its name. Its calls are searched.
    """
    nodes = list(ast.walk(ast.parse(source)))
    values = [value for node in nodes for value in list_type_expressions(node)]
    for function in (node for node in nodes if isinstance(node, ast.FunctionDef)):
        parameters = [each.arg for each in function.args.args]
        calls = [node for node in nodes if isinstance(node, ast.Call) and ast.unparse(node.func) == function.name]
        for value in (value for node in ast.walk(function) for value in list_type_expressions(node)):
            if calls and getattr(value, "id", None) in parameters:
                values.remove(value)
                position = parameters.index(value.id)
                for call in calls:
                    named = [each.value for each in call.keywords if each.arg == value.id]
                    values.append([*call.args[position:], *named, call][0])
    for value in values:
        if isinstance(value, ast.IfExp):
            values += [value.body, value.orelse]
    return {
        value.value if isinstance(value, ast.Constant) else f"<{ast.unparse(value)}>"
        for value in values
        if not isinstance(value, ast.IfExp)
    }


def find_open_slot_types():
    """Return the types in the keys (order, type, source, target) by which open_slots.py groups its steps."""
    nodes = ast.walk(ast.parse((ROOT / OPEN_SLOTS).read_text()))
    keys = [
        node.args[0] for node in nodes if isinstance(node, ast.Call) and ast.unparse(node.func) == "found.setdefault"
    ]
    assert keys
    return {ast.literal_eval(key.elts[1]) for key in keys}


# {(file, computed type): a function that returns its possible values}
COMPUTED_TYPES = {
    (OPEN_SLOTS, "<do>"): find_open_slot_types,
    ("plugins/module_utils/redis/sentinel/plan.py", "<_build_step(**step)>"): lambda: find_step_types(
        (ROOT / "plugins/module_utils/redis/users.py").read_text()
    ),
    ("plugins/plugin_utils/citus/restore.py", "<phase>"): lambda: PHASES,
    ("plugins/plugin_utils/citus/data_safety.py", "<operation>"): lambda: ("converge", "maintenance"),
}


@pytest.mark.parametrize(
    ("source", "types"),
    [
        ('[{"do": "a" if x else "b"}, dict(do="c")]; step["do"] = "d"', {"a", "b", "c", "d"}),
        ('def make(at, kind): return {"do": kind}\nmake(1, "a"), make(1, kind="b")', {"a", "b"}),
        ('def make(at): return {"do": "a"}\nmake("host")', {"a"}),
        ('def make(do): return {"do": do}\nmake(name), {"do": other}', {"<name>", "<other>"}),
    ],
)
def test_source_scan_finds_plan_step_types_in_every_syntax(source, types):
    assert find_step_types(source) == types


def test_every_plan_step_type_is_classified_by_its_risk_of_data_loss():
    unclassified, count = {}, 0
    for path in SOURCES:
        name, types = str(path.relative_to(ROOT)), set()
        for found in find_step_types(path.read_text()):
            types.update(COMPUTED_TYPES[name, found]() if (name, found) in COMPUTED_TYPES else [found])
        candidates = [ROOT / FOREIGN_TABLES.get(name, name), path.with_name("hazards.py"), path.with_name("plan.py")]
        table = next((load_table(each) for each in candidates if each in TABLES), {})
        count += len(types)
        if missing := types - table.keys():
            unclassified[name] = missing
    assert count > 100, "the search no longer finds the planners' steps"
    assert not unclassified


@pytest.mark.parametrize("path", TABLES, ids=lambda path: str(path.relative_to(ROOT)))
def test_every_destructive_operation_has_a_data_loss_check_or_a_safeguard(path):
    for step_type, hazard in load_table(path).items():
        assert bool(hazard.effects) == bool(hazard.assess or hazard.safeguard), step_type


def test_data_loss_check_rejects_a_plan_step_with_no_risk_classification():
    with pytest.raises(KeyError):
        safety.refuse_unconfirmed_risks([{"do": "unknown"}], HAZARDS, {}, {})


@pytest.mark.parametrize(
    ("confirm", "refused"),
    [([], ["db1", "db2"]), (["db1"], ["db2"]), (["db", "db10", "all", "true", "*", ""], ["db1", "db2"])],
)
def test_data_loss_check_reports_every_risk_that_the_operator_has_not_confirmed(confirm, refused):
    steps = [{"do": "read"}, {"do": "erase", "on": "db1"}, {"do": "erase", "on": "db2"}]
    with pytest.raises(LosesData) as raised:
        safety.refuse_unconfirmed_risks(steps, HAZARDS, {"confirm": confirm}, {})
    found = [(extract_error_code(message), message.split()[-1]) for message in raised.value.args]
    assert found == [("TEST_LOSS", f"cistern_confirm={target}") for target in refused]


def test_destructive_step_is_allowed_once_the_operator_confirms_its_host():
    risks = safety.refuse_unconfirmed_risks([{"do": "erase", "on": "db2"}], HAZARDS, {"confirm": ["db1", " db2"]}, {})
    assert [risk.target for risk in risks] == ["db2"]


def test_destructive_step_without_a_target_name_is_always_refused():
    with pytest.raises(LosesData):
        safety.refuse_unconfirmed_risks([{"do": "erase", "on": None}], HAZARDS, {"confirm": ["", "None"]}, {})
