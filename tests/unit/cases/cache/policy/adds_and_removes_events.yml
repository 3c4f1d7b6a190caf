says:
  cache_events: {room_closed: [room_id], user_deleted: null}
  cache_families: {room: {key: 'room:{room_id}:{part}', ttl: 60, invalidated_by: {room_closed: ['room:{room_id}:*']}}}
families:
  room: {key: 'room:{room_id}:{part}'}
  unread_count:
    invalidated_by:
      message_sent: ['unread_count:{user2}']
      message_deleted: ['unread_count:{user2}']
      messages_read: ['unread_count:{user_id}']
