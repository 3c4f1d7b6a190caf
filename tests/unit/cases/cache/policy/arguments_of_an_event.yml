# a list of names: neither a text whose letters would pass as names, nor a list in which one is none
says: {cache_events: {letters: ab, mixed: [user_id, User-Id]}}
errors:
  - [CACHE_EVENT_INVALID, letters, cache_events]
  - [CACHE_EVENT_INVALID, mixed, cache_events]
