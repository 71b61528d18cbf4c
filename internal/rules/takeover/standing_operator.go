package takeover

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

// managed returns a restricted standing approval as its requester's operator sees it. That operator
// answers for what its agents may do unasked, so it lists and revokes these although it was not asked.
// The result is nil for anybody else, for an offer, and below [feature.Authority].
func (s *step) managed(r *standingRecord) (*Standing, error) {
	if s.Version < feature.Authority || r.By == nil || r.Expires <= s.Now {
		return nil, nil
	}
	gate, _, err := s.World.Principal(r.Gate)
	if err != nil || gate.Operator != s.Actor {
		return nil, err
	}
	if lapsed, err := s.lapsed(r); err != nil || lapsed {
		return nil, err
	}
	seen := r.response()
	if r.Protocol != "agora" { // a domain's owners read its rounds, but a classified call needs a clearance
		seen.Scopes, seen.Run, seen.Project, seen.Withheld = []toolcall.Scope{}, "", "", true
	}
	return &seen, nil
}

// seen returns a standing approval or an offer as the actor may see it, or nil.
func (s *step) seen(r *standingRecord) (*Standing, error) {
	if concerns, err := s.concerns(r); concerns || err != nil {
		return &r.Standing, err
	}
	return s.managed(r)
}
