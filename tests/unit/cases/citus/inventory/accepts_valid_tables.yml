common:
  citus_tables:
    users: {column: user_id, shard_count: 64}
    one: {column: id, colocate_with: none, shard_count: 1}
    most: {column: id, colocate_with: none, shard_count: 64000}
    chat.messages: {column: conversation_id, colocate_with: conversations}
    conversations: {type: distributed, column: conversation_id, colocate_with: a_group, shard_count: 32}
    countries: {type: reference}
    audit: {type: local}
hosts: {c: null, w: null}
