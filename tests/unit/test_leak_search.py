"""The tests' search for leaked secrets finds encoded ones, and does not leak them itself."""

import base64
import json
import subprocess
from urllib.parse import quote

import leaks
import pytest

SECRET = 'a "b"/für\\$x?>>~~~'
ENCODERS = {
    "plain": bytes.decode,
    "base64": lambda data: base64.b64encode(data).decode(),
    "base64 for URLs": lambda data: base64.urlsafe_b64encode(data).decode(),
    "hexadecimal": bytes.hex,
    "percent": lambda data: quote(data, safe=""),
    "JSON": lambda data: json.dumps(data.decode()),
}


@pytest.mark.parametrize("encoding", ENCODERS)
def test_finds_secret_at_any_position_in_encoded_data(encoding):
    for before in ("", "x", "xy"):
        for after in ("", "z", "zz"):
            assert leaks.has_secret(ENCODERS[encoding](f"{before}{SECRET}{after}".encode()), SECRET)
    assert not leaks.has_secret(ENCODERS[encoding](SECRET.replace("für", "for").encode()), SECRET)


def test_search_on_a_machine_keeps_the_secret_off_the_command_line(tmp_path, monkeypatch):
    def run_locally(_machine, command, data):
        assert not leaks.has_secret(command, SECRET)
        return subprocess.run(["sh", "-c", command], input=data, stdout=subprocess.PIPE, check=True).stdout

    monkeypatch.setattr(leaks, "run_with_input", run_locally)
    (tmp_path / "log").write_text(f"harmless\necho {ENCODERS['base64'](f'x{SECRET}'.encode())}\n")
    assert leaks.count_occurrences(None, SECRET, f"cat {tmp_path}/log") == 1
    assert leaks.count_occurrences(None, "another secret", f"cat {tmp_path}/log") == 0
