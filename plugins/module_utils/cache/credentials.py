"""Read the configuration and the passwords of a cache service, which are systemd credentials."""

from __future__ import annotations

import json
import os
from typing import TypeVar

from ..host import fs, records

T = TypeVar("T")


def get_path(name: str) -> str:
    return os.path.join(os.environ["CREDENTIALS_DIRECTORY"], name)


def read(name: str) -> str:
    with fs.open(get_path(name), encoding="utf-8") as file:
        return file.read().rstrip("\n")


def load_job(record_type: type[T]) -> T:
    lines = [line for line in read("job.json").splitlines() if not line.startswith("#")]
    return records.load(record_type, json.loads("\n".join(lines)))
