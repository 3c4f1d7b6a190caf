says: {family: message}
targets: ['message message:{message_id}']
