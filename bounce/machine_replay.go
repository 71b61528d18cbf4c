package bounce

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// CodeWrongHistory refuses actions or a document that are not those of a run.
const CodeWrongHistory = "wrong_history"

// Replay judges the signed actions of a run in a cluster again. Each names the hash of
// the one before it, so a proven end vouches for all of them: see [Replay.End].
// Signatures are not checked here; every node has checked them.
type Replay struct {
	Run      *Run   // to be read only
	Previous string // what the next answer must name

	// The signed actions do not say which rules apply. If the caller has not either, newer
	// follows under the current ones, and takes over once only it fits the history.
	newer *Replay
}

// NewReplay begins with a run's bounce.start action. It refuses with wrong_history.
//
// It judges by the rules of state-machine version 1 until an action or the end shows that
// newer ones apply, so results before that may differ from the cluster's. [NewReplayOf] is exact.
func NewReplay(start []byte) (*Replay, error) {
	r, err := NewReplayOf(Status{}, start)
	if err == nil {
		r.newer, err = NewReplayOf(Status{Rules: feature.DocumentFormats}, start)
	}
	return r, err
}

// NewReplayOf begins with a run's bounce.start action, under the rules that a status of the
// run names. [Replay.End] checks that claim. It refuses with wrong_history.
func NewReplayOf(s Status, start []byte) (*Replay, error) {
	if s.Rules != 0 && s.Rules != feature.DocumentFormats {
		return nil, machine.Refuse(CodeWrongHistory, "use a newer build of deliberd", "the run has the rules %d, which this build does not know", s.Rules)
	}
	body, _, hash, err := readSigned(start, KindStart)
	if err != nil {
		return nil, err
	}
	run, err := Start(body.config(), body.Document)
	if err != nil {
		return nil, err
	}
	run.Rules = s.Rules
	return &Replay{Run: run, Previous: hash}, nil
}

func (r *Replay) adoptNewer() {
	*r.Run, r.Previous, r.newer = *r.newer.Run, r.newer.Previous, nil
}

// Pass applies the next bounce.pass action. It refuses with wrong_history.
func (r *Replay) Pass(action []byte) (PassBody, Result, error) {
	body, result, err := r.pass(action)
	if r.newer == nil {
		return body, result, err
	}
	if _, newer, refusal := r.newer.pass(action); err != nil && refusal == nil {
		r.adoptNewer()
		return body, newer, nil
	}
	return body, result, err
}

func (r *Replay) pass(action []byte) (PassBody, Result, error) {
	body, actor, hash, err := readSigned(action, KindPass)
	if err != nil {
		return body, Result{}, err
	}
	if turn, ok := r.Run.Turn(); !ok || turn.Agent != actor || body.Previous != r.Previous {
		return body, Result{}, wrongHistory("answer %d does not follow the action before it", r.Run.Calls+1)
	}
	r.Previous = hash
	result, err := body.applyTo(r.Run)
	return body, result, err
}

// End checks that the actions so far lead to the status of a bounce.ended event, and
// applies an abort by a party or a deadline. It refuses with wrong_history.
func (r *Replay) End(end Status) error {
	if r.newer != nil && end.Rules == feature.DocumentFormats {
		r.adoptNewer()
	}
	if r.Run.Rules != end.Rules {
		return wrongHistory("run %s was judged by the rules %d, not %d", end.Run, end.Rules, r.Run.Rules)
	}
	if r.Previous != end.Previous {
		return wrongHistory("the last action is not the one with which run %s ended", end.Run)
	}
	if r.Run.Abort(end.Reason); r.Run.Outcome != end.Outcome {
		return wrongHistory("the actions do not lead to the outcome %.20q", end.Outcome)
	}
	return end.CheckDocument(r.Run.Final())
}

// CheckDocument refuses with wrong_history any other text than the run's document.
func (s Status) CheckDocument(text string) error {
	if got := hexSHA256([]byte(text)); got != s.DocumentSHA256 {
		return wrongHistory("the document has the SHA-256 %s, but that of run %s has %s", got, s.Run, s.DocumentSHA256)
	}
	return nil
}

func readSigned[B, R any](text []byte, kind machine.ActionOf[B, R]) (body B, actor, hash string, err error) {
	var a machine.Action
	if text, err = canon.Canonicalize(text); err != nil || json.Unmarshal(text, &a) != nil || a.Kind != string(kind) {
		return body, "", "", wrongHistory("this is not a signed %s", kind)
	}
	if body, err = machine.Decode[B](a.Body); err != nil {
		err = wrongHistory("no cluster accepts this %s: %v", kind, err)
	}
	return body, a.Actor, hexSHA256(text), err
}

func wrongHistory(format string, args ...any) error {
	return machine.Refuse(CodeWrongHistory, "do not rely on it; export the run again, from another node", format, args...)
}
