instance: {policy: noeviction}
advice: [memory_policy]
