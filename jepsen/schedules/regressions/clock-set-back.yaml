# Once its clock was right again, n1 refused every write as over_quota for an hour.
workloads: [acp]
duration: 4s
faults:
  - {at: 1s, for: 2s, nemesis: clock-skew, target: n1, seed: 269765}
