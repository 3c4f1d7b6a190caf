have:
  repository_error: {code: BACKUP_REPOSITORY_UNREACHABLE, problem: timeout}
  journals: {db1: {state: fetched, point: noon}, db2: {state: closed, point: noon}, db3: {state: done, point: noon}}
steps: {db1: noon as it is there, db2: noon as it is there, db3: noon as it is there}
