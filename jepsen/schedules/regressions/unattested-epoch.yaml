# Three of the five voters that remain can order but not attest. The other two then refused the state that was signed meanwhile.
nodes: 6
workloads: [acp]
clients: 6
think: 0s
duration: 5s
faults:
  - {at: 1s, for: 25s, nemesis: kill, target: n4}
  - {at: 1s, for: 25s, nemesis: kill, target: n5}
  - {at: 2s, nemesis: remove, target: n6}
