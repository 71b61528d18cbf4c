package registry

import (
	"errors"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// resetDays is how long the members of a claim's records know of a reset before it happens.
const resetDays = 7

const dayMS = 24 * 3600 * 1000

// DomainReset is a second claim of a pattern, which waits to remove the records within it. It is the
// context of the notice in an inbox, and the data of the events about a reset.
type DomainReset struct {
	Claim  string        `json:"claim"`
	Owners []string      `json:"owners" doc:"The owners after the reset. Each of them can call it off with registry.withdraw_domain."`
	At     machine.Stamp `json:"at_ms" doc:"When the records are removed."`
	By     []string      `json:"by,omitempty" doc:"The operators that have proposed or approved it."`

	Awaits      []string `json:"awaits,omitempty" doc:"It happens at once when all of these have sent registry.agree_reset. Not in events."`
	WithPasskey []string `json:"with_passkey,omitempty" doc:"Those whose agreement needs their pinned passkey. Not in events."`
}

// pendingReset is stored under its subject: see [prefixReset].
type pendingReset struct {
	DomainReset
	Told   []string                  `json:"told"`
	Agreed map[string]resetAgreement `json:"agreed,omitempty"` // by [partyKey]
}

func (s state) pendingReset(claim string) (*pendingReset, error) {
	return machine.Load[pendingReset](s.tx, prefixReset+claim)
}

// checkReset refuses a second claim that would change nothing.
func (s state) checkReset(b authority.Claim, within []*ownership) error {
	if len(within) > 1 || !slices.Equal(within[0].Owners, slices.Sorted(slices.Values(b.Owners))) {
		return nil
	}
	stored, err := s.record(b.Pattern, nil)
	if err != nil || stored.Record != nil {
		return err
	}
	return machine.Refuse(machine.CodeAlreadyExists, "set its record with registry.set_domain", "these operators already own %s", b.Pattern)
}

// announceReset starts the waiting time, again if a reset is already pending.
func (s *step) announceReset(claim string, owners, by []string) error {
	earlier, err := s.pendingReset(claim)
	if err == nil && earlier != nil {
		err = s.forgetReset(earlier)
	}
	if err != nil {
		return err
	}
	told, err := s.concerned(claim)
	if err != nil {
		return err
	}
	r := &pendingReset{
		DomainReset: DomainReset{Claim: claim, Owners: owners, At: s.Now + resetDays*dayMS, By: by},
		Told:        union(told, owners),
	}
	s.Emit("registry.domain_reset_announced", claim, r.DomainReset)
	return errors.Join(s.save(prefixReset+claim, r), s.post(prefixReset+claim, r.At, r.Told), s.countClaimApprovals(r))
}

// concerned lists the owners within a claim, and everybody whom a record there names.
func (s state) concerned(claim string) ([]string, error) {
	within, err := s.ownerships(claim)
	if err != nil {
		return nil, err
	}
	var ids []string
	owners := map[string][]string{} // of the records that name each holders' domain
	for _, o := range within {
		stored, err := s.record(o.Pattern, nil)
		if err != nil {
			return nil, err
		}
		for _, pin := range stored.Record.Pins() {
			ids = append(ids, pin.ID)
		}
		ids = union(ids, o.Owners)
		for _, domain := range stored.Record.HoldersDomains() {
			owners[domain] = union(owners[domain], o.Owners)
		}
	}
	for _, domain := range slices.Sorted(maps.Keys(owners)) {
		all, err1 := s.grantees(domain)
		holders, err2 := s.admitted(&ownership{Owners: owners[domain]}, all)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		ids = union(ids, holders)
	}
	return ids, nil
}

func (s state) forgetReset(r *pendingReset) error {
	return errors.Join(s.tx.Delete([]byte(prefixReset+r.Claim)), s.unpost(prefixReset+r.Claim, r.At, r.Told))
}

// reset removes the records within a claim, and gives it its new owners.
func (s *step) reset(r *pendingReset) error {
	within, err := s.ownerships(r.Claim)
	if err != nil {
		return err
	}
	for _, o := range within {
		if err := s.removeRecord(o.Pattern); err != nil {
			return err
		}
	}
	s.Emit("registry.domain_reset", r.Claim, r.DomainReset)
	return errors.Join(
		s.saveOwnership(&ownership{Pattern: r.Claim, Owners: r.Owners, Claim: r.Claim, Claimed: s.Seq}),
		s.forgetReset(r),
		s.endChanges(endedOutdated, func(c *pendingChange) bool { return authority.Encloses(r.Claim, c.Domain) }))
}

func (s state) removeRecord(pattern string) error {
	stored, err := s.record(pattern, nil)
	if err == nil && stored.Record != nil {
		stored.Record, stored.Version.Reset = nil, stored.Version.Version+1
		err = s.saveRecord(pattern, *stored)
	}
	return errors.Join(err, s.tx.Delete([]byte(prefixOwnership+pattern)))
}

// callOffReset lets an operator that the reset would make an owner take back its consent.
func (s *step) callOffReset(claim string) error {
	r, err := s.pendingReset(claim)
	switch {
	case err != nil:
		return err
	case r == nil || r.At <= s.Now:
		return machine.Refuse(machine.CodeNotFound, "registry.domain shows what is pending", "no reset of %s is pending", claim)
	case !slices.Contains(r.Owners, s.Actor):
		return machine.Refuse(machine.CodeNotAuthorized, "ask one of the owners that the new claim names; registry.domain shows them",
			"%s cannot call off the reset of %s", s.Actor, claim)
	}
	return s.dropReset(r)
}

func (s *step) dropReset(r *pendingReset) error {
	s.Emit("registry.domain_reset_withdrawn", r.Claim, r.DomainReset)
	return s.forgetReset(r)
}

// passReset follows a retirement among the owners that a pending reset names.
func (s *step) passReset(claim string, b roster.Retire) error {
	r, err := s.pendingReset(claim)
	if err != nil || r == nil || !slices.Contains(r.Owners, b.ID) {
		return err
	}
	r.Agreed = nil // they were given for other owners
	if r.Owners = succeeded(r.Owners, b); len(r.Owners) == 0 {
		return s.dropReset(r)
	}
	return s.save(prefixReset+claim, r)
}

// union merges lists into one that is ascending and has no duplicates.
func union(lists ...[]string) []string {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}
