have: {units: {a.timer: {active: activating}}}
steps: []
