# Every shape of partition, among five nodes.
nodes: 5
duration: 40s
faults:
  - {at: 2s, for: 2s, nemesis: isolate, target: leader, seed: 1}
  - {at: 6s, for: 2s, nemesis: minority, target: leader, seed: 2}
  - {at: 10s, for: 2s, nemesis: majority, target: leader, seed: 3}
  - {at: 14s, for: 2s, nemesis: ring, seed: 4}
  - {at: 18s, for: 2s, nemesis: bridge, seed: 5}
  - {at: 22s, for: 2s, nemesis: one-way-out, target: leader-primary, seed: 6}
  - {at: 26s, for: 2s, nemesis: one-way-in, target: leader, seed: 7}
  - {at: 30s, for: 2s, nemesis: flap, target: leader, seed: 8}
  - {at: 34s, for: 2s, nemesis: cut-raft, target: leader, seed: 9}
  - {at: 38s, for: 2s, nemesis: cut-pbft, target: next-primary, seed: 10}
