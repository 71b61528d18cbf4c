package agora

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/handover"
)

// handoverOf notes the pushes in a new round's action, which a git server will ask about. It is nil if there are none.
func (s *step) handoverOf(p Proposal) *handover.Handover {
	if s.Version < feature.Changes {
		return nil
	}
	h := handover.Of(p.Action)
	if h.Targets == nil {
		return nil
	}
	s.Work.Spend(len(p.Action) / 10)
	h.KID, h.Opened = s.KID, s.Seq
	return &h
}
