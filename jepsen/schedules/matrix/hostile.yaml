# One voter of four tries every attack that needs no leadership.
nodes: 4
duration: 43s
faults:
  - {at: 2s, for: 2s, nemesis: equivocate, target: n4, seed: 1}
  - {at: 5s, for: 2s, nemesis: silence, target: n4, seed: 2}
  - {at: 8s, for: 2s, nemesis: broken-votes, target: n4, seed: 3}
  - {at: 11s, for: 2s, nemesis: garbage, target: n4, seed: 4}
  - {at: 14s, for: 2s, nemesis: term-jump, target: n4, seed: 5}
  - {at: 17s, for: 2s, nemesis: term-raise, target: n4, seed: 6}
  - {at: 20s, for: 2s, nemesis: false-offer, target: n4, seed: 7}
  - {at: 23s, for: 2s, nemesis: lying-answers, target: n4, seed: 8}
  - {at: 26s, for: 2s, nemesis: future-stamp, target: n4, seed: 9}
  - {at: 29s, for: 2s, nemesis: junk-entries, target: n4, seed: 10}
  - {at: 32s, for: 2s, nemesis: seize, target: n4, seed: 11}
  - {at: 35s, for: 2s, nemesis: cut-log, target: n4, seed: 12}
  - {at: 38s, for: 2s, nemesis: edit-log, target: n4, seed: 13}
  - {at: 41s, for: 2s, nemesis: fork-log, target: n4, seed: 14}
