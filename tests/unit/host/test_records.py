"""Records cross Ansible's JSON boundary unchanged, and other data is rejected without showing its values."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Annotated, Literal

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding, Severity
from ansible_collections.cistern.core.plugins.module_utils.host.records import OPAQUE, FilePath, Secret


@dataclass(frozen=True)
class Login:
    password: Secret
    file: FilePath | None = None


@dataclass(frozen=True)
class Server:
    port: int
    role: Literal["primary", "replica"] = "primary"
    severity: Severity = Severity.NOTE
    logins: list[Login] = field(default_factory=list)
    keys: dict[int, float] = field(default_factory=dict)
    peers: Mapping[str, Login] = field(default_factory=dict)
    slots: tuple[int, int] | None = None
    other: Annotated[Login, OPAQUE] | None = None


def test_record_survives_json():
    server = Server(1, "replica", Severity.WARNING, [Login("a", "/b")], {0: 1.5}, {"x": Login("c")}, (0, 9))
    assert records.load(Server, json.loads(json.dumps(records.dump(server)))) == server


def test_null_field_gets_its_default():
    assert records.load(Server, {"port": 1, "role": None, "logins": None}) == Server(1)


@pytest.mark.parametrize(
    ("data", "where"),
    [
        ({}, "port"),
        ({"port": None}, "port"),
        ({"port": "hunter2"}, "port"),
        ({"port": True}, "port"),
        ({"port": 1, "prot": 2}, "prot"),
        ({"port": 1, "role": "hunter2"}, "role"),
        ({"port": 1, "severity": "hunter2"}, "severity"),
        ({"port": 1, "logins": [{"password": ["hunter2"]}]}, "password"),
        ({"port": 1, "logins": "hunter2"}, "logins"),
        ({"port": 1, "slots": [1]}, "slots"),
    ],
)
def test_invalid_data_is_rejected_by_field_name(data, where):
    with pytest.raises(records.InvalidRecord, match=where) as error:
        records.load(Server, data)
    assert "hunter2" not in str(error.value)


def test_unknown_keys_can_be_ignored_only_at_the_top_level():
    assert records.load(Server, {"port": 1, "changed": True}, ignore_unknown=True) == Server(1)
    with pytest.raises(records.InvalidRecord):
        records.load(Server, {"port": 1, "logins": [{"password": "", "x": 1}]}, ignore_unknown=True)


def test_argument_spec_follows_the_annotations():
    spec = records.build_argument_spec(Server)
    assert spec["port"] == {"type": "int", "required": True}
    assert spec["role"] == {"type": "str", "choices": ["primary", "replica"], "default": "primary"}
    assert spec["logins"]["options"] == {
        "password": {"type": "str", "no_log": True, "required": True},
        "file": {"type": "path"},
    }
    assert spec["other"] == {"type": "dict"}


def test_finding_keeps_its_code_first_and_its_narrower_subject():
    finding = Finding("VAR_MISSING", "is required.", "Set it", "port").about("cache1")
    assert (str(finding), finding.subject) == ("[VAR_MISSING] cache1: port: is required. Set it", "cache1")


def test_exception_gets_the_default_code_unless_it_carries_a_finding():
    carried = Finding("VAR_MISSING", "text")
    assert Finding.from_error("HOST_ERROR", OSError(carried)) == carried
    assert Finding.from_error("HOST_ERROR", OSError("[VAR_MISSING] text")).code == "HOST_ERROR"
