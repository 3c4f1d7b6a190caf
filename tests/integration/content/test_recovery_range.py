"""Point-in-time recovery also covers the times at which a server was idle. Its AOF has no timestamps for them."""

import pytest
from local_production import ProductionDeployment, wait_for_next_second
from local_redis import is_redis_6


def test_restores_a_time_before_the_first_and_after_the_last_write_since_a_rewrite(network):
    if is_redis_6():
        pytest.skip("Redis 6 has no timestamps in its AOF")
    store = ProductionDeployment(network, "standalone")
    # A time that no AOF covers would select this backup.
    store.write(40, prefix="oldest")
    store.back_up()
    rewritten = store.write(40, prefix="rewritten")
    store.rewrite_aof()
    before_first_write = wait_for_next_second()
    appended = store.write(40, prefix="appended")
    after_last_write = wait_for_next_second()
    store.back_up()

    store.restore(str(after_last_write))
    store.assert_content(appended)
    store.restore(str(before_first_write))
    store.assert_content(rewritten)
