"""Every variable states what changing it does, and the stage `changes` tests that or says why it cannot."""

import hashlib
import itertools

import pytest
from batches import MEMBERS, build_batches, merge_steps
from checks import check_evidence, check_revert
from parts import PARTS, split_into_parts
from promises import ROOT, Promise, read_entries
from recovery import build_schedule
from soak import FAULTS, draw_steps
from stack import REVERT, Snapshot
from table import CASES, REFUSED, STACKS, TESTED_ELSEWHERE, UNTESTED


def test_every_variable_states_the_effect_of_a_change():
    assert len(read_entries()) > 200
    assert [(entry.role, entry.variable) for entry in read_entries() if not entry.promise] == []


def test_every_variable_is_changed_by_a_case_or_has_a_reason():
    settings = {entry.variable for entry in read_entries() if entry.promise != Promise.ARGUMENT}
    changed = {variable for case in CASES for variable in case.variables} & settings
    assert sorted(itertools.chain(*UNTESTED.values(), *TESTED_ELSEWHERE.values())) == sorted(settings - changed)


@pytest.mark.parametrize("path", TESTED_ELSEWHERE)
def test_file_that_replaces_a_case_has_its_variables(path):
    text = (ROOT / path).read_text(encoding="utf-8")
    assert [variable for variable in TESTED_ELSEWHERE[path] if variable not in text] == []


@pytest.mark.parametrize("stack", STACKS)
def test_every_edit_that_a_routine_run_accepts_has_its_own_evidence(stack):
    for step in (step for batch in build_batches(stack).values() for step in merge_steps(batch)):
        if step.effect != REFUSED and not step.operation:
            assert set(step.shows) == {key for key, value in step.edits.items() if value != REVERT}
            texts = [text for key, text in step.shows.items() if "/" not in key]
            assert [(one, other) for one, other in itertools.permutations(texts, 2) if one in other] == []


@pytest.mark.parametrize(
    ("evidence", "before", "after", "reports", "failed"),
    [
        ("a: * 20", "a: hz 10", "a: hz 20", "", []),
        ("hz 20", "a: hz 10", "a: hz 10", "", ["effect"]),
        ("hz 20", "a: hz 20", "b: hz 20", "", ["table"]),
        ("not hz 10", "a: hz 10", "a: hz 20", "", []),
        ("not hz 10", "a: hz 10", "b: hz 10", "", ["effect"]),
        ("not hz 30", "a: hz 10", "a: hz 20", "", ["table"]),
        ("[CODE]", "CODE", "CODE", "warning: [CODE]", []),
    ],
)
def test_evidence_must_be_false_before_a_step_and_true_after_it(evidence, before, after, reports, failed):
    snapshots = (Snapshot({fact}, {}, {}, []) for fact in (before, after))
    problems = check_evidence({"redis_config": evidence}, *snapshots, reports)
    assert [problem.partition(":")[0] for problem in problems] == failed


@pytest.mark.parametrize("stack", STACKS)
def test_cases_have_unique_names_and_end_with_the_stacks_own_inventory(stack):
    cases = [case for case in CASES if case.stack == stack]
    assert len({case.name for case in cases}) == len(cases)
    for case in cases:
        edits = {key: value for step in case.steps if step.effect != REFUSED for key, value in step.edits.items()}
        assert all(value == REVERT for value in edits.values()), case.name


@pytest.mark.parametrize("stack", STACKS)
def test_batches_make_every_edit_of_every_case_with_its_own_effect(stack):
    def list_edits(steps):
        return sorted(repr((step.effect, step.operation, edit)) for step in steps for edit in step.edits.items())

    cases = [case for case in CASES if case.stack == stack]
    merged = [step for batch in build_batches(stack).values() for step in merge_steps(batch)]
    assert list_edits(merged) == list_edits(step for case in cases for step in case.steps)
    assert set(itertools.chain(*MEMBERS[stack].values())) <= {case.name for case in cases}


@pytest.mark.parametrize("stack", STACKS)
def test_every_batch_and_procedure_is_in_exactly_one_part(stack):
    names = list(build_schedule(stack))
    parts = split_into_parts(stack, names)
    assert list(itertools.chain(*parts.values())) == names
    assert all(parts.values())


@pytest.mark.parametrize("part", PARTS)
def test_no_part_ends_with_a_refusal_which_would_drop_deferred_runs(part):
    stack = part.partition(":")[0]
    schedule = build_schedule(stack)
    last = schedule[split_into_parts(stack, list(schedule))[part][-1]]
    assert callable(last) or merge_steps(last)[-1].effect != REFUSED


def test_soak_draws_every_case_and_fault_in_an_order_that_depends_only_on_the_seed():
    cases = [case for case in CASES if case.stack == "sentinel"]
    first, again, other = (list(itertools.islice(draw_steps(cases, [11, 12], seed), 3000)) for seed in (1, 1, 2))
    assert first == again != other
    assert {word.partition("@")[0] for word in first} == {*FAULTS, *(case.name for case in cases)}


def test_revert_may_generate_a_new_service_password_if_the_server_accepts_it():
    def build(stored, accepted):
        file = f"m11 line /etc/cistern/cistern-exporter.password: {stored}"
        user = f"m11 redis redis: user cistern-exporter on #{hashlib.sha256(accepted.encode()).hexdigest()}"
        return Snapshot({file, user}, {}, {}, [])

    old, new = "a" * 64, "b" * 64
    assert not list(check_revert(build(old, old), build(new, new), ""))
    assert list(check_revert(build(old, old), build(new, old), ""))
