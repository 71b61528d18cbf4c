# A leader orders large entries that nobody has signed.
seed: 40
nodes: 4
workloads: [writes, ordered, resubmit, deliberatic, proofs, writes]
clients: 6
think: 200ms
election: 2s
duration: 16s
progress: 10s
limits: {memory_mib: 512, disk_mib: 256, log_lines: 300}
faults:
  - {at: 2s, for: 14s, nemesis: adversary, target: leader, seed: 40}
