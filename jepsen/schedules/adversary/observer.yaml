# An observer announces false lengths on many streams, and changes fields.
seed: 82
nodes: 4
workloads: [writes, ordered, resubmit, deliberatic, proofs, writes]
clients: 6
think: 200ms
election: 2s
duration: 10s
progress: 10s
limits: {memory_mib: 512, disk_mib: 256, log_lines: 300}
faults:
  - {at: 2s, for: 8s, nemesis: adversary-observer, seed: 82}
