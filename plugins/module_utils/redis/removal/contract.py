"""Types for the request, the observed state and the steps of removing a Redis instance or Sentinel."""

from __future__ import annotations

import typing

from ...host.contract import UnitState
from ..data_files import DataFiles
from ..topology import Decision, Deployment, NodeState


class Want(typing.TypedDict):
    unit: str
    conf: str
    files: list[str]
    data: bool
    delete_conf: bool
    data_dir: str
    # as it will be without the instance
    deployment: Deployment
    password: str
    sentinel_passwords: list[str]
    # For a Sentinel, the monitor names of the inventory's deployments.
    monitors: list[str]
    host: str
    confirm: list[str]


class Have(typing.TypedDict):
    unit: UnitState
    files: list[str]
    data: list[str]
    decision: Decision | None
    # a cluster node's slot ranges (None if it does not respond), and the path of its nodes.conf
    serves: list[str] | None
    membership: list[str]
    monitors: list[str]
    # the data of a server that responds, or else of its files
    state: NodeState | None
    stored: DataFiles | None
    # the primary that must have this instance's data; None if no data has to remain in the deployment
    primary: NodeState | None
    # the primary's min-replicas-to-write, and the number of its connected replicas that are not being removed
    required_replicas: int
    remaining_replicas: int


class Step(typing.TypedDict):
    do: str
    what: str
