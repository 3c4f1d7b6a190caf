"""Validate new settings with the installed postgres binary before they are written."""

import contextlib
import os
import pwd
import shutil
import subprocess
import tempfile

from ansible_collections.cistern.core.plugins.module_utils.citus.server.contract import Want
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import USER, get_config_dir
from ansible_collections.cistern.core.plugins.module_utils.host.errors import ConfigRejected

# Files in the data directory that `postgres -C` reads.
CONTROL_FILES = ("PG_VERSION", "postgresql.auto.conf", "global/pg_control")


def validate_settings(want: Want, names) -> dict[str, str]:
    """Test the new settings with `postgres -C`, and raise ConfigRejected if PostgreSQL rejects them.

    Return {name: new value in pg_settings format} for `names`.
    This also loads the preloaded libraries, which detects an incompatible library before a restart.
    """
    with _stage_new_config(want) as command:
        found = {name: _query_setting(command, name) for name in names}
        # This value is computed at run time, so querying it runs most of the server's startup.
        _query_setting(command, "shared_memory_size")
        return found


def _query_setting(command, name):
    done = subprocess.run([*command, "-C", name], capture_output=True, text=True, check=False, cwd="/", timeout=120)
    if done.returncode:
        raise ConfigRejected(
            f"[CITUS_CONFIG_REJECTED] PostgreSQL rejects the new configuration: {_summarize_errors(done.stderr)}"
        )
    return done.stdout.strip()


@contextlib.contextmanager
def _stage_new_config(want: Want):
    """Yield a postgres command line for testing the new configuration without touching the live server.

    The command uses a temporary copy of the configuration and a minimal temporary data directory.
    """
    work = tempfile.mkdtemp(prefix="cistern-postgres-")
    try:
        shutil.copytree(get_config_dir(want), f"{work}/conf")
        path = f"{work}/conf{want['conf']['path'].removeprefix(get_config_dir(want))}"
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(want["conf"]["content"] or "")
        # Citus creates a directory in base/ when it is loaded.
        for name in ("base", "global"):
            os.makedirs(f"{work}/data/{name}")
        for name in CONTROL_FILES:
            if os.path.exists(f"{want['data_dir']}/{name}"):
                shutil.copy(f"{want['data_dir']}/{name}", f"{work}/data/{name}")
        _chown_to_postgres(work)
        # Patroni's postgresql.conf includes this file, and overrides it with the values that are still in etcd.
        main = "postgresql.base.conf" if os.path.exists(f"{work}/conf/postgresql.base.conf") else "postgresql.conf"
        program = f"/usr/lib/postgresql/{want['version']}/bin/postgres"
        yield [
            *["runuser", "-u", USER, "--", program],
            *["-c", f"config_file={work}/conf/{main}", "-c", f"data_directory={work}/data"],
        ]
    finally:
        shutil.rmtree(work)


def _chown_to_postgres(work):
    owner = pwd.getpwnam(USER)
    for path, _directories, names in os.walk(work):
        for each in [path, *[f"{path}/{name}" for name in names]]:
            os.chown(each, owner.pw_uid, owner.pw_gid)
    os.chmod(f"{work}/data", 0o700)


def _summarize_errors(output):
    """Return the server's error messages without timestamps and summary lines."""
    lines = []
    for line in output.splitlines():
        _time, mark, text = line.rpartition(":  ")
        if mark and not text.startswith("skipping missing") and "contains errors" not in text:
            lines.append(text.split(' in file "')[0])
    return "; ".join(lines) or output.strip()
