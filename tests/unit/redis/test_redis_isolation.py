"""The default of min-replicas-max-lag."""

import pytest
import redis_specs


@pytest.mark.parametrize(
    ("down_after", "config", "lag"),
    [(5000, {}, 3), ("7999", {}, 5), (1000, {}, 2), (60000, {}, 10), (5000, {"min-replicas-max-lag": 20}, 20)],
)
def test_default_lag_follows_down_after_milliseconds(down_after, config, lag):
    spec = redis_specs.build_spec(
        dict.fromkeys("abc"),
        redis_mode="sentinel",
        redis_sentinel_config={"down-after-milliseconds": down_after},
        redis_config=config,
    )
    assert spec.instances["a"].directives["min-replicas-max-lag"] == lag
