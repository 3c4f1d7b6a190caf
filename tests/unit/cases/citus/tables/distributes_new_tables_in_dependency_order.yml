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
