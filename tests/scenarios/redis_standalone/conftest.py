"""To save playbook runs, these tests limit each run to the hosts they need and restore the configuration themselves."""

import json

import backups
import faults
import instances
import pytest
from restic_keys import weaken_key
from waiting import wait_for


@pytest.fixture(autouse=True)
def delete_keys(all_instances):
    yield
    for instance in all_instances.values():
        if instance.redis().role()[0] == "master":
            instance.redis().flushall()
            instance.redis().function_flush()


@pytest.fixture(scope="session")
def standalone(all_instances):
    return {name: instance for name, instance in all_instances.items() if instance.vars["redis_mode"] == "standalone"}


@pytest.fixture(scope="session")
def override(tmp_path_factory):
    """Return a function that builds the playbook options to set variables for some hosts only."""

    def build_options(names, variables):
        path = tmp_path_factory.mktemp("inventory") / "overrides.json"
        path.write_text(json.dumps({"all": {"hosts": dict.fromkeys(names, variables)}}))
        return ["--inventory", str(path)]

    return build_options


@pytest.fixture
def feed(all_instances):
    """The instances of the deployment `feed` as (primary, replica), once replication is established."""
    members = all_instances["feed1"], all_instances["feed2"]
    primary, replica = sorted(members, key=lambda each: each.redis().role()[0] != "master")
    wait_for(lambda: replica.redis().info("replication")["master_link_status"] == "up", 120)
    return primary, replica


@pytest.fixture(scope="session")
def store(inventory):
    return instances.read_instances(inventory, "store")["store1"]


@pytest.fixture(scope="session")
def orders(all_instances, store):
    """The units that back up over SFTP."""
    units = backups.Backups(all_instances["debian12"], store)
    keys = f"{units.repository.rpartition(':')[2]}/keys"
    name, content = weaken_key(
        faults.run_on_host(store, f"cat {keys}/*"), units.instance.vars["redis_backup"]["password"]
    )
    faults.run_on_host(store, f"rm {keys}/* && printf %s '{content}' > {keys}/{name}")
    return units


@pytest.fixture(scope="session")
def media(all_instances, store):
    """The units that back up to S3."""
    return backups.Backups(all_instances["media1"], store)
