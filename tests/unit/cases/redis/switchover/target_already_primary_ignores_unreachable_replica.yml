want: {target: r1}
have: {nodes: {r3: {answers: false, why: no route}}}
steps: []
