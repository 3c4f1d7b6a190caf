"""List the PostgreSQL clusters in Debian's /etc/postgresql layout."""

import os
import re

from .. import fs

DIRECTORIES = "/etc/postgresql/*/*/postgresql.conf"
SETTING = re.compile(r"^\s*(port|data_directory)\s*[= ]\s*'?([^'#\n]*?)'?\s*(?:#.*)?$", re.MULTILINE)


def list_postgres_clusters(pattern=DIRECTORIES):
    """List the PostgreSQL clusters on this host, with their port, data directory and start mode.

    Return [{name, port, directory, start}]. `name` is version/cluster; `start` is auto, manual or disabled.
    """
    return [_read_cluster_config(path) for path in fs.glob(pattern)]


def _read_cluster_config(path):
    directory = os.path.dirname(path)
    settings = {"port": "5432", "data_directory": ""}
    # Patroni renames the original file to postgresql.base.conf.
    for source in [f"{directory}/postgresql.base.conf", path, *fs.glob(f"{directory}/conf.d/*.conf")]:
        settings.update(SETTING.findall(fs.read_text_or_empty(source)))
    if settings["data_directory"]:
        # ALTER SYSTEM takes precedence.
        settings.update(SETTING.findall(fs.read_text_or_empty(f"{settings['data_directory']}/postgresql.auto.conf")))
    start = re.findall(r"^\s*(\w+)", fs.read_text_or_empty(f"{directory}/start.conf"), re.MULTILINE)
    return {
        "name": "/".join(directory.split("/")[-2:]),
        "port": int(settings["port"]) if settings["port"].isdigit() else 5432,
        "directory": settings["data_directory"],
        "start": start[0] if start else "auto",
    }
