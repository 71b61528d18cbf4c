# A voter whose journal fails runs on without signing. Unless the harness restarts it, two such voters stop attestation.
workloads: [acp]
duration: 14s
faults:
  - {at: 1s, for: 100ms, nemesis: eio, target: n2, seed: 6}
  - {at: 3s, for: 100ms, nemesis: eio, target: n3, seed: 1}
  - {at: 5s, for: 100ms, nemesis: eio, target: n4, seed: 6}
  - {at: 7s, for: 100ms, nemesis: eio, target: n2, seed: 1}
  - {at: 9s, for: 100ms, nemesis: eio, target: n3, seed: 6}
  - {at: 11s, for: 100ms, nemesis: eio, target: n4, seed: 1}
