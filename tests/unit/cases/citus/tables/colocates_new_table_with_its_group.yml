want: {reactions: {column: conversation_id, colocate_with: conversation}}
have: {reactions: {columns: {conversation_id: bigint}}}
fresh: [reactions]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [reactions, conversation_id, members]]
settings: {multi_shard_modify_mode: [parallel]}
