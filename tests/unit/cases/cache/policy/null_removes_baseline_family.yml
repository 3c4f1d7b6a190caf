says: {cache_families: {user_online: null, presence: {key: 'user_online:{user_id}', ttl: 30}}}
families: {presence: {ttl: 30}}
