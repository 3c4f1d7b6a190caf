want: {units: {a.timer: {absent: true}}}
have: {units: {a.timer: {active: failed, enabled: disabled}}}
steps: []
