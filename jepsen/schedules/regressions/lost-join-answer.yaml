# A node whose join was ordered but not answered was refused with invitation_used for ever.
seed: 100
nodes: 4
workloads: [acp, agora]
clients: 16
think: 50ms
duration: 8s
election: 500ms
recovery: 1m0s
faults:
    - {at: 500ms, for: 2.95s, nemesis: kill-at-fsync, target: random, seed: 759690}
    - {at: 1.05s, for: 1.25s, nemesis: isolate, target: leader, seed: 752247}
    - {at: 2.6s, for: 1.45s, nemesis: join, seed: 51856}
    - {at: 2.7s, for: 1.25s, nemesis: isolate, target: random, seed: 755302}
