"""Which differences between clocks keep a server from taking over keys."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.clocks import Offset
from ansible_collections.cistern.core.plugins.module_utils.redis.successor import find_clock_obstacle

RIGHT, AHEAD, BEHIND = Offset(), Offset(7200, 7200), Offset(-7200, -7200)


@pytest.mark.parametrize(
    ("clock", "primary", "is_refused"),
    [
        (AHEAD, RIGHT, True),
        (BEHIND, RIGHT, True),
        (RIGHT, BEHIND, True),
        (Offset(5, 5), RIGHT, False),
        (Offset(5.1, 5.1), RIGHT, True),
        pytest.param(AHEAD, AHEAD, False, id="only the observer is wrong"),
        pytest.param(Offset(0, 30), Offset(-30, 0), False, id="slow requests and replies"),
        pytest.param(Offset(7170, 7200), Offset(-30, 0), True, id="slow link and wrong clock"),
        (None, AHEAD, False),
        (AHEAD, None, False),
    ],
)
def test_clock_must_agree_with_the_primary(clock, primary, is_refused):
    assert bool(list(find_clock_obstacle("b", clock, {"a": primary}))) is is_refused


@pytest.mark.parametrize(
    ("clock", "others", "is_refused"),
    [
        (RIGHT, [], False),
        (AHEAD, [], True),
        (BEHIND, [RIGHT], True),
        (RIGHT, [AHEAD], False),
        (RIGHT, [BEHIND, RIGHT], False),
        pytest.param(RIGHT, [BEHIND], True, id="observer shares the clock that is ahead"),
    ],
)
def test_without_a_primary_the_other_clocks_decide(clock, others, is_refused):
    witnesses = {str(number): each for number, each in enumerate(others)}
    assert bool(list(find_clock_obstacle("b", clock, witnesses, has_primary=False))) is is_refused
