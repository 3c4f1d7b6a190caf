colocates_new_table_with_its_group:
  want: {reactions: {column: conversation_id, colocate_with: conversation}}
  have: {reactions: {columns: {conversation_id: bigint}}}
  fresh: [reactions]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [reactions, conversation_id, members]]
  settings: {multi_shard_modify_mode: [parallel]}

colocates_with_undeclared_table:
  want: {users: null}
  fresh: [unread]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [unread, user_id, users]]

distributes_group_while_its_first_table_is_missing:
  # The other tables use the shard count declared for the missing table.
  have: {conversations: null}
  fresh: [messages, members]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [members, conversation_id, 16]]
    - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, members]]
  notes:
    - [CITUS_TABLE_MISSING, conversations]

distributes_with_default_colocation:
  want: {devices: {type: distributed, column: device_id}}
  have: {devices: {columns: {device_id: text}}}
  fresh: [devices]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [devices, device_id]]

does_not_compare_default_colocation:
  want: {users: {colocate_with: default}, conversations: null, members: null, messages: {colocate_with: default}}
  have: {messages: {colocation: 2}}
  steps: []

follows_chain_of_colocation_targets:
  want: {devices: {column: user_id, colocate_with: unread}}
  have: {devices: {columns: {user_id: bigint}}}
  fresh: [devices]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [devices, user_id, users]]

refuses_colocation_cycle:
  want: {users: {shard_count: null, colocate_with: unread}}
  refused:
    - [CITUS_COLOCATION_CYCLE, citus_tables.unread.colocate_with, 'users, unread']

refuses_colocation_with_other_column_type:
  have: {messages: {columns: {conversation_id: integer}}}
  fresh: [messages]
  refused:
    - [CITUS_COLOCATION_TYPE_MISMATCH, [messages, members, conversation_id, integer, conversation_id, bigint]]

refuses_colocation_with_reference_table:
  want: {unread: {colocate_with: countries}}
  refused:
    - [CITUS_COLOCATION_TARGET_NOT_DISTRIBUTED, citus_tables.unread.colocate_with, countries, reference]

refuses_conflicting_shard_counts_in_one_group:
  want: {messages: {shard_count: 8}}
  refused:
    - [CITUS_SHARD_COUNT_CONFLICT, citus_tables, 'members, messages, conversations', shard_count, '[8, 16]']

refuses_misspelled_colocation_target:
  want: {unread: {colocate_with: userss}}
  refused:
    - [CITUS_COLOCATION_TARGET_UNKNOWN, citus_tables.unread.colocate_with, userss, users]

refuses_shard_count_on_colocated_table:
  want: {unread: {colocate_with: public.users, shard_count: 8}}
  refused:
    - [CITUS_SHARD_COUNT_INHERITED, citus_tables, unread, shard_count, public.users]

refuses_table_not_colocated_with_named_table:
  have: {unread: {colocation: 9}}
  refused:
    - - CITUS_TABLE_NOT_COLOCATED
      - unread
      - users
      - 'SELECT alter_distributed_table(''public.unread'', colocate_with := ''public.users'')'

refuses_table_outside_its_colocation_group:
  have: {messages: {colocation: 9}}
  refused:
    - - CITUS_TABLE_NOT_COLOCATED
      - messages
      - members
      - 'SELECT alter_distributed_table(''public.messages'', colocate_with := ''public.members'')'

refuses_unwanted_colocation_of_two_groups:
  want: {conversations: {shard_count: 8}}
  have: {members: {colocation: 2, shards: 8}, messages: {colocation: 2, shards: 8}, conversations: {colocation: 2, shards: 8}}
  refused:
    - [CITUS_COLOCATION_UNWANTED, users, members, 'SELECT alter_distributed_table(''public.users'', colocate_with := ''none'')', drops objects]

uses_shard_count_of_missing_colocation_target:
  have: {users: null}
  fresh: [unread]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [unread, user_id, 8]]
  notes:
    - [CITUS_TABLE_MISSING, users]
