"""Types for the desired state, the observed state and the steps of an etcd member."""

from __future__ import annotations

import typing

from ..host.contract import FoundFile, UnitState, WantedFile


class Want(typing.TypedDict):
    """The options in options.MEMBER."""

    name: str
    members: list[dict]
    bind: str
    ports: list[int]
    files: list[WantedFile]
    tls: dict
    confirm: list[str]
    new_cluster_id: str
    empty: list[str]
    excluded: list[str]


class Have(typing.TypedDict):
    unit: UnitState
    files: dict[str, FoundFile | None]
    # The reason to replace the certificate, or "".
    why: str
    has_data: bool
    # The result of api.list_members().
    members: list[dict]


class Step(typing.NamedTuple):
    phase: str
    operation: str
    text: str
    # The file to write, or the ID of the member to remove.
    subject: typing.Any = None
