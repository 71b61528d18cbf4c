package deliberatic

// What decided a round is found by experiment: take one factor away, and let [Grade] rank the positions again. So
// the finding holds under every method, also where an author's arguments share their weight.

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/reputation"
)

// maxTried bounds the arguments that are taken away one by one, because each costs a grading.
const maxTried = 16

// factor is something that may have decided a round.
type factor struct {
	name      string
	otherwise string // the condition under which it is absent, unless that is "without that"
	// Either of these takes it out of a copy, whose slices still belong to the original.
	fromRound    func(*Round)
	fromArgument func(*Argument)
}

// decisive finds a factor without which the winner would not have led, or else several that together are such a
// factor. then says what would have happened, and is empty if none was found.
func (n *narrator) decisive() (_ factor, then string) {
	circumstances, groups := n.circumstances(), n.groups()
	for _, f := range slices.Concat(circumstances, n.singleArguments(), groups) {
		if _, then := n.without(f); then != "" {
			return f, then
		}
	}
	var helped []factor
	var names []string
	lead := n.gap()
	for _, f := range slices.Concat(groups, circumstances) {
		rest, then := n.without(append(helped, f)...)
		if then != "" {
			return factor{name: enumerate(append(names, f.name)), otherwise: "without these advantages"}, then
		}
		if rest < lead {
			helped, names, lead = append(helped, f), append(names, f.name), rest
		}
	}
	return factor{}, ""
}

// without grades the round without some factors. It returns the winner's remaining lead, or says who takes it.
func (n *narrator) without(factors ...factor) (lead int64, then string) {
	round, args := *n.Round, make([]*Argument, len(n.record))
	for i, a := range n.record {
		args[i] = new(*a)
	}
	for _, f := range factors {
		if f.fromRound != nil {
			f.fromRound(&round)
			continue
		}
		for _, a := range args {
			f.fromArgument(a)
		}
	}
	g, _, err := Grade(&round, args)
	switch {
	case err != nil || g.GapNano == nil: // an experiment that fails shows nothing
		return n.gap(), ""
	case g.HeadCount.drawn(&round):
		return 0, "the head count would have been a tie"
	case *g.GapNano == 0:
		return 0, "it would have been a tie"
	case g.Winner != n.leader.ID:
		return 0, n.answer(g.Winner) + " would have led"
	}
	return *g.GapNano, ""
}

// circumstances are the factors besides what the participants argued. One that a round lacks changes nothing.
func (n *narrator) circumstances() []factor {
	preferences := factor{name: "the constitution's preferences", otherwise: "without them",
		fromArgument: func(a *Argument) { a.Constitution = nil }}
	records := factor{name: "the participants' track records", otherwise: "with equal records", fromRound: func(r *Round) {
		if r.recordsAreEqual() { // resetting them would only scale the strengths against the preferences
			return
		}
		r.Participants = slices.Clone(r.Participants)
		for i := range r.Participants {
			r.Participants[i].Rho = 1
			r.Participants[i].VoiceMicro = reputation.Voice(reputation.NewTrack(), reputation.Track{})
		}
	}}
	return slices.Concat([]factor{preferences}, n.checkedEvidence(), []factor{records})
}

func (r *Round) recordsAreEqual() bool {
	return !slices.ContainsFunc(r.Participants, func(p Participant) bool {
		return p.Rho != r.Participants[0].Rho || p.VoiceMicro != r.Participants[0].VoiceMicro
	})
}

// checkedEvidence are the factors that only a merit round has.
func (n *narrator) checkedEvidence() (factors []factor) {
	excluded := n.count().Excluded
	uncheck := func(ofExcluded bool) func(*Argument) {
		return func(a *Argument) {
			if slices.Contains(excluded, a.Author) == ofExcluded {
				a.Findings = nil
			}
		}
	}
	if len(excluded) > 0 {
		factors = append(factors, factor{name: "false quotations from " + enumerate(excluded),
			otherwise: "had those gone unnoticed", fromArgument: uncheck(true)})
	}
	var evaluators []string
	for _, m := range n.Round.Measurements {
		if m.AnswerHash == n.leader.AnswerHash {
			evaluators = append(evaluators, m.Evaluator)
		}
	}
	if evaluators != nil {
		factors = append(factors, factor{name: "what " + enumerate(evaluators) + " measured",
			otherwise: "without measurements", fromRound: func(r *Round) { r.Measurements = nil }})
	}
	if quoting := n.favoring((*Argument).quotesTruly); quoting != nil {
		factors = append(factors, factor{name: "checked quotations from " + enumerate(tookPart(quoting)),
			otherwise: "if no quotation had added weight", fromArgument: uncheck(false)})
	}
	return factors
}

// favoring lists the chosen arguments that stand, and that help the winner or harm another position.
func (n *narrator) favoring(chosen func(*Argument) bool) (found []*Argument) {
	args := live(n.record)
	effectOf := effects(args)
	for _, a := range args {
		if e := effectOf[a.ID]; e.position != "" && e.harms != (e.position == n.leader.ID) && chosen(a) {
			found = append(found, a)
		}
	}
	return found
}

// singleArguments are the challenges and supports with the heaviest evidence. Under methods that count voices no
// backer matters more than the next, so those are only tried as a group.
func (n *narrator) singleArguments() (factors []factor) {
	args := n.favoring(func(a *Argument) bool {
		if usesVoices(n.Round.Method) {
			held := n.held[a.Author].argument
			return a.quotesTruly() && (held == nil || held.ID != a.ID)
		}
		return a.Kind != PositionKind
	})
	slices.SortStableFunc(args, func(a, b *Argument) int { return cmp.Compare(n.claimed(b), n.claimed(a)) })
	for _, a := range args[:min(len(args), maxTried)] {
		name := a.Author + "'s " + string(a.Kind)
		if text := n.byID[a.ID].Text; text != "" {
			name += " (" + quote(text) + ")"
		}
		factors = append(factors, withdrawal(name, a))
	}
	return factors
}

// groups are the kinds of argument, each as a whole.
func (n *narrator) groups() (factors []factor) {
	if !usesVoices(n.Round.Method) && n.claimed(n.leader) > n.claimed(n.second) {
		factors = append(factors, factor{name: "the stronger evidence that " + n.leader.Author + " claimed",
			otherwise: "with equal evidence", fromArgument: func(a *Argument) {
				if a.ID == n.leader.ID {
					a.Evidence = n.second.Evidence
				}
			}})
	}
	for _, kind := range []ArgumentKind{SupportKind, ChallengeKind} {
		if args := n.favoring(func(a *Argument) bool { return a.Kind == kind && !n.weightless(a) }); args != nil {
			factors = append(factors, withdrawal("the "+string(kind)+" from "+enumerate(tookPart(args)), args...))
		}
	}
	return append(factors, factor{name: "the cross-references between arguments", otherwise: "without them",
		fromArgument: func(a *Argument) { a.Refs = nil }})
}

// weightless reports an argument that merit ignores, because its author counts with another one.
func (n *narrator) weightless(a *Argument) bool {
	held := n.held[a.Author].argument
	return n.Round.Method == Merit && held != nil && held.Kind == PositionKind && held.ID != a.ID && !a.quotesTruly()
}

// claimed is the weight of an argument's own evidence, which the round has accepted.
func (n *narrator) claimed(a *Argument) float64 {
	weight, _ := n.Round.weigh(a.Evidence)
	return weight
}

// withdrawal is the factor that these arguments are.
func withdrawal(name string, args ...*Argument) factor {
	gone := map[string]bool{}
	for _, a := range args {
		gone[a.ID] = true
	}
	return factor{name: name, fromArgument: func(a *Argument) {
		if gone[a.ID] {
			a.Withdrawn = 1
		}
	}}
}
