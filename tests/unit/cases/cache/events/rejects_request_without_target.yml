says: {}
errors: [[CACHE_TARGET_MISSING, event=message_sent user1=7 user2=42, family=message, flush=<deployment>]]
