package deliberatic

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

// Rating is an agent's record in one domain, or globally (§6).
type Rating struct {
	Standing    reputation.Standing    `json:"standing"`
	Calibration reputation.Calibration `json:"calibration"`
	Claims      Claims                 `json:"claims,omitzero"`
	Changes     int                    `json:"changes"` // in its history
	Updated     Stamp                  `json:"updated_ms"`
}

func ratingKey(agent, domain string) []byte {
	if domain == "" {
		return key('r', agent)
	}
	return key('r', agent, "\x00", domain)
}

// setElo selects a constitution's Elo rule. The rule says who dissents, so a verifier must know it.
func (r *Round) setElo(rule string) {
	r.Elo = rule
	if r.literalElo() {
		r.Rules = max(r.Rules, feature.RatingRule)
	}
}

// literalElo reports whether the round's constitution has selected §6.1 as it is written.
func (r *Round) literalElo() bool { return r.Elo == "literal" }

// zeroSum reports whether the round moves points only between its participants: see [stakes].
func (r *Round) zeroSum() bool { return r.Rules >= feature.SharedWeight && !r.literalElo() }

// scales lists the ratings that a round moves: its domain's, if it has one, then the global ones.
func (s *step) scales() []string { return slices.Compact([]string{s.ratedDomain(), ""}) }

// rating reads a record; known is false for an agent without one, who stands
// at the start globally and at his global rating in an unseen domain (§6.3).
func (b book) rating(agent, domain string) (r *Rating, known bool, err error) {
	r = &Rating{Standing: reputation.NewStanding()}
	if known, err = b.load(ratingKey(agent, domain), r); err != nil || known || domain == "" {
		return r, known, err
	}
	global, _, err := b.rating(agent, "")
	if err != nil {
		return nil, false, err
	}
	r.Standing.Rating = global.Standing.Rating
	return r, false, nil
}

// entrant is a participant with its standing before the round. In a domain
// where it is unknown, ρ is the global ρ₀ (§2.1).
func (s *step) entrant(domain string, p machine.Principal, d reputation.Discount) (Participant, error) {
	global, _, err := s.rating(p.ID, "")
	if err != nil {
		return Participant{}, err
	}
	local, known, err := s.rating(p.ID, domain)
	if err != nil {
		return Participant{}, err
	}
	rho := global.rho(d)
	if known {
		rho = local.rho(d)
	}
	return Participant{ID: p.ID, Kind: p.Kind, DomainMicro: int64(local.Standing.Rating), GlobalMicro: int64(global.Standing.Rating), Rho: rho}, nil
}

// discount is how miscalibration lowers weights under the constitution in force.
func (s *step) discount() (reputation.Discount, error) {
	now, err := machine.Load[Charter](s.Tx, key('k'))
	if err != nil || now == nil {
		return reputation.UsualDiscount, err
	}
	c, err := s.charter(now)
	if err != nil {
		return reputation.Discount{}, err
	}
	return c.Calibration, nil
}

// part is what a verdict makes of one participant (§6.1): an author of a
// position scores 1 or 0, a supporter of the winner without a position 0.5.
type part struct {
	agent string
	score float64
}

// parts lists whom a verdict scores: authors, then supporters, each ascending.
func parts(winner string, authors, supporters []string) []part {
	var out []part
	for _, id := range authors {
		score := reputation.ScoreRejected
		if id == winner {
			score = reputation.ScoreWon
		}
		out = append(out, part{id, score})
	}
	for _, id := range supporters {
		if !slices.Contains(authors, id) {
			out = append(out, part{id, reputation.ScoreSupported})
		}
	}
	return out
}

// ledger is how a round moves the ratings of one domain, or the global ones.
type ledger struct {
	domain  string
	parts   []part
	records []*Rating               // of the parts, as they stand
	moves   []reputation.Settlement // of the parts
}

// settle computes a ledger and writes nothing. Expectations rest on the ratings
// before the round; the steps are added to the present ones.
func (s *step) settle(domain string, parts []part) (*ledger, error) {
	l := &ledger{domain: domain, parts: parts}
	players := make([]reputation.Player, len(parts))
	for i, p := range parts {
		r, _, err := s.rating(p.agent, domain)
		if err != nil {
			return nil, err
		}
		l.records = append(l.records, r)
		players[i] = reputation.Player{Score: p.score, Before: s.before(p.agent, domain), Standing: r.Standing}
	}
	var err error
	l.moves, err = reputation.Settle(players, domain == "")
	return l, corrupt(err)
}

// before is a participant's rating when the round opened.
func (s *step) before(agent, domain string) reputation.Rating {
	p, _ := s.round.Participant(agent)
	if domain == "" {
		return reputation.Rating(p.GlobalMicro)
	}
	return reputation.Rating(p.DomainMicro)
}

// Rated is the data of deliberatic.rated.
type Rated struct {
	Round   string         `json:"round"`
	Domain  string         `json:"domain,omitempty"`
	Changes []RatingChange `json:"changes"`
}

// RatingChange is one move of one rating, in micro-points.
type RatingChange struct {
	Agent        string `json:"agent"`
	Domain       string `json:"domain,omitempty"` // empty: the global rating
	Before       int64  `json:"before_micro"`
	After        int64  `json:"after_micro"`
	ScoreMilli   int64  `json:"score_milli"` // S: 1000, 500 or 0
	ExpectedNano int64  `json:"expected_nano"`
}

// rate writes what a verdict makes of the ratings: agent by agent, the domain's first.
func (s *step) rate(ledgers []*ledger) error {
	out := Rated{Round: s.round.ID, Domain: s.ratedDomain()}
	if len(ledgers) == 0 {
		return nil
	}
	for i := range ledgers[0].parts {
		for _, l := range ledgers {
			p, r, m := l.parts[i], l.records[i], l.moves[i]
			if m.After == m.Before {
				continue // no opponent
			}
			out.Changes = append(out.Changes, RatingChange{Agent: p.agent, Domain: l.domain, Before: int64(m.Before.Rating), After: int64(m.After.Rating),
				ScoreMilli: int64(p.score * 1000), ExpectedNano: m.ExpectedNano()})
			c := Change{Reason: byScore[p.score], Step: int64(m.After.Rating - m.Before.Rating), ExpectedNano: m.ExpectedNano()}
			if err := s.change(p.agent, l.domain, r, c); err != nil {
				return err
			}
		}
	}
	if len(out.Changes) > 0 {
		s.emit("deliberatic.rated", out)
	}
	return nil
}
