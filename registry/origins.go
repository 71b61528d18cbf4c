package registry

import "github.com/deliberd/deliberd/internal/rules/authority"

// Provenance implements [authority.Directory].
func (v rosterView) Provenance(kid string) (authority.Provenance, error) {
	return authority.Provenance{Origin: kid}, nil
}
