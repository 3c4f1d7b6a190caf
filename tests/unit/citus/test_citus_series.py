"""The Citus series that a cluster gets and keeps if the inventory has no citus_version."""

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.password.spec import Rotation
from ansible_collections.cistern.core.plugins.module_utils.citus.server.identity import InstalledCluster
from ansible_collections.cistern.core.plugins.module_utils.citus.server.state import DatabaseState
from ansible_collections.cistern.core.plugins.module_utils.citus.state import Metadata
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.packages import Package
from ansible_collections.cistern.core.plugins.module_utils.host.repositories import Candidates
from ansible_collections.cistern.core.plugins.plugin_utils.citus import check, observation
from ansible_collections.cistern.core.plugins.plugin_utils.common.results import Register
from ansible_collections.cistern.core.plugins.plugin_utils.model import summary

HOSTS = {"c": {"ansible_host": "192.0.2.1"}, "w": {"ansible_host": "192.0.2.2"}}
UPGRADE = {"operation": "citus_upgrade", "target": "chat", "confirmed": ["chat"]}


def observe(*releases: str, old: str = "", **state: object) -> dict:
    """Return an inspected node. A release is "<PostgreSQL> <Citus>", and `old` the PostgreSQL version with the data."""
    pairs = [each.split() for each in releases]
    packages = {f"postgresql-{major}-citus-{citus[:-2]}": Package(f"{citus}.citus-1") for major, citus in pairs}
    others = [InstalledCluster(old, "citus", 5432, "/data", "chat", "chat_app")] if old else []
    facts = Facts(distribution="Debian", release="trixie", packages=packages)
    return citus_specs.dump_observation({"metadata": Metadata(), "other_clusters": others, **state}, facts)


class Run:
    """The validation of the observed nodes, and the model of the worker afterwards."""

    def __init__(self, observed: dict, request: dict | None = None, **variables: object) -> None:
        self.variables = variables
        self.registers = {host: {"__citus_observed": result} for host, result in observed.items()}
        findings, result = check.validate(
            self.resolve(), check.Request(observed=Register.CITUS_OBSERVED, **request or {})
        )
        self.errors: list[Finding] = [each for each in findings if each.is_critical]
        for each in self.registers.values() if result else ():
            each |= dict.fromkeys(("__citus_check", "__citus_validated"), records.dump(result))

    def resolve(self):
        return citus_specs.build_inventory(dict(reversed(HOSTS.items())), ["c"], (), self.registers, **self.variables)[
            "w"
        ]

    def offer(self, **releases: str) -> None:
        for host, release in releases.items():
            install = ["postgresql-17=17.7-1", f"postgresql-17-citus-{release[:-2]}={release}.citus-1"]
            self.registers[host]["__citus_offered"] = records.dump(Candidates(install, [], []))

    def derive(self, part: str):
        return citus_specs.derive(part, self.resolve())

    @property
    def wanted(self) -> tuple[str, str]:
        package = self.derive("apt_query")["packages"][1]
        return package["name"], package["version"]


def test_new_cluster_installs_the_series_that_the_repository_offers():
    run = Run({"c": observe(), "w": observe()})
    assert run.errors == [] and run.wanted == ("postgresql-17-citus-[0-9]*[0-9]", "")
    run.offer(c="15.0.0", w="15.0.0")
    changes = run.derive("packages")
    assert "postgresql-17-citus-15.0=15.0.0.citus-1" in changes["install"]
    assert "postgresql-17-citus-15.0" in changes["missing"] and "*" not in str(changes["install"])
    assert run.derive("series_error") == ""


def test_refuses_a_new_cluster_whose_nodes_would_get_different_series():
    run = Run({"c": observe(), "w": observe()})
    run.offer(c="14.4.1", w="15.0.0")
    assert all(word in run.derive("series_error") for word in ("CITUS_VERSION_UNKNOWN", "14.4 on c", "15.0 on w"))


@pytest.mark.parametrize("request_", [{}, UPGRADE])
@pytest.mark.parametrize("worker", [(), ("17 13.4.0",), ("17 13.4.0", "15 13.2.1", "18 14.4.1")])
def test_existing_cluster_keeps_its_series_also_on_a_new_node(worker, request_):
    run = Run({"c": observe("17 13.4.0"), "w": observe(*worker)}, request_)
    assert run.errors == [] and run.wanted == ("postgresql-17-citus-13.4", "13.4")


def test_package_name_without_a_series_keeps_the_installed_one():
    facts = Facts(packages={"own-citus": Package("13.4.0-1")})
    run = Run(
        {"c": citus_specs.dump_observation({"metadata": Metadata()}, facts), "w": observe()}, citus_package="own-citus"
    )
    assert run.errors == [] and run.wanted == ("own-citus", "13.4")


def test_first_inspection_accepts_any_series_and_checks_its_hold():
    run = Run({"c": observe(), "w": observe()})
    packages = records.load(observation.Packages, run.derive("observation")["needs_changes"]["node"]["packages"])
    installed = {name: Package("1", hold=True) for name in packages.required if "citus" not in name}
    assert packages.has_drift(installed | {"postgresql-17-citus-13.4-dbgsym": Package("13.4.0")})
    assert packages.has_drift(installed | {"postgresql-17-citus-13.4": Package("13.4.0")})
    assert not packages.has_drift(installed | {"postgresql-17-citus-13.4": Package("13.4.0", hold=True)})


def test_only_an_upgrade_continues_with_mixed_series_and_finishes_with_the_newest():
    observed = {"c": observe("17 13.4.0"), "w": observe("17 14.4.1")}
    [error] = Run(observed).errors
    assert error.code == "CITUS_UPGRADE_REQUIRED" and "c has postgresql-17-citus-13.4" in error.problem
    assert Run(observed, UPGRADE).wanted == ("postgresql-17-citus-14.4", "14.4")


@pytest.mark.parametrize("rehearsed", [(), ("17 13.2.1",), ("17 15.0.0",)])
def test_major_upgrade_keeps_the_series_of_the_old_version(rehearsed):
    run = Run(dict.fromkeys(HOSTS, observe("15 13.4.0", *rehearsed, old="15")), UPGRADE)
    assert run.errors == [] and run.wanted == ("postgresql-17-citus-13.4", "13.4")
    assert run.derive("major_upgrade")["citus_series"] == "13.4"


def test_refuses_to_choose_a_series_while_an_excluded_node_may_have_one():
    code, request = "CITUS_VERSION_UNKNOWN", {"confirmed": ["w"]}
    assert code in [each.code for each in Run({"w": observe()}, request).errors]
    assert code not in [each.code for each in Run({"w": observe()}, request, citus_version="13.4").errors]


def test_explicit_version_takes_precedence():
    run = Run(dict.fromkeys(HOSTS, observe("17 13.4.0")), UPGRADE, citus_version="14.4.0")
    assert run.wanted == ("postgresql-17-citus-14.4", "14.4.0")


@pytest.mark.parametrize(("offered", "is_refused"), [("13.4.0", True), ("15.0.0", False)])
def test_an_older_series_is_a_downgrade(offered, is_refused):
    run = Run(dict.fromkeys(HOSTS, observe("17 14.4.1")), UPGRADE, citus_version=offered[:-2])
    run.offer(w=offered)
    assert run.derive("packages")["downgrades"] == ["postgresql-17-citus-14.4 14.4.1.citus-1"] * is_refused


def test_summary_omits_the_release_of_an_earlier_postgresql_version():
    run = Run(dict.fromkeys(HOSTS, observe("15 13.4.0", "17 14.4.1")))
    lines = str(summary._format_citus_summary(run.resolve().inventory, []))
    assert "14.4.1" in lines and "13.4" not in lines


def test_summary_names_the_role_that_has_the_password_after_a_rotation():
    rotated = DatabaseState(role=Rotation("chat_app_b", "chat_app_b", is_converged=True))
    run = Run(dict.fromkeys(HOSTS, observe("17 14.4.1", database=rotated)))
    assert "-U chat_app_b " in str(summary._format_citus_summary(run.resolve().inventory, []))
