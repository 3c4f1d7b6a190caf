"""Count a server's keys by database."""

import re


def count_keys(client):
    """Return {database number: key count} for the non-empty databases."""
    return {int(re.findall(r"\d+", name)[0]): of["keys"] for name, of in client.info("keyspace").items()}
