"""Patroni loads a new certificate even if a run is interrupted after PostgreSQL has loaded it."""

from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server import control, observe
from ansible_collections.cistern.core.plugins.module_utils.host import certificate, systemd


def test_interrupted_reload_is_repeated(monkeypatch, tmp_path):
    monkeypatch.setattr(systemd, "RUNTIME_DIRECTORY", str(tmp_path))
    server = mock.MagicMock()
    server.spec.patroni.unit, server.state.running = "patroni.service", None
    server.connect().__enter__().fetch_rows.return_value = []

    server.state.tls.renewal = certificate.ROTATION_REQUESTED
    monkeypatch.setattr(control, "_reload_and_wait", mock.Mock(side_effect=[None, TimeoutError]))
    with pytest.raises(TimeoutError):
        control.reload_or_roll_back(server)
    assert observe.is_patroni_reload_pending(server.spec)

    server.state.tls.renewal = None
    monkeypatch.setattr(control, "_reload_and_wait", mock.Mock())
    control.reload_or_roll_back(server)
    assert control._reload_and_wait.call_count == 3 and not observe.is_patroni_reload_pending(server.spec)
