"""The data-safety guard, and the classification of every step type."""

import dataclasses
import importlib
import inspect
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import safety
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData
from messages import CODE

ROOT = Path(__file__).resolve().parents[2]


def list_step_types():
    types = set()
    for path in ROOT.glob("plugins/*_utils/**/*.py"):
        if "hazard" in path.read_text(encoding="utf-8"):
            name = ".".join(path.relative_to(ROOT).with_suffix("").parts)
            members = vars(importlib.import_module(f"ansible_collections.cistern.core.{name}")).values()
            types |= {each for each in members if inspect.isclass(each) and safety.Step in getattr(each, "__mro__", ())}
    # Base classes need no classification, unless they have a code of their own.
    concrete = [each for each in types if "code" in vars(each) or not each.__subclasses__()]
    return sorted(concrete, key=lambda each: (each.__module__, each.__name__))


STEP_TYPES = list_step_types()


def test_step_types_are_found():
    assert len(STEP_TYPES) > 100


@pytest.mark.parametrize("step", STEP_TYPES, ids=lambda step: f"{step.__module__.split('.')[-2]}.{step.__name__}")
def test_every_destructive_step_has_a_data_loss_check_or_a_safeguard(step):
    assert dataclasses.is_dataclass(step) and not inspect.isabstract(step)
    assert CODE.fullmatch(f"[{step.code}]")
    assesses = step.find_risks is not safety.Step.find_risks
    assert bool(step.hazard.effects) == bool(assesses or step.hazard.safeguard)


@dataclasses.dataclass(frozen=True)
class Erase(safety.Step):
    code, hazard = "TEST_ERASE", safety.Hazard(safety.Effect.DESTROYS_DATA)
    host: str | None

    def describe(self):
        return f"erase {self.host}"

    def find_risks(self, spec, state):
        yield safety.Risk("TEST_LOSS", "Loss.", "Fix.", self.host)

    def apply(self, target):
        raise AssertionError("the guard applies no step")


@pytest.mark.parametrize(
    ("confirm", "refused"),
    [([], ["db1", "db2"]), (["db1"], ["db2"]), (["db", "db10", "all", "true", "*", ""], ["db1", "db2"])],
)
def test_data_loss_check_reports_every_risk_that_the_operator_has_not_confirmed(confirm, refused):
    with pytest.raises(LosesData) as raised:
        safety.refuse_unconfirmed_risks([Erase("db1"), Erase("db2"), Erase("db2")], None, None, confirm)
    found = [(finding.code, finding.remedy.split()[-1]) for finding in raised.value.args]
    assert found == [("TEST_LOSS", f"cistern_confirm={target}") for target in refused]


def test_destructive_step_is_allowed_once_the_operator_confirms_its_host():
    risks = safety.refuse_unconfirmed_risks([Erase("db2")], None, None, ["db1", " db2"])
    assert [risk.target for risk in risks] == ["db2"]


@pytest.mark.parametrize("host", [None, ""])
def test_destructive_step_without_a_target_name_is_always_refused(host):
    with pytest.raises(LosesData) as raised:
        safety.refuse_unconfirmed_risks([Erase(host)], None, None, ["", "None"])
    assert raised.value.args[0].remedy == "Fix."
