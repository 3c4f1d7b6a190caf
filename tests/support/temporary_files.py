"""Find out whether a temporary file on a host contains a pattern at any time, however briefly."""

from pathlib import Path

import apt_archive

UNIT, OUTPUT = "test-watch-temporary-files", "/run/test-watch-temporary-files"
PROGRAM = Path(__file__).with_name("watch_temporary_files.py")


def start_watching(host, pattern: str) -> None:
    """`pattern` is a regular expression without an apostrophe."""
    apt_archive.run_with_input(host, f"cat > {OUTPUT}.py", PROGRAM.read_bytes())
    host.run(f"systemd-run --collect --unit={UNIT} -p StandardOutput=file:{OUTPUT} python3 {OUTPUT}.py '{pattern}'")


def list_matches(host) -> list[str]:
    """Stop watching, and return the paths. Fails if the watcher has ended early."""
    return sorted({*host.run(f"systemctl stop {UNIT} && cat {OUTPUT} && rm {OUTPUT} {OUTPUT}.py").splitlines()})
