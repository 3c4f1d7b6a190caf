"""Keep a module that has outlived its playbook run, and so the deployment's lock, from disrupting a service.

When ansible-playbook ends, sshd closes the module's standard output, also if the SSH connection persists. Without
pipelining the module has a terminal, and also receives SIGHUP.
"""

import select
import signal
import threading

from .findings import Finding

STDOUT = 1


class RunEnded(Exception):
    """The playbook run has ended. This is no RuntimeError, which would trigger the rollback for a failed start."""


def ignore_hangup() -> None:
    """Let this process and its children finish a restart or a rollback after the terminal has closed."""
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGHUP, signal.SIG_IGN)


def has_run_ended() -> bool:
    """Whether the module's result no longer has a reader."""
    poller = select.poll()
    poller.register(STDOUT, select.POLLERR | select.POLLHUP)
    return bool(poller.poll(0))


def require_active_run() -> None:
    """Raise RunEnded if the playbook run has ended.

    Call this after the last wait before a disruptive action. Never call it in a rollback. While a server is stopped or
    its writes are paused, the caller must catch RunEnded and roll back.
    """
    if has_run_ended():
        raise RunEnded(Finding("HOST_RUN_ENDED", "The playbook run ended before this step began", "Rerun the playbook"))
