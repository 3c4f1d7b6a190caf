spec: {target: r1}
state: {nodes: {r3: {is_reachable: false, error: no route}}}
steps: []
