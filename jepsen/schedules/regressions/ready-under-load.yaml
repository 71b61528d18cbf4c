# Healthy nodes were "not ready" whenever they were applying an entry. The report's chart of terms shows it.
workloads: [acp]
clients: 64
think: 0s
duration: 5s
