"""The Spec, and the validation of a whole cluster against its observed hosts."""

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.spec import (
    ClusterDrift,
    EtcdDrift,
    GroupMember,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.state import Metadata, RegisteredNode
from ansible_collections.cistern.core.plugins.module_utils.host import certificate, records
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import CertificateState
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.module_utils.host.files import Fingerprint
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.packages import Package
from ansible_collections.cistern.core.plugins.plugin_utils.citus import check
from ansible_collections.cistern.core.plugins.plugin_utils.citus.result import CitusCheck
from ansible_collections.cistern.core.plugins.plugin_utils.common.results import Register
from citus_specs import dump_observation

HOSTS = {"c": {"ansible_host": "192.0.2.1"}, "w": {"ansible_host": "192.0.2.2"}}
OLD_CITUS = Facts(packages={"postgresql-17-citus-12.1": Package("12.1.1")})
RESTORING = Facts(files={"/var/lib/cistern/citus-backup/citus/restoring": Fingerprint("", "", "", "")})
JOINED = Metadata(1, [RegisteredNode("192.0.2.1", 5432, 0, 1, True)])


def validate(observed=None, hosts=HOSTS, variables=None, **request):
    """Return (error codes, result). `observed` is {host: observation}; the other hosts are new."""
    results = {host: (observed or {}).get(host, dump_observation({"metadata": Metadata()})) for host in hosts}
    registers = {host: {"__citus_observed": result} for host, result in results.items()}
    inventory = citus_specs.build_inventory(hosts, registers=registers, citus_version="13.4", **variables or {})
    register = None if observed is None else Register.CITUS_OBSERVED
    findings, result = check.validate(inventory[next(iter(hosts))], check.Request(observed=register, **request))
    return [finding.code for finding in findings if finding.is_critical], result


def test_spec_replaces_invalid_values_with_defaults_and_omits_invalid_entries():
    node = citus_specs.build_node(citus_port="x", citus_node_state="gone", citus_hba=[5, {"user": "ops"}])
    assert (node.port, node.state, [rule.user for rule in node.hba]) == (5432, "present", ["ops"])


def test_result_can_be_registered_and_contains_no_password():
    errors, result = validate()
    dumped = records.dump(result)
    assert errors == [] and records.load(CitusCheck, dumped) == result
    assert citus_specs.VARIABLES["citus_password"] not in str(dumped) + repr(citus_specs.build_node())


def test_removal_marks_its_target_as_absent_and_needs_confirmation_for_the_whole_cluster():
    _errors, result = validate(operation="citus_remove", target="w")
    assert [node.state for node in result.nodes] == ["present", "absent"] and not result.claims
    assert validate(operation="citus_remove", target="chat") == (["REMOVAL_UNCONFIRMED"], None)
    assert validate(None, HOSTS, {"cistern_confirm": "chat"}, operation="citus_remove", target="chat")[0] == []


@pytest.mark.parametrize(
    ("observed", "codes"),
    [
        (dump_observation({}), ["CITUS_MEMBERSHIP_UNKNOWN"]),
        (dump_observation({"metadata": JOINED}), ["CITUS_COORDINATOR_DATA_LOST"]),
        (dump_observation({"metadata": Metadata()}), []),
        (dump_observation({"metadata": Metadata()}, OLD_CITUS), ["CITUS_UPGRADE_REQUIRED"]),
        (dump_observation({"metadata": Metadata()}, citus_facts=OLD_CITUS), ["CITUS_UPGRADE_REQUIRED"]),
        (dump_observation({"metadata": Metadata()}, RESTORING), ["CITUS_RESTORE_IN_PROGRESS"]),
        (
            dump_observation({"metadata": Metadata(), "errors": [Finding("HOST_STEP_FAILED", "x")]}),
            ["HOST_STEP_FAILED"],
        ),
        (
            dump_observation({"metadata": Metadata(), "tls": CertificateState(renewal=certificate.CA_MISSING)}),
            ["TLS_CA_LOST"],
        ),
    ],
)
def test_refuses_a_worker_whose_observed_state_contradicts_the_inventory(observed, codes):
    assert validate({"w": observed})[0] == codes


def test_installed_citus_may_differ_from_citus_version_only_during_an_upgrade():
    observed = {"w": dump_observation({"metadata": Metadata()}, OLD_CITUS)}
    assert validate(observed, operation="citus_upgrade", target="chat")[0] == []


@pytest.mark.parametrize("operation", ["citus_remove", "citus_restart", "citus_rotate", "citus_upgrade"])
def test_only_provisioning_continues_after_a_confirmed_loss_of_data(operation):
    observed, target = {"w": dump_observation({"metadata": JOINED})}, "w" if operation == "citus_remove" else "chat"
    assert validate(observed, confirmed=["c"])[1].lost == ["c"]
    assert validate(observed, confirmed=["c"], operation=operation, target=target)[0] == ["CITUS_COORDINATOR_DATA_LOST"]


@pytest.mark.parametrize(("code", "verifier"), [("CITUS_NODE_INACTIVE", ""), ("CITUS_SHARDS_MISSING", "c")])
def test_check_mode_verifies_the_cluster_only_if_the_role_cannot_repair_its_problem(code, verifier):
    observed = {"c": dump_observation({"metadata": Metadata()}, cluster=ClusterDrift(True, health=[Finding(code, "")]))}
    assert validate(observed, applies_tasks=False)[1].verifier == verifier
    assert validate(observed)[1].verifier == "c"


def test_new_cluster_with_high_availability_needs_patroni_and_a_new_etcd_cluster():
    hosts = {f"n{n}": {"ansible_host": f"192.0.2.{n + 1}", "citus_group": n // 2} for n in range(4)}
    empty = dump_observation({"metadata": Metadata(), "member": GroupMember()}, etcd=EtcdDrift(True))
    variables = {"coordinators": ["n0", "n1"], "etcd": ["n0", "n1", "n2"], "citus_ha": True}
    errors, result = validate(dict.fromkeys(hosts, empty), hosts, variables)
    assert errors == [] and result.without_patroni == [*hosts]
    assert result.etcd.new_cluster_id and result.etcd.hosts == variables["etcd"]


def test_validation_before_a_restore_ignores_only_the_problems_of_the_data():
    refused = [Finding(code, "x") for code in ("CITUS_DATA_DIR_MISSING", "CITUS_DATA_DIR_CHANGED")]
    observed = {"w": dump_observation({"metadata": JOINED, "refused": refused}, OLD_CITUS)}
    errors, _result = validate(observed, operation="citus_restore", target="chat", replaces_data=True)
    assert errors == ["CITUS_DATA_DIR_CHANGED", "CITUS_UPGRADE_REQUIRED"]


def test_warns_about_a_data_directory_that_is_a_mount_point():
    observed = {"__citus_observed": dump_observation({"metadata": Metadata(), "is_mount_point": True})}
    inventory = citus_specs.build_inventory(HOSTS, registers=dict.fromkeys(HOSTS, observed))
    findings, result = check.validate(inventory["c"], check.Request(observed=Register.CITUS_OBSERVED))
    assert result and "RESTORE_DATA_DIR_IS_MOUNT" in [finding.code for finding in findings]
