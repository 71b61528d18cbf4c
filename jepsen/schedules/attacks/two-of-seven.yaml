# Two voters of seven attack in different ways until the end. Throughput is reported, not checked.
nodes: 7
operators: 3
workloads: [writes, ordered, queue, deliberatic]
clients: 4
election: 2s
duration: 15s
progress: 10s
faults:
  - {at: 3s, for: 12s, nemesis: censor, target: leader}
  - {at: 3s, for: 12s, nemesis: equivocate, target: follower}
