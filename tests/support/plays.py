"""A playbook run by a process that has Ansible loaded: a second of processor time less than `ansible-playbook` takes.

What runs is the same program, with the same words and environment. What Ansible keeps of a run among its temporary
files, such as modules packed for hosts, serves the next one.
"""

import atexit
import functools
import importlib.machinery
import io
import multiprocessing
import multiprocessing.reduction
import os
import subprocess
import sys
import threading

import faults
import instances

LOADED = (
    *("ansible.cli.playbook", "ansible.executor.module_common", "ansible.executor.playbook_executor"),
    *("ansible.plugins.connection.ssh", "ansible.plugins.strategy.linear", "ansible.template"),
    # Otherwise each worker imports these again.
    *("ssl", "difflib", "ipaddress", "cryptography.x509"),
)
CONFIGURATION = {
    "ANSIBLE_CONFIG": str(instances.ROOT / "ansible.cfg"),
    "ANSIBLE_NOCOLOR": "1",
    "ANSIBLE_FORCE_COLOR": "0",
}


class Play:
    """What of subprocess.Popen the tests use; its workers have sessions of their own, as those of Ansible have."""

    def __init__(self, words):
        reads, writes = os.pipe()
        output = multiprocessing.reduction.DupFd(writes)
        self._process = _server().Process(target=_run, args=(words, dict(os.environ), output))
        self._process.start()
        # a test that fails may leave it behind, and nobody would end before it has
        atexit.register(self._leave)
        os.close(writes)
        self.pid = self._process.pid
        self.stdout = io.TextIOWrapper(os.fdopen(reads, "rb"), encoding="utf-8", errors="replace")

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

    def _leave(self):
        if self.poll() is None:
            faults.kill_run(self)

    def kill(self):
        self._process.kill()

    def communicate(self, timeout=None):
        """Return (what it printed and was not read yet, None); one that takes longer is killed with its workers."""
        late = threading.Timer(timeout or threading.TIMEOUT_MAX, faults.kill_run, [self])
        late.daemon = True
        late.start()
        output = self.stdout.read()
        self.wait()
        if late.finished.is_set():
            raise subprocess.TimeoutExpired("ansible-playbook", timeout, output)
        late.cancel()
        return output, None


@functools.cache
def _server():
    # it reads its configuration as it is loaded
    os.environ.update(CONFIGURATION)
    context = multiprocessing.get_context("forkserver")
    context.set_forkserver_preload(list(LOADED))
    return context


def _cache_collection_bytecode():
    """Use __pycache__ for collection code. Ansible compiles it in every worker, a tenth of the controller's time."""
    from ansible.utils.collection_loader._collection_finder import _AnsibleCollectionPkgLoaderBase as Loader

    compile_source = Loader.get_code

    def get_code(loader, name):
        path = loader.get_filename(name)
        if path and os.path.isfile(path):
            return importlib.machinery.SourceFileLoader(name, path).get_code(name)
        return compile_source(loader, name)

    Loader.get_code = get_code


def _run(words, environment, output):
    os.setsid()
    os.chdir(instances.ROOT)
    os.environ.clear()
    os.environ.update(environment)
    descriptor = output.detach()
    os.dup2(descriptor, 1)
    os.dup2(descriptor, 2)
    os.close(descriptor)
    from ansible.cli.playbook import PlaybookCLI

    _cache_collection_bytecode()
    sys.argv = ["ansible-playbook", *words]
    PlaybookCLI.cli_executor(sys.argv)
