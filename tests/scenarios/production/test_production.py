"""The life of inventories/production, from the last release to this one. In order.

CISTERN_TEST_RELEASE selects another commit than the last release.
"""

import re
import time

import citus_groups
import citus_packages
import citus_transfers
import faults
import production_data as data
import production_state as state
import pytest
from doctor_run import RELAXED_THRESHOLDS
from production_site import INVENTORY, RELEASE, RELEASED_SERIES, ROOT, Site

NEWEST_SERIES = ROOT / "lab/.state/citus-series-production"
# The services whose restart the changelog announces.
ANNOUNCED_RESTARTS = ("prometheus-postgres-exporter", "cistern-pgbouncer")


@pytest.fixture(scope="module")
def site():
    if not citus_packages.get_source(citus_packages.get_host_target("trixie")).is_real:
        pytest.skip("the stand-in for Citus does not distribute rows")
    return Site()


def provision(site):
    site.play("site")
    data.create_schema(site)
    site.play("citus")
    site.play("app_env")


def read_citus_series(site):
    query = "SELECT split_part(extversion, '-', 1) AS v FROM pg_extension WHERE extname = 'citus'"
    return {node.value(query) for node in site.citus.wait_until_redundant().values()}


def choose_the_data_login():
    """Take the changelog's upgrade step for .env."""
    with (INVENTORY / "group_vars/app/app_env.yml").open("a") as file:
        print("app_env_database_user: cistern-data", file=file)


def test_last_release_is_provisioned_and_backed_up(site):
    site.start_afresh(RELEASE)
    provision(site)
    site.save("backed-up", data.write(site, "old"))
    site.play("redis_backup")
    site.play("citus_backup", cistern_target="chat", citus_backup_restore_point="last-release")
    backups = {name: site.play("redis_restore", cistern_target=name) for name in site.redis}
    site.save("backups", {name: re.findall(r"\b[0-9a-f]{8}\b", output)[0] for name, output in backups.items()})
    site.save("content", data.write(site, "after-backup"))


def test_upgrade_under_writes_restarts_only_what_the_changelog_announces(site):
    site.install(ROOT)
    before = state.read_processes(site)
    with data.keep_writing(site) as (transfers, loads):
        print(site.play("site", "--check", "--diff"))
        print(site.play("site"))
    after = state.read_processes(site)
    site.save("restarted", sorted(key for key, pid in before.items() if after.get(key, pid) != pid))
    transfers.assert_nothing_lost()
    assert [load.verify() for load in loads] == [[], []]
    choose_the_data_login()
    site.play("app_env")
    data.assert_content(site, site.load("content"))
    site.save("after-one-run", state.read_state(site))
    assert site.count_changes("site") == 0
    assert read_citus_series(site) == {RELEASED_SERIES}
    assert [key for key in site.load("restarted") if not key[1].startswith(ANNOUNCED_RESTARTS)] == []


def test_citus_moves_to_the_newest_series_under_writes(site):
    with citus_transfers.Transfers(data.read_database_options(site)) as transfers:
        site.play("citus_upgrade", cistern_target="chat", citus_version=NEWEST_SERIES.read_text())
    transfers.assert_nothing_lost()
    assert read_citus_series(site) == {NEWEST_SERIES.read_text()}
    data.assert_content(site, site.load("content"))
    site.save("upgraded", state.read_state(site))


def test_failover_of_every_deployment_keeps_the_content(site):
    # A coordinator and a worker whose machines do not run etcd.
    site.citus.promote("db1", "db2")
    lost = [site.citus.nodes["db1"], site.citus.nodes["db2"], data.find_primary(site.redis["sessions"])]
    with data.keep_writing(site) as (transfers, loads):
        for machine in lost:
            faults.power_off(machine)
        transfers.wait_steady()
        for load in loads:
            load.wait_steady(within=180)
        for machine in lost:
            faults.power_on(machine)
    transfers.assert_nothing_lost()
    data.assert_content(site, site.load("content"))
    assert not {*site.citus.wait_until_redundant().values()} & {*lost}
    assert data.find_primary(site.redis["sessions"]) not in lost


def test_stop_and_start_of_all_machines_keeps_the_content(site):
    site.save("content", data.write(site, "new"))
    site.on_machines(lambda host: faults.run_podman("stop", "--time=180", host.vars["lab_container"]))
    site.on_machines(faults.power_on)
    data.assert_content(site, site.load("content"))


def test_backups_of_the_last_release_restore(site):
    for name, backup in site.load("backups").items():
        site.play("redis_restore", cistern_target=name, redis_restore_to=backup)
    # The backup has neither the login of these clients nor its privileges.
    with citus_transfers.Transfers(data.read_database_options(site)) as transfers:
        site.play("citus_restore", cistern_target="chat", citus_restore_to="last-release")
    admitted = site.find_log_time("RESTORE_ALLOW_CLIENTS") - time.time() + time.monotonic() - transfers.began
    later_errors = [text for seconds, text in transfers.errors if seconds > admitted]
    assert not [text for text in later_errors if re.search("not exist|denied|authentication", text)]
    data.assert_content(site, site.load("backed-up"))
    site.save("restored", state.read_state(site))


def test_doctor_has_no_warning_and_a_run_no_change(site):
    assert site.count_changes("site", "--check") == 0
    # The restores have discarded the keys of the load, so the later backups count as shrunk until they are confirmed.
    for name in site.redis:
        site.play("redis_backup", cistern_target=name, cistern_confirm=name)
    citus_groups.retry(lambda: site.play("doctor", doctor_strict=True, doctor_thresholds=RELAXED_THRESHOLDS))


def test_new_installation_converges(site):
    site.start_afresh()
    provision(site)
    assert site.count_changes("site", "--check") == 0
    assert read_citus_series(site) == {NEWEST_SERIES.read_text()}
    site.save("new", state.read_state(site))


@pytest.mark.parametrize("moment", ["after-one-run", "upgraded", "restored"])
def test_state_equals_that_of_a_new_installation(site, moment):
    states = [site.load(moment), site.load("new")]
    if moment == "after-one-run":
        states = [state.without_citus_series(each, (RELEASED_SERIES, NEWEST_SERIES.read_text())) for each in states]
    if moment == "upgraded":  # A restore point can be due during the outage of citus_upgrade.
        failed = re.compile(r"@point\.service +loaded +failed")
        states[0] = {name: [line for line in lines if not failed.search(line)] for name, lines in states[0].items()}
    if moment == "restored":  # Sentinel's failovers made Redis rewrite these files. Its CONFIG and ACL are compared.
        rewritten = re.compile(r"/etc/redis/redis[\w-]*\.conf$")
        for each in states:
            each |= {name: lines[:1] for name, lines in each.items() if rewritten.search(name)}  # owner and mode
    differences = state.list_differences(*states)
    assert not differences, "\n".join(differences)
