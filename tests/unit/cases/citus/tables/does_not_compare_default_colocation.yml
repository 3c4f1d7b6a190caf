want: {users: {colocate_with: default}, conversations: null, members: null, messages: {colocate_with: default}}
have: {messages: {colocation: 2}}
steps: []
