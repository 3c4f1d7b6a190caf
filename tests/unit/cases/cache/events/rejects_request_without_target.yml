says: {}
errors: [[CACHE_TARGET_MISSING, cache_event=message_sent user1=7 user2=42, cache_family=message, cache_flush=true]]
