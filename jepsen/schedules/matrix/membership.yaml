# Voters come and go, and damaged ones are replaced.
nodes: 4
duration: 53s
faults:
  - {at: 2s, for: 2s, nemesis: join, seed: 1}
  - {at: 9s, for: 2s, nemesis: remove, target: leader, seed: 2}
  - {at: 17s, for: 2s, nemesis: replace, seed: 3}
  - {at: 24s, for: 2s, nemesis: removed-returns, seed: 4}
  - {at: 33s, for: 2s, nemesis: bit-flip, seed: 5}
  - {at: 42s, for: 2s, nemesis: torn-tail, seed: 6}
  - {at: 51s, for: 2s, nemesis: old-backup, seed: 7}
