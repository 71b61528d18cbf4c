# The leader holds an entry that is dated two hours ahead, and a follower is gone for good.
# The other two refuse the entry, and cannot elect a leader without the voter that has it. A reset drops the entry.
workloads: [acp]
duration: 4s
recovery: 20s
faults:
  - {at: 1s, for: 2s, nemesis: clock-skew, target: leader, seed: 269765}
  - {at: 1.1s, for: 2s, nemesis: replace, target: follower}
