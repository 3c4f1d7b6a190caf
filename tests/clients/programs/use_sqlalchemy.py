"""Insert rows through SQLAlchemy's connection pool."""

import os

from progress import NAME, record, repeat
from sqlalchemy import create_engine, text


def request(began):
    with engine.begin() as connection:
        connection.execute(text("INSERT INTO visits VALUES (:name)"), {"name": NAME})
    record(began)


engine = create_engine(os.environ["DATABASE_URL"])
repeat(request)
