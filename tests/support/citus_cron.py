"""Schedule pg_cron jobs as the application's user, and observe them."""

import time

from waiting import wait_for

# pg_cron 1.4 starts jobs once a minute.
TIMEOUT_SECONDS = 240


def run_job(node, command):
    """Schedule `command` for every minute until it has run once. Return its (status, message)."""
    finished = "SELECT status, return_message FROM cron.job_run_details WHERE jobid = %s AND end_time IS NOT NULL"
    with node.connect() as connection:
        [job] = connection.execute("SELECT cron.schedule('* * * * *', %s)", [command]).fetchone()

        def read_result():
            time.sleep(0.5)
            return connection.execute(finished, [job]).fetchone()

        try:
            wait_for(read_result, TIMEOUT_SECONDS)
            return read_result()
        finally:
            connection.execute("SELECT cron.unschedule(%s::bigint)", [job])
