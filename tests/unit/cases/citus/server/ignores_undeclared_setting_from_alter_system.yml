have: {running: {settings: {jit: {setting: 'off', shown: 'off', pending_restart: false,
                                  sourcefile: /var/lib/postgresql/15/citus/postgresql.auto.conf}}}}
steps: []
