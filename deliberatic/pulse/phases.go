// Package pulse makes Deliberatic a loop of PULSE (OS-010): its manifest, and its
// five phases as CloudEvents for other loops.
//
// Each event follows from one event of the decision log and what the round fixed for
// good when it was opened and when it ended. So every node gives the same bytes.
//
//	log event                                       phase              type of the CloudEvent
//	deliberatic.opened                              open_round         deliberatic.v1.Phase
//	deliberatic.positioned, .withdrawn              submit_positions   deliberatic.v1.Phase
//	deliberatic.evaluated, …evidence_closed         compute_semantics  deliberatic.v1.Phase
//	deliberatic.decided                             commit_verdict     org.opensentience.pulse.deliberation_result.v1
//	deliberatic.learned                             learn_calibration  org.opensentience.pulse.outcome_signal.v1
//
// The text of OS-010 and its published server write the two tokens differently. Type
// and source are the server's; the data holds the fields of both.
package pulse

import (
	"cmp"
	"encoding/hex"
	"encoding/json"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/machine"
)

// LoopID names the loop (seed §8.1), and Source is where its events come from.
const (
	LoopID = "deliberatic.argumentation"
	Source = "pulse://loops/" + LoopID
)

// Types of the events.
const (
	PhaseType  = "deliberatic.v1.Phase"
	ResultType = "org.opensentience.pulse.deliberation_result.v1"
	SignalType = "org.opensentience.pulse.outcome_signal.v1"
)

// Types lists them.
var Types = []string{PhaseType, ResultType, SignalType}

const version = "0.1" // of the tokens

// phase is one phase of the loop. What the machine declares about it is looked up.
type phase struct {
	id, kind string
	action   string   // the kind of action that describes it
	events   []string // of the decision log that tell of it
	typ      string
	failure  string // what follows a failure
	repeats  bool   // the same again changes nothing
}

var phases = []phase{
	{"open_round", "custom", string(deliberatic.KindOpen), []string{"deliberatic.opened"}, PhaseType, "abort_loop", true},
	{"submit_positions", "custom", string(deliberatic.KindPosition), []string{"deliberatic.positioned", "deliberatic.withdrawn"}, PhaseType, "retry", true},
	{"compute_semantics", "custom", string(deliberatic.KindResolve), []string{"deliberatic.evaluated", "deliberatic.evidence_closed"}, PhaseType, "abort_loop", true},
	{"commit_verdict", "act", string(deliberatic.KindConfirm), []string{deliberatic.DecidedEvent}, ResultType, "rollback", true},
	{"learn_calibration", "learn", string(deliberatic.KindOutcome), []string{"deliberatic.learned"}, SignalType, "retry", true},
}

// byEvent finds the phase that an event of the decision log tells of.
var byEvent = func() map[string]phase {
	all := map[string]phase{}
	for _, p := range phases {
		for _, e := range p.events {
			all[e] = p
		}
	}
	return all
}()

// TypeOf is the type of the CloudEvent that follows from an event of the decision
// log; "" where none does.
func TypeOf(event string) string { return byEvent[event].typ }

// head is what the data of all events begin with.
type head struct {
	Token   string `json:"token"`
	Version string `json:"version"`
	TraceID string `json:"trace_id"`
	Loop    string `json:"loop_id"`
	Phase   string `json:"phase"`
	Round   string `json:"round"`
	// Workspace is the round's label for routing. The events of a round of state-machine version 1 have none.
	Workspace string `json:"workspace_id,omitempty"`
}

// Phase is the data of a phase that has no token of PULSE's own.
type Phase struct {
	head
	Event   string          `json:"event"`   // of the decision log
	Details json.RawMessage `json:"details"` // its data
}

// Of is the CloudEvent that follows from an event of the decision log; nil where none
// does. own is the state of machine deliberatic.
func Of(own machine.Tx, at cloudevent.Leaf, event, round string, data json.RawMessage) (*cloudevent.Event, error) {
	p, ok := byEvent[event]
	if !ok {
		return nil, nil
	}
	r, v, err := deliberatic.Stored(own, round)
	if err != nil || r == nil {
		return nil, err
	}
	trace := traceOf(r)
	h := head{tokenOf(p.typ), version, trace, LoopID, p.id, round, ""}
	if r.Rules >= feature.SharedWeight {
		h.Workspace = cmp.Or(r.Workspace, deliberatic.DefaultWorkspace)
	}
	var out any = Phase{h, event, data}
	switch p.typ {
	case ResultType:
		out, err = resultOf(h, data)
	case SignalType:
		s, err := signalOf(h, at.Stamp, v, data)
		if err != nil || s == nil {
			return nil, err
		}
		out = s
	}
	e := cloudevent.New(at, Source, p.typ, "trace_id:"+trace, out)
	e.TraceID, e.CorrelationID, e.WorkspaceID = trace, round, h.Workspace
	return &e, err
}

var traceID = lazyregexp.New(`^[!-~]{1,128}$`)

// traceOf is the trace that a round belongs to: that of its task's member traceparent
// (W3C Trace Context), else the task's trace_id, else the round's own id.
func traceOf(r *deliberatic.Round) string {
	if trace, _, err := deliberatic.TraceParent(r.Task); err == nil && trace != [16]byte{} {
		return hex.EncodeToString(trace[:])
	}
	var task struct {
		Trace any `json:"trace_id"`
	}
	if json.Unmarshal(r.Task, &task) != nil { // most rounds have no task
		return r.ID
	}
	if id, _ := task.Trace.(string); traceID.MatchString(id) {
		return id
	}
	return r.ID
}
