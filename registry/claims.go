package registry

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// maxClaims bounds the claims of a cluster.
const maxClaims = 256

// maxPreviewed bounds the grants of one operator that the preview of a claim names.
const maxPreviewed = 20

// CheckClaim implements [authority.Claims].
func (v rosterView) CheckClaim(b authority.Claim) error {
	for _, id := range b.Owners {
		if err := v.checkServing(id); err != nil {
			return err
		}
	}
	within, err := v.ownerships(b.Pattern)
	if err != nil {
		return err
	}
	around, err := owning(v.state, b.Pattern)
	switch {
	case err != nil:
		return err
	case around != nil && around.Claim == b.Pattern:
		return v.checkReset(b, within)
	case around != nil:
		return overlaps(b, around.Claim)
	case len(within) > 0:
		return overlaps(b, within[0].Claim)
	}
	n, err := v.number(keyClaims)
	if err == nil && n >= maxClaims {
		err = machine.Refuse(CodeTooManyDomains, "set a record within an existing claim", "there are %d claims, which is the limit", n)
	}
	return err
}

func overlaps(b authority.Claim, claim string) error {
	return machine.Refuse(CodeClaimOverlaps, "set a record within "+claim+", or claim a pattern outside it",
		"%s overlaps the claim on %s", b.Pattern, claim).With("claim", claim)
}

// claim follows membership.claimed. It checks again, because one action can complete several changes.
func (s *step) claim(b authority.Claim) error {
	if err := (rosterView{s.state}).CheckClaim(b); err != nil {
		return err
	}
	owners := slices.Sorted(slices.Values(b.Owners))
	if claimed, err := s.ownership(b.Pattern); err != nil {
		return err
	} else if claimed != nil {
		return s.announceReset(b.Pattern, owners, b.By)
	}
	n, err := s.number(keyClaims)
	if err != nil {
		return err
	}
	if err := s.tx.Put([]byte(keyClaims), strconv.AppendInt(nil, int64(n+1), 10)); err != nil {
		return err
	}
	return s.saveOwnership(&ownership{Pattern: b.Pattern, Owners: owners, Claim: b.Pattern, Claimed: s.Seq})
}

// PreviewClaim implements [authority.Claims].
func (v rosterView) PreviewClaim(b authority.Claim) ([]string, error) {
	notes := []string{fmt.Sprintf("only the principals of %s will count in %s", strings.Join(b.Owners, ", "), b.Pattern)}
	present, err := v.ownerships(b.Pattern)
	if err != nil {
		return nil, err
	}
	for _, o := range present {
		notes = append(notes, fmt.Sprintf("this is a reset: within %d days %s loses its record and its present owners [%s]",
			resetDays, o.Pattern, strings.Join(o.Owners, ", ")))
	}
	ending, err := v.grantsEndedBy(b, present)
	for _, operator := range slices.Sorted(maps.Keys(ending)) {
		grants, more := ending[operator], ""
		if len(grants) > maxPreviewed {
			grants, more = grants[:maxPreviewed], fmt.Sprintf(", and %d more", len(grants)-maxPreviewed)
		}
		notes = append(notes, fmt.Sprintf("these grants by %s stop counting there: %s%s", operator, strings.Join(grants, ", "), more))
	}
	return notes, err
}

// grantsEndedBy describes, by operator, the grants that count under a claim's pattern now and would not then.
func (s state) grantsEndedBy(b authority.Claim, present []*ownership) (map[string][]string, error) {
	ending := map[string][]string{}
	err := machine.Each(s.tx, prefixHolder, "", func(key string, _ []byte) (bool, error) {
		pattern, id, _ := strings.Cut(key, "\x00")
		if !authority.Overlap(strings.TrimPrefix(pattern, authority.Evaluation), b.Pattern) {
			return true, nil
		}
		p, err := s.registered(id)
		if err != nil {
			return false, err
		}
		counts := len(present) == 0 || slices.ContainsFunc(present, func(o *ownership) bool { return o.admits(p.Operator) })
		if counts && !slices.Contains(b.Owners, p.Operator) {
			ending[p.Operator] = append(ending[p.Operator], id+" ("+pattern+")")
		}
		return true, nil
	})
	return ending, err
}

// OwnedBy implements [authority.Claims].
func (v rosterView) OwnedBy(operator string) (patterns []string, err error) {
	all, err := v.ownerships("*")
	for _, o := range all {
		if o.admits(operator) {
			patterns = append(patterns, o.Pattern)
		}
	}
	return patterns, err
}

// passDomains gives a retired operator's place among the owners to its successor. A domain that is
// left without owners stays claimed, since releasing it would let every operator's grants count.
func (s *step) passDomains(b roster.Retire) error {
	all, err := s.ownerships("*")
	if err != nil {
		return err
	}
	for _, o := range all {
		if o.admits(b.ID) {
			if b.Imposed {
				o.overrule(s.Version, b.Successor != "")
			}
			o.pass(b)
			if err := s.saveOwnership(o); err != nil {
				return err
			}
		}
		if err := s.passReset(o.Pattern, b); err != nil {
			return err
		}
	}
	return s.endChanges(endedOutdated, func(c *pendingChange) bool {
		return slices.Contains(c.Owners, b.ID) || slices.Contains(c.Joining, b.ID)
	})
}

// rekeyOwner marks the records of an operator whose key a quorum has replaced without its approval.
func (s *step) rekeyOwner(b roster.Rekey) error {
	if !b.Imposed {
		return nil
	}
	all, err := s.ownerships("*")
	for i := 0; err == nil && i < len(all); i++ {
		if o := all[i]; o.admits(b.ID) {
			o.overrule(s.Version, true)
			err = s.saveOwnership(o)
		}
	}
	return err
}

// overrule notes that an owner has lost its place without its approval, and whether another has taken it.
// Without a record, that matters only to the notice of a reset.
func (o *ownership) overrule(version uint64, replaced bool) {
	o.Overruled = o.Version != nil || version >= feature.AgreedResets
	if o.Version != nil && replaced {
		o.Replaced = o.Version.Version
	}
}

// stale reports whether approvals under the pattern's record are marked until it is set again.
func (o *ownership) stale(r *authority.Record) bool {
	return r != nil && o.Replaced == o.Version.Version && r.Rule.HasHolders()
}

// pass takes out a retired owner. Its successor is an owner since the earlier of the two has been.
func (o *ownership) pass(b roster.Retire) {
	joined := o.Joined[b.ID]
	if o.admits(b.Successor) {
		joined = min(joined, o.Joined[b.Successor])
	}
	delete(o.Joined, b.ID)
	delete(o.Joined, b.Successor)
	if joined > 0 && b.Successor != "" {
		o.Joined[b.Successor] = joined
	}
	o.Owners = succeeded(o.Owners, b)
}

// succeeded is a list of owners, which has the retired operator, after its retirement.
func succeeded(owners []string, b roster.Retire) []string {
	owners = slices.DeleteFunc(append(owners, b.Successor), func(id string) bool { return id == b.ID || id == "" })
	slices.Sort(owners)
	return slices.Compact(owners)
}
