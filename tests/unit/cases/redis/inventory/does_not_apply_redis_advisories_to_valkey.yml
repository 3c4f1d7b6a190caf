hosts: {a: {says: {redis_flavor: valkey, redis_tls: required}, facts: {offered: 8.1.1+dfsg1-3}}}
