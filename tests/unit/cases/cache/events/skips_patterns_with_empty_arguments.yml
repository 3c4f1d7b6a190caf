says: {cache_event: message_deleted, message_id: 5, user1: '', user2: ''}
targets: ['message message:{message_id} message_id=5']
