# A follower signs nothing and lies in every response, also with a state that never ends, while the leaders restart.
# A node asks its peers in a fixed order, so it takes several restarts until one asks the attacker.
seed: 236
nodes: 4
workloads: [writes, ordered, resubmit, deliberatic, proofs, writes]
clients: 6
think: 200ms
election: 2s
duration: 26s
progress: 10s
limits: {memory_mib: 512, disk_mib: 256, log_lines: 300}
faults:
  - {at: 2s, for: 24s, nemesis: adversary, target: follower, seed: 236}
  - {at: 3s, for: 1s, nemesis: stop, target: correct}
  - {at: 7s, for: 1s, nemesis: stop, target: correct}
  - {at: 11s, for: 1s, nemesis: stop, target: correct}
