package metrics

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/raftpath"
)

// metric is one line of the table: a name, what it means to a stranger, and how
// it follows from a reading. read calls add once for each value of the label.
type metric struct {
	name, help string
	label      string // "": none
	kind       prometheus.ValueType
	read       func(r *Reading, add func(value float64, label ...string))
}

const (
	gauge   = prometheus.GaugeValue
	counter = prometheus.CounterValue
)

// one is a metric without label.
func one(kind prometheus.ValueType, name, help string, value func(*Reading) float64) metric {
	return metric{name, help, "", kind, func(r *Reading, add func(float64, ...string)) { add(value(r)) }}
}

// each is a gauge of every other member.
func each(name, help string, value func(Peer) float64) metric {
	return metric{name, help, "peer", gauge, func(r *Reading, add func(float64, ...string)) {
		for _, p := range r.Peers {
			add(value(p), p.ID)
		}
	}}
}

func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

var phases = [pbft.ViewChange + 1]string{"none", "pre_prepare", "prepare", "commit", "view_change"}

var table = []metric{
	{"deliberd_build_info", "Always 1; the label says which version runs.", "version", gauge, func(r *Reading, add func(float64, ...string)) { add(1, r.Version) }},
	one(gauge, "deliberd_ready", "1 when /readyz says that the node is ready.", func(r *Reading) float64 { return truth(r.Ready) }),
	{"deliberd_problems", "Problems that the node's status lists now, by code. A code without a problem has no series.", "code", gauge, func(r *Reading, add func(float64, ...string)) {
		for code, n := range r.Problems {
			add(float64(n), code)
		}
	}},
	one(gauge, "deliberd_voters_may_fail", "How many more voters may fail now; negative without a quorum.", func(r *Reading) float64 { return float64(r.MayFail) }),
	{"deliberd_warnings", "Warnings that the node's status lists now, by code. A code without a warning has no series.", "code", gauge,
		func(r *Reading, add func(float64, ...string)) {
			for code, n := range r.Warnings {
				add(float64(n), code)
			}
		}},
	{"deliberd_link_broken", "For each pair of running members without a direct link: 0 if a member relays for them, else 1.", "pair", gauge,
		func(r *Reading, add func(float64, ...string)) {
			for _, l := range r.BrokenLinks {
				add(truth(l.Via == ""), l.A+" "+l.B)
			}
		}},
	one(gauge, "deliberd_unconfirmed_voters", "Voters whose operators have not confirmed them.",
		func(r *Reading) float64 { return float64(r.Unconfirmed) }),
	{"deliberd_certificate_expiry_timestamp_seconds", "When the served TLS certificate expires. Without TLS there is no series.", "", gauge,
		func(r *Reading, add func(float64, ...string)) {
			if !r.CertificateExpiry.IsZero() {
				add(float64(r.CertificateExpiry.Unix()))
			}
		}},

	{"deliberd_raft_role", "1 for the role that this node has in Raft now, 0 for the others.", "role", gauge, func(r *Reading, add func(float64, ...string)) {
		for _, role := range []raftpath.Role{raftpath.Leader, raftpath.Follower, raftpath.Candidate, raftpath.Observer, raftpath.Stopped} {
			add(truth(r.Raft.Role == role), string(role))
		}
	}},
	one(gauge, "deliberd_raft_term", "Raft term, which grows with every election.", func(r *Reading) float64 { return float64(r.Raft.Term) }),
	one(counter, "deliberd_raft_leader_changes_total", "Leaders that this node has heard of one after the other since it started.", func(r *Reading) float64 { return float64(r.Raft.Changes) }),
	one(gauge, "deliberd_raft_first_index", "Index from which on this node keeps its Raft log: the newest signed copy of the state ends there. 0 until this run has cut it.", func(r *Reading) float64 { return float64(r.Raft.First) }),
	one(gauge, "deliberd_raft_last_index", "Index of the last entry in this node's Raft log.", func(r *Reading) float64 { return float64(r.Raft.Last) }),
	one(gauge, "deliberd_raft_commit_index", "Index of the last entry that this node knows to be committed.", func(r *Reading) float64 { return float64(r.Raft.Committed) }),
	one(gauge, "deliberd_raft_applied_index", "Index of the last entry that this node has applied to its state.", func(r *Reading) float64 { return float64(r.Raft.Applied) }),
	one(gauge, "deliberd_lag_entries", "Committed entries that this node has not applied yet.", func(r *Reading) float64 { return float64(r.Raft.Committed - min(r.Raft.Committed, r.Raft.Applied)) }),
	{"deliberd_actions_waiting", "Signed actions that wait at this node: to be put into an entry (order), or to be sent to the leader (forward).", "for", gauge, func(r *Reading, add func(float64, ...string)) {
		add(float64(r.Raft.Ordering), "order")
		add(float64(r.Raft.Forwarded), "forward")
	}},

	each("deliberd_peer_answers", "1 when the member answered when it was last asked, a few seconds ago.", func(p Peer) float64 { return truth(p.Answers) }),
	each("deliberd_peer_lag_entries", "Committed entries that the member has not applied yet, as it says itself.", func(p Peer) float64 { return float64(p.Lag) }),
	each("deliberd_peer_clock_ahead_seconds", "The member's clock minus this node's, as the member says itself.", func(p Peer) float64 { return p.ClockAhead.Seconds() }),
	each("deliberd_peer_frames_waiting", "Messages that wait to be sent to the member.", func(p Peer) float64 { return float64(p.Frames) }),
	{"deliberd_peer_cut_off", "1 while this node does not talk to the peer, because it exceeded its budget.", "peer", gauge, func(r *Reading, add func(float64, ...string)) {
		for _, p := range r.Peers {
			if !slices.Contains(r.CutOff, p.ID) {
				add(0, p.ID)
			}
		}
		for _, id := range r.CutOff {
			add(1, id)
		}
	}},

	{"deliberd_pbft_instances", "Contested decisions under way, by the phase in which this node voted last.", "phase", gauge, func(r *Reading, add func(float64, ...string)) {
		for phase, name := range phases {
			add(float64(r.PBFT.Phases[phase]), name)
		}
	}},
	one(counter, "deliberd_pbft_view_changes_total", "Times that a contested decision went on under another primary.", func(r *Reading) float64 { return float64(r.PBFT.Views) }),
	one(counter, "deliberd_pbft_certificates_total", "Contested decisions for which this node has seen a certificate.", func(r *Reading) float64 { return float64(r.PBFT.Decided) }),
	one(counter, "deliberd_pbft_refused_total", "Frames, votes and certificates that were wrong: a peer is faulty or lies.", func(r *Reading) float64 { return float64(r.PBFT.Refused) }),
	one(counter, "deliberd_pbft_dropped_total", "Messages dropped because they were malformed or too many at once.", func(r *Reading) float64 { return float64(r.PBFT.Dropped) }),
	one(gauge, "deliberd_pbft_signing", "0 when this node is a voter that signs no checkpoints, or no votes in contested decisions; else 1.", func(r *Reading) float64 { return truth(r.Signing) }),

	one(gauge, "deliberd_stamp_ahead_seconds", "Time of the last entry minus this node's clock when it was applied. Far below zero while the node catches up.", func(r *Reading) float64 { return r.StampAhead.Seconds() }),
	one(gauge, "deliberd_clock_ahead_seconds", "This node's clock minus the median of the voters' clocks.",
		func(r *Reading) float64 { return r.ClockAhead.Seconds() }),

	{"deliberd_open_subjects", "Proposals and rounds that have no outcome yet, by protocol; 10000 stands for that many or more.", "protocol", gauge, func(r *Reading, add func(float64, ...string)) {
		for protocol, n := range r.Open {
			add(float64(n), protocol)
		}
	}},
	one(gauge, "deliberd_decision_log_leaves", "Leaves of the decision log.", func(r *Reading) float64 { return float64(r.LogSize) }),
	one(gauge, "deliberd_attested_leaves", "Leaves of the decision log that a quorum has signed.", func(r *Reading) float64 { return float64(r.Attested) }),
	one(gauge, "deliberd_attest_lag_seconds", "For how long the log has gone on without a higher signed head; 0 when all of it is signed.", func(r *Reading) float64 { return r.AttestLag.Seconds() }),
	one(gauge, "deliberd_disk_free_bytes", "Bytes free on the disk of the data directory.", func(r *Reading) float64 { return float64(r.DiskFree) }),
	one(gauge, "deliberd_disk_full", "1 when so little is free that the node takes no work.", func(r *Reading) float64 { return truth(r.DiskFull) }),
	one(gauge, "deliberd_data_bytes", "Sum of the sizes of the files in the data directory.", func(r *Reading) float64 { return float64(r.Data) }),

	one(gauge, "deliberd_event_streams", "Event streams (GET /events) that are open.", func(r *Reading) float64 { return float64(r.Streams) }),
	one(gauge, "deliberd_polls", "Long polls (agent.inbox) that are waiting.", func(r *Reading) float64 { return float64(r.Polls) }),

	one(gauge, "deliberd_webhooks", "Webhooks that this node serves: all that are not paused while it leads, else none.", func(r *Reading) float64 { return float64(r.Webhooks.Served) }),
	one(gauge, "deliberd_webhooks_failing", "Of these, webhooks whose receiver did not take the last event that it was sent.", func(r *Reading) float64 { return float64(r.Webhooks.Failing) }),
	{"deliberd_webhook_requests_total", "Events that this node has sent to webhooks, by whether the receiver took them.", "outcome", counter, func(r *Reading, add func(float64, ...string)) {
		add(float64(r.Webhooks.Sent), "taken")
		add(float64(r.Webhooks.Failed), "failed")
	}},

	one(gauge, "deliberd_guilty_voters", "Voters that this node can prove to have signed two different votes in one place.", func(r *Reading) float64 { return float64(r.Guilty) }),
	one(gauge, "deliberd_copied_nodes", "Node identities under which two processes run: a data directory was copied and started.", func(r *Reading) float64 { return float64(r.Copied) }),
}

// Durations of histograms, in seconds: from a fast disk to a stall. An alert's threshold must be
// one of them, because Prometheus interpolates in between.
var buckets = []float64{0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2, 2.5, 5, 10}

func histogram(name, help string) prometheus.Histogram {
	return prometheus.NewHistogram(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets})
}
