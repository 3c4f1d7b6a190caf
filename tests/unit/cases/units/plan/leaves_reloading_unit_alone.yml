have: {units: {a.timer: {active: reloading}}}
steps: []
