"""A PostgreSQL primary with a synchronous standby, on loopback."""

import contextlib

from local_postgres import LocalPostgres, run_as_os_user


def restart_as_standby(server, primary):
    server.stop()
    run_as_os_user("touch", server.data_dir / "standby.signal")
    server.configure({"primary_conninfo": f"host={primary.socket_dir} port={primary.port}"})
    server.start()


@contextlib.contextmanager
def run_primary_and_standby():
    """Yield (primary, standby). A commit on the primary returns once it is visible on the standby."""
    with LocalPostgres() as primary:
        with (primary.data_dir / "pg_hba.conf").open("a") as file:
            file.write("local replication all trust\n")
        primary.stop()
        run_as_os_user("cp", "-a", primary.data_dir, primary.directory / "copy")
        run_as_os_user("touch", primary.directory / "copy/standby.signal")
        primary.configure({"synchronous_standby_names": "*", "synchronous_commit": "remote_apply"})
        primary.start()
        upstream = {"primary_conninfo": f"host={primary.socket_dir} port={primary.port}"}
        with LocalPostgres(upstream, template=primary.directory / "copy") as standby:
            yield primary, standby
