# Two voters of seven attack in different ways until the end. Throughput is reported, not checked.
nodes: 7
operators: 3
workloads: [writes, ordered, queue, deliberatic]
clients: 4
election: 2s
duration: 25s
progress: 20.5s # the liveness bound of seven voters
faults:
  - {at: 3s, for: 22s, nemesis: censor, target: leader}
  - {at: 3s, for: 22s, nemesis: equivocate, target: follower}
