package deliberatic

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/semantics"
)

// Budget bounds the iterations of one run inside Apply, in edge updates: some
// ten milliseconds. It is a protocol constant and part of every evidence chain.
const Budget = 20_000_000

// Graded is the GradedSemantics leaf of the evidence chain (§5.1): everything
// the decision rests on. Numbers at 1e-9 are integers.
type Graded struct {
	Method       string           `json:"method"`
	WeightMethod string           `json:"weight_method"`
	GammaPlus    float64          `json:"gamma_plus"`
	GammaMinus   float64          `json:"gamma_minus"`
	EmptyWeight  float64          `json:"empty_weight"`
	Budget       int64            `json:"budget"`
	Status       string           `json:"status"` // the worst of any argument
	Sweeps       int              `json:"sweeps"`
	Arguments    []GradedArgument `json:"arguments"` // ascending by id
	Path         string           `json:"path"`      // fast, conflict or none
	Reason       string           `json:"reason"`
	Winner       string           `json:"winner,omitempty"`
	Second       string           `json:"second,omitempty"`
	GapNano      *int64           `json:"gap_nano"`
	TauNano      int64            `json:"tau_nano"`
	Ranking      []string         `json:"ranking"` // positions, strongest first
	Forecast     *Forecast        `json:"forecast,omitempty"`
	HeadCount    *HeadCount       `json:"head_count,omitempty"` // under merit
}

// GradedArgument is one argument's strength. Under version 3 rules an argument's nth
// cross-reference has an entry too, with the id ARGUMENT.n.
type GradedArgument struct {
	ID         string `json:"id"`
	WeightNano int64  `json:"weight_nano"`
	RhoNano    int64  `json:"rho_nano"`
	SigmaNano  int64  `json:"sigma_nano"`           // the delta included
	DeltaNano  int64  `json:"delta_nano,omitempty"` // of the constitution's preferences
	Status     string `json:"status"`
}

// Grade computes the semantics of a round over all arguments that have not been
// withdrawn, and decides its gap rule. authors maps argument ids to their authors.
func Grade(r *Round, args []*Argument) (g *Graded, authors map[string]string, err error) {
	args = live(args)
	authors = make(map[string]string, len(args))
	for _, a := range args {
		authors[a.ID] = a.Author
	}
	switch r.Method {
	case Merit:
		return meritsOf(r, args).grade(), authors, nil
	case TrackRecord:
		return gradeVoices(r, args), authors, nil
	}
	result, err := Compute(r, args, nil)
	if err != nil {
		return nil, nil, err
	}
	g, err = grade(r, args, result)
	return g, authors, err
}

// Compute is the graded semantics of a round (§2.2) over these arguments. The
// result asks interrupt, unless nil, before each run of [semantics]. It refuses a
// merit or track-record round, which has no graph: use [Grade].
func Compute(r *Round, args []*Argument, interrupt func() error) (*semantics.Result, error) {
	args, weights, err := r.weighted(args)
	if err != nil {
		return nil, err
	}
	g := semantics.Graph{}
	for i, a := range args {
		p, _ := r.Participant(a.Author)
		g.Arguments = append(g.Arguments, semantics.Argument{ID: a.ID, Weight: weights[i], Rho: p.Rho})
		for _, e := range a.edges() {
			addEdge(&g, a.ID, e.To, e.Relation)
		}
	}
	return semantics.Compute(g, semantics.Options{Method: semantics.Method(r.Method), GammaPlus: r.GammaPlus, GammaMinus: r.GammaMinus, Budget: Budget, Interrupt: interrupt})
}

func addEdge(g *semantics.Graph, from, to string, rel Relation) {
	if rel == Attack {
		g.Attacks = append(g.Attacks, semantics.Edge{From: from, To: to})
	} else {
		g.Supports = append(g.Supports, semantics.Edge{From: from, To: to})
	}
}

// relation is what an argument's own edge does.
func (a *Argument) relation() Relation {
	if a.Kind == ChallengeKind {
		return Attack
	}
	return Support
}

// grade decides the gap rule and gathers what the evidence chain keeps of it.
func grade(r *Round, args []*Argument, result *semantics.Result) (*Graded, error) {
	d, err := result.Decide(positions(args), r.TauNano)
	if err != nil {
		return nil, err
	}
	g := &Graded{Method: r.Method, WeightMethod: r.WeightMethod, GammaPlus: r.GammaPlus, GammaMinus: r.GammaMinus, EmptyWeight: r.EmptyWeight,
		Budget: Budget, Status: result.Status.String(), Sweeps: result.Sweeps, Arguments: []GradedArgument{}, TauNano: r.TauNano}
	delta := map[string]int64{}
	for _, p := range d.Ranking {
		delta[p.ID] = p.Delta
	}
	for _, a := range result.Arguments {
		g.Arguments = append(g.Arguments, GradedArgument{ID: a.ID, WeightNano: semantics.Nano(a.Weight), RhoNano: semantics.Nano(a.Rho), SigmaNano: a.Nano + delta[a.ID], DeltaNano: delta[a.ID], Status: a.Status.String()})
	}
	if r.Influence == PerAuthor || r.Influence == OneVote {
		r.breakTies(args, d.Ranking)
	}
	ranking := []string{}
	for _, p := range d.Ranking {
		ranking = append(ranking, p.ID)
	}
	g.decided(d, ranking)
	return g, nil
}

// breakTies ranks equal strengths by head count, and then by lot under [OneVote], else by id.
func (r *Round) breakTies(args []*Argument, ranking []semantics.Ranked) {
	heads, lots := headCount(holders(args)), map[string][]byte{}
	for _, a := range args {
		if r.Influence == OneVote && a.Kind == PositionKind {
			lots[a.ID] = r.lot(a)
		}
	}
	slices.SortStableFunc(ranking, func(a, b semantics.Ranked) int {
		return cmp.Or(cmp.Compare(b.Adjusted, a.Adjusted), cmp.Compare(heads[b.ID], heads[a.ID]), bytes.Compare(lots[a.ID], lots[b.ID]))
	})
}

// decided records a decision whose ties have been broken as in ranking.
func (g *Graded) decided(d semantics.Decision, ranking []string) {
	g.Path, g.Reason, g.Ranking = string(d.Path), string(d.Reason), ranking
	if len(ranking) > 0 {
		g.Winner = ranking[0]
	}
	if len(ranking) > 1 {
		g.Second, g.GapNano = ranking[1], &d.Gap
	}
}

// positions are what can win, with what the constitution's preferences add.
func positions(args []*Argument) (out []semantics.Position) {
	for _, a := range args {
		if a.Kind == PositionKind {
			out = append(out, semantics.Position{ID: a.ID, Delta: a.delta()})
		}
	}
	return out
}
