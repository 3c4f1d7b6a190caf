have: {messages: {has_replica_identity: false, unique: []}}
steps: []
notes:
  - [CITUS_REPLICA_IDENTITY_MISSING, messages, ALTER TABLE public.messages REPLICA IDENTITY FULL]
