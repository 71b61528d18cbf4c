package registry

import (
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// SetQuota is the body of registry.quota.
type SetQuota struct {
	Principal string         `json:"principal" is:"principal" doc:"An agent or a human that you manage, or any operator."`
	Quota     *machine.Quota `json:"quota,omitempty" doc:"The new quota. Omit it to restore the default."`
}

// QuotaSet is the answer of registry.quota and the data of its event.
type QuotaSet struct {
	Principal string        `json:"principal"`
	Quota     machine.Quota `json:"quota" doc:"The requested quota."`
	InForce   bool          `json:"in_force" doc:"False while more operators must request the same quota."`
	Approvals []string      `json:"approvals" doc:"Operators that have requested this quota."`
	Needed    int           `json:"needed"`
}

// wish is what some operators want another quota to be, before [feature.ChangeQuorums].
type wish struct {
	Quota *machine.Quota `json:"quota"` // nil: the usual one
	By    []string       `json:"by"`    // ascending
	fresh bool           // it was not stored
}

// quota changes what a principal may send. Its operator decides alone, since the
// operator's own quota bounds all of them together. That one protects the other
// operators' disks: it changes when more than half of all operators ask for the
// same, the one concerned included.
func (s *step) quota(b SetQuota) (QuotaSet, error) {
	p, err := s.principal(b.Principal)
	if err != nil {
		return QuotaSet{}, err
	}
	w, needed := &wish{Quota: b.Quota, By: []string{s.Actor}}, 1
	if p != nil && p.Kind == machine.Operator {
		if err = s.checkServing(p.ID); err == nil {
			w, needed, err = s.join(b)
		}
	} else {
		p, err = s.changeable(b.Principal, false)
	}
	if err != nil {
		return QuotaSet{}, err
	}
	out := QuotaSet{Principal: p.ID, InForce: len(w.By) >= needed, Approvals: w.By, Needed: needed}
	out.Quota = machine.Principal{Kind: p.Kind, Quota: b.Quota}.QuotaOf()
	// A wish from an earlier version keeps its rules.
	votes := roster.QuotaVotesOf(s.Ctx)
	if s.Version >= feature.ChangeQuorums && votes != nil && needed > 1 && w.fresh {
		return s.requestQuota(votes, b, out)
	}
	if out.InForce {
		err = s.putQuota(p, b.Quota)
	} else {
		err = s.save(prefixWish+p.ID, w)
	}
	s.Emit("registry.quota_set", p.ID, out)
	return out, err
}

func (s state) putQuota(p *principalRecord, q *machine.Quota) error {
	p.Quota = q
	return errors.Join(s.savePrincipal(p), s.tx.Delete([]byte(prefixWish+p.ID)))
}

// requestQuota leaves the vote on an operator's quota to membership.
func (s *step) requestQuota(votes roster.QuotaVotes, b SetQuota, out QuotaSet) (QuotaSet, error) {
	q := roster.Quota{Principal: b.Principal, Quota: b.Quota}
	vote, err := votes.With(s.Actor, q)
	out.InForce, out.Approvals, out.Needed = vote.Done, vote.Approvals, vote.Needed
	s.Emit("registry.quota_requested", q.Principal, roster.QuotaRequest(q))
	if !out.InForce { // else followQuota logs it
		s.Emit("registry.quota_set", q.Principal, out)
	}
	return out, err
}

// followQuota stores a quota that the operators have approved.
func (s *step) followQuota(q roster.Quota) error {
	p, err := s.registered(q.Principal)
	if err != nil {
		return err
	}
	operators, err := s.number(keyOperators)
	if err != nil {
		return err
	}
	s.Emit("registry.quota_set", p.ID, QuotaSet{
		Principal: p.ID, Quota: machine.Principal{Kind: p.Kind, Quota: q.Quota}.QuotaOf(),
		InForce: true, Approvals: q.Approvals, Needed: operators/2 + 1,
	})
	return s.putQuota(p, q.Quota)
}

// join adds the actor to those who want the same quota for an operator. Another
// quota begins anew.
func (s *step) join(b SetQuota) (*wish, int, error) {
	operators, err := s.number(keyOperators)
	if err != nil {
		return nil, 0, err
	}
	w, err := machine.Load[wish](s.tx, prefixWish+b.Principal)
	if err != nil {
		return nil, 0, err
	}
	if w == nil || !same(w.Quota, b.Quota) {
		w = &wish{Quota: b.Quota, fresh: true}
	}
	if !slices.Contains(w.By, s.Actor) {
		w.By = append(w.By, s.Actor)
		slices.Sort(w.By)
	}
	return w, operators/2 + 1, nil
}

func same(a, b *machine.Quota) bool { return a == b || a != nil && b != nil && *a == *b }

// Wanted is another quota for an operator that waits until enough operators ask
// for the same.
type Wanted struct {
	Principal string         `json:"principal"`
	Quota     *machine.Quota `json:"quota,omitempty" doc:"Absent if the default quota is requested."`
	Approvals []string       `json:"approvals" doc:"Operators that have requested this quota."`
	Needed    int            `json:"needed"`
}

// WantedList is the answer of registry.wanted, by operator.
type WantedList struct {
	Quotas []Wanted `json:"quotas"`
}

func (s *step) wanted(struct{}) (WantedList, error) {
	out := WantedList{Quotas: []Wanted{}}
	operators, err := s.number(keyOperators)
	if err != nil {
		return out, err
	}
	err = machine.EachRecord(s.tx, prefixWish, "", func(id string, w *wish) (bool, error) {
		out.Quotas = append(out.Quotas, Wanted{Principal: id, Quota: w.Quota, Approvals: w.By, Needed: operators/2 + 1})
		return true, nil
	})
	votes := roster.QuotaVotesOf(s.Ctx)
	if err != nil || votes == nil {
		return out, err
	}
	pending, err := votes.Pending()
	for _, v := range pending {
		out.Quotas = append(out.Quotas, Wanted{Principal: v.Principal, Quota: v.Quota.Quota, Approvals: v.Approvals, Needed: v.Needed})
	}
	slices.SortStableFunc(out.Quotas, func(a, b Wanted) int { return strings.Compare(a.Principal, b.Principal) })
	return out, err
}

// account is how a principal's quota stands.
func (s *step) account(p machine.Principal) (*Account, error) {
	used, err := s.World.Usage(p.ID)
	if err != nil {
		return nil, err
	}
	a := &Account{Quota: p.QuotaOf(), Used: used.Of(p.QuotaOf(), s.Now), At: s.Now}
	if p.Kind != machine.Operator {
		return a, nil
	}
	list, err := s.wanted(struct{}{})
	for _, w := range list.Quotas {
		if w.Principal == p.ID && (a.Wanted == nil || len(w.Approvals) > len(a.Wanted.Approvals)) {
			a.Wanted = &w
		}
	}
	return a, err
}
