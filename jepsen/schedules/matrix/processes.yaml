# Nodes die, stall, starve and have wrong clocks.
nodes: 4
duration: 40s
faults:
  - {at: 2s, for: 2s, nemesis: kill, target: leader, seed: 1}
  - {at: 6s, for: 2s, nemesis: stop, target: leader, seed: 2}
  - {at: 10s, for: 2s, nemesis: pause, target: leader-primary, seed: 3}
  - {at: 14s, for: 2s, nemesis: kill-all, seed: 4}
  - {at: 18s, for: 2s, nemesis: clock-skew, target: leader, seed: 5}
  - {at: 22s, for: 2s, nemesis: clock-strobe, seed: 6}
  - {at: 26s, for: 2s, nemesis: no-memory, seed: 7}
  - {at: 30s, for: 2s, nemesis: no-descriptors, target: leader, seed: 8}
  - {at: 34s, for: 2s, nemesis: no-cpu, target: leader, seed: 9}
  - {at: 38s, for: 2s, nemesis: kill, target: primary, seed: 10}
