// Package gitserver is the repository's side of a pre-receive hook: its settings, the updates of a push that need an
// approval, and the record of the approvals that it has taken. Paths are relative to the git directory, where hooks run.
package gitserver

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/machine"
)

// Server is a repository with its settings.
type Server struct {
	Repository string
	Expected   approval.Expected // the rule, and whether an emergency counts

	git       *git.Repository
	protect   []string
	foldsCase bool
}

// Open reads the settings of the repository whose hook is running.
func Open(ctx context.Context) (*Server, error) {
	s := &Server{git: git.OfServerHook()}
	var failure error
	text := func(key string) string {
		value, err := s.ask(ctx, "config", "--local", "--get-all", key)
		if err == nil && strings.TrimSpace(value) == "" {
			err = badSetting("%s is missing", key)
		}
		failure = cmp.Or(failure, err)
		return value
	}
	isOn := func(key string) bool {
		value, err := s.ask(ctx, "config", "--local", "--type=bool", "--get", key)
		failure = cmp.Or(failure, err)
		return value == "true"
	}
	s.Repository, s.protect = text("deliberd.repository"), strings.Fields(text("deliberd.protect"))
	s.Expected.Emergency, s.foldsCase = isOn("deliberd.emergency"), isOn("core.ignorecase")
	rule := text("deliberd.rule")
	if failure != nil {
		return nil, failure
	}
	var err error
	if s.Expected.Rule, s.Expected.RuleVersion, err = approval.ParseRule(rule); err != nil {
		return nil, badSetting("deliberd.rule is %q, and not DOMAIN or DOMAIN@VERSION", rule)
	}
	return s, nil
}

const setupFix = "have the server's administrator follow `deliberd help protect-branch`"

func badSetting(format string, args ...any) error {
	return machine.Refuse(machine.CodeMalformed, setupFix, "the server's setting "+format, args...)
}

// ask returns git's answer, which is empty if git has found nothing.
func (s *Server) ask(ctx context.Context, command string, args ...string) (string, error) {
	out, err := s.git.Run(ctx, command, args...)
	switch exit, failed := errors.AsType[*git.ExitError](err); {
	case failed && exit.Status == 1:
		return "", nil
	case err != nil:
		return "", machine.Refuse(machine.CodeMalformed, setupFix, "the server's repository cannot be read: %v", err)
	}
	return strings.TrimSuffix(out, "\n"), nil
}
