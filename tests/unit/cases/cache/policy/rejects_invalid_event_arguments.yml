# Arguments must be a list of valid names. A string must not be read as a list of letters.
says: {cache_events: {letters: ab, mixed: [user_id, User-Id]}}
errors:
  - [CACHE_EVENT_INVALID, letters, cache_events]
  - [CACHE_EVENT_INVALID, mixed, cache_events]
