"""A failed check lists data-safety refusals and inventory errors under separate headings."""

import ast
import re
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.plugin_utils.common import check
from messages import extract_codes
from syntax_trees import list_nodes

PLUGINS = Path(__file__).resolve().parents[3] / "plugins"
RISK, MISTAKE = Finding("REDIS_SETTING_EVICTS_KEYS", "text"), Finding("VAR_UNKNOWN", "text")
# These refusals fail their operation's own task, which prints neither heading.
OPERATIONS = {"restore", "removal", "switchover", "promotion", "reboot", "failover.py", "app_env"}


@pytest.mark.parametrize(
    ("errors", "codes"),
    [
        ([MISTAKE], ["INVENTORY_INVALID", "VAR_UNKNOWN"]),
        ([Finding("FILE_NOT_REGULAR", "text")] * 2, ["HOST_PATHS_UNSAFE", "FILE_NOT_REGULAR"]),
        ([RISK], ["DATA_AT_RISK", "REDIS_SETTING_EVICTS_KEYS"]),
        ([RISK, MISTAKE], ["INVENTORY_INVALID", "VAR_UNKNOWN", "DATA_AT_RISK", "REDIS_SETTING_EVICTS_KEYS"]),
    ],
)
def test_inventory_mistakes_and_data_loss_risks_are_reported_under_separate_headings(errors, codes):
    result = check.build_failure_result(errors)
    assert result["failed"] and extract_codes(result["validation_errors"].items()) == codes


@pytest.mark.parametrize(
    ("code", "subject", "heading"),
    [
        ("CLUSTER_FAILOVER_PENDING", "deployment redis_feed", "SERVERS_NOT_READY"),
        ("REDIS_NO_RESPONSE", "redis_1", "SERVERS_NOT_READY"),
        ("CITUS_NODE_FAILED", "redis_1, db2", "SERVERS_NOT_READY"),
        ("CITUS_RESTORE_IN_PROGRESS", "", "SERVERS_NOT_READY"),
        ("REDIS_CONFIG_REJECTED", "hz in redis_config (hosts.yml:3)", "INVENTORY_INVALID"),
        ("CITUS_CONFIG_REJECTED", "", "INVENTORY_INVALID"),
        ("TLS_CA_LOST", "citus_ca_dir", "INVENTORY_INVALID"),
        ("REDIS_RESTART_UNSAFE", "redis_1", "DATA_AT_RISK"),
    ],
)
def test_error_found_by_inspecting_hosts_is_an_inventory_error_only_if_it_is_about_a_variable(code, subject, heading):
    result = check.build_failure_result([Finding(code, "text", subject=subject)], inspected=["redis_1", "db2"])
    assert extract_codes(result["validation_errors"].items()) == [heading, code]


@pytest.mark.exhaustive
def test_every_data_loss_error_is_reported_under_the_data_at_risk_heading():
    codes = {
        code
        for path in PLUGINS.glob("**/*.py")
        if OPERATIONS.isdisjoint(path.relative_to(PLUGINS).parts)
        for node in list_nodes(path.read_text(encoding="utf-8"))
        if isinstance(node, ast.Call) and getattr(node.func, "id", None) in ("Risk", "LosesData")
        for code in re.findall(r"(?:Risk|Finding)\('(\w+)'", ast.unparse(node))
    }
    assert len(codes) > 20 and codes - check.DATA_SAFETY_CODES == set()


@pytest.mark.parametrize(("error", "shown"), [(RISK, ["REDIS_SOURCE_SETTING_WEAKER"]), (MISTAKE, [])])
def test_warnings_are_shown_before_a_risk_is_confirmed(error, shown):
    result = check.build_failure_result([error], [Finding("REDIS_SOURCE_SETTING_WEAKER", "text").as_warning()])
    assert extract_codes(result.get("warnings", [])) == shown
