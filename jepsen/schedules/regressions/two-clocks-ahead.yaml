# The leader and a follower hold an entry that is dated two hours ahead.
# The other two refuse it and cannot elect a leader alone. A reset drops the entry.
workloads: [acp]
duration: 4s
recovery: 20s
faults:
  - {at: 1s, for: 3s, nemesis: clock-skew, target: follower, seed: 269765}
  - {at: 1.5s, for: 2s, nemesis: clock-skew, target: leader, seed: 269765}
