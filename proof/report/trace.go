package report

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof/evidence"
)

// Trace is the round as OpenTelemetry spans, in OTLP's JSON: one for the round, below it
// one for each phase, and in these an event for each action; and one at the time of each reported outcome. The trace is the caller's,
// and the round's span a child of his, if the task says so: see
// [deliberatic.TraceParent]. Otherwise the trace's id is the round's, as 16 bytes.
func Trace(r *evidence.Report) ([]byte, error) {
	trace, parent, err := deliberatic.TraceParent(r.Round.Task)
	if err != nil {
		return nil, err
	}
	if trace == [16]byte{} {
		id, err := ulid.ParseStrict(r.Round.ID)
		if err != nil {
			return nil, err
		}
		trace = id
	}
	t := &tracer{round: r.Round.ID, trace: hexID(trace[:])}
	v := &r.Verdict
	root := t.span("deliberatic.round", hexID(parent[:]), r.Round.OpenedAt, v.DecidedAt)
	root.Attributes = attributes(
		"deliberatic.round", r.Round.ID, "deliberatic.title", r.Round.Title, "deliberatic.domain", r.Round.Domain,
		"deliberatic.opener", r.Round.Opener, "deliberatic.status", string(v.Status), "deliberatic.reason", v.Reason,
		"deliberatic.path", string(v.Path), "deliberatic.winner", v.Winner, "deliberatic.author", v.Author,
		"deliberatic.answer", plain(v.Answer), "deliberatic.evidence_root", v.EvidenceRoot)
	phases := r.Account.Vote.Phases
	var spans []*span
	for i, p := range phases[:max(len(phases)-1, 0)] { // the last one is the end
		spans = append(spans, t.span("deliberatic."+string(p.Phase), root.SpanID, p.At, phases[i+1].At))
	}
	for _, e := range events(r) {
		in := root
		for i, s := range spans {
			if e.at >= phases[i].At && (i == 0 || e.kind != string(deliberatic.KindResolve)) { // which ends the first
				in = s
			}
		}
		in.Events = append(in.Events, spanEvent{nanos(e.at), e.kind, attributes(
			"deliberatic.actor", e.actor, "deliberatic.action", e.id,
			"deliberatic.about", e.about, "deliberatic.says", e.says)})
	}
	for _, m := range remarks(r) {
		root.Events = append(root.Events, spanEvent{nanos(v.DecidedAt), "deliberatic." + m.kind, attributes(
			"deliberatic.actor", m.agent, "deliberatic.about", m.about,
			"deliberatic.status", m.result, "deliberatic.says", m.text)})
	}
	for i, o := range r.Outcomes {
		t.outcome(r, o, i, root.SpanID)
	}
	service := attributes("service.name", "deliberd", "deliberd.cluster.name", r.Name, "deliberd.cluster", r.Cluster)
	return encodeSpans(resource{service}, t.spans)
}

// tracer adds spans of one trace. Their ids follow from the round and their names, so
// that a trace sent twice is the same.
type tracer struct {
	spans []*span
	round string
	trace string
}

func (t *tracer) span(name, parent string, from, to machine.Stamp) *span {
	sum := sha256.Sum256([]byte(t.round + name))
	s := &span{
		TraceID: t.trace,
		SpanID:  hexID(sum[:8]),
		Parent:  parent,
		Name:    name,
		Kind:    spanKindInternal,
		Start:   nanos(from),
		End:     nanos(to),
		Status:  spanStatus{statusCodeOK}, // to end without a verdict is no error
	}
	t.spans = append(t.spans, s)
	return s
}

// outcome adds the span of the round's i-th reported outcome, with an event for each result and settled dissent.
func (t *tracer) outcome(r *evidence.Report, o deliberatic.Learned, i int, parent string) {
	name := string(deliberatic.KindOutcome)
	s := t.span(fmt.Sprintf("%s %d", name, i), parent, o.At, o.At) // the number makes its id unique
	s.Name = name
	s.Attributes = attributes(
		"deliberatic.actor", o.By, "deliberatic.source", string(o.Source), "deliberatic.reference", o.Reference,
		"deliberatic.answer", plain(o.Answer), "deliberatic.says", r.Finding(o))
	add := func(name, about, says string) {
		described := attributes("deliberatic.about", about, "deliberatic.says", says)
		s.Events = append(s.Events, spanEvent{nanos(o.At), name, described})
	}
	for _, result := range o.Results {
		add("deliberatic.result", result.Position, proved(result))
	}
	for _, agent := range slices.Concat(o.Vindicated, o.Refuted) {
		add("deliberatic.dissent", agent, settled(r, agent))
	}
}

func nanos(ms machine.Stamp) uint64 { return uint64(ms) * 1_000_000 }

// event is an action as a trace shows it.
type event struct {
	kind, actor, id, about, says string
	at                           machine.Stamp
}

// events are the participants' actions. The log dates them, but for added evidence,
// which its authors date. The earliest comes first.
func events(r *evidence.Report) (out []event) {
	for _, a := range prepare(r).shown {
		says := a.Text
		if a.Kind == deliberatic.PositionKind {
			says = plain(a.Answer)
		}
		out = append(out, event{"deliberatic." + string(a.Kind), a.Author, a.ArgumentRecord.ID, a.Target, says, a.At})
		for _, ref := range a.Refs {
			out = append(out, event{string(deliberatic.KindRelate), a.Author, a.ArgumentRecord.ID, ref.To, string(ref.Relation), ref.At})
		}
	}
	for _, v := range r.Account.Check.Violations {
		var rules []string
		for _, b := range v.Violations {
			rules = append(rules, b.ID)
		}
		out = append(out, event{"deliberatic.position_rejected", v.Author, v.Action, "", strings.Join(rules, ", "), v.At})
	}
	for _, v := range r.Account.Vote.Votes {
		says := evidence.Rejected
		if v.Accept {
			says = evidence.Confirmed
		}
		out = append(out, event{string(deliberatic.KindConfirm), v.Agent, v.Action, v.Winner, says, v.At})
	}
	for _, a := range r.Signed {
		switch phases := r.Account.Vote.Phases; a.Kind {
		case string(deliberatic.KindResolve):
			if len(phases) > 1 {
				out = append(out, event{a.Kind, a.Actor, a.ID, "", "", phases[1].At})
			}
		case string(deliberatic.KindEvidence), string(deliberatic.KindCheck), string(deliberatic.KindMeasure):
			if id, err := ulid.ParseStrict(a.ID); err == nil {
				at := min(max(machine.Stamp(id.Time()), r.Round.OpenedAt), r.Verdict.DecidedAt) // by the author's clock
				out = append(out, event{a.Kind, a.Actor, a.ID, "", "", at})
			}
		}
	}
	if v := r.Verdict; v.Reviewer != "" {
		out = append(out, event{string(deliberatic.KindReview), v.Reviewer, "", v.Winner, "", v.DecidedAt})
	}
	slices.SortStableFunc(out, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	return out
}
