instance: {snapshot_status: err}
advice: [persistence_fails]
severity: high
