package policy

import (
	"errors"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/secret"
)

// SecretsOf lists the patterns of a tool's secret arguments: the policy's, and those of every
// rule that can apply to the tool, whatever its condition.
func (p *Policy) SecretsOf(tool string) []string {
	names := slices.Clone(p.Secrets)
	for _, r := range p.RulesOf(tool) {
		names = append(names, r.Secrets...)
	}
	for _, r := range p.respelled().RulesOf(tool) {
		if !r.selects(tool) {
			names = append(names, r.Secrets...)
		}
	}
	return names
}

func checkSecrets(patterns []string) error {
	if pattern, found := secret.Names(patterns).Useless(); found {
		return fmt.Errorf("`secrets` has %q; list single names, which match at any depth and in which only * is special", pattern)
	}
	return nil
}

// secretPaths are the places of a call's secrets, which no error may quote.
type secretPaths [][]string

func (s secretPaths) cover(at []string) bool {
	return slices.ContainsFunc(s, func(path []string) bool { return len(path) <= len(at) && slices.Equal(path, at[:len(path)]) })
}

// detail is the text of an error that can quote any of the arguments.
func (s secretPaths) detail(err error) string {
	if len(s) == 0 {
		return err.Error()
	}
	if e, ok := errors.AsType[*canon.Error](err); ok {
		return string(e.Code)
	}
	return "the details are left out, because they could contain a secret"
}
