# Whoever leads attacks, for longer than the voters' patience.
nodes: 4
operators: 4
duration: 42s
faults:
  - {at: 2s, for: 8s, nemesis: idle-leader, target: leader}
  - {at: 12s, for: 8s, nemesis: censor, target: leader}
  - {at: 22s, for: 8s, nemesis: slow-leader, target: leader}
  - {at: 32s, for: 8s, nemesis: fork, target: leader}
