package deliberatic

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"math"
	"slices"

	"github.com/deliberd/deliberd/reputation"
	"github.com/deliberd/deliberd/semantics"
)

// TrackRecord is the method under which each participant has one voice for the position
// that it holds, weighted by how often it has been right. Evidence, stated probabilities
// and challenges do not count.
const TrackRecord = "track-record"

// Reasons for which a track-record round asks a human before its verdict.
const (
	ReasonLowProbability = "low_probability"      // below the round's review_below
	ReasonOverrules      = "overrules_head_count" // more participants hold another position
)

// Forecast is what merit or track-record says of the position that leads or has won.
type Forecast struct {
	Probability float64 `json:"probability"` // that it is right, to six places
	// Outcomes is the mean number of reported outcomes behind the weights of the voices,
	// rounded down. With few of them the probability is a guess.
	Outcomes  int  `json:"outcomes"`
	Overrules bool `json:"overrules_head_count"` // more participants hold another position
}

// contender is a position with the voices for it.
type contender struct {
	*Argument
	sum    int64 // σ without preferences, in 1e-9
	heads  int
	lot    []byte
	chance float64
}

const nanoPerMicro = 1000

func (c contender) sigma() int64 { return c.sum + c.delta() }

// lot orders tied positions, the lowest first, whoever stated them and when.
func (r *Round) lot(position *Argument) []byte {
	sum := sha256.Sum256([]byte(r.ID + "/" + position.AnswerHash))
	return sum[:]
}

// holdersLots gives each position of a merit round the lowest lot of its holders. With a lot for each answer, a
// participant could choose the answer, or the spelling, that wins the tie. It cannot choose its own lot.
func (r *Round) holdersLots(held map[string]holding) map[string][]byte {
	if r.Method != Merit {
		return nil
	}
	lots := map[string][]byte{}
	for author, h := range held { // order: a minimum
		sum := sha256.Sum256([]byte(r.ID + "/" + author))
		if lots[h.position] == nil || bytes.Compare(sum[:], lots[h.position]) < 0 {
			lots[h.position] = sum[:]
		}
	}
	return lots
}

// contenders ranks the positions by the voices of their holders.
func (r *Round) contenders(args []*Argument, held map[string]holding) []contender {
	sums := map[string]int64{}
	for _, p := range r.Participants {
		sums[held[p.ID].position] += p.VoiceMicro * nanoPerMicro
	}
	return r.rank(args, held, sums)
}

// rank orders the positions by sum, then by head count, then by lot. The order in which the
// participants spoke makes no difference.
func (r *Round) rank(args []*Argument, held map[string]holding, sums map[string]int64) []contender {
	heads, lots := headCount(held), r.holdersLots(held)
	var all []contender
	for _, a := range args {
		if a.Kind == PositionKind {
			lot := slices.Concat(lots[a.ID], r.lot(a))
			all = append(all, contender{Argument: a, sum: sums[a.ID], heads: heads[a.ID], lot: lot})
		}
	}
	slices.SortFunc(all, func(a, b contender) int {
		if order := cmp.Or(cmp.Compare(b.sigma(), a.sigma()), cmp.Compare(b.heads, a.heads)); order != 0 {
			return order
		}
		return bytes.Compare(a.lot, b.lot)
	})
	ranked := make([]int64, len(all))
	for i, c := range all {
		ranked[i] = c.sum / nanoPerMicro
	}
	for i, chance := range reputation.Chances(ranked, len(holders(args)), len(all) == len(r.Options)) {
		all[i].chance = chance
	}
	return all
}

// gradeContenders decides the gap rule for ranked positions, and returns their σ.
func (r *Round) gradeContenders(all []contender) (*Graded, map[string]int64) {
	exact := semantics.Exact.String()
	g := &Graded{Method: r.Method, WeightMethod: r.WeightMethod, GammaPlus: 1, Status: exact, Arguments: []GradedArgument{}, TauNano: r.TauNano, Ranking: []string{}}
	var candidates []semantics.Candidate
	sigma := map[string]int64{}
	for _, c := range all {
		g.Ranking, sigma[c.ID] = append(g.Ranking, c.ID), c.sigma()
		candidates = append(candidates, semantics.Candidate{ID: c.ID, Nano: c.sigma()})
	}
	g.decided(semantics.Decide(candidates, r.TauNano), g.Ranking)
	return g, sigma
}

// gradeVoices is [Grade] under the track-record method. A voice appears as the weight of
// the argument with which it holds its position, and a position's σ is their sum.
func gradeVoices(r *Round, args []*Argument) *Graded {
	held := holders(args)
	all := r.contenders(args, held)
	g, sigma := r.gradeContenders(all)
	for _, a := range args {
		graded := GradedArgument{ID: a.ID, RhoNano: nanoPerUnit, DeltaNano: a.delta(), Status: g.Status}
		if p, _ := r.Participant(a.Author); held[a.Author].argument == a {
			graded.WeightNano = p.VoiceMicro * nanoPerMicro
		}
		if graded.SigmaNano = graded.WeightNano; a.Kind == PositionKind {
			graded.SigmaNano = sigma[a.ID]
		}
		g.Arguments = append(g.Arguments, graded)
	}
	g.Forecast = r.forecastFrom(all, held, g.Winner)
	return g
}

// forecast is nil without a position, and under methods without voices.
func (r *Round) forecast(args []*Argument, position string) *Forecast {
	switch r.Method {
	case Merit:
		return r.forecastFrom(meritsOf(r, args).contenders(), holders(args), position)
	case TrackRecord:
		held := holders(args)
		return r.forecastFrom(r.contenders(args, held), held, position)
	}
	return nil
}

// forecastFrom counts all holders, so a review of overrulings also covers those that a checker has brought about.
func (r *Round) forecastFrom(all []contender, held map[string]holding, position string) *Forecast {
	i := slices.IndexFunc(all, func(c contender) bool { return c.ID == position })
	if i < 0 {
		return nil
	}
	outcomes, heads := 0, headCount(held)
	for _, p := range r.Participants {
		if _, holds := held[p.ID]; holds {
			outcomes += p.Outcomes
		}
	}
	return &Forecast{
		Probability: math.RoundToEven(float64(all[i].chance*reputation.Micro)) / reputation.Micro,
		Outcomes:    outcomes / len(held),
		Overrules:   slices.ContainsFunc(all, func(c contender) bool { return heads[c.ID] > heads[position] }),
	}
}

// doubt is why a human must review a verdict with this forecast, or "".
func (r *Round) doubt(f *Forecast) string {
	switch {
	case f == nil:
		return ""
	case r.ReviewOverruled && f.Overrules:
		return ReasonOverrules
	case f.Probability < r.ReviewBelow:
		return ReasonLowProbability
	}
	return ""
}

// tracks reads an agent's overall weight and its offset in a domain. Rounds without a
// domain share the offset of the empty one.
func (b book) tracks(agent, domain string) (overall, offset reputation.Track, err error) {
	overall = reputation.NewTrack()
	if _, err = b.load(key('R', agent), &overall); err == nil {
		_, err = b.load(key('R', agent, "\x00", domain), &offset)
	}
	return overall, offset, err
}

// freezeVoices gives the participants of a merit or track-record round their weights.
func (s *step) freezeVoices(r *Round) error {
	if !usesVoices(r.Method) {
		return nil
	}
	for i := range r.Participants {
		p := &r.Participants[i]
		overall, offset, err := s.tracks(p.ID, s.ratedDomain())
		if err != nil {
			return err
		}
		p.VoiceMicro, p.Outcomes = reputation.Voice(overall, offset), overall.Outcomes
	}
	return nil
}

// learnVoices moves the weights of those who hold a position whose result has just been told.
// Evidence plays no part, so that a record means the same under merit and under track-record.
func (t *lesson) learnVoices() error {
	if !usesVoices(t.round.Method) {
		return nil
	}
	args, err := t.arguments()
	if err != nil {
		return err
	}
	held := holders(args)
	all := t.round.contenders(args, held)
	for _, p := range t.round.Participants {
		position := held[p.ID].position
		told := slices.IndexFunc(t.Results, func(r Result) bool { return r.Position == position })
		if told < 0 {
			continue
		}
		chance := all[slices.IndexFunc(all, func(c contender) bool { return c.ID == position })].chance
		if err := t.learnVoice(p.ID, chance, t.Results[told].Right); err != nil {
			return err
		}
	}
	return nil
}

func (t *lesson) learnVoice(agent string, chance float64, right bool) error {
	overall, offset, err := t.tracks(agent, t.ratedDomain())
	if err != nil {
		return err
	}
	overall, offset = reputation.Learn(overall, offset, chance, right)
	if err := t.save(key('R', agent), overall); err != nil {
		return err
	}
	return t.save(key('R', agent, "\x00", t.ratedDomain()), offset)
}
