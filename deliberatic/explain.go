package deliberatic

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/semantics"
)

// Explanation says why a round stands as it does. Numbers at 1e-9 are integers.
type Explanation struct {
	Round       string              `json:"round"`
	Phase       Phase               `json:"phase"`
	Provisional bool                `json:"provisional"` // more may still come
	Method      string              `json:"method"`
	Status      string              `json:"status"` // the worst of any argument
	Arguments   []ArgumentExplained `json:"arguments"`
	Ranking     []Strength          `json:"ranking"`  // positions, strongest first
	MovedBy     []Moved             `json:"moved_by"` // who has raised or lowered each of the strongest positions
	Winner      string              `json:"winner,omitempty"`
	Second      string              `json:"second,omitempty"`
	GapNano     *int64              `json:"gap_nano"`
	TauNano     int64               `json:"tau_nano"`
	Reason      Why                 `json:"reason"`        // what the gap rule says of the strengths
	Path        Path                `json:"path"`          // of the round; while collecting the one it would take
	Why         Why                 `json:"why,omitempty"` // why that path
	ClosedBy    string              `json:"closed_by,omitempty"`
	Waiting     []string            `json:"waiting"` // who has not acted
	Moderator   string              `json:"moderator,omitempty"`
	Flip        *Flip               `json:"flip"`      // smallest change of one weight that makes another position win; null: none found
	PathFlip    *Flip               `json:"path_flip"` // smallest change of one weight that leads to the other path; null: none found

	Influence    Influence           `json:"influence,omitempty"`
	Forecast     *Forecast           `json:"forecast,omitempty"`   // under merit and track-record
	HeadCount    *HeadCount          `json:"head_count,omitempty"` // under merit
	Constitution *Charter            `json:"constitution,omitempty"`
	Needs        *constitution.Needs `json:"needs,omitempty"`    // what that asks for the winner's verdict
	Rejected     []Rejection         `json:"rejected,omitempty"` // positions that it has rejected

	Quorum *constitution.Quorum `json:"quorum,omitempty" doc:"The quorum block of the round's constitution, if it has one."`

	Measurements []Measurement `json:"measurements,omitempty"`
	Credit       Credit        `json:"credit,omitzero"`
	BalanceMilli *int64        `json:"balance_milli,omitempty" doc:"What the round's account holds now, in thousandths of an overruling."`

	Confirmations *int `json:"confirmations,omitempty" doc:"Once an answer has gone forward: how many participants must confirm it."`

	Summary []string `json:"summary,omitempty" doc:"Once the round has ended: why, in up to three English sentences whose wording may change."`
}

// ArgumentExplained takes one strength apart: weight·rho plus the shares and the
// delta is sigma. Cross-references are listed as in [GradedArgument].
type ArgumentExplained struct {
	ID         string       `json:"id"`
	Kind       ArgumentKind `json:"kind"`
	Author     string       `json:"author"`
	WeightNano int64        `json:"weight_nano"`
	RhoNano    int64        `json:"rho_nano"`
	BaseNano   int64        `json:"base_nano"`            // w·ρ
	DeltaNano  int64        `json:"delta_nano,omitempty"` // of the constitution's preferences
	SigmaNano  int64        `json:"sigma_nano"`
	Status     string       `json:"status"`
	Negative   bool         `json:"negative,omitempty"`
	Shares     []EdgeShare  `json:"shares"`
	// OwnWeightNano is the weight of its evidence, where sharing with its author's other
	// arguments and edges, or [OneVote], has changed that.
	OwnWeightNano int64 `json:"own_weight_nano,omitempty"`
	// Uncounted are its cross-references that would multiply other authors' strength.
	Uncounted []CrossRef `json:"uncounted,omitempty"`
	// Preferences are those of the constitution that apply to a position.
	Preferences []constitution.Adjustment `json:"preferences,omitempty"`
	// Evidence says of each item whether it is checked: see [Round.Items].
	Evidence []Item `json:"evidence,omitempty"`
}

// EdgeShare is what one edge adds to a strength.
type EdgeShare struct {
	From           string   `json:"from"`
	Relation       Relation `json:"relation"`
	ShareNano      int64    `json:"share_nano"`
	CrossReference bool     `json:"cross_reference,omitempty"`
}

// Moved says who has raised or lowered a position, over all paths that lead to it.
type Moved struct {
	Position string          `json:"position"`
	Answer   json.RawMessage `json:"answer,omitempty"`
	By       []Mover         `json:"by"` // the strongest first; at most maxMovers
}

// Mover is an argument that raises or lowers a position.
type Mover struct {
	Argument string `json:"argument"`
	Author   string `json:"author"`
	// EffectNano is σ less what it would be if this argument weighed nothing; of the
	// position itself, what its own evidence gives. Under the fixed-point method
	// all effects add up to σ without preferences.
	EffectNano int64 `json:"effect_nano"`
}

// Flip is a change of the evidence weight of one argument.
type Flip struct {
	Argument   string `json:"argument"`
	FromNano   int64  `json:"from_weight_nano"`
	ToNano     int64  `json:"to_weight_nano"` // beyond this weight, or from it on where it was searched for, the result is another
	ChangeNano int64  `json:"change_nano"`
	Then       string `json:"then"` // the position that would win, or the path that would be taken
}

func (s *step) explain(p RoundParams) (Explanation, error) {
	if err := s.open(p.Round); err != nil {
		return Explanation{}, err
	}
	args, err := s.arguments()
	if err != nil {
		return Explanation{}, err
	}
	members, err := s.members()
	if err != nil {
		return Explanation{}, err
	}
	balance, err := s.shownBalance()
	if err != nil {
		return Explanation{}, err
	}
	e, err := Explain(s.round, args, s.Interrupted)
	if err != nil {
		return Explanation{}, err
	}
	e.Phase, e.ClosedBy, e.BalanceMilli = s.state.Phase, s.state.ClosedBy, balance
	if e.Waiting, err = s.waiting(members); err != nil {
		return Explanation{}, err
	}
	e.Provisional = e.Phase == PhaseCollecting || e.Phase == PhasePrepare
	if e.Phase == PhaseCollecting {
		e.Moderator = s.round.Moderator(withPosition(members))
	} else {
		e.Path, e.Why = s.state.Path, s.state.Why
	}
	for i, m := range e.MovedBy {
		c, err := s.content(s.round.ID, m.Position, e.Ranking[i].Author)
		if err != nil {
			return Explanation{}, err
		}
		e.MovedBy[i].Answer = c.Answer
	}
	if s.state.Outcome != nil {
		e.Confirmations = new(s.neededConfirmations())
	}
	if e.Phase.Ended() {
		view, err := s.show(p)
		if err != nil {
			return Explanation{}, err
		}
		e.Summary = view.Summary()
	}
	e.Rejected, err = s.rejections()
	return *e, err
}

// Explain takes a round's semantics apart, as its arguments stand. That may take
// seconds; unless nil, interrupt is asked time and again, and its error ends it.
func Explain(r *Round, args []*Argument, interrupt func() error) (*Explanation, error) {
	args = live(args)
	switch r.Method {
	case Merit:
		return meritsOf(r, args).explain(), nil
	case TrackRecord:
		return explainVoices(r, args), nil
	}
	result, err := Compute(r, args, interrupt)
	if err != nil {
		return nil, err
	}
	g, err := grade(r, args, result)
	if err != nil {
		return nil, err
	}
	counted, _, err := r.weighted(args)
	if err != nil {
		return nil, err
	}
	args, sources := r.separateEdges(args)
	e, byID := explanation(r, args, g)
	for i, a := range args {
		x := explainArgument(a, result)
		x.Evidence = r.Items(a)
		flagCrossRefs(&x, byID, sources)
		if own, _ := r.weigh(a.Evidence); semantics.Nano(own) != x.WeightNano { // weighted has checked the evidence
			x.OwnWeightNano = semantics.Nano(own)
		}
		if len(counted[i].Refs) < len(a.Refs) {
			x.Uncounted = a.Refs
		}
		e.Arguments = append(e.Arguments, x)
	}
	if e.MovedBy, err = moved(result, g.Ranking, byID); err != nil {
		return nil, err
	}
	if e.Flip, e.PathFlip, err = flips(r, result, g, positions(args)); r.contested(byID[g.Winner].needs()) != "" {
		e.PathFlip = nil // no weight changes what the rules ask for
	}
	return e, err
}

// explanation is what every method explains alike: the ranking and the path.
func explanation(r *Round, args []*Argument, g *Graded) (_ *Explanation, byID map[string]*Argument) {
	e := &Explanation{Round: r.ID, Method: g.Method, Status: g.Status, Arguments: []ArgumentExplained{}, Ranking: []Strength{}, Waiting: []string{},
		Winner: g.Winner, Second: g.Second, GapNano: g.GapNano, TauNano: g.TauNano, Reason: Why(g.Reason), Why: Why(g.Reason), Path: Path(g.Path),
		Influence: r.Influence, Forecast: g.Forecast, Constitution: r.Constitution, Quorum: r.Quorum,
		HeadCount: g.HeadCount, Measurements: r.Measurements, Credit: r.Credit}
	byID, sigma := map[string]*Argument{}, map[string]int64{}
	for _, a := range args {
		byID[a.ID] = a
	}
	winner := byID[g.Winner]
	if why := r.contested(winner.needs()); why != "" {
		e.Path, e.Why = PathConflict, why
	}
	if winner != nil && winner.Constitution != nil {
		e.Needs = &winner.Constitution.Needs
	}
	for _, a := range g.Arguments {
		sigma[a.ID] = a.SigmaNano
	}
	for _, id := range g.Ranking {
		e.Ranking = append(e.Ranking, Strength{Position: id, Author: byID[id].Author, SigmaNano: sigma[id]})
	}
	return e, byID
}

// explainVoices explains a track-record round: each voice is a share of its position.
func explainVoices(r *Round, args []*Argument) *Explanation {
	g, held := gradeVoices(r, args), holders(args)
	voices := map[string][]Mover{}
	for i, a := range args {
		if h := held[a.Author]; h.argument == a {
			voices[h.position] = append(voices[h.position], Mover{a.ID, a.Author, g.Arguments[i].WeightNano})
		}
	}
	return explainSums(r, args, g, voices)
}

// explainSums explains a round in which a position's σ is the sum of its movers' effects.
func explainSums(r *Round, args []*Argument, g *Graded, movers map[string][]Mover) *Explanation {
	e, _ := explanation(r, args, g)
	for i, a := range args {
		n := g.Arguments[i]
		x := ArgumentExplained{ID: a.ID, Kind: a.Kind, Author: a.Author, WeightNano: n.WeightNano, RhoNano: n.RhoNano, BaseNano: n.WeightNano,
			DeltaNano: n.DeltaNano, SigmaNano: n.SigmaNano, Status: n.Status, Shares: []EdgeShare{}, Evidence: r.Items(a)}
		if a.Constitution != nil {
			x.Preferences = a.Constitution.Preferences
		}
		for _, v := range movers[a.ID] {
			share := EdgeShare{From: v.Argument, Relation: Support, ShareNano: v.EffectNano}
			if v.EffectNano < 0 {
				share.Relation = Attack
			}
			if v.Argument != a.ID {
				x.Shares = append(x.Shares, share)
			}
		}
		e.Arguments = append(e.Arguments, x)
	}
	e.MovedBy = []Moved{}
	for _, id := range g.Ranking[:min(len(g.Ranking), 1+maxRivals)] {
		e.MovedBy = append(e.MovedBy, Moved{Position: id, By: strongestMovers(append([]Mover{}, movers[id]...))})
	}
	return e
}

func explainArgument(a *Argument, result *semantics.Result) ArgumentExplained {
	x, _ := result.Explain(a.ID)
	out := ArgumentExplained{ID: a.ID, Kind: a.Kind, Author: a.Author, WeightNano: semantics.Nano(x.Weight), RhoNano: semantics.Nano(x.Rho),
		BaseNano: x.Nano, DeltaNano: a.delta(), SigmaNano: x.Strength.Nano + a.delta(), Status: x.Status.String(), Negative: x.Negative, Shares: []EdgeShare{}}
	if a.Constitution != nil {
		out.Preferences = a.Constitution.Preferences
	}
	for _, sh := range x.Shares {
		out.Shares = append(out.Shares, EdgeShare{From: sh.From, Relation: Relation(sh.Relation), ShareNano: sh.Nano})
	}
	return out
}

// maxMovers bounds how many arguments are named for each position.
const maxMovers = 10

// moved finds who has raised or lowered the strongest positions, in their order.
func moved(result *semantics.Result, ranking []string, byID map[string]*Argument) ([]Moved, error) {
	strongest := ranking[:min(len(ranking), 1+maxRivals)]
	effects, _, err := result.Effects(strongest...)
	out := make([]Moved, len(effects))
	for i, all := range effects {
		out[i] = Moved{Position: strongest[i], By: []Mover{}}
		for _, e := range all {
			out[i].By = append(out[i].By, Mover{e.Argument, byID[e.Argument].Author, semantics.Nano(e.Sigma)})
		}
		out[i].By = strongestMovers(out[i].By)
	}
	return out, err
}

func strongestMovers(all []Mover) []Mover {
	slices.SortStableFunc(all, func(a, b Mover) int { return cmp.Compare(abs(b.EffectNano), abs(a.EffectNano)) })
	return all[:min(len(all), maxMovers)]
}

// flagCrossRefs marks the edges that deliberatic.relate added, and names their sources.
func flagCrossRefs(x *ArgumentExplained, byID map[string]*Argument, sources map[string]string) {
	for i, sh := range x.Shares {
		if source, separate := sources[sh.From]; separate {
			x.Shares[i].From, x.Shares[i].CrossReference = source, true
		}
		for _, ref := range byID[sh.From].Refs {
			if ref.To == x.ID && ref.Relation == sh.Relation {
				x.Shares[i].CrossReference = true
			}
		}
	}
}

func abs(n int64) int64 {
	if n < 0 {
		return -n
	}
	return n
}
