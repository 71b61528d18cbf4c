package recovery

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
)

// Make joins reports from [ParseReport] into an unsigned record. Signed checkpoints from
// observers or clients count like the reports' certificates. The record is to be signed by
// the operators of all the epoch's voters, except those in without.
//
// The same inputs give the same record, in any order. Make refuses with bad_recovery,
// too_few_survivors and contradicted.
func Make(reports []*Report, checkpoints, without []string) (*Record, error) {
	if len(reports) == 0 {
		return nil, tooFew("no voter has reported")
	}
	reports = slices.SortedFunc(slices.Values(reports), func(a, b *Report) int { return strings.Compare(a.Closing.Node, b.Closing.Node) })
	r := &Record{V: Version, Epoch: reports[0].Epoch, Approvals: []Approval{}}
	checkpoints = slices.Clone(checkpoints)
	var certificates []*attest.Certificate
	for _, one := range reports {
		if err := r.Epoch.same(one); err != nil {
			return nil, err
		}
		r.Closings = append(r.Closings, one.Closing)
		if one.Certificate != nil {
			certificates = append(certificates, one.Certificate)
		}
		if one.Checkpoint != "" {
			checkpoints = append(checkpoints, one.Checkpoint)
		}
	}
	r.Closings = slices.Compact(r.Closings) // a file that was given twice
	attested, err := r.Epoch.open(checkpoints)
	if err != nil {
		return nil, err
	}
	if r.Certificate, err = highest(append(certificates, attested...)); err != nil {
		return nil, err
	}
	if r.Operators, err = r.Epoch.operatorsBut(without); err != nil {
		return nil, err
	}
	return r, r.Validate()
}

// Unreported lists the voters that a survivor still reaches, and whose reports are missing.
// A record made from these reports would remove them.
func Unreported(reports []*Report) []string {
	var out []string
	for _, r := range reports {
		for _, v := range r.Epoch.Voters {
			reported := slices.ContainsFunc(reports, func(o *Report) bool { return o.Closing.Node == v.Node })
			if !reported && slices.Contains(r.Answering, v.Node) {
				out = append(out, v.Node)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// same refuses a report of another epoch or cluster.
func (e Epoch) same(r *Report) error {
	switch o := r.Epoch; {
	case o.Cluster == e.Cluster && o.Number != e.Number:
		return machine.Refuse(CodeBad, "let the survivors connect until `deliberd status` shows the same epoch on all, then run `deliberd recover close` again",
			"the reports are of epochs %d and %d", e.Number, o.Number)
	case !o.Equal(e):
		return bad("the report of %s is of another cluster or voter set than the others", r.Closing.Node)
	}
	return nil
}

// open verifies checkpoints. Those of earlier epochs are below every base, and are skipped.
func (e Epoch) open(checkpoints []string) ([]*attest.Certificate, error) {
	voters, err := e.attesters()
	if err != nil {
		return nil, err
	}
	var out []*attest.Certificate
	for _, text := range slices.Sorted(slices.Values(checkpoints)) {
		cluster, _, _ := attest.ReadHead(text) // Open reports what is malformed
		if view, err := attest.ReadView(text); err == nil && cluster == e.Cluster && view.Epoch < e.Number {
			continue
		}
		c, err := voters.Open(text)
		if err != nil {
			return nil, machine.Refuse(CodeBad, "give checkpoints as `deliberd proof note` printed them; one of a later epoch shows that these voters were replaced, and must not recover",
				"a checkpoint is not signed by the voters of epoch %d: %v", e.Number, err)
		}
		out = append(out, c)
	}
	return out, nil
}

// highest picks the first certificate of the highest rank; nil if there is none.
func highest(certificates []*attest.Certificate) (best *attest.Certificate, err error) {
	for _, c := range certificates {
		if best == nil || claimOf(c).Outranks(claimOf(best)) {
			best = c
		}
	}
	for _, c := range certificates {
		rivals := c.Kind == attest.Final || c.View == best.View
		if rivals && (c.Head.Size > best.Head.Size || c.Head.Size == best.Head.Size && c.Head != best.Head) {
			return nil, machine.Refuse(attest.CodeContradicted, "keep all files as evidence, and start a new cluster from a backup with `deliberd restore`",
				"quorums have signed both %s and %s: more voters were faulty than the cluster tolerates", c.Head, best.Head)
		}
	}
	return best, nil
}

// operators lists the operators of the voters, ascending.
func (e Epoch) operators() []string {
	var all []string
	for _, v := range e.Voters {
		all = append(all, v.Operator)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (e Epoch) operatorsBut(without []string) ([]string, error) {
	all := e.operators()
	for _, id := range without {
		if !slices.Contains(all, id) {
			return nil, machine.Refuse(CodeBad, "the voters' operators are "+strings.Join(all, ", "), "%.128q operates no voter of epoch %d", id, e.Number)
		}
	}
	return slices.DeleteFunc(all, func(id string) bool { return slices.Contains(without, id) }), nil
}

func tooFew(format string, args ...any) *machine.Refusal {
	return machine.Refuse(CodeTooFew, "add the reports of more voters; if no more survive, start a new cluster from a backup with `deliberd restore`", format, args...)
}
