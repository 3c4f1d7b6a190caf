hosts: {coordinator: {machine: 10.0.0.1}, worker1: {machine: 10.0.0.2}, worker2: {machine: 10.0.0.3}}
