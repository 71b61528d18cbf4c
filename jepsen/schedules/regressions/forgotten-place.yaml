# A slow node fetched the state, and then kept asking where Raft has an entry that the others had cut off meanwhile.
duration: 30s
faults:
  - {at: 2s, for: 12s, nemesis: no-cpu, target: catching-up, seed: 1}
