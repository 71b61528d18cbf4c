# A leader raises one follower's term. No reset follows, and that follower must still serve its clients.
nodes: 4
duration: 15s
faults:
  - {at: 2s, for: 2s, nemesis: shut-out, target: leader}
