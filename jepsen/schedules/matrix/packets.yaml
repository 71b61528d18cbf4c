# A bad network, and then nodes that catch up by snapshot.
nodes: 4
duration: 43s
faults:
  - {at: 2s, for: 2s, nemesis: delay, target: leader, seed: 1}
  - {at: 5s, for: 2s, nemesis: jitter, seed: 2}
  - {at: 8s, for: 2s, nemesis: loss, target: leader, seed: 3}
  - {at: 11s, for: 2s, nemesis: duplicate, target: leader, seed: 4}
  - {at: 14s, for: 2s, nemesis: reorder, target: leader, seed: 5}
  - {at: 17s, for: 2s, nemesis: rate, target: leader, seed: 6}
  - {at: 20s, for: 2s, nemesis: reset, target: leader, seed: 7}
  - {at: 23s, for: 2s, nemesis: fall-behind, seed: 8}
  - {at: 41s, for: 2s, nemesis: kill, target: catching-up, seed: 9}
