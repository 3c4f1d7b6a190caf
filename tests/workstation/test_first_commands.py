"""The README's two commands work at the first attempt, for a user with sudo on a minimal system."""

import pytest
import workstation
from messages import extract_codes

MAX_LINES = 80
FIND_FOREIGN_FILES = f"! find ~ ! -user {workstation.USER} | grep ."


@pytest.fixture(scope="module")
def image():
    return workstation.build_image(workstation.select_suite())


@pytest.fixture(scope="module")
def machine(image):
    with workstation.start(image, is_privileged=True) as started:
        yield started


def test_one_password_serves_processes_without_a_terminal_until_the_holder_exits(machine):
    held = "lab/root --hold $$ && sudo -K && setsid --wait lab/root id -u | grep -qx 0"
    result = machine.run(f"sh -c '{held}' && ! setsid --wait lab/root true")
    assert (result.exit_code, result.password_prompts) == (0, 1)


def test_held_password_does_not_serve_another_user(machine):
    copy = "install -m 755 lab/root /tmp/root"
    other = "sudo runuser -u nobody -- setsid --wait /tmp/root touch /tmp/reached"
    result = machine.run(f"{copy} && lab/root --hold $$ && ! {other} && test ! -e /tmp/reached")
    assert result.exit_code == 0


def test_make_up_passes_with_one_password_prompt(machine):
    result = machine.run("make up down")
    assert (result.exit_code, result.password_prompts) == (0, 1)


def test_make_test_passes_with_one_password_prompt_and_short_output(machine):
    result = machine.run("LAB_REQUIRE_HOSTS=1 make test")
    assert (result.exit_code, result.password_prompts) == (0, 1)
    assert len(result.output.splitlines()) <= MAX_LINES


def test_plain_molecule_asks_for_the_password_once(machine):
    result = machine.run(". .venv/bin/activate && molecule create")
    assert (result.exit_code, result.password_prompts) == (0, 1)


def test_root_owns_nothing_in_the_home_directory(machine):
    assert machine.run(FIND_FOREIGN_FILES).exit_code == 0


@pytest.mark.parametrize("command", ["make up", "make test-all", ".ci/run"])
def test_commands_that_require_hosts_stop_before_set_up_in_an_unprivileged_container(image, command):
    with workstation.start(image, is_privileged=False) as machine:
        result = machine.run(command)
        assert result.exit_code != 0 and extract_codes(result.output) == ["LAB_NO_CONTAINERS"]
        assert machine.run("test ! -e .venv && ! command -v podman").exit_code == 0
