package gitserver

// A protected ref can be reached under other names: through a symbolic ref, or in another case on some file systems.

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"mvdan.cc/sh/v3/pattern"

	"github.com/deliberd/deliberd/internal/sys/git"
)

// protection is a set of refs.
type protection struct {
	patterns  []*regexp.Regexp
	foldsCase bool
}

// add takes a pattern as in a shell's case.
func (p *protection) add(glob string) error {
	for _, spelling := range []string{glob, strings.ToLower(glob)} {
		text, err := pattern.Regexp(spelling, pattern.EntireString)
		compiled, invalid := regexp.Compile(text)
		if err := cmp.Or(err, invalid); err != nil {
			return badSetting("deliberd.protect has %q, which is no pattern: %v", glob, err)
		}
		p.patterns = append(p.patterns, compiled)
	}
	return nil
}

func (p *protection) has(ref string) bool {
	if p.foldsCase && strings.ContainsFunc(ref, func(r rune) bool { return r > unicode.MaxASCII }) {
		return true // such a file system also equates other letters with ASCII's
	}
	return slices.ContainsFunc(p.patterns, func(r *regexp.Regexp) bool {
		return r.MatchString(ref) || r.MatchString(strings.ToLower(ref))
	})
}

func (s *Server) protection(ctx context.Context) (*protection, error) {
	p := &protection{foldsCase: s.foldsCase}
	listed, err := s.ask(ctx, "for-each-ref", "--format=%(if)%(symref)%(then)%(refname)%(end)")
	aliases := strings.FieldsFunc(listed, func(r rune) bool { return r == '\n' })
	for _, glob := range append([]string{"refs/replace/*"}, s.protect...) { // those change what git reads as any commit
		if err = cmp.Or(err, p.add(glob)); !pattern.HasMeta(glob, 0) {
			aliases = append(aliases, glob, strings.ToLower(glob)) // git lists only those whose target exists
		}
	}
	for _, alias := range aliases {
		if err != nil || !p.has(alias) {
			continue
		}
		var ref string
		if ref, err = s.target(ctx, alias); ref != alias { // a protected alias changes with its target
			err = p.add(pattern.QuoteMeta(string([]rune(ref)), 0))
		}
	}
	return p, err
}

// target is the ref that a push to this name changes.
func (s *Server) target(ctx context.Context, name string) (string, error) {
	ref, err := s.git.Run(ctx, "symbolic-ref", "-q", "--", name)
	if exit, failed := errors.AsType[*git.ExitError](err); failed && exit.Status > 0 { // it is no alias, or no valid name
		return name, nil
	}
	return cmp.Or(strings.TrimSuffix(ref, "\n"), name), err
}
