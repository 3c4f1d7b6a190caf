says: {cache_ttls: {CACHE_USER_TTL: 900, CACHE_NEWS_TTL: 60}, cache_families: {news: {key: 'news:{id}', ttl: CACHE_NEWS_TTL}}}
families:
  user_email: {ttl: 900, type: string, jitter: 10}
  news: {ttl: 60, type: any, jitter: 0, invalidated_by: {}, warm: null}
