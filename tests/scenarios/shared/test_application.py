"""The example application is healthy on the hosts that enable it, and its secrets are private."""

import functools
import json
import urllib.request

import pytest
from inventory import connect_over_ssh, read_host_vars

pytestmark = pytest.mark.only_if(lambda inventory: read_app_hosts(inventory))


@functools.cache
def read_app_hosts(inventory):
    """Return {name: variables} for the hosts that run the example application."""
    app_hosts = read_host_vars(inventory, "app", "app_example", ["app_"])
    return {name: host_vars for name, host_vars in app_hosts.items() if host_vars["app_example"]}


@pytest.fixture(scope="module")
def hosts(pytestconfig):
    return read_app_hosts(pytestconfig.getoption("ansible_inventory"))


@pytest.mark.smoke
def test_app_health_endpoint_reports_cache_and_database_ok(hosts):
    for name, host_vars in hosts.items():
        url = f"http://{host_vars['ansible_host']}:{host_vars['app_example_port']}/health"
        with urllib.request.urlopen(url, timeout=20) as response:
            assert json.load(response) == {"status": "ok", "database": "ok", "cache": "ok"}, name


def test_app_env_file_has_mode_0600_and_the_app_systemd_units_are_active(hosts):
    for name, host_vars in hosts.items():
        path, owner = host_vars.get("app_env_path", "/srv/app/.env"), host_vars["app_env_owner"]
        host = connect_over_ssh(host_vars, host_vars["ansible_host"])
        assert host.check_output(f"stat --format '%U %a' {path}") == f"{owner} 600", name
        assert host.run(f"runuser -u {owner} -- cat /etc/cistern-migrate{path}").stderr.endswith("denied\n"), name
        assert "//cistern-data" in host.file(path).content_string, name
        assert host.check_output("systemctl is-active chat.socket chat.service").split() == ["active"] * 2, name
