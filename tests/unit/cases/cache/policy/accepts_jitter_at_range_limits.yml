says: {cache_families: {message: {jitter: 0}, user_online: {jitter: 50}}}
families: {message: {jitter: 0}, user_online: {jitter: 50}}
