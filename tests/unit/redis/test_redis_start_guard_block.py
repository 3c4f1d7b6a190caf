"""The write block with which a member starts."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.data_sets import DataSet
from ansible_collections.cistern.core.plugins.module_utils.redis.start_guard import decision
from ansible_collections.cistern.core.plugins.module_utils.redis.write_block import Block

NONE, PROMOTION, OPERATOR = Block.NONE, Block.PROMOTION, Block.OPERATOR


@pytest.mark.parametrize(
    ("is_replica", "own", "primary", "replica", "expected"),
    [
        (True, NONE, PROMOTION, NONE, PROMOTION),
        (True, NONE, None, PROMOTION, PROMOTION),
        (True, NONE, NONE, PROMOTION, NONE),
        (True, NONE, Block.RESTORE, NONE, NONE),
        (True, PROMOTION, NONE, NONE, NONE),
        (True, PROMOTION, NONE, None, PROMOTION),
        (True, PROMOTION, NONE, PROMOTION, PROMOTION),
        (True, OPERATOR, NONE, NONE, OPERATOR),
        (False, PROMOTION, NONE, NONE, PROMOTION),
        (False, NONE, None, PROMOTION, NONE),
        (False, NONE, None, OPERATOR, OPERATOR),
    ],
)
def test_block_depends_on_the_peers(is_replica, own, primary, replica, expected):
    """None is a peer that does not respond."""
    blocks = {"primary": primary, "replica": replica}
    peers = [
        decision.Peer(
            host, DataSet(), is_primary=host == "primary", is_follower=not is_replica, min_replicas=block.add_to(1)
        )
        for host, block in blocks.items()
        if block is not None
    ]
    missing = [host for host, block in blocks.items() if block is None]
    assert decision.decide_write_block(own, decision.Situation(DataSet(), peers, missing, is_replica)) is expected
