common: {redis_flavor: valkey}
hosts:
  a: {facts: {release: bookworm}}
  b: {facts: {release: bookworm, offered: 8.0.1+dfsg1-1~bpo12+1}}
  c: {facts: {release: trixie}}
errors:
  - [REDIS_FLAVOR_UNAVAILABLE, bookworm, '[a]']
