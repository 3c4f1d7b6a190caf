"""Run the collection's modules in the test process, against simulated hosts.

A LocalHost has its own loopback address, root directory and services. Everything runs as the current user.
"""

import contextlib
import grp
import importlib
import io
import json
import os
import pwd
import re
import shutil
import socket
import tempfile
import threading
from pathlib import Path
from unittest import mock

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.host.files import File
from any_ansible import patch_module_args
from local_services import ServiceManager, find_program

PLUGINS = "ansible_collections.cistern.core.plugins"
USER, GROUP = pwd.getpwuid(os.getuid()).pw_name, grp.getgrgid(os.getgid()).gr_name
SYSTEM_PATH = re.compile(r"/(?<![\w/.]/)(?:etc|srv|usr/local|var/(?:lib|log|cache|backups)|run(?!/user))/")


class ModuleFailed(Exception):
    """A module called fail_json(). The exception's text is its message, and `result` is its whole result."""

    def __init__(self, result):
        super().__init__(result["msg"])
        self.result = result


def run_module(name, arguments, check=False):
    """Call a module's main() and return its result, or raise ModuleFailed. Not thread-safe.

    Use LocalHost.run() for modules that access files or services.
    """
    module = importlib.import_module(f"{PLUGINS}.modules.{name}")
    output, warnings, umask = io.StringIO(), [], os.umask(0o022)
    try:
        with (
            patch_module_args({**arguments, "_ansible_check_mode": check}),
            # Ansible would accumulate warnings for the lifetime of the process.
            mock.patch.object(AnsibleModule, "warn", lambda _module, warning, **_: warnings.append(warning)),
            # AnsibleModule installs a signal handler, which only the main thread can do.
            contextlib.nullcontext()
            if threading.current_thread() is threading.main_thread()
            else mock.patch("signal.signal"),
            contextlib.redirect_stdout(output),
            contextlib.suppress(SystemExit),
        ):
            module.main()
    finally:
        os.umask(umask)
    result = {**json.loads(output.getvalue().splitlines()[-1]), "warnings": warnings}
    result.pop("invocation", None)
    # From ansible-core 2.22, this tells the controller which values to mask. It is not part of the task's result.
    result.pop("_ansible_new_secrets", None)
    if result.get("failed"):
        raise ModuleFailed(result)
    return result


class LocalHost:
    """A simulated host. `overrides` maps names below plugins/ to the values they have while the host is active."""

    def __init__(self, name, address, root):
        self.name, self.address, self.root = name, address, root
        self.services = ServiceManager(self.make_directory("/var/log/journal"))
        self.make_directory("/run")
        self.overrides = {
            "module_utils.host.sandbox.USES_SYSTEMD": False,
            "module_utils.host.systemd._call_systemctl": self.services.systemctl,
            "module_utils.host.systemd.read_journal_tail": self.services.read_journal,
            # The services inherit the limit of the test process, whatever their units ask for.
            "module_utils.host.systemd.read_highest_open_files_limit": lambda: 0,
            "module_utils.host.systemd.RUNTIME_DIRECTORY": f"{root}/run/cistern",
            "module_utils.redis.aof.CHECK_RDB": find_program("redis-check-rdb"),
            "module_utils.redis.flavors.BINARY": find_program("redis-server"),
            "module_utils.redis.flavors.SENTINEL": find_program("redis-sentinel"),
            "module_utils.redis.flavors.USER": USER,
            "module_utils.redis.cluster.migrate.CONFLICTS_FILE": f"{root}/var/lib/cistern/redis-cluster-replaced.jsonl",
            "module_utils.redis.connection.CONFIG_FILES": f"{root}/etc/redis/*.conf",
            "module_utils.redis.modules.ROOT": str(root),
            "module_utils.redis.start_guard.state.DIRECTORY": f"{root}/var/lib/cistern-start-guard",
            "module_utils.redis.tls.DIRECTORY": f"{root}/etc/ssl/cistern-redis",
            "module_utils.redis.acl.FILE": File("", USER, GROUP, "0600"),
            "module_utils.redis.cluster.apply.MARKER_DIRECTORY": f"{root}/run/cistern",
        }

    def path(self, path):
        """Return the location of one of the host's absolute paths."""
        return self.root / str(path).lstrip("/")

    def make_directory(self, path):
        self.path(path).mkdir(parents=True, exist_ok=True)
        return self.path(path)

    def relocate(self, value):
        """Return a value with system paths moved below the host's root and files owned by the current user."""
        if isinstance(value, dict):
            ownership = {"owner": USER, "group": GROUP} if {"owner", "group"} <= value.keys() else {}
            return {key: self.relocate(item) for key, item in value.items()} | ownership
        if isinstance(value, list):
            return [self.relocate(item) for item in value]
        return SYSTEM_PATH.sub(rf"{self.root}\g<0>", value) if isinstance(value, str) else value

    @contextlib.contextmanager
    def activated(self):
        """Direct the collection's code to this host. This affects all threads."""
        with contextlib.ExitStack() as patches:
            for name, value in self.overrides.items():
                module, attribute = f"{PLUGINS}.{name}".rsplit(".", 1)
                patches.enter_context(mock.patch.object(importlib.import_module(module), attribute, value))
            yield self

    def run(self, module, arguments, check=False):
        """Run a module on this host with relocated arguments; see run_module()."""
        with self.activated():
            return run_module(module, self.relocate(arguments), check)


class LocalNetwork(contextlib.AbstractContextManager):
    """Creates hosts in a 127.x.y.0/24 network that no other test uses. close() removes their processes and files."""

    def __init__(self):
        self.hosts = []
        self._reservation = socket.socket(socket.AF_UNIX)
        self.prefix = self._reserve_prefix()
        # Paths below pytest's tmp_path can be too long for Unix sockets.
        self.directory = Path(tempfile.mkdtemp(prefix="cistern-test-")).resolve()
        self.directory.chmod(0o755)

    def _reserve_prefix(self):
        for _attempt in range(100):
            second, third = os.urandom(2)
            prefix = f"127.{100 + second % 100}.{third}"
            with contextlib.suppress(OSError):
                self._reservation.bind(f"\0cistern-test-{prefix}")
                return prefix
        raise RuntimeError("cannot reserve a loopback network")

    def add_host(self, name=None):
        number = len(self.hosts) + 1
        self.hosts.append(LocalHost(name or f"host{number}", f"{self.prefix}.{number}", self.directory / str(number)))
        return self.hosts[-1]

    def close(self):
        for host in self.hosts:
            for service in host.services.values():
                service.kill(power_loss=True)
        shutil.rmtree(self.directory)
        self._reservation.close()

    def __exit__(self, *_exception):
        self.close()
