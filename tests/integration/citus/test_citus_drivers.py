"""Real drivers connect with the generated URLs alone, find the primary, and verify its certificate."""

import asyncio
import io
import os
import socket
import subprocess
from pathlib import Path

import asyncpg
import doc_pages
import dotenv
import local_role
import psycopg
import pytest
import sqlalchemy
from ansible_collections.cistern.core.plugins.module_utils.doctor import application
from ansible_collections.cistern.core.plugins.module_utils.doctor.spec import EnvFile
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import env_file
from ansible_collections.cistern.core.plugins.plugin_utils.app_env.dotenv import format_lines
from ansible_collections.cistern.core.plugins.plugin_utils.app_env.spec import Services
from ansible_collections.cistern.core.plugins.plugin_utils.citus.result import CitusCheck
from ansible_collections.cistern.core.plugins.plugin_utils.model.app_env import CA_HEADER
from certificates import Authority
from local_postgres import OS_USER
from local_standby import run_primary_and_standby
from sqlalchemy.ext.asyncio import create_async_engine

PASSWORD = "it's \\ $ecret:@/?%41+& {für}"
KEYS = {"DATABASE_URL": "libpq", "ASYNCPG_URL": "asyncpg", "SQLALCHEMY_URL": "sqlalchemy_asyncpg"}
QUERY = "SELECT ssl AND NOT pg_is_in_recovery() FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
AUTHORITY = Authority.unknown()
JDBC_DRIVER = Path("/usr/share/java/postgresql.jar")


def query_with_psycopg(env):
    with psycopg.connect(env["DATABASE_URL"]) as connection:
        return connection.execute(QUERY).fetchone()[0]


async def query_with_asyncpg(env):
    connection = await asyncpg.connect(env["ASYNCPG_URL"])
    try:
        return await connection.fetchval(QUERY)
    finally:
        await connection.close()


async def query_with_sqlalchemy(env):
    async with create_async_engine(env["SQLALCHEMY_URL"], poolclass=sqlalchemy.NullPool).connect() as connection:
        return await connection.scalar(sqlalchemy.text(QUERY))


def query_with_jdbc_recipe(env):
    if not JDBC_DRIVER.exists():
        pytest.skip("needs a JDK and libpostgresql-jdbc-java")
    page = doc_pages.text_of(doc_pages.ROOT / "docs/applications/recipes.md")
    [recipe] = (found["text"] for found in doc_pages.FENCED.finditer(page) if found["kind"] == "java")
    report = f'var rows = connection.createStatement().executeQuery("{QUERY}"); rows.next();'
    report += "System.out.print(rows.getBoolean(1));"
    source = Path("Recipe.java")
    source.write_text(f"class Recipe {{ public static void main(String[] a) throws Exception {{ {recipe}{report} }} }}")
    command = ["java", "-XX:TieredStopAtLevel=1", "-cp", JDBC_DRIVER, source]
    process = subprocess.run(command, env={**os.environ, **env}, capture_output=True, text=True, check=False)
    if process.returncode:
        raise OSError(process.stderr)
    return process.stdout == "true"


DRIVERS = {
    "psycopg": query_with_psycopg,
    "asyncpg": lambda env: asyncio.run(query_with_asyncpg(env)),
    "sqlalchemy": lambda env: asyncio.run(query_with_sqlalchemy(env)),
    "jdbc": query_with_jdbc_recipe,
}


@pytest.fixture(scope="module")
def servers():
    """The primary and its standby. Both also listen on 127.0.0.1, which their certificates lack."""
    with run_primary_and_standby() as (primary, standby):
        primary.sql("CREATE ROLE app LOGIN PASSWORD %s", [PASSWORD])
        for server in (standby, primary):
            files = AUTHORITY.certificate_for(server.directory / "tls", address=server.address)
            for path in (server.directory / "tls", *files.values()):
                os.chown(path, OS_USER.pw_uid, -1)
            tls = {"ssl": "on", "ssl_cert_file": files["sslcert"], "ssl_key_file": files["sslkey"]}
            server.configure({**tls, "listen_addresses": f"{server.address},127.0.0.1"})
            server.restart()
        yield primary, standby


@pytest.fixture
def generate(tmp_path, monkeypatch):
    """Return a function that writes the .env file for [(address, port)], and reads it without exporting anything."""
    directory = tmp_path / "my app&co"
    directory.mkdir()
    monkeypatch.chdir(directory)

    def run(endpoints, authority=AUTHORITY, **own):
        member = {"state": "present", "is_coordinator": True, "group": None}
        nodes = [{**member, "host": f"db{port}", "address": address, "port": port} for address, port in endpoints]
        cluster = {"coordinator": nodes[0], "nodes": nodes, "database": "postgres", "role": "app"}
        cluster["roles"] = ["app", "app_b"]
        hosts = {node["host"]: {"citus_password": PASSWORD, "citus_ca_dir": str(tmp_path)} for node in nodes}
        hosts["app1"] = {"app_env_path": f"{directory}/.env", "app_env_database_urls": KEYS, **own}
        # The owner's password has the characters that need quoting.
        hosts["app1"]["app_env_database_user"] = "app"
        services = Services(citus=records.load(CitusCheck, {**cluster, "ha": len(nodes) > 1}))
        file = env_file.build_env_file(local_role.resolve_host_variables("app_env", "app1", hosts), services)
        (directory / "citus-ca.crt").write_text(CA_HEADER + authority.pem())
        (directory / ".env").write_text(text := "\n".join(format_lines(file.values)))
        return dotenv.dotenv_values(stream=io.StringIO(text))

    return run


def list_endpoints(servers, layout):
    primary, standby = ((each.address, each.port) for each in servers)
    return [primary] if layout == "single" else [("::1", 1), standby, primary]


@pytest.mark.parametrize("layout", ["single", "multi-host"])
@pytest.mark.parametrize("driver", DRIVERS)
def test_driver_reaches_the_primary_and_rejects_another_ca(servers, generate, driver, layout):
    endpoints = list_endpoints(servers, layout)
    assert DRIVERS[driver](generate(endpoints)) is True
    with pytest.raises(Exception, match=r"certificate verify failed|signature failure|PKIX path"):
        DRIVERS[driver](generate(endpoints, Authority.unknown()))


@pytest.mark.parametrize("driver", DRIVERS)
def test_driver_verifies_the_address_of_the_proxy_unless_told_otherwise(servers, generate, driver):
    """The proxy only forwards TCP, so the primary's second address stands in for it."""
    endpoints, port = list_endpoints(servers, "multi-host"), servers[0].port
    with pytest.raises(Exception, match=r"does not match host name|address mismatch|could not be verified"):
        DRIVERS[driver](generate(endpoints, citus_proxy_port=port))
    assert DRIVERS[driver](generate(endpoints, citus_proxy_port=port, app_env_database_sslmode="verify-ca")) is True


@pytest.mark.parametrize("driver", ["asyncpg", "sqlalchemy"])
def test_sslmode_require_encrypts_without_a_ca(servers, generate, driver):
    env = generate(list_endpoints(servers, "single"), Authority.unknown(), app_env_database_sslmode="require")
    assert DRIVERS[driver](env) is True


def test_asyncpg_does_not_skip_a_host_that_never_replies(servers, generate):
    """This is why the documentation recommends the proxy."""
    with socket.create_server(("127.0.0.1", 0)) as silent, pytest.raises(asyncio.TimeoutError):
        env = generate([silent.getsockname(), *list_endpoints(servers, "single")])
        asyncio.run(asyncpg.connect(env["ASYNCPG_URL"], timeout=1))


@pytest.mark.parametrize("layout", ["single", "multi-host"])
@pytest.mark.parametrize("key", KEYS)
def test_doctor_logs_in_and_verifies_with_each_url_format(servers, generate, key, layout):
    for authority, expected in ((AUTHORITY, ("verified", "accepted")), (Authority.unknown(), ("refused", ""))):
        generate(list_endpoints(servers, layout), authority, app_env_database_urls={key: KEYS[key]})
        env = EnvFile(os.path.abspath(".env"), {}, {}, database_variable=key)
        found = application.check_env_file_and_connections(env).database
        assert (found.tls, found.login) == expected
