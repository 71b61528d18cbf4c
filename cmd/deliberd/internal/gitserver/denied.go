package gitserver

// Git applies its own settings after the hook. An update that they forbid must cost nobody an approval.

import (
	"context"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

func (s *Server) refuseDenied(ctx context.Context, updates []handover.Update) error {
	for _, u := range updates {
		setting, err := s.deniedBy(ctx, toolcall.Update{Ref: u.Ref, Old: u.Old, New: u.New})
		if err != nil {
			return err
		} else if setting != "" {
			return machine.Refuse(machine.CodeNotAuthorized, "push another update, or ask the server's administrator",
				"git's setting %s forbids this update of %s, even with an approval", setting, u.Ref)
		}
	}
	return nil
}

// deniedBy names the setting that forbids an update, if one does.
func (s *Server) deniedBy(ctx context.Context, u toolcall.Update) (string, error) {
	const forces, deletes, current = "receive.denyNonFastForwards", "receive.denyDeletes", "receive.denyDeleteCurrent"
	if u.Creates() || !strings.HasPrefix(u.Ref, "refs/heads/") {
		return "", nil
	}
	if !u.Deletes() {
		if on, err := s.ask(ctx, "config", "--type=bool", "--get", forces); on != "true" {
			return "", err
		}
		if base, err := s.ask(ctx, "merge-base", u.Old, u.New); err != nil || base == u.Old {
			return "", err
		}
		return forces, nil
	}
	if on, err := s.ask(ctx, "config", "--type=bool", "--get", deletes); err != nil || on == "true" {
		return deletes, err
	}
	if head, err := s.target(ctx, "HEAD"); head != u.Ref {
		return "", err
	}
	action, err := s.ask(ctx, "config", "--get", current)
	if slices.Contains([]string{"", "true", "refuse"}, action) {
		return current, err
	}
	return "", nil
}
