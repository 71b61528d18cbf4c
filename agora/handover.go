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
	targets := handover.Targets(p.Action)
	if targets == nil {
		return nil
	}
	s.Work.Spend(len(p.Action) / 20)
	return &handover.Handover{Targets: targets, KID: s.KID, Opened: s.Seq}
}
