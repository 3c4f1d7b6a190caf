"""What is wanted of a restore, what its servers are, and what is done about it."""

from __future__ import annotations

import typing

from ansible_collections.cistern.core.plugins.module_utils.redis.contract import Deployment, View


class Want(typing.TypedDict):
    deployment: Deployment
    # the backup, {id, at, keys, bytes, redis, shrunk}; `path` is its RDB file if it comes from another member
    snapshot: dict[str, typing.Any]
    # regular expressions of keys: what is restored of them, and what is left out; all where both are empty
    only: list[str]
    without: list[str]
    # a repository of another deployment, with its secrets; None is its own
    source: dict[str, typing.Any] | None
    confirm: list[str]


class Journal(typing.TypedDict, total=False):
    """What a restore that has begun remembers on the disk of the primary's machine."""

    snapshot: str
    # the backup of what was there before; '' where there was nothing
    way_back: str


class Have(View):
    primary: str | None
    settled: bool
    why: str
    # settings of the instance on this machine
    settings: dict[str, str]
    # {endpoint of a Sentinel: its down-after-milliseconds}, None where it does not watch the deployment
    patience: dict[str, int | None]
    # None where none has begun
    journal: Journal | None


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    endpoint: str
    to: int
