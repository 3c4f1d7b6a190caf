says: {cache_families: {message: {ttl: 120}}}
families: {message: {key: 'message:{message_id}', ttl: 120}}
