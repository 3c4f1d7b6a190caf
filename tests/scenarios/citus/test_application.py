"""The database settings in the application's .env file are sufficient to connect, and the database has its locale."""

import psycopg
import pytest
import states


def test_application_connects_with_database_url(playbook, coordinator, application, tmp_path):
    run = playbook.run(name="app_env", options=["-vvv", "--diff"])
    assert run.changed >= 1 and playbook.run(name="app_env").changed == 0
    # Check the password both verbatim and URL-encoded.
    assert not any(part in run.output for part in ("throw-away#1", "throw-away%231"))
    assert application.check_output("stat --format '%a %U:%G' /srv/app/.env /srv/app/citus-ca.crt").split("\n") == [
        "600 ops:ops",
        "644 ops:ops",
    ]
    assert application.check_output(f"stat --format '%a %U' {states.OWNER_ENV}") == "400 root"
    url, owner = states.database_url(application), states.database_url(application, states.OWNER_ENV)
    assert psycopg.conninfo.conninfo_to_dict(owner) == {
        "host": coordinator.vars["citus_address"],
        "port": "5432",
        "user": coordinator.vars["citus_user"],
        "password": coordinator.vars["citus_password"],
        "dbname": coordinator.vars["citus_database"],
        "sslmode": "verify-full",
        "sslrootcert": "/etc/cistern-migrate/srv/app/citus-ca.crt",
    }
    authority = tmp_path / "ca.crt"
    authority.write_text(application.file("/srv/app/citus-ca.crt").content_string, encoding="utf-8")
    with psycopg.connect(url, sslrootcert=str(authority)) as connection:
        assert connection.execute(
            "SELECT current_user, ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
        ).fetchone() == ("cistern-data", True)
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            connection.execute("CREATE TABLE mine (id int)")


def test_text_is_sorted_by_the_locale_on_all_nodes(cluster):
    for node in cluster.values():
        assert node.value("SELECT min(name) FROM unnest(ARRAY['Zoe', 'adam']) name") == "adam"
