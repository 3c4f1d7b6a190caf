"""Third-party clients with their default options work again after a failover. tests/drill/clients.py times this."""

import pytest
from client_events import EVENTS


def test_hosts_cover_both_haproxy_series(lab):
    assert [host.read_versions()["haproxy"][:3] for host in lab.hosts] == ["2.6", "3.0"]


@pytest.mark.parametrize("event", EVENTS)
def test_clients_work_again_without_a_restart(lab, event):
    problems = [outcome.describe_problem() for outcome in lab.run_event(EVENTS[event]) if outcome.has_failed]
    if problems:
        pytest.fail("\n\n".join(problems), pytrace=False)
