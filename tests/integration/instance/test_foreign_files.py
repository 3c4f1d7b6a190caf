"""A file that Cistern did not write is copied before it is replaced, and is never removed."""

import pytest
from local_deployment import Deployment
from messages import Message


@pytest.mark.parametrize(
    ("path", "suffix"),
    [("/etc/redis/redis.conf", ".before-cistern"), ("/etc/logrotate.d/redis-cistern", ".before-cistern~")],
)
def test_copies_every_version_of_a_foreign_file(network, path, suffix):
    [instance] = Deployment(network, redis_log_file="/srv/logs/cache.log").converge().instances
    file = instance.host.path(path)
    own = file.read_text()
    for number, end in enumerate([suffix, suffix.replace("cistern", "cistern-2")]):
        text, copy = own.replace("Written by Cistern", f"version {number}"), file.with_name(file.name + end)
        file.write_text(text)
        file.chmod(0o600)
        predicted = instance.configure(check=True)["steps"]
        assert predicted[0] == Message("FILE_COPY", [file, copy]) and not copy.exists()
        assert instance.configure()["steps"] == predicted
        assert (copy.read_text(), copy.stat().st_mode & 0o777, file.read_text()) == (text, 0o600, own)
        assert not instance.configure()["changed"]
    file.write_text(f"{own}timeout 1\n")
    assert Message("FILE_COPY") not in instance.configure()["steps"]


def test_keeps_the_kernel_settings_of_the_operator(instance):
    file = instance.host.make_directory("/etc/sysctl.d") / "60-redis.conf"
    file.write_text("vm.overcommit_memory = 1\n")
    assert not instance.configure()["changed"] and file.exists()
    file.write_text("# Written by Cistern\nvm.overcommit_memory = 1\n")
    assert instance.configure()["steps"] == [Message("FILE_REMOVE", file)]
