# A failed fsync ended a node without advice, and a damaged database made it panic. The report lists the exits.
workloads: [acp]
duration: 16s
faults:
  - {at: 1s, for: 2s, nemesis: eio, seed: 8}
  - {at: 5s, for: 2s, nemesis: torn-tail, seed: 6}
  - {at: 14s, for: 2s, nemesis: bit-flip, seed: 5}
