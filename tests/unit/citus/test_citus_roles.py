"""Determining the active application role, and rotating the password between the two roles."""

import contextlib
import dataclasses

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import client, scram
from ansible_collections.cistern.core.plugins.module_utils.citus.access import DATA_ROLES
from ansible_collections.cistern.core.plugins.module_utils.citus.password import apply
from ansible_collections.cistern.core.plugins.module_utils.citus.password.observe import Role
from ansible_collections.cistern.core.plugins.module_utils.citus.password.plan import (
    determine_rotation,
    plan_password_changes,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.password.spec import (
    PasswordSpec,
    Rotation,
    derive_data_password,
    derive_role_names,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.password.steps import (
    AllowLogin,
    CreateRole,
    RemovePassword,
    SetPassword,
)
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from fake_session import Clock, FakeSession
from messages import Message

ROLES = ["chat_app", "chat_app_b"]
NONE, OLD, NEW = Role(True, False, False), Role(True, True, False), Role(True, True, True)
NO_LOGIN = Role(False, False, False)


def have(*states):
    return {name: state for names in (ROLES, DATA_ROLES) for name, state in zip(names, states) if state}


def for_both_logins(steps):
    names = dict(zip(ROLES, DATA_ROLES))
    return [*steps, *(Message(step.code, names[step.values[0]]) for step in steps)]


@pytest.mark.parametrize("role", ["chat_app", "a" * 62, "a" * 63])
def test_alternate_role_name_fits_the_postgresql_identifier_limit(role):
    first, second = derive_role_names(role)
    assert first == role != second and len(second) <= 63


@pytest.mark.parametrize(
    ("states", "name", "following", "whole"),
    [
        # Never rotated, so only the first role exists.
        ([NEW], "chat_app", "chat_app", True),
        ([OLD], "chat_app", "chat_app_b", False),
        # Between rotations.
        ([NONE, NEW], "chat_app_b", "chat_app_b", True),
        ([NONE, OLD], "chat_app_b", "chat_app", False),
        ([NEW, NONE], "chat_app", "chat_app", True),
        # An unfinished rotation continues with the same role.
        ([OLD, NEW], "chat_app_b", "chat_app_b", False),
        ([NEW, OLD], "chat_app", "chat_app", False),
        ([OLD, NONE], "chat_app", "chat_app_b", False),
        # A rotation to a different password is unfinished.
        ([OLD, OLD], "chat_app", "", False),
        ([NONE], "chat_app", "chat_app", False),
        # Nodes connect as the first role, so it always needs LOGIN.
        ([NO_LOGIN, NEW], "chat_app_b", "chat_app_b", False),
    ],
)
def test_active_application_login_role_is_determined_from_the_stored_password_hashes(states, name, following, whole):
    expected = Rotation(name, following, whole, has_other_password=OLD in states)
    assert determine_rotation(ROLES, have(*states)) == expected


def test_password_rotation_state_is_none_before_the_application_login_roles_exist():
    assert determine_rotation(ROLES, {}) is None


GIVE_A, GIVE_B = (Message("CITUS_PASSWORD_SET", name) for name in ROLES)
TAKE_A, TAKE_B = (Message("CITUS_PASSWORD_REMOVE", name) for name in ROLES)
CREATE_A, CREATE_B = (Message("CITUS_ROLE_CREATE", name) for name in ROLES)


@pytest.mark.parametrize(
    ("states", "role", "alone", "steps"),
    [
        ([], "chat_app", True, [CREATE_A, GIVE_A]),
        # A node that joins after a rotation.
        ([], "chat_app_b", True, [CREATE_A, CREATE_B, GIVE_B]),
        ([OLD], "chat_app", True, [GIVE_A]),
        ([OLD], "chat_app_b", False, [CREATE_B, GIVE_B]),
        ([OLD, NEW], "chat_app_b", False, []),
        ([OLD, NEW], "chat_app_b", True, [TAKE_A]),
        ([NONE, OLD], "chat_app", False, [GIVE_A]),
        ([NEW, OLD], "chat_app", True, [TAKE_B]),
        ([NO_LOGIN, NEW], "chat_app_b", True, [Message("CITUS_ROLE_ALLOW_LOGIN", "chat_app")]),
    ],
)
def test_password_change_sets_the_new_password_and_revokes_the_old_one_only_on_request(states, role, alone, steps):
    assert plan_password_changes(ROLES, have(*states), role, alone) == for_both_logins(steps)


def test_cluster_without_a_data_login_gets_it_in_the_role_that_matches_the_active_one():
    roles = dict(zip(ROLES, [NONE, NEW]))
    assert determine_rotation(ROLES, roles) == Rotation("chat_app_b", "chat_app_b", False, has_data_login=False)
    assert plan_password_changes(ROLES, roles, "chat_app_b", True) == for_both_logins([CREATE_A, CREATE_B, GIVE_B])[3:]


def test_data_password_stays_the_same_in_every_release():
    assert derive_data_password("chat_app", "sixteen letters.") == "c79673e1bc13c9bbd57e7a64bc724f380997b586"


def test_matches_password_against_scram_hash():
    kept = (
        "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY="
        ":wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU="
    )
    assert scram.password_matches_scram_hash("pencil", kept)
    assert not scram.password_matches_scram_hash("pencils", kept) and not scram.password_matches_scram_hash(
        "pencil", None
    )
    assert not scram.password_matches_scram_hash("pencil", "md5" + 32 * "0")


@pytest.mark.parametrize(
    ("states", "role", "steps"),
    [
        # The data predates a rotation, and the application now uses the second role.
        ([OLD], "chat_app_b", [CREATE_B, GIVE_B, TAKE_A]),
        # The current role is unknown, so the role in the restored data is used.
        ([NONE, OLD], "", [GIVE_B]),
        ([], "", [CREATE_A, GIVE_A]),
    ],
)
def test_restore_sets_the_current_application_password_on_restored_roles(monkeypatch, states, role, steps):
    taken = []
    monkeypatch.setattr(apply, "read_roles", lambda *_words: have(*states))
    for step_type in (AllowLogin, CreateRole, RemovePassword, SetPassword):
        monkeypatch.setattr(step_type, "apply", lambda step, _login: taken.append(step))
    apply.set_password(FakeSession(), ROLES, role, "secret")
    assert taken == for_both_logins(steps)


@pytest.mark.parametrize(
    ("options", "leaves", "seconds", "is_refused"),
    [
        ({}, 0, 10, False),
        ({}, 20, 0, True),
        ({"restarted": True}, 20, 30, False),
        ({"restarted": True}, 500, 45, True),
        ({"restarted": True, "confirm": ["chat"]}, 500, 0, False),
        ({"grace_seconds": 60}, 500, 60, False),
    ],
)
def test_old_password_is_kept_while_it_has_sessions(monkeypatch, options, leaves, seconds, is_refused):
    clock = Clock(monkeypatch)
    session = FakeSession(lambda *_query: [{"text": "chat_app from 10.0.0.9"}] if clock.now < leaves else [])
    monkeypatch.setattr(client, "connect", lambda _where: session)
    spec = PasswordSpec(database="postgres", port=5432, password="x", roles=ROLES, role=ROLES[1], target="chat")
    with pytest.raises(Refused, match="ACCESS_OLD_PASSWORD_IN_USE") if is_refused else contextlib.nullcontext():
        assert bool(apply.wait_until_old_role_is_unused(dataclasses.replace(spec, **options))) == (leaves > 60)
    assert seconds <= clock.now <= seconds + 1
