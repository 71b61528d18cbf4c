package registry

import "github.com/deliberd/deliberd/internal/rules/authority"

// Governing implements [authority.Directory].
func (v rosterView) Governing(string) (*authority.Domain, error) { return nil, nil }
