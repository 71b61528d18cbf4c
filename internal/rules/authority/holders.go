package authority

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Grants is the part of [machine.World] from which a rule takes its holders.
type Grants interface {
	Holders(domain string) ([]string, error)
	Grant(principal, domain string) (machine.Grant, bool, error)
}

// grantsOf disregards who owns the holders' domain. Only [Rule.Among] confines a rule's holders, so
// that no other record can give or take its seats.
func grantsOf(w machine.World) Grants {
	if d, ok := Of(w).(interface{ Unconfined() Grants }); ok {
		return d.Unconfined()
	}
	return w
}

// hasAuthority reports whether a principal has been granted authority in a holders' domain.
func hasAuthority(w machine.World, id, domain string) (bool, error) {
	grant, _, err := grantsOf(w).Grant(id, domain)
	return Positive(grant.Authority), err
}

// has reports whether a principal belongs to one of the rule's groups.
func (r *Rule) has(w machine.World, g Group, id string) (bool, error) {
	if g.Holders == "" {
		_, named := g.Members[id]
		return named, nil
	}
	who, _, err := w.Principal(id)
	if err != nil || r.Among != nil && !slices.Contains(r.Among, who.Operator) {
		return false, err
	}
	return hasAuthority(w, id, g.Holders)
}

// Names reports whether a principal belongs to any group of the rule, which may be nil. It lists no holders.
func (r *Rule) Names(w machine.World, id string) (named bool, err error) {
	for i := 0; r != nil && i < len(r.Groups) && !named && err == nil; i++ {
		named, err = r.has(w, r.Groups[i], id)
	}
	return named, err
}
