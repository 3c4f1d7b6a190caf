"""The launcher's changes to Patroni's internals."""

import runpy
import sys
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

LAUNCHER = Path(__file__).parents[3] / "roles/citus/templates/etc/patroni/cluster-start.py.j2"


def launch(modules):
    run = runpy.run_path
    with mock.patch.dict(sys.modules, {"patroni": mock.Mock(), **modules}), mock.patch("runpy.run_path") as patroni:
        run(str(LAUNCHER))
    patroni.assert_called_once()


def test_starts_a_patroni_whose_internals_were_renamed():
    launch({"patroni.log": SimpleNamespace(PatroniLogger=object)})


def test_former_primary_stops_archiving_at_the_first_failure():
    runner = SimpleNamespace(call=mock.Mock(side_effect=[0, 1, 7]))

    class Rewind:
        _postgresql = SimpleNamespace(cancellable=runner)

        def _archive_ready_wals(self):
            for _ in range(100):
                runner.call(["archive"], shell=True)

    launch({"patroni.postgresql.rewind": SimpleNamespace(Rewind=Rewind)})
    Rewind()._archive_ready_wals()
    assert runner.call(["pg_rewind"]) == 7
