# Only the primary's host performs the restore, so this host refuses nothing.
want: {deployment: {me: r2}}
have: {nodes: {r3: {is_link_up: false}}}
steps: []
