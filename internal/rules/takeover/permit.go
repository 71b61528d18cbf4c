package takeover

// A permit is an approval between its decision and its use. It stands beside the request or the hold, so it outlasts
// the archiving of the decision. A decision from before [feature.Lapsing] has none, and is not checked.

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// CodeLapsed refuses to start a call after the time that its rule allows.
const CodeLapsed = "approval_lapsed"

// CodeRevoked refuses to start a call whose rule is not met without the yeses that have been revoked.
const CodeRevoked = "approval_revoked"

const (
	byPermit   = "p"                   // + the key of a request, a hold or a ticket: its permit
	permitEnds = machine.Schedule("l") // + that key: when the permit lapses
	byRevoked  = "z"                   // + the name of a standing approval that has covered a request: it is revoked
)

const (
	yesWork   = 100 // µs to check one yes
	lapsedFix = "do not carry out the call; if it is still wanted, ask for it again"
)

type permit struct {
	approval.Grounds
	Protocol string        `json:"protocol,omitempty"`
	Standing []string      `json:"standing,omitempty"` // the names of those that have covered the call
	Ends     machine.Stamp `json:"ends_ms,omitempty"`
	Push     pushRound     `json:"push,omitzero"` // of a request or a hold; a ticket has its own
}

// checkPermit returns why the call of the request or hold with this key may not start now, or nil.
func (s *step) checkPermit(of string) (*machine.Refusal, error) {
	p, err := machine.Load[permit](s, byPermit+of)
	if p == nil {
		return nil, err
	}
	w, err := s.withdrawalsOf(p.Push)
	if err != nil {
		return nil, err
	}
	return s.checkApproval(p, w)
}

// checkApproval is the one check of an approval at its use.
func (s *step) checkApproval(p *permit, w roundWithdrawals) (*machine.Refusal, error) {
	if p.Ends != 0 && s.Now >= p.Ends {
		return machine.Refuse(CodeLapsed, lapsedFix,
			"the approval has lapsed: the call had to start within %d ms of the decision", p.StartWithinMS), nil
	}
	for _, name := range p.Standing {
		if revoked, err := machine.Has(s, byRevoked+name); err != nil {
			return nil, err
		} else if revoked {
			return machine.Refuse(CodeRevoked, lapsedFix, "the standing approval that covered the call has been revoked"), nil
		}
	}
	if by, err := s.calledOffBy(w); err != nil {
		return nil, err
	} else if by != "" {
		return withdrawnBy(by), nil
	}
	s.Work.Spend(yesWork * len(p.Yes))
	revoked, met, err := p.Recount(s.World, w.endsYes)
	if met && revoked != nil && p.Tally != nil {
		met, err = archive.HooksOf(p.Protocol).Carries(p.Tally, revoked)
	}
	if met || err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(revoked, w.endsYes); at >= 0 {
		return withdrawnBy(revoked[at]), nil
	}
	return machine.Refuse(CodeRevoked, lapsedFix, "the rule is no longer met, because the yes of %.300s has been revoked",
		strings.Join(slices.Compact(revoked), ", ")), nil
}

// permitDecided hears an event that may have let the call of a request or a hold run. Its ticket must be issued by then.
func (s *step) permitDecided(e machine.Event) error {
	if s.Version < feature.Lapsing {
		return nil
	}
	users, err := s.usersOf(e)
	if err != nil || users == nil {
		return err
	}
	p, err := s.permitOf(e)
	if p == nil {
		return err
	}
	t, unread := s.ticket(e.Subject)
	if err = cmp.Or(err, unread); t != nil {
		p.Push = t.round()
	}
	for _, of := range users {
		err = cmp.Or(err, s.issuePermit(of, *p))
		if name, isRequest := strings.CutPrefix(of, byRequest); isRequest && t != nil {
			err = cmp.Or(err, s.review(name)) // the push may have been withdrawn while its round was open
		}
	}
	return err
}

// permitOf is nil unless the event lets a call run.
func (s *step) permitOf(e machine.Event) (*permit, error) {
	world, able := s.World.(approval.GroundsReader)
	data, err := canon.Marshal(e.Data)
	ended := approval.Read(e.Type, data)
	if !able || ended == nil || !ended.Approved && ended.Emergency == nil {
		return nil, err
	}
	p := &permit{Protocol: archive.Protocol(e.Type)}
	p.Grounds, err = world.Grounds(s.Step, p.Protocol, e.Subject, ended)
	return p, err
}

// usersOf lists the keys of the request and the hold that wait for the decision of an event.
func (s *step) usersOf(e machine.Event) (keys []string, _ error) {
	p, err := machine.Load[proposal](s, reportKey(e.Subject, archive.Protocol(e.Type)))
	if p == nil {
		return nil, err
	}
	if p.Request != "" {
		keys = append(keys, byRequest+name(p.Gate, p.Request))
	}
	h, err := holdOf(s.Tx, p.Gate, e.Subject)
	if h != nil {
		keys = append(keys, h.key())
	}
	return keys, err
}

// permitCovered gives a permit to a request, which may be nil, that these standing approvals have covered. They have
// the same approvers and terms, and need every acceptance, as in [step.conclude]. The caller stores them.
func (s *step) permitCovered(r *requestRecord, by []*standingRecord) error {
	if r == nil || s.Version < feature.Lapsing {
		return nil
	}
	first := by[0]
	var p permit
	p.Domain, p.Panel, p.StartWithinMS = first.Terms.Domain, first.panel(), first.Terms.StartWithinMS
	for _, standing := range by {
		standing.Requests, p.Standing = true, append(p.Standing, standing.name())
	}
	for _, id := range first.By {
		for _, standing := range by {
			p.Yes = append(p.Yes, approval.Yes{ID: id, KID: standing.Accepted[id].KID})
		}
	}
	p.Yes = slices.Compact(p.Yes)
	p.Needed = uint64(len(p.Yes))
	return s.issuePermit(r.key(), p)
}

func (s *step) issuePermit(of string, p permit) error {
	if p.Seq = s.Seq; p.StartWithinMS != 0 {
		p.Ends = s.Now + machine.Stamp(p.StartWithinMS)
	}
	return cmp.Or(s.dropPermit(of), s.savePermit(of, &p)) // an earlier one must not stay on the schedule
}

func (s *step) savePermit(of string, p *permit) error {
	if err := machine.Save(s, byPermit+of, p); err != nil || p.Ends == 0 {
		return err
	}
	return s.Put(permitEnds.Key(p.Ends, of), []byte{1})
}

// unschedule takes a permit off the schedule, and returns it, or nil if there is none.
func (s *step) unschedule(of string) (*permit, error) {
	p, err := machine.Load[permit](s, byPermit+of)
	if p == nil || p.Ends == 0 {
		return p, err
	}
	return p, s.Delete(permitEnds.Key(p.Ends, of))
}

func (s *step) dropPermit(of string) error {
	if p, err := s.unschedule(of); p == nil || err != nil {
		return err
	}
	return s.Delete([]byte(byPermit + of))
}

// setBackPermits moves every limit with cluster time, so that each keeps the time that it had left.
func (s *step) setBackPermits(by machine.Stamp) error {
	var limited []string
	err := machine.EachRecord(s, byPermit, "", func(of string, p *permit) (bool, error) {
		if p.Ends != 0 {
			limited = append(limited, of)
		}
		return true, nil
	})
	for _, of := range limited {
		p, unread := s.unschedule(of)
		if unread != nil {
			return unread
		}
		p.Ends = max(1, p.Ends-by)
		err = errors.Join(err, s.savePermit(of, p))
	}
	return err
}
