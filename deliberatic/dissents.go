package deliberatic

import (
	"github.com/deliberd/deliberd/machine"
)

// DissentStatus is what became of a dissent.
type DissentStatus string

// Nobody has told the outcome yet, or the dissenter was right, or wrong.
const (
	DissentOpen       DissentStatus = "open"
	DissentVindicated DissentStatus = "vindicated"
	DissentRefuted    DissentStatus = "refuted"
)

// DissentRecord is a dissent with what became of it (§4.2, §6.1).
type DissentRecord struct {
	Round  string `json:"round"`
	Domain string `json:"domain,omitempty"`
	Winner string `json:"winner"` // the position that it stood against
	Dissent
	At        Stamp         `json:"at_ms"` // of the verdict
	Status    DissentStatus `json:"status"`
	By        string        `json:"settled_by,omitempty"`
	SettledAt Stamp         `json:"settled_ms,omitempty"`
	K         float64       `json:"k,omitempty" doc:"Under the literal Elo rule, the dissenter's K in this round, which its bonus uses."`
}

// file keeps a verdict's dissents as records. The verdict must not have moved the ratings yet.
func (s *step) file(v *Verdict) error {
	for _, d := range v.Dissents {
		record := &DissentRecord{Round: v.Round, Domain: s.ratedDomain(), Winner: v.Winner, Dissent: d,
			At: v.DecidedAt, Status: DissentOpen}
		if s.round.literalElo() {
			r, _, err := s.rating(d.Agent, record.Domain)
			if err != nil {
				return err
			}
			record.K = r.Standing.K(record.Domain == "")
		}
		if err := s.saveDissent(record); err != nil {
			return err
		}
		if err := s.Put(key('J', d.Agent, "\x00", v.Round), []byte{1}); err != nil {
			return err
		}
	}
	return nil
}

func (s *step) saveDissent(d *DissentRecord) error { return s.save(key('D', d.Round, d.Agent), d) }

// dissentsOf lists a round's dissents, ascending by agent.
func (s *step) dissentsOf(round string) (out []*DissentRecord, err error) {
	err = machine.EachRecord(s.Tx, key('D', round), "", func(_ string, d *DissentRecord) (bool, error) { out = append(out, d); return true, nil })
	return out, err
}

// maxLooked is how many records one page looks at, so that a rare one does not
// cost a read of all.
const maxLooked = 10_000

// DissentsParams chooses dissents; all are optional.
type DissentsParams struct {
	Agent  string        `json:"agent,omitempty" is:"principal" doc:"Only dissents by this participant."`
	Domain string        `json:"domain,omitempty" is:"domain" doc:"Only dissents in rounds of exactly this domain."`
	Status DissentStatus `json:"status,omitempty" enum:"open,vindicated,refuted"`
	After  string        `json:"after,omitempty" minLength:"1" maxLength:"256" doc:"Pagination cursor: the next field of the previous page."`
	Limit  int           `json:"limit,omitempty" minimum:"1" maximum:"1000" doc:"Maximum number of dissents; 100 by default."`
}

// DissentList is a page of dissents, the oldest round first; Next continues it, empty
// at the end. A page may be short where few of many are wanted.
type DissentList struct {
	Dissents []DissentRecord `json:"dissents"`
	Next     string          `json:"next,omitempty"`
}

func (s *step) listDissents(p DissentsParams) (DissentList, error) {
	out, looked, last := DissentList{Dissents: []DissentRecord{}}, 0, ""
	prefix := key('D')
	if p.Agent != "" {
		prefix = key('J', p.Agent, "\x00")
	}
	err := machine.Each(s.Tx, prefix, p.After, func(rest string, _ []byte) (bool, error) {
		if looked++; len(out.Dissents) == pageOf(p.Limit) || looked > maxLooked {
			out.Next = last
			return false, nil
		}
		last = rest
		d, err := machine.Load[DissentRecord](s.Tx, key('D', rest, p.Agent))
		if err == nil && (p.Domain == "" || p.Domain == d.Domain) && (p.Status == "" || p.Status == d.Status) {
			out.Dissents = append(out.Dissents, *d)
		}
		return true, err
	})
	return out, err
}
