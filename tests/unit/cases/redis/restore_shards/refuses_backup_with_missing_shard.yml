want: {backup: {missing_slots: [8192-16383]}}
refused: [RESTORE_BACKUP_INCOMPLETE, 6b0ac240, 8192, 8192-16383]
