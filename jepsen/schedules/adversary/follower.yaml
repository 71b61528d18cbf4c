# A follower signs nothing and lies in every response, also with a state that never ends, while the leader restarts.
seed: 236
nodes: 4
workloads: [writes, ordered, resubmit, deliberatic, proofs, writes]
clients: 6
think: 200ms
election: 2s
duration: 20s
progress: 10s
limits: {memory_mib: 512, disk_mib: 256, log_lines: 300}
faults:
  - {at: 2s, for: 18s, nemesis: adversary, target: follower, seed: 236}
  - {at: 3s, for: 3s, nemesis: kill, target: correct}
