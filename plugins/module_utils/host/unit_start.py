"""Start a systemd service and, if it fails, report the errors from its own log file, which the journal lacks."""

from . import fs, logs, systemd


def start_or_restart_unit(operation, unit, log="", user=None, **options):
    """Start or restart a systemd unit. `options` are those of systemd.run_systemctl().

    On failure, raise RuntimeError with systemd's error and the lines that were added to `log`, with secrets masked.
    If the service's configuration names the log, pass the service's `user` to read it with that user's permissions.
    """
    before = _get_log_size(log, user)
    try:
        systemd.run_systemctl(operation, unit, **options)
    except RuntimeError as error:
        raise type(error)("\n".join([str(error), *_read_new_log_lines(log, user, before)])) from error


def _get_log_size(log, user):
    try:
        with fs.as_user(user):
            return fs.stat(log).st_size
    except (OSError, ValueError, fs.UnsafePath):
        return 0


def _read_new_log_lines(log, user, before):
    """Return the last lines that were appended to a log file after byte offset `before`.

    A log that is smaller than that counts as rotated.
    """
    written = _get_log_size(log, user) - before
    if written < 0:
        written += before
    return logs.extract_last_lines(logs.read_file_tail(log, min(written, 4096), user)) if written else []
