# Power failed while a voter joined and left. The new epoch then needed n4's signature, and n4 refused the state that was signed in it.
seed: 407
nodes: 4
workloads: [acp, resubmit, proofs, queue, agora, deliberatic, stale-read]
clients: 16
think: 50ms
duration: 25s
election: 500ms
recovery: 1m0s
faults:
    - {at: 8.6s, for: 1.4s, nemesis: join, seed: 12424}
    - {at: 13.15s, for: 3.6s, nemesis: power-cut, target: random, seed: 723709}
    - {at: 15.75s, for: 1.2s, nemesis: kill-all, seed: 318457}
    - {at: 15.75s, for: 1.8s, nemesis: enospc, target: random, seed: 214370}
    - {at: 17.85s, for: 600ms, nemesis: power-cut-all, seed: 250373}
    - {at: 19s, nemesis: fall-behind, target: n4}
