package deliberatic

// The method merit keeps the shape of §2.2:
//
//	σ(position) = Σ w·u of its holders + γ⁺·Σ σ(supports) − γ⁻·Σ σ(challenges)
//
// The track-record voice u takes the place of ρ, and w follows from checked evidence alone, because anybody can
// claim the rest. All holders of an answer count alike, so the order in which they speak makes no difference.

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/semantics"
)

// What checked evidence adds to w. A quotation only shows that a text exists, and not that it bears on the
// question. So all that one participant can do with quotations, 1.6 voices, stays below two equal voices, while a
// certain measurement lifts one voice above two that quote.
const (
	quotationBonus   = 0.25
	measurementBonus = 1.75
)

// WhyNoCredit leads to the conflict path: the strengths are against the head count, and lack the credit to overrule it.
const WhyNoCredit Why = "no_credit"

// CreditUse says how the credit has decided between the strengths and the head count.
type CreditUse string

// The uses of credit.
const (
	CreditSpent   CreditUse = "spent"   // the strongest position has overruled the head count
	CreditLacking CreditUse = "lacking" // the head count stands against the strongest position
)

// HeadCount compares the strengths of a [Merit] round with a plain vote.
type HeadCount struct {
	Winner   string    `json:"winner" doc:"The position with the most holders."`
	Tied     bool      `json:"tied,omitempty" doc:"True if another position has as many holders, so that the winner is drawn by lot."`
	Weighted string    `json:"weighted" doc:"The strongest position."`
	Credit   CreditUse `json:"credit,omitempty" enum:"spent,lacking" doc:"Present if the two differ: whether the strongest has overruled the head count."`
	Excluded []string  `json:"excluded,omitempty" doc:"Holders that do not count, because their quotations are false."`
}

func (h *HeadCount) overruled() bool { return h != nil && h.Credit == CreditSpent }

// merits is the weighing of a round's live arguments.
type merits struct {
	round    *Round
	args     []*Argument
	held     map[string]holding // without the excluded
	excluded []string
	weights  map[string]float64 // w, by argument
	movers   map[string][]Mover // by position; their effects add up to its σ without preferences
}

func meritsOf(r *Round, args []*Argument) *merits {
	m := &merits{round: r, args: args, held: holders(args), weights: map[string]float64{}, movers: map[string][]Mover{}}
	m.exclude()
	m.weighHolders()
	m.weighOthers()
	return m
}

// exclude removes the holders with a false quotation and no true one. Unchecked quotations play no part, or one
// that comes too late for the checker would bring its author back.
func (m *merits) exclude() {
	checked, truthful := map[string]bool{}, map[string]bool{}
	for _, a := range m.args {
		checked[a.Author] = checked[a.Author] || len(a.Findings) > 0
		truthful[a.Author] = truthful[a.Author] || a.quotesTruly()
	}
	for _, author := range slices.Sorted(maps.Keys(m.held)) {
		if checked[author] && !truthful[author] {
			m.excluded = append(m.excluded, author)
		}
	}
	if len(m.excluded) == len(m.held) {
		m.excluded = nil
	}
	for _, author := range m.excluded {
		delete(m.held, author)
	}
}

// weighHolders counts the arguments with which authors hold their answers.
func (m *merits) weighHolders() {
	measured := map[string]float64{}
	for _, a := range m.args {
		if a.Kind == PositionKind {
			measured[a.ID] = m.round.measured(a.AnswerHash)
		}
	}
	for _, a := range m.args {
		h := m.held[a.Author]
		if h.argument != a {
			continue
		}
		m.weights[a.ID] = 1 + float64(measurementBonus*measured[h.position])
		if a.quotesTruly() {
			m.weights[a.ID] += quotationBonus
		}
		m.move(h.position, a, 1)
	}
}

// weighOthers counts the challenges and supports that have a true quotation. An author helps a position once and
// harms it once at most, so that more arguments give no more influence.
func (m *merits) weighOthers() {
	type act struct {
		author string
		effect
	}
	effectOf, done := effects(m.args), map[act]bool{}
	for _, a := range m.args {
		if m.held[a.Author].argument == a || !a.quotesTruly() {
			continue
		}
		m.weights[a.ID] = quotationBonus
		next := act{a.Author, effectOf[a.ID]}
		switch {
		case done[next]:
		case next.harms:
			m.move(next.position, a, -m.round.GammaMinus)
		default:
			m.move(next.position, a, m.round.GammaPlus)
		}
		done[next] = true
	}
}

func (m *merits) move(position string, by *Argument, gamma float64) {
	m.movers[position] = append(m.movers[position], Mover{by.ID, by.Author, semantics.Nano(float64(gamma * m.base(by)))})
}

// voice is u of an argument's author.
func (m *merits) voice(a *Argument) float64 {
	p, _ := m.round.Participant(a.Author)
	return float64(p.VoiceMicro*nanoPerMicro) / nanoPerUnit
}

// base is w·u.
func (m *merits) base(a *Argument) float64 { return float64(m.weights[a.ID] * m.voice(a)) }

// contenders ranks the positions by strength.
func (m *merits) contenders() []contender {
	sums := map[string]int64{}
	for position, movers := range m.movers { // order: each by itself
		for _, by := range movers {
			sums[position] += by.EffectNano
		}
	}
	return m.round.rank(m.args, m.held, sums)
}

// countHeads compares the ranked positions with the head count. It is nil without a position.
func (m *merits) countHeads(ranked []contender) *HeadCount {
	if len(ranked) == 0 {
		return nil
	}
	r := m.round
	most := slices.MinFunc(ranked, func(a, b contender) int {
		return cmp.Or(cmp.Compare(b.heads, a.heads), bytes.Compare(a.lot, b.lot))
	})
	count := &HeadCount{Winner: most.ID, Weighted: ranked[0].ID, Excluded: m.excluded}
	count.Tied = slices.ContainsFunc(ranked, func(c contender) bool { return c.ID != most.ID && c.heads == most.heads })
	switch {
	case count.Winner == count.Weighted:
	case r.Credit.Available:
		count.Credit = CreditSpent
	default:
		count.Credit = CreditLacking
	}
	return count
}

// grade is [Grade] under merit.
func (m *merits) grade() *Graded {
	r, ranked := m.round, m.contenders()
	g, sigma := r.gradeContenders(ranked)
	g.GammaPlus, g.GammaMinus = r.GammaPlus, r.GammaMinus
	g.HeadCount = m.countHeads(ranked)
	if count := g.HeadCount; count != nil && count.Credit == CreditLacking {
		others := slices.DeleteFunc(g.Ranking, func(id string) bool { return id == count.Winner })
		behind := semantics.Decision{Path: semantics.Conflict, Reason: semantics.Reason(WhyNoCredit), Gap: sigma[count.Winner] - sigma[count.Weighted]}
		g.decided(behind, append([]string{count.Winner}, others...))
	}
	for _, a := range m.args {
		graded := GradedArgument{ID: a.ID, WeightNano: semantics.Nano(m.weights[a.ID]), RhoNano: semantics.Nano(m.voice(a)),
			SigmaNano: semantics.Nano(m.base(a)), DeltaNano: a.delta(), Status: g.Status}
		if a.Kind == PositionKind {
			graded.SigmaNano = sigma[a.ID]
		}
		g.Arguments = append(g.Arguments, graded)
	}
	g.Forecast = r.forecastFrom(ranked, holders(m.args), g.Winner)
	return g
}

// explain is [Explain] under merit.
func (m *merits) explain() *Explanation {
	e := explainSums(m.round, m.args, m.grade(), m.movers)
	for i, a := range m.args {
		e.Arguments[i].BaseNano = semantics.Nano(m.base(a))
	}
	return e
}
