package signing

import (
	"cmp"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// A key keeps its promises across a crash only through its journal. A later statement of a kind covers the earlier
// ones, so the journal needs only the last of each.

// Journal is what must survive a crash: the last statement of each kind that a key
// has signed. A node without a key keeps only Start. Its parts are never modified.
type Journal struct {
	Seen   *attest.Signed
	Final  *attest.Signed
	Proof  *attest.Certificate // on which Final rests
	Report *Report
	Start  *Start // the last one adopted
	Muted  bool   // the key has signed something that this journal lacks
}

// Merge adds what was written later.
func (j *Journal) Merge(later Journal) {
	if later.Final != nil {
		j.Final, j.Proof = later.Final, later.Proof
	}
	j.Seen, j.Report, j.Start = cmp.Or(later.Seen, j.Seen), cmp.Or(later.Report, j.Report), cmp.Or(later.Start, j.Start)
	j.Muted = j.Muted || later.Muted
}

// Records encodes the journal, but for Muted, as messages that [Journal.Add] reads.
func (j Journal) Records() (out [][]byte) {
	if j.Final != nil {
		out = append(out, attest.Message{View: j.Final.View, Statements: append([]attest.Signed{*j.Final}, j.Proof.Statements()...)}.Encode())
	}
	if j.Seen != nil {
		out = append(out, attest.Message{View: j.Seen.View, Statements: []attest.Signed{*j.Seen}}.Encode())
	}
	if j.Report != nil {
		out = append(out, Message{Report: j.Report}.Encode())
	}
	if j.Start != nil {
		out = append(out, Message{Start: j.Start}.Encode())
	}
	return out
}

// Add merges one record. It refuses with malformed.
func (j *Journal) Add(record []byte) error {
	m, err := Decode(record)
	if err != nil {
		return err
	}
	later := Journal{Report: m.Report, Start: m.Start}
	if m.Attest != nil && len(m.Attest.Statements) > 0 {
		if s := m.Attest.Statements; s[0].Kind == attest.Seen {
			later.Seen = &s[0]
		} else if s[0].Kind == attest.Final && len(s) > 1 {
			later.Final, later.Proof = &s[0], certificate(s[1:])
		}
	}
	if later == (Journal{}) {
		return machine.Refuse(pbft.CodeMalformed, "", "not a record of a journal")
	}
	j.Merge(later)
	return nil
}

// certificate joins signatures of one statement.
func certificate(signed []attest.Signed) *attest.Certificate {
	c := &attest.Certificate{Statement: signed[0].Statement}
	for _, s := range signed {
		c.Votes = append(c.Votes, attest.Vote{Voter: s.Voter, Signature: s.Signature})
	}
	return c
}

// In is the part of the journal that is of an epoch; a key may serve in several.
// superseded reports that the key has gone on to a later one, and must not sign in this.
func (j Journal) In(epoch uint64) (part Journal, superseded bool) {
	of := func(v attest.View) bool {
		superseded = superseded || v.Epoch > epoch
		return v.Epoch == epoch
	}
	part.Muted = j.Muted
	if j.Seen != nil && of(j.Seen.View) {
		part.Seen = j.Seen
	}
	if j.Final != nil && of(j.Final.View) {
		part.Final, part.Proof = j.Final, j.Proof
	}
	if j.Report != nil && of(j.Report.View) {
		part.Report = j.Report
	}
	if j.Start != nil && of(j.Start.View) {
		part.Start = j.Start
	}
	return part, superseded
}

// Highest is the highest certificate in the journal of one epoch; nil: there is none.
func (j Journal) Highest() *attest.Certificate {
	c := j.Proof
	if j.Report != nil {
		c = higher(c, j.Report.Certificate)
	}
	if j.Start != nil {
		c = higher(c, j.Start.Certificate)
	}
	return c
}

// Promised is the generation below which the key signs nothing, by the journal of one epoch.
func (j Journal) Promised() (generation uint64) {
	for _, s := range []*attest.Signed{j.Seen, j.Final} {
		if s != nil {
			generation = max(generation, s.View.Generation)
		}
	}
	if j.Report != nil {
		generation = max(generation, j.Report.View.Generation)
	}
	if j.Start != nil {
		generation = max(generation, j.Start.View.Generation)
	}
	return generation
}

// lacks reports whether a statement of this key is one that the journal cannot account for.
func (j Journal) lacks(s attest.Statement) bool {
	last := j.Seen
	if s.Kind == attest.Final {
		last = j.Final
	}
	return last == nil || s != last.Statement && !outranks(last.Statement, s)
}

// lacksReport is [Journal.lacks] for a report.
func (j Journal) lacksReport(r *Report) bool {
	last := j.Report
	if last != nil && last.View.Generation == Closed && r.View == last.View {
		return false // a survivor that gives up missing entries signs a second closing report
	}
	return last == nil || r.View.Generation > last.View.Generation || r.View == last.View && r.Highest != last.Highest
}

// Close makes the closing report of a recovery from the journal of a stopped node, or
// returns the one that it holds. The caller stores it as [Journal].Report before anybody
// sees it; from then on the key signs nothing in the epoch. It refuses with muted if the
// journal cannot vouch for the key, and with other_domain if the epoch has ended.
func Close(e Epoch) (*Report, error) {
	j, superseded := e.Journal.In(e.Voters.Epoch())
	switch {
	case j.Promised() == Closed:
		return j.Report, nil
	case superseded:
		return nil, machine.Refuse(pbft.CodeOtherDomain, "start the node and let it catch up first", "this node has signed in an epoch after %d", e.Voters.Epoch())
	case j.Muted || e.Sign == nil:
		return nil, machine.Refuse(attest.CodeMuted, "count this voter as lost", "this node's journal does not hold everything that its key has signed")
	}
	return NewReport(e, Closed, j.Highest()), nil
}
