allows_any_unique_key_on_reference_table:
  have: {countries: {unique: [[code], [name]]}}
  fresh: [countries, users, unread]
  steps:
    - [CITUS_TABLE_MAKE_REFERENCE, countries]
    - [CITUS_TABLE_DISTRIBUTE, [users, user_id, 8]]
    - [CITUS_TABLE_DISTRIBUTE, [unread, user_id, users]]

allows_foreign_key_from_local_to_reference_table:
  # The table becomes a Citus-managed local table, so that the foreign key is enforced.
  want: {languages: {type: reference}}
  have: {languages: {columns: {code: text}}}
  fresh: [languages]
  keys: [[settings, [key], languages, [code]]]
  steps:
    - [CITUS_TABLE_MAKE_REFERENCE, languages]
  settings: {enable_local_reference_table_foreign_keys: ["on"]}

allows_self_referencing_foreign_key:
  have: {messages: {columns: {conversation_id: bigint, message_id: bigint, parent: bigint}}}
  fresh: [messages]
  keys: [[messages, [conversation_id, parent], messages, [conversation_id, message_id]]]
  steps:
    - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, members]]

refuses_foreign_key_cycle:
  fresh: [conversations, messages]
  keys: [[conversations, [conversation_id], messages, [conversation_id]]]
  refused:
    - [CITUS_FK_CYCLE, 'messages, conversations']

refuses_foreign_key_from_distributed_to_local_table:
  want: {countries: {type: local}}
  fresh: [countries, users, unread]
  refused:
    - [CITUS_FK_DISTRIBUTED_TO_LOCAL, users, countries, users_countries_fkey]

refuses_foreign_key_from_local_to_distributed_table:
  have: {sessions: {columns: {user_id: bigint}}}
  fresh: [users, unread, sessions]
  keys: [[sessions, [user_id], users, [user_id]]]
  refused:
    - [CITUS_FK_TO_DISTRIBUTED, sessions, users, sessions_users_fkey, local]

refuses_foreign_key_from_reference_to_distributed_table:
  fresh: [users, unread]
  keys: [[countries, [code], users, [user_id]]]
  refused:
    - [CITUS_FK_TO_DISTRIBUTED, countries, users, countries_users_fkey, reference]

refuses_foreign_key_from_reference_to_local_table:
  fresh: [countries, users, unread]
  keys: [[countries, [code], settings, [key]]]
  refused:
    - [CITUS_FK_REFERENCE_TO_LOCAL, countries, settings, countries_settings_fkey]

refuses_foreign_key_to_table_that_is_not_colocated:
  fresh: [members]
  keys: [[members, [user_id], users, [user_id]]]
  refused:
    - [CITUS_FK_NOT_COLOCATED, members, users, members_users_fkey, colocate_with]

refuses_foreign_key_without_distribution_column:
  want: {devices: {column: user_id, colocate_with: users}}
  have: {devices: {columns: {user_id: bigint, owner: bigint}}}
  fresh: [devices]
  keys: [[devices, [owner], users, [user_id]]]
  refused:
    - [CITUS_FK_LACKS_DISTRIBUTION_COLUMN, devices, users, devices_users_fkey]

refuses_reference_table_used_by_local_and_new_distributed_tables:
  fresh: [countries, users, unread]
  keys: [[settings, [key], countries, [code]]]
  refused:
    - [CITUS_FK_LOCAL_TO_REFERENCE, settings, countries, settings_countries_fkey]

refuses_unique_key_without_distribution_column:
  have: {messages: {unique: [[message_id], [conversation_id, message_id], [message_id]]}}
  fresh: [messages]
  refused:
    - [CITUS_KEY_LACKS_DISTRIBUTION_COLUMN, messages_pkey, messages, message_id, 'conversation_id, message_id']
    - [CITUS_KEY_LACKS_DISTRIBUTION_COLUMN, messages_pkey, messages, message_id, 'conversation_id, message_id']

reports_missing_replica_identity:
  have: {messages: {has_replica_identity: false, unique: []}}
  steps: []
  notes:
    - [CITUS_REPLICA_IDENTITY_MISSING, messages, ALTER TABLE public.messages REPLICA IDENTITY FULL]
