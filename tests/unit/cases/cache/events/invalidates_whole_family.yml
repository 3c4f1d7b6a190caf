says: {cache_family: message}
targets: ['message message:{message_id}']
