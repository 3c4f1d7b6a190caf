# A cluster can start as a coordinator without workers.
hosts: {coordinator: {machine: 127.0.0.1}}
