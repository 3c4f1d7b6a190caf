"""Files that the service user can write must not make a temporary server load code or write elsewhere."""

import contextlib
import shutil
from types import SimpleNamespace

import marker_library
import pytest
import tally_module
from ansible_collections.cistern.core.plugins.module_utils.redis import data_files
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import pack_command
from local_deployment import Deployment
from local_doctor import diagnose_deployment
from local_host import ModuleFailed

# Redis reads each of these texts as a loadmodule line.
LOADING_LINES = {
    "plain": "loadmodule {library}",
    "case": " \tLoadModule {library}",
    "quotes": "'loadmodule' \"{library}\"",
    "escape": '"\\x6coadmodule" {library}',
    "escaped NUL": '"loadmodule\\x00x" {library}',
    "NUL that joins lines": "load\0 x\nmodule {library}",
    "include": "include {included}",
    "include with an escaped NUL": '"include\\x00" {included}',
    "include that NUL joins": "inc\0 x\nlude {included}",
}


@pytest.fixture(scope="module")
def shared(module_network):
    deployment = Deployment(module_network).converge()
    directory = deployment.instances[0].host.make_directory("/srv/planted")
    marker_library.build(directory / "planted.so", directory / "marker")
    (directory / "included.conf").write_text(f"loadmodule {directory}/planted.so\n")
    return deployment, directory


@pytest.fixture
def planted(shared):
    """A running instance, a library that creates `marker` when it is loaded, and a function to extend redis.conf."""
    deployment, directory = shared
    [instance] = deployment.instances
    original, library = instance.config_file.read_text(), directory / "planted.so"

    def append(text):
        text = text.format(library=library, included=directory / "included.conf", marker=directory / "marker")
        instance.config_file.write_text(f"{original}{text}\n")

    yield SimpleNamespace(
        deployment=deployment, instance=instance, library=library, marker=directory / "marker", append=append
    )
    instance.config_file.write_text(original)
    (directory / "marker").unlink(missing_ok=True)


@pytest.mark.parametrize("text", LOADING_LINES.values(), ids=LOADING_LINES)
def test_check_mode_loads_no_module_from_redis_conf_and_plans_to_replace_the_file(planted, text):
    planted.append(text)
    assert planted.instance.configure(check=True)["changed"]
    assert not planted.marker.exists()


@pytest.mark.parametrize(
    "text", ["logfile {marker}", '"logfile\\x00" {marker}', "log\0 x\nfile {marker}", "pid\0 x\nfile {marker}"]
)
def test_check_mode_writes_no_file_that_redis_conf_names(planted, text):
    planted.append(text)
    planted.instance.configure(check=True)
    assert not planted.marker.exists()


def test_module_that_the_inventory_declares_is_loaded(planted, monkeypatch):
    monkeypatch.setitem(planted.instance.variables, "redis_config", {"loadmodule": [str(planted.library)]})
    with contextlib.suppress(ModuleFailed):
        planted.instance.configure(check=True)
    assert planted.marker.exists()


def test_doctor_reports_an_undeclared_module_without_loading_it(planted):
    planted.append(LOADING_LINES["plain"])
    report = diagnose_deployment(planted.deployment)
    assert not planted.marker.exists()
    assert "REDIS_MODULE_UNDECLARED" in report.output and "planted.so" in report.output


def test_doctor_accepts_a_module_only_with_the_arguments_of_the_inventory(network):
    path = tally_module.install(network.add_host())
    deployment = Deployment(network, redis_config={"loadmodule": [f"{path} state"]}).converge()
    assert "REDIS_MODULE_UNDECLARED" not in diagnose_deployment(deployment).output
    conf = deployment.instances[0].config_file
    conf.write_text(conf.read_text().replace(f"{path} state", f"{path} other"))
    assert "REDIS_MODULE_UNDECLARED" in diagnose_deployment(deployment).output


def test_adoption_loads_no_module_from_redis_conf(planted):
    planted.append(LOADING_LINES["plain"])
    with contextlib.suppress(ModuleFailed):
        planted.instance.host.run("redis_inspect", {"directory": "/etc/redis/", "password": ""})
    assert not planted.marker.exists()


@pytest.mark.parametrize("is_hostile", [False, True])
def test_counting_keys_does_not_run_module_load_from_an_aof(planted, tmp_path, is_hostile):
    commands = [("SET", "key", "1"), *[("MODULE", "LOAD", str(planted.library))] * is_hostile]
    (tmp_path / "appendonly.aof").write_bytes(b"".join(pack_command(*words) for words in commands))
    with planted.instance.host.activated():
        found = data_files.inspect_rdb_and_aof_files({"dir": str(tmp_path), "appendonly": "yes"}, count_keys=True)
    assert not planted.marker.exists()
    assert (found.has_data, found.exact) == (True, not is_hostile)


def test_counting_keys_writes_nothing_outside_the_scratch_directory(planted, tmp_path, monkeypatch):
    for name in ("data", "scratch"):
        (tmp_path / name).mkdir()
    planted.instance.call("SET", "key", "1")
    planted.instance.call("SAVE")
    shutil.copy(planted.instance.data_directory / "dump.rdb", tmp_path / "outside")
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path / "scratch"))
    with planted.instance.host.activated():
        settings = {"dir": str(tmp_path / "data"), "dbfilename": "../outside"}
        data_files.inspect_rdb_and_aof_files(settings, count_keys=True)
    assert list((tmp_path / "scratch").iterdir()) == []
