says:
  cache_events: {room_closed: 1, room_opened: [{name: id}]}
  cache_families:
    room: {key: 'room:{id}', ttl: 60, invalidated_by: {room_closed: ['room:{id}'], room_opened: ['room:{id}']}}
errors:
  - [CACHE_EVENT_INVALID, room_closed, cache_events]
  - [CACHE_EVENT_INVALID, room_opened, cache_events]
