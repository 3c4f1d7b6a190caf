---
# `make docs` generates docs/reference/health.md from this file.
argument_specs:
  main:
    short_description: Report health problems at the end of a run
    description:
      - Fails the run if a deployment has no writable primary, no Sentinel quorum, uncovered slots, or an unavailable Citus node or
        shard. Reduced redundancy and failed units are warnings. Contacts no host.
      - The last step of the playbooks. It also prints a summary of each deployment.
    options:
      health_strict:
        description:
          - Whether warnings also fail the run. Critical problems always do.
          - B(On change:) live. It affects only the exit code of runs.
        type: bool
        default: false
