"""The Citus proxy keeps its connections while Patroni is slow, and leaves a primary that is silent or demoted."""

import signal

import psycopg2
import pytest
from local_patroni import LocalPatroni, eventually
from local_proxy import PORT, start_citus_proxy, starve

pytestmark = pytest.mark.patroni


def test_proxy_tells_a_slow_primary_from_a_former_one(template, network):
    with LocalPatroni(template) as group:
        group.start()
        old, new = group.primary, group.standby
        app, _service = start_citus_proxy(network, [old, new])

        def connect():
            connection = psycopg2.connect(host=app.address, port=PORT, user=old.user, dbname="postgres")
            connection.autocommit = True
            return connection

        def find_server(connection):
            try:
                with connection.cursor() as cursor:
                    cursor.execute("SELECT host(inet_server_addr())")
                    return cursor.fetchone()[0]
            except psycopg2.Error:
                return None

        connection = eventually(connect)
        starve([old.process], [1.5] * 8)
        assert find_server(connection) == old.address

        old.process.send_signal(signal.SIGSTOP)
        try:
            eventually(lambda: find_server(connection) is None)
        finally:
            old.process.send_signal(signal.SIGCONT)

        eventually(lambda: find_server(connect()) == old.address)
        old.patroni.api.send_request("POST", "/switchover", {"leader": old.name, "candidate": new.name})
        eventually(lambda: find_server(connect()) == new.address)
