"""Check metrics against the Prometheus text format and naming conventions."""

import subprocess

from local_services import find_program


def check_metrics(text):
    """Fail unless `text` contains metrics and passes `promtool check metrics`."""
    assert "# TYPE " in text
    command = [find_program("promtool"), "check", "metrics"]
    done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
