# The leader crashes, the next one freezes, and then a voter signs two different PBFT votes in every contested round.
# Four voters tolerate one fault at a time, so the faults do not overlap. None of them needs root.
# No bound on progress is set, because the run must also pass on a busy machine.
seed: 1
nodes: 4
operators: 4
workloads: [deliberatic, deliberatic, deliberatic, acp, agora, queue, resubmit, stale-read, proofs, coalition]
clients: 10
think: 300ms
election: 1s
duration: 22s
strict: true
limits: {memory_mib: 512, disk_mib: 256, log_lines: 300}
faults:
  - {at: 1s, for: 2s, nemesis: kill, target: leader}
  - {at: 6s, for: 2s, nemesis: pause, target: leader}
  - {at: 10s, for: 12s, nemesis: equivocate, target: follower}
