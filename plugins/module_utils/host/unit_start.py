"""Start a systemd service and, if it fails, report the errors from its own log file, which the journal lacks."""

import os

from ansible_collections.cistern.core.plugins.module_utils.host import logs, systemd


def start_or_restart_unit(operation, unit, log="", **options):
    """Start or restart a systemd unit. `options` are those of systemd.run_systemctl().

    On failure, raise RuntimeError with systemd's error and the lines that were added to `log`, with secrets masked.
    """
    before = _get_log_size(log)
    try:
        systemd.run_systemctl(operation, unit, **options)
    except RuntimeError as error:
        raise type(error)("\n".join([str(error), *_read_new_log_lines(log, before)])) from error


def _get_log_size(log):
    try:
        return os.path.getsize(log)
    except (OSError, ValueError):
        return 0


def _read_new_log_lines(log, before):
    """Return the last lines that were appended to a log file after byte offset `before`.

    A log that is smaller than that counts as rotated.
    """
    written = _get_log_size(log) - before
    if written < 0:
        written += before
    return logs.extract_last_lines(logs.read_file_tail(log, min(written, 4096))) if written else []
