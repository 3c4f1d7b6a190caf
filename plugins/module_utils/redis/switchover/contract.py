"""Types for the request, the observed state and the steps of a switchover."""

from __future__ import annotations

import typing

from ..topology import Deployment, View


class Want(typing.TypedDict):
    deployment: Deployment
    # the endpoint to promote, or None for the best replica
    target: str | None


class Have(View):
    primary: str | None
    settled: bool
    why: str


class _Do(typing.TypedDict):
    do: str


# `by` is the endpoint of the coordinating Sentinel, and `for` is that of the replica to promote.
_By = typing.TypedDict("_By", {"by": str, "for": typing.Optional[str]}, total=False)


class Step(_Do, _By, total=False):
    endpoint: str
    of: str | None
    to: int
    setting: str
    priorities: dict[str, int]
    moment: _By | None
    # the endpoints of the candidates
    among: list[str]
