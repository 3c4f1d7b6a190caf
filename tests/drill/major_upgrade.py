#!/usr/bin/env python3
"""Measure the outage of a major PostgreSQL upgrade with 2 GB, on the hosts of molecule/citus_upgrade. Needs real Citus.

Updates the table in docs/concepts/reliability.md. Exits with status 1 if a commit is lost, or if the outage with hard
links exceeds its limit.
"""

import datetime
import os
import subprocess
import sys

import citus_ha  # sets sys.path for the imports below

# isort: split
import citus_groups
import citus_packages
import citus_transfers
import psycopg
import report
import upgrade_data

INVENTORY = str(citus_ha.ROOT / "molecule/citus_upgrade/inventory.yml")
OLD, NEW = "15", "17"
LINK_SECONDS = 120
# Seven rows fill a page of 8 kB.
BATCHES, ROWS = 16, 114_688


def fill(cluster: citus_groups.Cluster) -> float:
    """Create the tables unless they exist, and return the size of the primaries in GB."""
    primaries = cluster.wait_until_redundant()
    primaries[0].execute("CREATE EXTENSION IF NOT EXISTS citus_columnar")
    with psycopg.connect(**cluster.connection_options) as connection:
        if connection.execute("SELECT to_regclass('notes')").fetchone() == (None,):
            upgrade_data.create(connection)
            connection.execute("CREATE TABLE bulk (id int, filler text)")
            connection.execute("SELECT create_distributed_table('bulk', 'id')")
            for _batch in range(BATCHES):
                connection.execute(
                    f"INSERT INTO bulk SELECT n, repeat(md5(n::text), 32) FROM generate_series(1, {ROWS}) n"
                )
    return sum(node.value("SELECT pg_database_size('chat')") for node in primaries.values()) / 2**30


def measure(playbook: citus_ha.Playbook, cluster: citus_groups.Cluster, link: bool) -> float:
    """Upgrade the cluster under writes through PgBouncer, and return the outage in seconds."""
    playbook.run({"cistern_target": "chat"}, name="citus_backup")
    for node in cluster.wait_until_redundant().values() if link else ():
        node.run("systemctl start cistern-citus-backup-citus@verify")
    variables = {
        "postgresql_version": NEW,
        "cistern_target": "chat",
        "cistern_confirm": "chat",
        "citus_upgrade_link": link,
    }
    with citus_transfers.Transfers({**cluster.connection_options, "port": 6432}) as load:
        output = playbook.run(variables, name="citus_upgrade").output
    load.assert_nothing_lost()
    print(*(line for line in output.splitlines() if "CITUS_UPGRADE_OUTAGE" in line), sep="\n")
    return load.measure_outage()


def run() -> bool:
    playbook, cluster = citus_ha.Playbook(INVENTORY), citus_groups.Cluster(inventories=[INVENTORY])
    size, version = fill(cluster), cluster.nodes["coord1"].value("SELECT current_setting('citus.version')")
    copied = measure(playbook, cluster, link=False)
    upgrade_data.go_back(playbook)
    linked = measure(playbook, cluster, link=True)
    text = f"| Method | Outage |\n|---|---:|\n| Copy | {copied:.0f} s |\n| Hard links | {linked:.0f} s |\n"
    text += f"\nMeasured on {datetime.date.today()}, with all hosts on one machine ({os.cpu_count()} cores); "
    text += f"{size:.1f} GB, PostgreSQL {OLD} to {NEW}, Citus {version}.\n"
    print(text)
    report.replace_section("major-upgrade", text)
    return linked <= LINK_SECONDS


def run_molecule(command: str) -> None:
    subprocess.run(["molecule", command, "-s", "citus_upgrade"], cwd=citus_ha.ROOT, check=True)


def main() -> None:
    args = citus_ha.parse_arguments(__doc__, {})
    if not citus_packages.get_source(citus_packages.get_host_target("trixie")).is_real:
        print("Skipped: the Citus stand-in cannot be upgraded.")
        return
    try:
        for command in () if args.provisioned else ("destroy", "converge"):
            run_molecule(command)
        sys.exit(not run())
    finally:
        if not (args.keep or args.provisioned):
            run_molecule("destroy")


if __name__ == "__main__":
    main()
