# Fails bounded-recovery, unless n4 leads: the leader holds an entry that is dated two hours ahead, and n4 is gone for good.
# The other two refuse the entry, and need the vote of the one who has it.
workloads: [acp]
duration: 4s
recovery: 20s
faults:
  - {at: 1s, for: 2s, nemesis: clock-skew, target: leader, seed: 269765}
  - {at: 1.1s, for: 2s, nemesis: replace, target: n4}
