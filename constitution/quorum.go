package constitution

import (
	"strconv"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/semantics"
)

// The ranges of the quorum block are those of a round's opening.
const (
	maxMinimum = 256
	maxTau     = 10
	maxTimeout = 30 * 24 * time.Hour
)

// Quorum is the quorum block (§3.2) with the electorate: the least that every round must demand.
type Quorum struct {
	Minimum   int    `json:"minimum" doc:"Fewest participants of a round."`
	FastPath  string `json:"fast_path" enum:"majority,supermajority" doc:"Least share of the participants that confirms a clear winner."`
	TimeoutMS int64  `json:"timeout_ms" doc:"Shortest time limit of a phase in which participants act."`
	TauNano   int64  `json:"tau_nano" doc:"Lowest threshold τ, in units of 1e-9."`
	// Electorate is a domain pattern, or empty if openers choose the participants.
	Electorate string `json:"electorate,omitempty" doc:"Every round has a domain within this pattern, and all who have authority there take part."`
}

// String describes the block in one line.
func (q *Quorum) String() string {
	text := "minimum " + strconv.Itoa(q.Minimum) + ", fast path by " + q.FastPath + ", timeout " + q.timeout() + ", τ " + decimal(q.TauNano)
	if q.Electorate != "" {
		text += ", electorate " + q.Electorate
	}
	return text
}

func (q *Quorum) timeout() string { return (time.Duration(q.TimeoutMS) * time.Millisecond).String() }

// block is the constitution's quorum. What the file leaves out has the specification's value.
func (p *parser) block() *Quorum {
	if p.Quorum == nil {
		p.Quorum = &Quorum{Minimum: MinQuorum, FastPath: "majority", TimeoutMS: 30_000, TauNano: semantics.DefaultTau}
	}
	return p.Quorum
}

func (p *parser) quorum(n *yaml.Node) error {
	q := p.block()
	return p.object(n,
		member{"minimum", false, p.unquoted(q.readMinimum)},
		member{"fast_path", false, p.keyword(q.readFastPath)},
		member{"conflict_path", false, p.keyword(readConflictPath)},
		member{"timeout", false, q.readTimeout},
		member{"escalation_threshold", false, p.unquoted(q.readThreshold)})
}

func (q *Quorum) readMinimum(n *yaml.Node) (err error) {
	if q.Minimum, err = strconv.Atoi(n.Value); err != nil || n.Tag != "!!int" || q.Minimum < 1 || q.Minimum > maxMinimum {
		return located(n.Line, n.Column, machine.Refuse(machine.CodeOutOfRange, "write it like 3",
			"the minimum must be a whole number from 1 to %d", maxMinimum))
	}
	return nil
}

func (q *Quorum) readFastPath(n *yaml.Node) error {
	if q.FastPath = n.Value; n.Value != "majority" && n.Value != "supermajority" {
		return fault(n, "write majority or supermajority", "there is no such share of the participants")
	}
	return nil
}

func readConflictPath(n *yaml.Node) error {
	if n.Value != "supermajority" {
		return fault(n, "write supermajority, or leave it out", "the conflict path always needs a supermajority of the cluster's voters")
	}
	return nil
}

func (q *Quorum) readTimeout(n *yaml.Node) error {
	if err := duration(new(string), &q.TimeoutMS, time.Millisecond)(n); err != nil {
		return err
	}
	if q.TimeoutMS > maxTimeout.Milliseconds() {
		return located(n.Line, n.Column, machine.Refuse(machine.CodeOutOfRange, "write it like 30s or 5m", "the timeout must be at most 30d"))
	}
	return nil
}

func (q *Quorum) readThreshold(n *yaml.Node) error {
	var tau float64
	err := number(&tau, 0, maxTau)(n)
	q.TauNano = semantics.Nano(tau)
	return err
}

func (p *parser) electorate(n *yaml.Node) error {
	q := p.block()
	if err := text(&q.Electorate, maxLine)(n); err != nil {
		return err
	}
	if !schema.DomainPattern.Match(q.Electorate) {
		return fault(n, `write a domain such as ops.deploy, ops.* for ops and all below it, or "*" for any domain`,
			"%q is no domain pattern", q.Electorate)
	}
	return nil
}
