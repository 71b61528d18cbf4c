package registry

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// QueryShared lists where operators can decide for one another.
var QueryShared = machine.DeclareQuery(table, "shared", "List the unowned domains in which several operators have granted authority.", (*step).shared)

// maxShared bounds the rows of registry.shared.
const maxShared = 50

// SharedList is the result of registry.shared, ascending by pattern.
type SharedList struct {
	Domains  []SharedDomain `json:"domains"`
	Omitted  int            `json:"omitted,omitempty" doc:"How many further domains are shared."`
	Confined bool           `json:"confined" doc:"A classified tool call is resolved only by people of its requester's operator, as from state-machine version 4."`
}

// SharedDomain is a granted pattern outside every claim.
type SharedDomain struct {
	Pattern   string   `json:"pattern"`
	Operators []string `json:"operators" doc:"Those whose principals have authority there, by this pattern or a wider one."`
}

func (s *step) shared(struct{}) (SharedList, error) {
	list, err := s.sharedDomains()
	list.Confined = true
	return list, err
}

// sharedDomains leaves out a pattern whose operators are the same as those of a wider one.
func (s state) sharedDomains() (SharedList, error) {
	out := SharedList{Domains: []SharedDomain{}}
	granted, err := s.authorities()
	if err != nil {
		return out, err
	}
	for _, pattern := range slices.Sorted(maps.Keys(granted)) {
		d := SharedDomain{Pattern: pattern}
		for _, wider := range enclosing(pattern) {
			if wider != pattern {
				d.Operators = union(d.Operators, granted[wider].Operators)
			}
		}
		own := granted[pattern]
		if len(without(own.Operators, d.Operators)) == 0 {
			continue
		}
		d.Operators = union(d.Operators, own.Operators)
		switch o, err := owningGrants(s, pattern); {
		case err != nil:
			return out, err
		case o != nil || len(d.Operators) < 2:
		case len(out.Domains) == maxShared:
			out.Omitted++
		default:
			out.Domains = append(out.Domains, d)
		}
	}
	return out, nil
}

// authorities says for each pattern whose principals have a grant with authority under it.
func (s state) authorities() (map[string]SharedDomain, error) {
	granted := map[string]SharedDomain{}
	err := machine.Each(s.tx, prefixHolder, "", func(key string, _ []byte) (bool, error) {
		pattern, id, _ := strings.Cut(key, "\x00")
		g, err := s.grantOf(id, pattern)
		if err != nil || g == nil || !authority.Positive(g.Authority) {
			return err == nil, err
		}
		p, err := s.registered(id)
		if err != nil {
			return false, err
		}
		d := granted[pattern]
		d.Operators = union(d.Operators, []string{p.Operator})
		granted[pattern] = d
		return true, nil
	})
	return granted, err
}
