accepts_citus_managed_table_declared_as_local:
  # Citus manages a local table that has a foreign key to a reference table.
  have: {settings: {is_managed_local: true, colocation: 0}}
  steps: []

converged_schema_needs_no_steps:
  steps: []

creates_reference_tables_in_dependency_order:
  want: {cities: {type: reference}, regions: {type: reference}}
  have: {cities: {columns: {code: text}}, regions: {columns: {code: text}}}
  fresh: [cities, regions]
  keys: [[cities, [code], regions, [code]]]
  steps:
    - [CITUS_TABLE_MAKE_REFERENCE, regions]
    - [CITUS_TABLE_MAKE_REFERENCE, cities]

distributes_new_tables_in_dependency_order:
  # Reference tables come first, and referenced tables precede referencing ones. The first table of a group sets the shard count.
  fresh: every
  steps:
    - [CITUS_TABLE_MAKE_REFERENCE, countries]
    - [CITUS_TABLE_DISTRIBUTE, [users, user_id, 8]]
    - [CITUS_TABLE_DISTRIBUTE, [unread, user_id, users]]
    - [CITUS_TABLE_DISTRIBUTE, [conversations, conversation_id, 16]]
    - [CITUS_TABLE_DISTRIBUTE, [members, conversation_id, conversations]]
    - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, conversations]]
  settings:
    enable_local_reference_table_foreign_keys: ["off", "off", "off", "off", "off", "off"]
    multi_shard_modify_mode: [sequential, sequential, sequential, sequential, sequential, sequential]

distributes_table_in_other_schema:
  want: {audit.log: {column: user_id, colocate_with: public.users}}
  have: {audit.log: {columns: {user_id: bigint}}}
  fresh: [audit.log]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [audit.log, user_id, users]]

quotes_names_in_suggested_sql:
  want:
    App.Message: {column: it's}
    members: null
  have:
    App.Message:
      {quoted: '"App"."Message"', type: distributed, column: senderId, colocation: 9, shards: 4, columns: {senderId: bigint}}
  refused:
    - - CITUS_DISTRIBUTION_COLUMN_MISMATCH
      - [App.Message, senderId, it's]
      - 'SELECT alter_distributed_table(''"App"."Message"'', distribution_column := ''it''''s'')'

refuses_changed_distribution_column:
  want: {members: {column: user_id}}
  refused:
    - - CITUS_DISTRIBUTION_COLUMN_MISMATCH
      - [members, conversation_id, user_id]
      - 'SELECT alter_distributed_table(''public.members'', distribution_column := ''user_id'')'

refuses_changed_shard_count:
  # Reported once per colocation group, because its tables share the shard count.
  want: {conversations: {shard_count: 32}}
  refused:
    - - CITUS_SHARD_COUNT_MISMATCH
      - [members, 16, 32]
      - 'SELECT alter_distributed_table(''public.members'', shard_count := 32, cascade_to_colocated := true)'

refuses_invalid_table_declarations:
  want:
    a: {kind: x, column: y}
    b: {type: spread}
    c: {type: reference, column: x}
    d: {column: x, shard_count: many}
    e: {column: x, shard_count: 0}
    f: {}
    public.users: {column: user_id}
  refused:
    - [VAR_UNKNOWN_KEY, citus_tables, a, kind]
    - [VAR_INVALID_CHOICE, citus_tables, b, spread, distributed, reference, local]
    - [CITUS_TABLE_OPTION_NOT_APPLICABLE, citus_tables, c, reference, column]
    - [CITUS_SHARD_COUNT_INVALID, citus_tables, d, shard_count, many]
    - [CITUS_SHARD_COUNT_INVALID, citus_tables, e, shard_count, 0]
    - [CITUS_DISTRIBUTION_COLUMN_REQUIRED, citus_tables, f]
    - [CITUS_TABLE_DUPLICATE, citus_tables, public.users]

refuses_relation_that_is_not_a_table:
  have: {unread: {is_table: false}}
  fresh: [unread]
  refused:
    - [CITUS_RELATION_NOT_TABLE, unread]

refuses_to_distribute_citus_managed_local_table:
  have: {users: {is_managed_local: true}}
  fresh: [users, unread]
  refused:
    - [CITUS_TABLE_IS_MANAGED_LOCAL, users, 'SELECT undistribute_table(''public.users'', cascade_via_foreign_keys := true)']

refuses_to_distribute_partition:
  want: {messages_1: {column: conversation_id, colocate_with: conversation}}
  have: {messages_1: {partition_of: public.messages}}
  refused:
    - [CITUS_TABLE_IS_PARTITION, [messages_1, messages]]

refuses_to_turn_distributed_table_into_local:
  want: {unread: {type: local, column: null, colocate_with: null}}
  refused:
    - [CITUS_TABLE_TYPE_MISMATCH, [unread, user_id, local], SELECT undistribute_table('public.unread')]

refuses_to_turn_distributed_table_into_reference:
  want: {unread: {type: reference, column: null, colocate_with: null}}
  refused:
    - [CITUS_TABLE_TYPE_MISMATCH, [unread, user_id, reference], SELECT undistribute_table('public.unread')]

refuses_to_turn_reference_table_into_distributed:
  want: {countries: {type: distributed, column: code}}
  refused:
    - [CITUS_TABLE_TYPE_MISMATCH, [countries, reference, distributed], SELECT undistribute_table('public.countries')]

refuses_to_turn_reference_table_into_local:
  want: {countries: {type: local}}
  refused:
    - [CITUS_TABLE_TYPE_MISMATCH, [countries, reference, local], SELECT undistribute_table('public.countries')]

refuses_to_turn_single_shard_table_into_distributed:
  have: {unread: {type: single-shard}}
  refused:
    - [CITUS_TABLE_TYPE_MISMATCH, [unread, single-shard, distributed], SELECT undistribute_table('public.unread')]

refuses_unknown_distribution_column:
  want: {messages: {column: conversation}}
  fresh: [messages]
  refused:
    - [CITUS_COLUMN_NOT_FOUND, messages, conversation, 'conversation_id, message_id']

reports_all_differences_together:
  want: {countries: {type: local}, members: {column: user_id}}
  have: {messages: {colocation: 9}}
  refused:
    - [CITUS_TABLE_TYPE_MISMATCH, [countries, reference, local], SELECT undistribute_table('public.countries')]
    - - CITUS_DISTRIBUTION_COLUMN_MISMATCH
      - [members, conversation_id, user_id]
      - 'SELECT alter_distributed_table(''public.members'', distribution_column := ''user_id'')'
    - - CITUS_TABLE_NOT_COLOCATED
      - messages
      - members
      - 'SELECT alter_distributed_table(''public.messages'', colocate_with := ''public.members'')'

reports_blocked_writes_and_leftover_local_rows:
  have: {messages: {bytes: 44040192}, conversations: {bytes: 20480}}
  fresh: [messages]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, members]]
  notes:
    - [CITUS_DISTRIBUTION_BLOCKS_WRITES, messages, 42 MB]
    - [CITUS_LEFTOVER_LOCAL_ROWS, conversations, 20 kB, SELECT truncate_local_data_after_distributing_table('public.conversations')]

reports_tables_not_yet_created:
  want: {reactions: {column: conversation_id, colocate_with: conversation}, devices: {column: user_id}}
  steps: []
  notes:
    - [CITUS_TABLE_MISSING, 'reactions, devices']

resumes_interrupted_distribution:
  fresh: [messages, unread]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [unread, user_id, users]]
    - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, members]]
