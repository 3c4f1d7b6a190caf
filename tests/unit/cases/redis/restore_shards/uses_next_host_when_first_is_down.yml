want: {me: f2}
have: {nodes: {f1: {answers: false, why: it is gone}}}
idle: ''
