package main

const (
	earlyGo       = "pbft/early.go"
	earlyHostGo   = "pbft/sim/early.go"
	earlyDriverGo = "bftpath/early.go"
)

// earlyVotes break the rules for voting on a value that may still be revoked.
var earlyVotes = []Mutant{
	{
		Name: "early-vote-repeated", Breaks: "A replica accepts the next value too when the first is revoked.",
		Edits: []Edit{{earlyGo, `len(c.Restored.Frames) > 0 || `, ``}},
	},
	{
		Name: "early-vote-after-view-change", Breaks: "Only a stored vote of view 0 prevents an early vote, though later views replace it on disk.",
		Edits: []Edit{{earlyGo, `len(c.Restored.Frames) > 0`, `len(c.Restored.Frames) > 0 && c.Restored.Frames[0].votes[0].View == 0`}},
	},
	{
		Name: "early-vote-after-decision", Breaks: "A replica that has stored only the decision votes early.",
		Edits:  []Edit{{earlyGo, ` || c.Restored.Certificate != nil`, ``}},
		Unseen: "simulated replicas do not restart after their decision",
	},
	{
		Name: "early-vote-of-observer", Breaks: "An observer votes early.",
		Edits: []Edit{{earlyGo, ` || c.Self == Observer`, ``}},
	},
	{
		Name: "early-primary-prepares", Breaks: "The primary's early vote is a prepare.",
		Edits: []Edit{{earlyGo, `v.Phase = PrePrepare`, `v.Phase = Prepare`}},
	},
	{
		Name: "early-host-starts-engine", Breaks: "The engine, with its locks, commits and timers, starts before the value is final.",
		Edits: []Edit{{earlyHostGo, ` && r.Now >= p.finalAt`, ``}},
	},
	{
		Name: "early-host-overtakes-write", Breaks: "The engine starts while the early vote is being stored.",
		Edits: []Edit{{earlyHostGo, `p.writing == nil && `, ``}},
	},
	{
		Name: "early-driver-starts-engine", Breaks: "A digest that is not final starts the instance.",
		Edits: []Edit{{earlyDriverGo, `digest, false)`, `digest, true)`}},
	},
	{
		Name: "early-driver-overtakes-write", Breaks: "An instance starts while its early vote is being stored.",
		Edits: []Edit{{loopGo, `l.storing[s.key]; early {`, `l.storing[s.key]; early && false {`}},
	},
	{
		Name: "early-driver-loses-start", Breaks: "A start that has waited for the early vote is dropped.",
		Edits: []Edit{{earlyDriverGo, `if start != nil {`, `if false {`}},
	},
	{
		Name: "early-driver-queues-two", Breaks: "A second early vote is signed while the first is being stored.",
		Edits: []Edit{{earlyDriverGo, `queued || `, `queued && false || `}},
	},
	{
		Name: "early-driver-forgets-vote", Breaks: "A stored early vote is not remembered until a restart.",
		Edits: []Edit{{earlyDriverGo, `{Frames: []*pbft.Frame{f}}`, `{}`}},
	},
	{
		Name: "early-driver-votes-after-start", Breaks: "An instance that has started gets an early vote.",
		Edits: []Edit{{driverGo, `d.started[key]; ok {`, `d.started[key]; ok && final {`}},
	},
	{
		Name: "early-driver-revives-forgotten", Breaks: "An instance that is forgotten while its early vote waits is still voted on.",
		Edits: []Edit{{loopGo, `	delete(l.storing, key)
`, ``}},
	},
	{
		Name: "early-driver-unbounded", Breaks: "Early votes of instances that never start accumulate without limit.",
		Edits: []Edit{{earlyDriverGo, ` || len(l.recalled)+len(l.storing) >= maxUnstarted`, ``}},
	},
}
