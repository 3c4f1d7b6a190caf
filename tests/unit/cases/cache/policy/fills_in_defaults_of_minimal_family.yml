says: {cache_families: {pages: {key: 'pages:{id}', ttl: 60}}}
families: {pages: {key: 'pages:{id}', ttl: 60, description: '', type: any, jitter: 0, invalidated_by: {}, warm: null}}
