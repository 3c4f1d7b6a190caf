"""Parametrize the tests with the Redis instances and Citus nodes of --ansible-inventory.

Every scenario runs these tests after cistern.core.verify. They derive their expectations independently of the roles'
code, write to the servers and assume that the hosts run nothing else, so they accept only lab hosts.

Tests of components that the inventory does not declare are deselected. A skip means that a test applies but cannot run.
"""

import inspect

import instances
import nodes
import pytest
from ansible.errors import AnsibleError


def pytest_sessionstart(session):
    try:
        found = [_read_instances(session.config), _read_citus_nodes(session.config)]
    except AnsibleError as error:
        reason = " ".join(str(error).split()).rstrip(".")
        hint = " Set ANSIBLE_VAULT_PASSWORD_FILE to the file with the vault password." if "crypt" in reason else ""
        raise pytest.UsageError(
            f"Cannot read the inventory {_get_inventory(session.config)}: {reason}.{hint}"
        ) from None
    if not any(found):
        raise pytest.UsageError(f"{_get_inventory(session.config)} is missing or has no hosts in group redis or citus.")


def pytest_generate_tests(metafunc):
    if "node" in metafunc.fixturenames:
        found = _read_citus_nodes(metafunc.config)
        metafunc.parametrize("node", found.values(), ids=list(found), scope="session")

    if "instance" in metafunc.fixturenames:
        found = _read_instances(metafunc.config)
        metafunc.parametrize("instance", found.values(), ids=list(found), scope="session")

    for name, modes in (("members", ("replication", "sentinel")), ("cluster_nodes", ("cluster",))):
        if name in metafunc.fixturenames:
            found = {}
            for instance in _read_instances(metafunc.config).values():
                if instance.vars["redis_mode"] in modes:
                    found.setdefault(instance.vars["redis_deployment"], []).append(instance)
            metafunc.parametrize(name, found.values(), ids=list(found), scope="session")


def pytest_collection_modifyitems(config, items):
    deselected = [item for item in items if not _is_applicable(item)]
    config.hook.pytest_deselected(items=deselected)
    items[:] = [item for item in items if item not in deselected]


def _is_applicable(item):
    """Whether the inventory provides a test's parameters and satisfies its `only_if` conditions.

    A condition receives the test's parameters, or `inventory` for the inventory's path, by name.
    """
    if any(mark.kwargs.get("reason", "").startswith("got empty parameter set") for mark in item.iter_markers("skip")):
        return False
    if "coordinator" in item.fixturenames and not _read_citus_nodes(item.config):
        return False
    values = {"inventory": _get_inventory(item.config), **(item.callspec.params if hasattr(item, "callspec") else {})}
    return all(
        condition(*(values[name] for name in inspect.signature(condition).parameters))
        for mark in item.iter_markers("only_if")
        for condition in mark.args
    )


def _get_inventory(config):
    inventory = config.getoption("ansible_inventory")
    if not inventory:
        raise pytest.UsageError("specify --ansible-inventory=inventories/<environment>")
    return inventory


def _read_instances(config):
    if not hasattr(config, "_instances"):
        config._instances = instances.read_instances(_get_inventory(config))
    return config._instances


def _read_citus_nodes(config):
    if not hasattr(config, "_nodes"):
        config._nodes = nodes.read_nodes(_get_inventory(config))
    return config._nodes


@pytest.fixture(scope="session")
def cluster(pytestconfig):
    """The Citus nodes by name."""
    return _read_citus_nodes(pytestconfig)


@pytest.fixture(scope="session")
def coordinator(cluster):
    return nodes.get_coordinator(cluster)


@pytest.fixture(scope="session")
def primaries(cluster):
    """The Citus nodes that are not standbys."""
    return nodes.list_primaries(cluster)


@pytest.fixture(scope="session")
def all_instances(pytestconfig):
    """All instances, by name."""
    return _read_instances(pytestconfig)


def pytest_unconfigure(config):
    instances.close_tunnels(getattr(config, "_instances", {}))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item, call):
    """Add the end of the instance's journal and log file to the report of a failed test."""
    report = yield
    instance = getattr(item, "funcargs", {}).get("instance")
    if report.failed and instance is not None:
        journal = instance.host.run(
            f"journalctl --no-pager --output=short-iso --lines=20 --unit={instance.unit}; "
            f"tail -20 {instance.vars['redis_log_file']}"
        )
        report.sections.append((f"journal and log of {instance}", journal.stdout))
    return report
