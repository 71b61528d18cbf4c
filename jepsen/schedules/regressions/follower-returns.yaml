# The leader paused for up to ten seconds between two attempts to send entries to a follower that was down.
nodes: 3
workloads: [acp]
clients: 2
duration: 13s
recovery: 6s
faults:
  - {at: 500ms, for: 12s, nemesis: kill, target: n3}
