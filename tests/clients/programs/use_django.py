"""Insert rows with Django. dj-database-url reads DATABASE_URL."""

import dj_database_url
from django.conf import settings
from django.core.signals import request_finished, request_started
from django.db import connection
from progress import NAME, record, repeat


def request(began):
    # Django's request handlers send these signals, on which it closes old and broken connections.
    request_started.send(None)
    try:
        with connection.cursor() as cursor:
            cursor.execute("INSERT INTO visits VALUES (%s)", [NAME])
        record(began)
    finally:
        request_finished.send(None)


settings.configure(DATABASES={"default": dj_database_url.config()})
repeat(request)
