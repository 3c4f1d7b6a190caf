"""Types for the request, the observed state and the steps of a restore."""

from __future__ import annotations

import typing

from ..topology import Deployment, View


class Want(typing.TypedDict):
    deployment: Deployment
    # the backup, {id, at, keys, bytes, redis, shrunk}; `path` is its RDB file if it comes from another member
    snapshot: dict[str, typing.Any]
    # regular expressions of the keys to include and to exclude; if both are empty, all keys are restored
    include_patterns: list[str]
    exclude_patterns: list[str]
    # another deployment's repository, including its secrets; None for the deployment's own
    source: dict[str, typing.Any] | None
    # the loadmodule lines of the instances
    modules: str
    confirm: list[str]


class Journal(typing.TypedDict, total=False):
    """The state of a restore in progress, stored on the primary's host."""

    snapshot: str
    # the ID of the backup of the previous data; "" if the server was empty
    way_back: str


class Have(View):
    primary: str | None
    settled: bool
    why: str
    # settings of the instance on this machine
    settings: dict[str, str]
    # {Sentinel endpoint: down-after-milliseconds}, None if it does not monitor the deployment
    timeout: dict[str, int | None]
    # None unless a restore is in progress
    journal: Journal | None


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    endpoint: str
    to: int
