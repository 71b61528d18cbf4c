package gate

import (
	"bytes"
	"cmp"
	"os"
	"strings"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/service/outbox"
	"github.com/deliberd/deliberd/internal/service/policycache"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
)

// origin is where a call comes from. It has none of the call's arguments.
type origin struct {
	Actor   string `json:"actor,omitempty"`
	Run     string `json:"run,omitempty"`
	Project string `json:"project,omitempty"`
	Agent   string `json:"agent,omitempty"`
	Program string `json:"program,omitempty"`
}

func (c *call) originOf(a agentcall.Call) origin {
	from := origin{Project: places.Of(a.Project).Name(), Agent: agentcall.Caller(a)}
	if !c.secrets || bytes.Equal(objectOf(c.Arguments)["command"], objectOf(c.real)["command"]) && a.Tool == agentcall.Shell {
		from.Program = agentcall.Programs(a)
	}
	return from
}

func projectHere() string {
	dir, err := os.Getwd()
	if err != nil {
		return ""
	}
	return places.Of(agentcall.ProjectAt(dir)).Name()
}

// queueOf returns the queue that the gate's command has made beside the audit, if there is one.
func queueOf(cfg Config) *outbox.Queue {
	if cfg.DryRun || cfg.Audit == nil || !cfg.Audit.onDisk {
		return nil
	}
	me := cfg.Client.Me()
	if q := (outbox.Queue{Audit: cfg.Audit.path, Cluster: me.Cluster, Actor: me.ID}); q.Exists() {
		return &q
	}
	return nil
}

// row is a call's one row in the activity log, however many rules decide on the call.
type row struct {
	call    string // the id of its first line
	decider *call  // the one whose next verdict is the row's result; nil once that is recorded
	ticket  *outbox.Ticket
}

// beginRow records a call's first line. A queue that fails stops no call, and `deliberd hook status` reports it.
func (g *Gate) beginRow(c *call, e entry) error {
	var trouble error
	if g.queue != nil && c.book.Activity != activity.SendNothing {
		c.row.ticket, trouble = g.queue.Begin(c.ID)
	}
	if t := c.row.ticket; t != nil {
		e.Activity = &outbox.Mark{Source: t.Source, Policy: nameOf(c.book.Policy), Arguments: c.book.Activity == activity.SendArguments}
	}
	err := g.record(c, e)
	if trouble = cmp.Or(trouble, c.row.ticket.Count()); trouble != nil {
		g.cfg.Log.Warn("a call is not queued for the activity log", "call", c.ID, "error", trouble)
	}
	return err
}

func nameOf(p *policy.Policy) activity.Policy {
	name := activity.Policy{SHA256: p.SHA256()}
	if record, shared := strings.CutPrefix(p.Origin(), policycache.Prefix); shared {
		name.Domain, name.Version, _ = approval.ParseRule(record) // otherwise the hash alone names it
	}
	return name
}

// judged notes how one of a call's rules has answered. A refusal decides the row, or else an approval
// that somebody has given to this very call.
func (r *row) judged(c *call, err error) {
	if err != nil || c.decision != nil && !c.decision.Standing() {
		r.decider = c
	}
}

// end follows a line with a result. If that line is missing, a later step may still record one.
func (r *row) end(recorded bool) {
	if recorded {
		r.decider = nil
	}
	r.ticket.End()
}

// addResult completes the line that says whether the call is made.
func (g *Gate) addResult(c *call, e *entry) {
	if c.row.decider != c {
		return
	}
	switch e.Step {
	case stepDeferred:
		e.Result = activity.Deferred
	case stepRefused:
		e.Result = g.refusalResult(c, e)
	case stepForwarded:
		e.Result = passResult(c.decision)
	default:
		return
	}
	if c.decision != nil {
		e.Subject = c.decision.Subject
	}
}

func passResult(d *Decision) string {
	switch {
	case d == nil:
		return activity.Allowed
	case d.Standing():
		return activity.Standing
	}
	return activity.Approved
}

func (g *Gate) refusalResult(c *call, e *entry) string {
	if e.Error == nil {
		return activity.Failed
	}
	switch d := c.decision; e.Error.Code {
	case CodeDenied:
		return activity.Denied
	case CodeDeferred:
		return activity.Deferred
	case CodeUndecided, CodeCancelled, CodeTakenOver, takeover.CodeLapsed:
		return activity.TimedOut
	case takeover.CodeRevoked:
		return activity.Rejected
	case CodeNotApproved:
		if d != nil && !d.opposed(g.cfg.Client.Me().ID) && d.ApprovedBy == nil && d.Emergency == "" {
			return activity.TimedOut
		}
		return activity.Rejected
	}
	return activity.Failed
}
