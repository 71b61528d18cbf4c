package bounce

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Outcome is how a run ended. It is empty while the run goes on.
type Outcome string

// The outcomes.
const (
	Converged   Outcome = "converged"   // a pass left no note
	Adjudicated Outcome = "adjudicated" // the adjudicator settled what the final pass left
	Stuck       Outcome = "stuck"       // the adjudication was rejected too
	Aborted     Outcome = "aborted"     // two unusable outputs in a row, or [Run.Abort]
)

// Succeeded reports whether the run produced a document without notes.
func (o Outcome) Succeeded() bool { return o == Converged || o == Adjudicated }

// Run is the state of a bounce between two calls of an agent. It may be stored as JSON and
// continued; only its methods should change it. It holds two documents at most: who wants
// the history keeps each [Result].
type Run struct {
	Config     Config    `json:"config"`
	Conforming string    `json:"conforming"`           // the last accepted document, or the input
	Disputed   string    `json:"disputed,omitempty"`   // the last output of the final pass, once it goes to adjudication
	Pass       int       `json:"pass"`                 // the current or last one; Config.Passes+1 is the adjudication
	Attempt    int       `json:"attempt"`              // within the pass, from 1
	Calls      int       `json:"calls"`                // answers judged so far
	Rejections int       `json:"rejections,omitempty"` // outputs of the final pass that broke rule 3
	Unusable   bool      `json:"unusable,omitempty"`   // the last answer was unusable
	Violations []Finding `json:"violations,omitempty"` // of the last answer
	Warnings   []Finding `json:"warnings,omitempty"`   // of the last completed pass
	Outcome    Outcome   `json:"outcome,omitempty"`
	Reason     string    `json:"reason,omitempty"` // why it is stuck or aborted
	Report     []Choice  `json:"report,omitempty"` // if adjudicated
	Rules      int       `json:"rules,omitempty"`  // see [Status]
}

// Turn says who is asked next, and for what.
type Turn struct {
	Call    int    `json:"call"`    // within the run, from 1
	Pass    int    `json:"pass"`    // the adjudication follows the final pass as number N+1
	Attempt int    `json:"attempt"` // within the pass, from 1
	Agent   string `json:"agent"`
	Role    string `json:"role"`  // a lens, or [Adjudicator]
	Final   bool   `json:"final"` // no note may remain
}

// Result is what became of one answer.
type Result struct {
	Turn
	Judgement
	// Completed says that Document is the document of this pass: it was accepted, or it is
	// the last attempt at the final pass and goes to adjudication.
	Completed bool    `json:"completed"`
	Outcome   Outcome `json:"outcome,omitempty"` // if the answer ended the run
}

// Start begins a run. The result of a stuck run may be bounced again, and loses its mark.
// Start refuses as [Config.Check] and [CheckDocument] do.
func Start(c Config, document string) (*Run, error) {
	document = strings.TrimPrefix(document, stuckMark)
	if err := cmp.Or(c.Check(), CheckDocument(document)); err != nil {
		return nil, err
	}
	c.Agents, c.Lenses, c.Markers = slices.Clone(c.Agents), slices.Clone(c.Lenses), slices.Clone(c.Markers)
	return &Run{Config: c, Conforming: document, Pass: 1, Attempt: 1, Rules: feature.DocumentFormats}, nil
}

// Document is the input of the next turn, and in the end the result. That of a stuck run has its notes.
func (r *Run) Document() string { return cmp.Or(r.Disputed, r.Conforming) }

// Turn returns the next turn, and false once the run has ended.
func (r *Run) Turn() (Turn, bool) {
	if r.Outcome != "" {
		return Turn{}, false
	}
	t := Turn{Call: r.Calls + 1, Pass: r.Pass, Attempt: r.Attempt, Agent: r.Config.Agents[1], Role: Adjudicator, Final: r.Pass >= r.Config.Passes}
	if r.Pass <= r.Config.Passes {
		t.Agent, t.Role = r.Config.Agents[(r.Pass-1)%2], r.Config.lens(r.Pass).Name
	}
	return t, true
}

// Submit judges the output of the current turn and moves the run on. A rejected output is
// a result like any other; the only error is run_finished.
func (r *Run) Submit(output string) (Result, error) {
	t, ok := r.Turn()
	if !ok {
		return Result{}, r.finished()
	}
	return r.advance(t, r.rules().judge(r.Document(), output, t)), nil
}

// Fail records that the agent of the current turn crashed or timed out, which has the
// consequences of an empty output. The only error is run_finished.
func (r *Run) Fail(reason string) (Result, error) {
	t, ok := r.Turn()
	if !ok {
		return Result{}, r.finished()
	}
	return r.advance(t, r.rules().scan(r.Document()).reject(Finding{Type: AgentFailed, Detail: clip(reason, maxQuoted)})), nil
}

// Abort ends the run with its last conforming document, unless it has ended already.
func (r *Run) Abort(reason string) {
	if r.Outcome == "" {
		r.Outcome, r.Reason, r.Disputed = Aborted, clip(reason, maxInstructions), ""
	}
}

func (r *Run) finished() error {
	return machine.Refuse(CodeRunFinished, "start a new run from its document", "the run has ended as %s", r.Outcome)
}

func (r *Run) advance(t Turn, j Judgement) Result {
	unusable, completed := j.Document == "", j.Accepted
	switch {
	case t.Role == Adjudicator && j.Accepted:
		r.Outcome, r.Conforming, r.Disputed, r.Report = Adjudicated, j.Document, "", j.Report
	case t.Role == Adjudicator:
		r.Outcome, r.Reason = Stuck, j.Violations[0].String()
	case j.Accepted:
		if r.Conforming = j.Document; j.After.Total() == 0 {
			r.Outcome = Converged
		}
	case !unusable:
		if r.Rejections++; r.Rejections > r.Config.Retries {
			r.Disputed, completed = j.Document, true
		}
	case r.Unusable:
		r.Abort(j.Violations[0].String())
	}
	r.Calls, r.Unusable, r.Violations = t.Call, unusable, j.Violations
	if completed {
		r.Warnings = j.Warnings
	}
	switch {
	case r.Outcome != "":
	case completed:
		r.Pass, r.Attempt = r.Pass+1, 1
	default:
		r.Attempt++
	}
	return Result{Turn: t, Judgement: j, Completed: completed, Outcome: r.Outcome}
}

// stuckMark has the token by which other Bounce tools recognize an unfinished document.
const stuckMark = "<!-- CO-EVOLVE:STUCK This document has not converged: the notes in it are still open. -->\n"

// Final is the document to hand out: [Run.Document], below a comment that says so if the run is stuck.
func (r *Run) Final() string {
	if r.Outcome == Stuck {
		return stuckMark + r.Document()
	}
	return r.Document()
}
