# A short form of `jepsen attacks fork --from leader`. Throughput is reported, not checked.
nodes: 4
operators: 4
election: 2s
duration: 15s
progress: 10s
faults:
  - {at: 3s, for: 12s, nemesis: fork, target: leader}
