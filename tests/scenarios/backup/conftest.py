"""The backup units of the scenario's two instances, and the storage host."""

import backups
import faults
import instances
import pytest
from restic_keys import weaken_key


@pytest.fixture(scope="session")
def store(inventory):
    return instances.read_instances(inventory, "store")["store1"]


@pytest.fixture(scope="session")
def cache(all_instances, store):
    """The units that back up over SFTP."""
    units = backups.Backups(all_instances["cache1"], store)
    keys = f"{units.repository.rpartition(':')[2]}/keys"
    name, content = weaken_key(
        faults.run_on_host(store, f"cat {keys}/*"), units.instance.vars["redis_backup"]["password"]
    )
    faults.run_on_host(store, f"rm {keys}/* && printf %s '{content}' > {keys}/{name}")
    return units


@pytest.fixture(scope="session")
def sessions(all_instances, store):
    """The units that back up to S3."""
    return backups.Backups(all_instances["sessions1"], store)


@pytest.fixture(autouse=True)
def converge_after_failure(request, playbook):
    """Tests undo their own changes, so converge only after a failure."""
    yield
    if getattr(request.node, "failed", False):
        playbook.run()
