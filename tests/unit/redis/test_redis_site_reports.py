"""Warnings and advice for an emptied, promoted or reopened site."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.doctor.redis import LastBackup, read_last_backup
from ansible_collections.cistern.core.plugins.module_utils.host import records, safety
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.programs import SizeDrop
from ansible_collections.cistern.core.plugins.module_utils.redis.backups import Backup, Baseline
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import retirement
from ansible_collections.cistern.core.plugins.module_utils.redis.promotion import plan
from ansible_collections.cistern.core.plugins.module_utils.redis.promotion.spec import PromotionSpec, PromotionState
from ansible_collections.cistern.core.plugins.module_utils.redis.source_spec import Source, SourceState
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Deployment, Node, NodeState, View
from ansible_collections.cistern.core.plugins.module_utils.redis.write_block import DIRECTIVE, Block
from messages import extract_codes

NODE, SOURCE = Node("b1", "192.0.2.11", 6379), Source("192.0.2.99", 6379, "", "", "")
SPEC = PromotionSpec(Deployment("cache", "replication", [NODE]), SOURCE, "", Baseline("d224065e", 900))


def make_state_without_source(keys):
    view = View({NODE.endpoint: NodeState(role="primary", source=SOURCE.endpoint, keys=keys)})
    return PromotionState(view, NODE.endpoint, SourceState(Finding("REDIS_SOURCE_UNREACHABLE", "text")))


def test_refusal_lists_both_the_unreachable_source_and_the_missing_data():
    state = make_state_without_source(0)
    with pytest.raises(LosesData) as caught:
        safety.refuse_unconfirmed_risks(plan.plan_promotion(SPEC, state), SPEC, state)
    assert extract_codes([str(caught.value)]) == ["PROMOTION_SOURCE_UNREACHABLE", "PROMOTION_DATA_MISSING"]


@pytest.mark.parametrize(("keys", "is_advised"), [(1, True), (900, False)])
def test_promotion_of_an_empty_site_repeats_the_restore_command(keys, is_advised):
    state = make_state_without_source(keys)
    for report in (plan.advise(SPEC, state), plan.advise_again(SPEC, state.view, 0)):
        assert ("redis_restore_to=d224065e" in report[-2]) is is_advised


@pytest.mark.parametrize(
    ("confirm", "value", "codes"),
    [
        ("reopen:cache", Block.PROMOTION.value, ["REDIS_SITE_REOPENED"]),
        ("reopen:cache", 1, []),
        ("cache", Block.PROMOTION.value, []),
    ],
)
def test_warns_only_if_the_run_reopens_the_site(confirm, value, codes):
    spec = SimpleNamespace(deployment_name="cache", confirm=[confirm], conf=SimpleNamespace(path="redis.conf"))
    state = SimpleNamespace(running={DIRECTIVE: str(value)}, get_text=lambda _path: "")
    assert [each.code for each in retirement.warn_of_reopening(spec, state)] == codes


def test_doctor_reads_the_size_drop_from_the_state_of_the_jobs(tmp_path):
    assert read_last_backup(str(tmp_path)) is None
    drop = SizeDrop("keys", 900, 1, "d224065e")
    (tmp_path / "facts.json").write_text(json.dumps({"snapshots": [records.dump(Backup("a", "a", 5, shrunk=drop))]}))
    assert read_last_backup(str(tmp_path)) == LastBackup(5, drop)
