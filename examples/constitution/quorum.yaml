name: "Operations"
version: 1

quorum:                           # the least that every round demands
  minimum: 3                      # participants
  fast_path: "majority"           # or supermajority
  conflict_path: "supermajority"  # of the cluster's voters; the only value
  timeout: "30s"                  # the shortest window of each phase
  escalation_threshold: 0.15      # the lowest τ

electorate: "ops.*"               # all who have authority in the round's domain take part

hard_boundaries:
  - id: "no-way-back"
    rule: "irreversible_action == false || quorum >= supermajority"
    description: "What cannot be undone takes two thirds"
