package deliberatic

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// SearchParams choose ended rounds; all are optional, and all that are given hold.
type SearchParams struct {
	Agent      string `json:"agent,omitempty" is:"principal" doc:"Only rounds that this principal took part in, opened or reviewed."`
	Domain     string `json:"domain,omitempty" is:"domain"`
	Rule       string `json:"rule,omitempty" is:"line" minLength:"1" maxLength:"256" doc:"Only rounds in which the constitution's boundary with this ID rejected a position."`
	Vindicated bool   `json:"vindicated,omitempty" doc:"Only rounds with a vindicated dissent; with agent, a dissent by that agent."`
	From       Stamp  `json:"from_ms,omitempty" minimum:"0" doc:"Only rounds decided at or after this time, in Unix milliseconds."`
	To         Stamp  `json:"to_ms,omitempty" minimum:"0" doc:"Only rounds decided before this time, in Unix milliseconds."`
	After      string `json:"after,omitempty" is:"ulid" doc:"Pagination cursor: the next field of the previous page."`
	Limit      int    `json:"limit,omitempty" minimum:"1" maximum:"1000" doc:"Maximum number of rounds; 100 by default."`
}

// Found is an ended round that a search has found.
type Found struct {
	Listed
	Reason     string   `json:"reason,omitempty"` // why there is no verdict
	Decided    Stamp    `json:"decided_ms"`
	Broken     []string `json:"broken,omitempty"`     // boundaries that rejected positions
	Dissents   []string `json:"dissents,omitempty"`   // who dissented
	Vindicated []string `json:"vindicated,omitempty"` // whose dissent proved right
}

// FoundPage is a page of ended rounds, in the order in which they were decided. Next
// continues it, empty at the end. It may hold fewer than were asked for, or none, and
// go on: a call looks at a bounded number of rounds.
type FoundPage struct {
	Rounds []Found `json:"rounds"`
	Next   string  `json:"next,omitempty"`
}

// searchWork is how many rounds of the rarest of its terms one search looks at.
const searchWork = 10_000

// Terms of the index. Behind one, rounds stand in the order in which they were decided.
const (
	termAll        = "*"
	termAgent      = "a"
	termDomain     = "d"
	termRule       = "r"
	termVindicated = "v" // alone, and with the dissenter
)

// under is where the rounds of a term stand. No term holds a zero byte.
func under(term string) machine.Schedule { return machine.Schedule("e" + term + "\x00") }

// terms are those that a search asks for, the rarest first.
func (p SearchParams) terms() (out []string) {
	if p.Vindicated {
		out = append(out, termVindicated+p.Agent)
	}
	if p.Rule != "" {
		out = append(out, termRule+p.Rule)
	}
	if p.Agent != "" {
		out = append(out, termAgent+p.Agent)
	}
	if p.Domain != "" {
		out = append(out, termDomain+p.Domain)
	}
	if out == nil {
		out = []string{termAll}
	}
	return out
}

// search walks along the rarest term and looks the others up.
func (s *step) search(p SearchParams) (FoundPage, error) {
	out := FoundPage{Rounds: []Found{}}
	p.Limit = pageOf(p.Limit)
	terms := p.terms()
	rarest := under(terms[0])
	from, to := rarest.Key(p.From, ""), append([]byte(rarest), 0xff)
	if p.To != 0 {
		to = rarest.Key(p.To, "")
	}
	if p.After != "" {
		last, err := s.verdict(p.After)
		if err != nil {
			return out, err
		}
		if last == nil {
			return out, machine.Refuse(machine.CodeNotFound, "give what next said", "there is no ended round %q", p.After)
		}
		from = slices.MaxFunc([][]byte{from, append(rarest.Key(last.DecidedAt, p.After), 0)}, slices.Compare)
	}
	looked, last := 0, ""
	err := s.Range(from, to, func(k, _ []byte) (bool, error) {
		if len(out.Rounds) == p.Limit || looked == searchWork {
			out.Next = last
			return false, nil
		}
		looked++
		last = string(k[len(k)-idSize:])
		for _, term := range terms[1:] {
			if there, err := machine.Has(s.Tx, string(under(term))+string(k[len(rarest):])); err != nil || !there {
				return true, err
			}
		}
		f, err := s.found(last)
		out.Rounds = append(out.Rounds, f)
		return true, err
	})
	return out, err
}

func (s *step) found(id string) (f Found, err error) {
	r, st, err := s.book.round(id)
	if err != nil {
		return f, err
	}
	v, err := s.verdict(id)
	if err != nil {
		return f, err
	}
	f = Found{Listed: brief(r, st, v), Reason: v.Reason, Decided: v.DecidedAt, Broken: st.Broken}
	for _, d := range v.Dissents {
		f.Dissents = append(f.Dissents, d.Agent)
	}
	if st.Learned != nil {
		f.Vindicated = st.Learned.Vindicated
	}
	return f, nil
}

// index makes the round be found by what is known once it has ended.
func (s *step) index(v *Verdict) error { return s.indexAs(v, s.terms(v)) }

func (s *step) terms(v *Verdict) []string {
	terms := []string{termAll, termAgent + s.round.Opener}
	if v.Reviewer != "" {
		terms = append(terms, termAgent+v.Reviewer)
	}
	for _, id := range s.round.IDs() {
		terms = append(terms, termAgent+id)
	}
	if s.round.Domain != "" {
		terms = append(terms, termDomain+s.round.Domain)
	}
	for _, rule := range s.state.Broken {
		terms = append(terms, termRule+rule)
	}
	return terms
}

// indexVindicated makes the round be found by dissents that proved right.
func (s *step) indexVindicated(v *Verdict, dissenters []string) error {
	var terms []string
	for _, id := range dissenters {
		terms = append(terms, termVindicated, termVindicated+id)
	}
	return s.indexAs(v, terms)
}

func (s *step) indexAs(v *Verdict, terms []string) error {
	for _, term := range terms {
		if err := s.Put(under(term).Key(v.DecidedAt, v.Round), []byte{1}); err != nil {
			return err
		}
	}
	return nil
}
