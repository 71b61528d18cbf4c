package panel

import (
	"cmp"
	"context"
	"reflect"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/semantics"
)

// Model calls cost money, and the round opens only after them. So a panel first reads the cluster's terms, and
// tries its opening against them.

// terms are what a cluster holds every round to.
type terms struct {
	version uint64
	law     *constitution.Constitution // nil if there is none
	asker   string

	specialists map[string]string // by model: the domain that its grant names
}

func termsOf(ctx context.Context, me *client.Client) (t terms, err error) {
	t.asker = me.Me().ID
	t.version, err = me.Version(ctx)
	if err != nil {
		return t, err
	}
	view, err := client.Query(ctx, me, deliberatic.QueryConstitution, deliberatic.ConstitutionParams{})
	if err == nil && view.Shown != nil {
		t.law, err = constitution.Parse([]byte(view.Shown.Text))
	}
	return t, err
}

// prepare returns the panel as it sits in a venue, or why no round could open there. It registers the models.
func (p *Panel) prepare(ctx context.Context, q Question, at Venue) (seated *Panel, err error) {
	if err := at.Prepare(ctx); err != nil {
		return nil, err
	}
	err = asAsker(ctx, at, func(ctx context.Context, c *Cluster, me *client.Client) error {
		t, err := termsOf(ctx, me)
		if err != nil {
			return err
		}
		seated = p.under(t)
		round, err := seated.try(q)
		if err != nil {
			return err
		}
		if err := mayOpen(ctx, me, p.rules.Domain); err != nil {
			return err
		}
		if _, err := c.enroll(ctx, me, p.agents(), round.Evaluators, round.Domain); err != nil {
			return err
		}
		if err := seated.studyLaw(ctx, me, q); err != nil {
			return err
		}
		return seated.foresee(ctx, me, q, round)
	})
	return seated, err
}

// under is the panel with a method: its own, the constitution's, or else the best that the terms permit.
func (p *Panel) under(t terms) *Panel {
	seated := &Panel{members: p.members, rules: p.rules, progress: p.progress, terms: t}
	if t.law != nil {
		seated.rules.Method = cmp.Or(p.rules.Method, t.law.Method)
	}
	for _, method := range []string{deliberatic.Merit, deliberatic.TrackRecord} {
		plain := deliberatic.OpenBody{Title: "?", Method: method, Domain: p.rules.Domain}
		_, err := plain.Under(t.version, t.law)
		if r, refused := machine.IsRefusal(err); !refused || r.Code == constitution.CodeMissingFacts {
			seated.rules.Method = cmp.Or(seated.rules.Method, method)
		}
	}
	seated.rules.Method = cmp.Or(seated.rules.Method, string(semantics.FixedPoint))
	return seated
}

// try is the round that the panel would open, or the refusal that it would get.
func (p *Panel) try(q Question) (*deliberatic.Round, error) {
	r, open := p.rules, p.openBody(q, nil, choice{})
	switch {
	case r.Measure != "" && r.Method != deliberatic.Merit:
		return nil, machine.Refuse(CodeBadPanel, "leave out --measure, or "+allowMerit,
			"a measurement counts only under the method merit, and this round would use %s", r.Method)
	case !ByVoices(r.Method) && (r.ReviewBelow > 0 || r.ReviewOverruled):
		return nil, machine.Refuse(CodeBadPanel, "use review_dissent in their place, or "+allowMerit,
			"review_below and review_overruled need a verdict's probability, and there is none under %s", r.Method)
	}
	if r.ReviewDissent || r.reviews() && (r.Debate > 0 || q.open()) { // see [Rules.possibleDoubts]
		open.OnRejected = deliberatic.EndHuman
	}
	round, err := open.Under(p.terms.version, p.terms.law)
	return round, advised(err)
}

const allowMerit = "name no method or influence; a constitution may have to say `method: merit`"

// advised rewrites the advice of a refused opening for a user of ask.
func advised(err error) error {
	r, ok := machine.IsRefusal(err)
	if !ok {
		return err
	}
	switch field := r.Data["field"]; {
	case r.Code == constitution.CodeMissingFacts:
		r.Fix = `give them with --task, such as --task '{"allocated_tokens": 5000}' for task.allocated_tokens`
	case r.Code == deliberatic.CodeQuorumTooSmall:
		r.Fix = "seat more models; the constitution sets this minimum"
	case field == "on_rejected":
		r.Fix = "leave out review_dissent, review_below and review_overruled"
	case field == "domain", field == "participants":
		r.Fix = "a panel names its participants: add --dir DIR to ask without the cluster, or use `deliberd round open`"
	}
	return r
}

// Check reports rules with which no round could open.
func (p *Panel) Check() error { return p.check(Question{Text: "?"}) }

// check finds what any cluster would refuse.
func (p *Panel) check(q Question) error {
	p = p.under(terms{version: feature.Latest, asker: asker})
	shape, err := schema.In(reflect.TypeFor[deliberatic.OpenBody]())
	if err != nil {
		return err
	}
	if v := shape.Check(canon.MustMarshal(p.openBody(q, nil, choice{}))); v != nil {
		return machine.Refuse(CodeBadPanel, v.Fix, "%s", v.Message)
	}
	_, err = p.try(q)
	if r, ok := machine.IsRefusal(err); ok {
		return machine.Refuse(CodeBadPanel, r.Fix, "%s", r.Message)
	}
	return err
}
