"""Real Patroni behind the role's launcher and configuration: the REST API and patronictl."""

import socket
import ssl
import subprocess

import psutil
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.observe import OperationState
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.plan import plan_operation
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.spec import OperationSpec
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni import api
from ansible_collections.cistern.core.plugins.module_utils.host import sandbox
from local_patroni import PATRONI, PYTHON, LocalPatroni, Member, eventually
from messages import raises

pytestmark = pytest.mark.patroni

# `timeout check` of the Citus proxy.
CHECK_SECONDS = 3


@pytest.fixture
def group(template):
    with LocalPatroni(template) as found:
        found.start(with_standby=False)
        eventually(lambda: found.primary.patroni.api.send_request("GET", "/primary"))
        yield found


def open_idle_connections(group: LocalPatroni, member: Member, count: int) -> None:
    """One connection falls silent after the TLS handshake, and the others before it, like those of a TCP monitor."""
    context = ssl.create_default_context(cafile=member.tls["ca"])
    context.load_cert_chain(member.tls["certificate"], member.tls["key"])
    endpoint = (member.address, member.patroni.api.port)
    group.enter_context(context.wrap_socket(socket.create_connection(endpoint), server_hostname=member.address))
    for _ in range(count - 1):
        group.enter_context(socket.create_connection(endpoint))


def test_idle_connections_do_not_fail_the_health_check(group):
    open_idle_connections(group, group.primary, 20)
    group.primary.patroni.api.send_request("OPTIONS", "/primary", seconds=CHECK_SECONDS)


def test_idle_connections_do_not_block_a_stop(group):
    open_idle_connections(group, group.primary, 2)
    group.primary.patroni.api.send_request("GET", "/primary")
    group.primary.process.terminate()
    group.primary.process.wait(60)
    assert not (group.primary.data_dir / "postmaster.pid").exists()


def test_slow_promotion_is_no_reason_to_force_a_failover(template):
    with LocalPatroni(template) as group:
        group.start()
        patroni = group.standby.patroni
        recovery = psutil.Process(
            group.standby.value("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'")
        )
        recovery.suspend()
        group.primary.stop()
        eventually(lambda: "promoted self" in group.standby.log.read_text())
        eventually(lambda: '"replica"' not in patroni.api.send_request("GET", "/cluster"))
        state = OperationState(patroni.server.state.patroni, patroni.read_group())
        assert plan_operation(OperationSpec(patroni.node, "failover", primary="w1"), patroni.spec, state) == []
        recovery.resume()
        eventually(lambda: patroni.read_group().leader == "w2")
        group.wait_until_registered(group.standby)


def test_patronictl_lists_the_members_and_removes_a_stopped_group(group, monkeypatch):
    def run_without_sandbox(command, _user, text, _limits):
        words = [PYTHON, PATRONI.with_name(command[0]), *command[1:]]
        return subprocess.run(words, input=text, capture_output=True, text=True, timeout=90, check=False)

    monkeypatch.setattr(sandbox, "run", run_without_sandbox)
    config = str(group.coordinator.directory / "patroni.yml")
    scope = group.coordinator.patroni.spec.scope

    def list_members():
        return [(each.member, each.group) for each in api.list_registered_members(config)]

    assert list_members() == [("c1", 0), ("w1", 1)]
    with raises(api.ApiError, "CITUS_PATRONI_REQUEST_FAILED", "412", "candidate"):
        group.primary.patroni.api.request_switchover("w1", "w2", 30)
    group.primary.process.terminate()
    group.primary.process.wait(60)
    assert [each.has_shut_down for each in api.list_registered_members(config)] == [False, True]
    assert "ttl" in api.run_patronictl(config, "show-config", "--group", "1")
    api.remove_group(config, scope, 1)
    assert list_members() == [("c1", 0)]
    assert "ttl" not in api.run_patronictl(config, "show-config", "--group", "1")
    assert "ttl" in api.run_patronictl(config, "show-config", "--group", "0")
