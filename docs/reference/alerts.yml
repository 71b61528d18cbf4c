# Prometheus alert rules for deliberd. docs/reference/operations.md explains each alert and
# what to do about it. Each rule uses the metrics of a single node, so operators
# do not need access to each other's metrics.
groups:
  - name: deliberd
    rules:
      - alert: DeliberdDown
        expr: up{job="deliberd"} == 0
        for: 2m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} is unreachable."}
      - alert: DeliberdNotReady
        expr: deliberd_ready == 0
        for: 2m
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} is not ready, and clients should use another node."}
      - alert: DeliberdProblem
        expr: deliberd_problems{code!~"not_signing|attestation_stalled|link_broken|certificate_.*"} > 0
        for: 2m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} reports the problem {{ $labels.code }}."}
      - alert: DeliberdWarning
        expr: deliberd_warnings{code!~"link_.*"} > 0
        for: 1h
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} reports the warning {{ $labels.code }}."}
      - alert: DeliberdLinkBroken
        expr: deliberd_link_broken == 1
        for: 2m
        labels: {severity: ticket}
        annotations: {summary: "The nodes {{ $labels.pair }} do not reach each other, and no member relays for them."}
      - alert: DeliberdCertificate
        expr: deliberd_problems{code=~"certificate_.*"} > 0
        labels: {severity: ticket}
        annotations: {summary: "The TLS certificate of {{ $labels.instance }} expires soon, or is not valid."}
      - alert: DeliberdDiskFull
        expr: deliberd_disk_full == 1
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} accepts no work because its disk is full."}
      - alert: DeliberdDiskFillsUp
        expr: predict_linear(deliberd_disk_free_bytes[6h], 3 * 86400) < 67108864
        for: 1h
        labels: {severity: ticket}
        annotations: {summary: "The disk of {{ $labels.instance }} will be full within three days."}
      - alert: DeliberdMemberSilent
        expr: deliberd_peer_answers == 0
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.peer }} has not responded to {{ $labels.instance }} for five minutes."}
      - alert: DeliberdLeaderChanges
        expr: increase(deliberd_raft_leader_changes_total[15m]) > 5
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} has seen more than five leader changes in 15 minutes."}
      - alert: DeliberdSlowCommits
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(deliberd_commit_duration_seconds_bucket[10m]))) > 2
        for: 10m
        labels: {severity: ticket}
        annotations: {summary: "The p99 commit latency of {{ $labels.instance }} exceeds two seconds."}
      - alert: DeliberdClock
        expr: abs(deliberd_clock_ahead_seconds) > 2
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "The clock of {{ $labels.instance }} is off by more than two seconds."}
      - alert: DeliberdContestStuck
        expr: sum by (instance) (deliberd_pbft_instances) > 0 and on (instance) increase(deliberd_pbft_certificates_total[15m]) == 0
        for: 15m
        labels: {severity: page}
        annotations: {summary: "Contested rounds are pending at {{ $labels.instance }} and none has been certified."}
      - alert: DeliberdNotSigning
        expr: deliberd_pbft_signing == 0 or on (instance) deliberd_problems{code="not_signing"} > 0
        for: 5m
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }}, or a voter that it observes, is not signing."}
      - alert: DeliberdNotAttested
        expr: deliberd_attest_lag_seconds > 60 or on (instance) deliberd_problems{code="attestation_stalled"} > 0
        for: 2m
        labels: {severity: page}
        annotations: {summary: "A quorum of voters is no longer signing the log of {{ $labels.instance }}."}
      - alert: DeliberdVoterGuilty
        expr: deliberd_guilty_voters > 0
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} has proof that a voter equivocated."}
      - alert: DeliberdIdentityCopied
        expr: deliberd_copied_nodes > 0
        labels: {severity: page}
        annotations: {summary: "{{ $labels.instance }} sees two processes using one node's identity."}
      - alert: DeliberdPeerCutOff
        expr: max_over_time(deliberd_peer_cut_off[15m]) > 0
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} has cut off {{ $labels.peer }}, which exceeded its budget."}
      - alert: DeliberdFaultyPeer
        expr: increase(deliberd_pbft_refused_total[15m]) > 10
        labels: {severity: ticket}
        annotations: {summary: "A peer is sending invalid PBFT messages to {{ $labels.instance }}."}
      - alert: DeliberdErrors
        expr: increase(deliberd_http_errors_total[15m]) > 0
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} failed requests with internal errors."}
