package registry

import (
	"slices"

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

// wish is what some operators want another quota to be.
type wish struct {
	Quota *machine.Quota `json:"quota"` // nil: the usual one
	By    []string       `json:"by"`    // ascending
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
	if out.InForce {
		p.Quota = b.Quota
		if err := s.savePrincipal(p); err != nil {
			return QuotaSet{}, err
		}
		err = s.tx.Delete([]byte(prefixWish + p.ID))
	} else {
		err = s.save(prefixWish+p.ID, w)
	}
	s.Emit("registry.quota_set", p.ID, out)
	return out, err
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
		w = &wish{Quota: b.Quota}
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
		if w.Principal == p.ID {
			a.Wanted = &w
		}
	}
	return a, err
}
