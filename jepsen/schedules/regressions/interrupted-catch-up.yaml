# A node took one peer's state, lost that peer, finished with another's entries, and never attested again.
nodes: 5
clients: 16
think: 50ms
duration: 12s
faults:
  - {at: 1s, for: 600ms, nemesis: enospc, target: catching-up, seed: 336425}
  - {at: 2s, for: 700ms, nemesis: join, seed: 298088}
