"""Run playbooks from a fork server that has preloaded Ansible, which saves one CPU second per run.

The arguments and environment are those of ansible-playbook. Runs share Ansible's temporary files, such as packaged
modules.
"""

import atexit
import contextlib
import functools
import gc
import io
import multiprocessing
import multiprocessing.forkserver
import multiprocessing.reduction
import os
import subprocess
import sys
import threading
from unittest import mock

import faults
import instances

PRELOADED_MODULES = (
    *("ansible.cli.playbook", "ansible.executor.module_common", "ansible.executor.playbook_executor"),
    *("ansible.plugins.connection.ssh", "ansible.plugins.strategy.linear", "ansible.template"),
    # Otherwise each worker imports these again.
    *("ssl", "difflib", "ipaddress", "cryptography.x509"),
)
CONFIGURATION = {
    "ANSIBLE_CONFIG": str(instances.ROOT / "ansible.cfg"),
    "ANSIBLE_NOCOLOR": "1",
    "ANSIBLE_FORCE_COLOR": "0",
    "CISTERN_STEP_CODES": "1",
}


class Play:
    """A playbook run with a subset of the subprocess.Popen interface. Its workers run in their own sessions.

    It runs in the checkout, or in a `project` of projects.py. All runs of one process must use the same, because
    the fork server reads Ansible's configuration once.
    """

    def __init__(self, arguments, project=None):
        if not project:
            os.environ.update(CONFIGURATION)
        directory = project.directory if project else instances.ROOT
        environment = project.environment if project else dict(os.environ)
        read_end, write_end = os.pipe()
        output = multiprocessing.reduction.DupFd(write_end)
        self._process = _get_fork_server(project).Process(
            target=_run_playbook_in_child, args=(arguments, directory, environment, output)
        )
        self._process.start()
        # A failed test may leave the run behind, which would prevent pytest from exiting.
        atexit.register(self._kill_if_running)
        os.close(write_end)
        self.pid = self._process.pid
        self.stdout = io.TextIOWrapper(os.fdopen(read_end, "rb"), encoding="utf-8", errors="replace")

    @property
    def returncode(self):
        return self._process.exitcode

    def poll(self):
        return self._process.exitcode

    def wait(self, timeout=None):
        self._process.join(timeout)
        if self.returncode is None:
            raise subprocess.TimeoutExpired("ansible-playbook", timeout)
        return self.returncode

    def _kill_if_running(self):
        if self.poll() is None:
            faults.kill_run(self)

    def kill(self):
        self._process.kill()

    def communicate(self, timeout=None):
        """Return (remaining output, None). On timeout, kill the run and its workers and raise TimeoutExpired."""
        timer = threading.Timer(timeout or threading.TIMEOUT_MAX, faults.kill_run, [self])
        timer.daemon = True
        timer.start()
        output = self.stdout.read()
        self.wait()
        if timer.finished.is_set():
            raise subprocess.TimeoutExpired("ansible-playbook", timeout, output)
        timer.cancel()
        return output, None


@functools.cache
def _get_fork_server(project):
    context = multiprocessing.get_context("forkserver")
    context.set_forkserver_preload(list(PRELOADED_MODULES))
    if project:
        with mock.patch.dict(os.environ, project.environment, clear=True), contextlib.chdir(project.directory):
            multiprocessing.forkserver.ensure_running()
    return context


def _run_playbook_in_child(arguments, directory, environment, output):
    os.setsid()
    # A garbage collection in a forked process copies the inherited heap.
    gc.freeze()
    gc.set_threshold(100_000)
    os.chdir(directory)
    os.environ.clear()
    os.environ.update(environment)
    descriptor = output.detach()
    os.dup2(descriptor, 1)
    os.dup2(descriptor, 2)
    os.close(descriptor)
    # multiprocessing has imported the main script again. Ansible cannot use a collection that the script imported.
    for name in [name for name in sys.modules if name.partition(".")[0] == "ansible_collections"]:
        del sys.modules[name]
    from ansible.cli.playbook import PlaybookCLI

    sys.argv = ["ansible-playbook", *arguments]
    PlaybookCLI.cli_executor(sys.argv)
