package policy

// The team policies that release 0.6.0 has stored have lines for two kinds of laptop, with marks that are comments to
// release 0.5.0. Without this reader, their key git would silently become a comment.

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/input"
)

var (
	laterMark   = lazyregexp.New(`^( *)#after-0\.5\.0 `)
	earlierMark = lazyregexp.New(` #only-0\.5\.0\s*$`)
)

// standIns are the marked lines in the rules of those policies.
var standIns = []string{`
  - {name: own change, tools: [shell, edit], when: has(args.change), then: deny} #only-0.5.0
`, `
    #after-0.5.0 tools: ["*"]
    #after-0.5.0 does: [shared]
    tools: [shell] #only-0.5.0
    commands: [git push, git send-pack, git http-push, git subtree push, git svn dcommit, git p4 submit, #only-0.5.0
      gh pr merge, gh pr update-branch, gh repo sync, glab mr merge, glab mr accept, glab mr rebase] #only-0.5.0
`, `
  - {name: forge API, tools: [shell], commands: [gh api, glab api], does: [publish], agora: *colleague} #only-0.5.0
`}

var errMarks = errors.New("the marks #after-0.5.0 and #only-0.5.0 may only add `git`, or stand in rules exactly as in " +
	"the team policy of release 0.6.0; write other lines without a mark")

// decodeMarked refuses marks that do more than add the key git and replace the [standIns]. Whoever approves a policy
// may take a mark for a comment, so it must not hide a rule or switch one off.
func decodeMarked(f input.File) (*Policy, error) {
	text := strings.ReplaceAll(string(f.Text), "\r\n", "\n")
	f.Text = []byte(presentLines(text))
	p, err := decodeFile(f)
	if err != nil {
		return nil, err
	}
	for _, lines := range standIns {
		text = strings.ReplaceAll(text, lines, presentLines(lines))
	}
	f.Text = []byte(text)
	apparent, err := decodeFile(f)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", err, errMarks)
	}
	if apparent.Git = cmp.Or(apparent.Git, p.Git); !reflect.DeepEqual(apparent, p) {
		return nil, errMarks
	}
	return p, nil
}

// presentLines is a policy's text as this release reads it. Each line keeps its number.
func presentLines(text string) string {
	var present strings.Builder
	for line := range strings.Lines(text) {
		if earlierMark.MatchString(line) {
			line = "\n"
		}
		present.WriteString(laterMark.ReplaceAllString(line, "$1"))
	}
	return present.String()
}
