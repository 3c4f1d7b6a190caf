"""Connect testinfra to a host through Ansible, and parametrize the checks with that host's services.

testinfra's own Ansible backend evaluates no templates and ignores several connection settings. So the playbook
cistern.core.verify runs pytest once per host, and provides the variables and the connection.
"""

from __future__ import annotations

import shlex
from collections.abc import Callable, Generator
from typing import TYPE_CHECKING

import pytest
from testinfra.backend.base import BaseBackend, CommandResult
from testinfra.host import Host

if TYPE_CHECKING:
    from ansible_collections.cistern.core.plugins.plugin_utils.verify.runner import Session
    from ansible_collections.cistern.core.plugins.plugin_utils.verify.target import Login, Server

CLIENT_TIMEOUT_SECONDS = 20


class ConnectionBackend(BaseBackend):
    """Runs commands over Ansible's connection. Secrets belong in `stdin`, because sudo logs command lines."""

    NAME = "cistern"

    def __init__(self, session: Session) -> None:
        super().__init__("ansible")
        self._execute = session.execute

    def run(self, command: str, *args: str, stdin: bytes = b"", **_options: object) -> CommandResult:
        command = self.get_command(command, *args)
        code, stdout, stderr = self._execute(command, stdin)
        return self.result(code, command.encode(), stdout, stderr)


def get_session(config: pytest.Config) -> Session:
    if session := config.pluginmanager.get_plugin("cistern"):
        return session
    raise pytest.UsageError("Run these checks with: ansible-playbook -i <inventory> cistern.core.verify")


def pytest_configure(config: pytest.Config) -> None:
    get_session(config)


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    target = get_session(metafunc.config).target
    servers = [each for each in (target.instance, target.sentinel) if each]
    values = {
        "unit": target.units,
        "server": servers,
        "protected_server": [each for each in servers if each.login],
        "instance": [target.instance] if target.instance else [],
        "login": target.instance.users if target.instance else [],
        "component": target.components,
        "examined_component": [each for each in target.components if each.problems is not None],
    }
    for name in filter(values.__contains__, metafunc.fixturenames):
        metafunc.parametrize(name, values[name], ids=str)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Omit the checks of services that the host does not have. pytest would report them as skipped."""
    items[:] = [item for item in items if not item.get_closest_marker("skip")]


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: pytest.CallInfo[None]) -> Generator[None, object, None]:
    """Record the outcome. Report a failure without a traceback, whose arguments and locals may contain passwords."""
    report, session = (yield).get_result(), get_session(item.config)
    if call.excinfo:
        report.longrepr = call.excinfo.exconly().removeprefix("AssertionError: ")
        session.failed.append(item.name)
    elif call.when == "call":
        session.passed.append(item.name)


@pytest.fixture(scope="session")
def host(pytestconfig: pytest.Config) -> Host:
    backend = ConnectionBackend(get_session(pytestconfig))
    connected = Host(backend)
    backend.set_host(connected)
    return connected


def format_auth_command(login: Login) -> str:
    r"""redis-cli reads \xHH in double quotes, so no character of a password needs other quoting."""
    words = ("".join(f"\\x{byte:02x}" for byte in each.encode()) for each in (login.user, login.password) if each)
    return "AUTH " + " ".join(f'"{word}"' for word in words)


@pytest.fixture(scope="session")
def query(host: Host) -> Callable[[Server, Login | None, str], list[str]]:
    """A function that logs in to a server with redis-cli, sends one command and returns the lines of its reply."""

    def send(server: Server, login: Login | None, command: str) -> list[str]:
        lines = [format_auth_command(login)] if login else []
        client = shlex.join(["timeout", str(CLIENT_TIMEOUT_SECONDS), *server.client, "--raw"])
        done = host.run(client, stdin="\n".join([*lines, command, ""]).encode())
        replies = [line for line in done.stdout.splitlines() if line]
        assert replies, f"{server} does not respond. {done.stderr.strip().partition(chr(10))[0]}"
        if not login:
            return replies
        # Show only the error's code: some errors quote the command's arguments.
        assert replies[0] == "OK", f"{server} rejects the inventory's password of {login}: {replies[0].split()[0]}"
        return replies[1:]

    return send
