"""Which of the two roles of an application is in use, and what a change of its password does to them."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import roles as citus_roles
from ansible_collections.cistern.core.plugins.modules import citus_password
from messages import Message

ROLES = ["chat_app", "chat_app_b"]
NONE, OLD, NEW = (
    {"login": True, "has": has, "fits": fits} for has, fits in ((False, False), (True, False), (True, True))
)


def have(*states):
    return {name: state for name, state in zip(ROLES, states) if state}


@pytest.mark.parametrize("role", ["chat_app", "a" * 62, "a" * 63])
def test_the_second_role_has_a_name_that_the_server_takes(role):
    first, second = citus_roles.names(role)
    assert first == role != second and len(second) <= 63


@pytest.mark.parametrize(
    ("states", "name", "following", "whole"),
    [
        # never changed, as on the first day: the role alone
        ([NEW], "chat_app", "chat_app", True),
        ([OLD], "chat_app", "chat_app_b", False),
        # after a change, and before the next one
        ([NONE, NEW], "chat_app_b", "chat_app_b", True),
        ([NONE, OLD], "chat_app_b", "chat_app", False),
        ([NEW, NONE], "chat_app", "chat_app", True),
        # a change that is under way goes on with the same role
        ([OLD, NEW], "chat_app_b", "chat_app_b", False),
        ([NEW, OLD], "chat_app", "chat_app", False),
        ([OLD, NONE], "chat_app", "chat_app_b", False),
        # a change to another password is under way
        ([OLD, OLD], "chat_app", "", False),
        ([NONE], "chat_app", "chat_app", False),
        # nodes act as the first one, whoever has the password
        ([{**NONE, "login": False}, NEW], "chat_app_b", "chat_app_b", False),
    ],
)
def test_the_passwords_say_which_role_is_in_use(states, name, following, whole):
    assert citus_roles.state(ROLES, have(*states)) == {"name": name, "next": following, "whole": whole}


def test_where_there_is_no_role_yet_none_is_in_use():
    assert citus_roles.state(ROLES, {}) is None


GIVE_A, GIVE_B = (Message("CITUS_PASSWORD_SET", name) for name in ROLES)
TAKE_A, TAKE_B = (Message("CITUS_PASSWORD_REMOVE", name) for name in ROLES)
CREATE_A, CREATE_B = (Message("CITUS_ROLE_CREATE", name) for name in ROLES)


@pytest.mark.parametrize(
    ("states", "role", "alone", "steps"),
    [
        ([], "chat_app", True, [CREATE_A, GIVE_A]),
        # a node that joins after a change
        ([], "chat_app_b", True, [CREATE_A, CREATE_B, GIVE_B]),
        ([OLD], "chat_app", True, [GIVE_A]),
        ([OLD], "chat_app_b", False, [CREATE_B, GIVE_B]),
        ([OLD, NEW], "chat_app_b", False, []),
        ([OLD, NEW], "chat_app_b", True, [TAKE_A]),
        ([NONE, OLD], "chat_app", False, [GIVE_A]),
        ([NEW, OLD], "chat_app", True, [TAKE_B]),
        ([{**NONE, "login": False}, NEW], "chat_app_b", True, [Message("CITUS_ROLE_ALLOW_LOGIN", "chat_app")]),
    ],
)
def test_a_role_gets_the_password_beside_the_other_one_or_alone(states, role, alone, steps):
    assert [citus_roles.describe(step) for step in citus_roles.plan(ROLES, have(*states), role, alone)] == steps


def test_a_password_is_known_by_what_the_server_keeps_of_it():
    kept = (
        "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY="
        ":wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU="
    )
    assert citus_roles.fits("pencil", kept)
    assert not citus_roles.fits("pencils", kept) and not citus_roles.fits("pencil", None)
    assert not citus_roles.fits("pencil", "md5" + 32 * "0")


@pytest.mark.parametrize(
    ("states", "role", "steps"),
    [
        # the data of before a change, whose application has the second one by now
        ([OLD], "chat_app_b", [CREATE_B, GIVE_B, TAKE_A]),
        # nobody knows as whom it logs in: as the data has it
        ([NONE, OLD], "", [GIVE_B]),
        ([], "", [CREATE_A, GIVE_A]),
    ],
)
def test_restored_data_gets_the_login_of_now(monkeypatch, states, role, steps):
    taken = []
    monkeypatch.setattr(citus_roles, "observe", lambda *_words: have(*states))
    monkeypatch.setattr(citus_roles, "apply", lambda _connection, step, *_words: taken.append(step))
    citus_roles.give(None, ROLES, role, "secret")
    assert [citus_roles.describe(step) for step in taken] == steps


class Ended(Exception):
    """What exit_json of a module does."""


@pytest.mark.parametrize(
    ("restarted", "leaves", "seconds"),
    [
        # one that connects for each request is not seen, and has the old password until it reads its .env
        (False, 0, 60),
        (True, 0, 10),
        (True, 20, 30),
        (True, 500, 60),
    ],
)
def test_the_old_password_lasts_for_all_of_the_time_unless_all_were_restarted(monkeypatch, restarted, leaves, seconds):
    clock = [0]
    times = types.SimpleNamespace(
        monotonic=lambda: clock[0], sleep=lambda spent: clock.__setitem__(0, clock[0] + spent)
    )
    monkeypatch.setattr(citus_password, "time", times)
    monkeypatch.setattr(citus_password.citus_sql, "connect", lambda _params: "connection")
    monkeypatch.setattr(
        citus_password.citus_roles, "left", lambda *_of: ["chat_app from 10.0.0.9"] if clock[0] < leaves else []
    )

    def exit_json(**_found):
        raise Ended

    params = {"roles": ROLES, "role": ROLES[1], "nodes": [], "seconds": 60, "restarted": restarted}
    with pytest.raises(Ended):
        citus_password.wait(types.SimpleNamespace(params=params, check_mode=False, exit_json=exit_json))
    assert seconds <= clock[0] <= seconds + 1
