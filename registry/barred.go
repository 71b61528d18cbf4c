package registry

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// A rule that has lost its requesters has no defect. Only a comparison of two states shows the loss.

// Barred implements [authority.Claims]. It leaves a claim at the budget at which Defects reports it as unchecked.
func (v rosterView) Barred(now, later machine.Ctx) (out []authority.Barred, _ error) {
	next, ok := authority.ClaimsOf(later.World).(rosterView)
	if !ok {
		return nil, errors.New("registry: the later state has no registry")
	}
	before, after := v.reading(now), next.reading(later)
	old, err1 := before.ownerships("*")
	fresh, err2 := after.ownerships("*")
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	patterns := map[string][]string{} // by claim
	for _, o := range slices.Concat(old, fresh) {
		patterns[o.Claim] = append(patterns[o.Claim], o.Pattern)
	}
	was, is := before.checkedWorld(), after.checkedWorld()
	for _, claim := range slices.Sorted(maps.Keys(patterns)) {
		budget := min(claimBudget, checkBudget/len(patterns))
		was.tx.left, is.tx.left = budget, budget
		for _, pattern := range union(patterns[claim]) {
			ids, err := barredWithin(now, pattern, was, is)
			if was.tx.left < 0 || is.tx.left < 0 {
				break
			}
			if err != nil {
				return nil, err
			}
			if len(ids) > 0 {
				out = append(out, authority.Barred{Domain: pattern, Requesters: ids})
			}
		}
	}
	return out, nil
}

func barredWithin(ctx machine.Ctx, pattern string, was, is *checkedWorld) ([]string, error) {
	before, after := was.reading(ctx), is.reading(ctx)
	old, err1 := owning(before.state, pattern)
	fresh, err2 := owning(after.state, pattern)
	if err := cmp.Or(err1, err2); err != nil || old == nil || fresh == nil {
		return nil, err
	}
	stored, err := before.record(old.Pattern, old.Owners)
	if err != nil || stored.Record == nil || stored.Record.Rule == nil {
		return nil, err
	}
	was.owners, is.owners = old.Owners, fresh.Owners
	could, err1 := before.requesters(old, pattern, before.state, after.state)
	can, err2 := after.requesters(fresh, pattern, before.state, after.state)
	return slices.DeleteFunc(could, func(id string) bool {
		_, listed := slices.BinarySearch(can, id)
		return !was.principals[id].Active || listed && is.principals[id].Active
	}), cmp.Or(err1, err2)
}
