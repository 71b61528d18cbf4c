# Disks fail, among three nodes.
nodes: 3
duration: 32s
faults:
  - {at: 2s, for: 2s, nemesis: kill-at-fsync, target: leader, seed: 1}
  - {at: 6s, for: 2s, nemesis: eio, target: leader, seed: 2}
  - {at: 10s, for: 2s, nemesis: slow-disk, target: leader, seed: 3}
  - {at: 14s, for: 2s, nemesis: enospc, target: leader, seed: 4}
  - {at: 18s, for: 2s, nemesis: power-cut, target: leader, seed: 5}
  - {at: 22s, for: 2s, nemesis: power-cut-all, seed: 6}
  - {at: 26s, for: 2s, nemesis: kill-at-fsync, seed: 7}
  - {at: 30s, for: 2s, nemesis: eio, seed: 8}
