package gitserver

// Git gives a hook the updates on standard input, and the push options in its environment.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

const maxLine = 64 << 10 // a packet of git's protocol

// Push is a push that needs an approval.
type Push struct {
	handover.Push // its protected updates, in git's order

	// Hashes name it. A person asks for the protected updates, whereas a hook cannot know them, and asks for all.
	Hashes []string
	Round  string // from -o approval=ROUND, if given
}

// Read returns nil for a push that changes no protected ref.
func (s *Server) Read(ctx context.Context, in io.Reader) (*Push, error) {
	protected, err := s.protection(ctx)
	if err != nil {
		return nil, err
	}
	all := handover.Push{Repository: s.Repository}
	p := &Push{Push: all, Round: namedRound()}
	for lines := input.NewLines(in, maxLine); ; {
		u, err := nextUpdate(lines)
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		ref, err := s.target(ctx, u.Ref)
		if err != nil {
			return nil, err
		}
		needsApproval := protected.has(u.Ref) || protected.has(ref)
		u.Ref = asText(ref)
		if all.Updates = append(all.Updates, u); needsApproval {
			p.Updates = append(p.Updates, u)
		}
	}
	if p.Updates == nil {
		return nil, nil
	}
	if err := s.refuseDenied(ctx, p.Updates); err != nil {
		return nil, err
	}
	hash, err := p.Hash()
	if err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "push fewer refs at a time",
			"no approval can list these %d protected refs: %v", len(p.Updates), err)
	}
	whole, _ := all.Hash() // what is too large for a hash has no approval
	p.Hashes = slices.Compact([]string{hash, cmp.Or(whole, hash)})
	return p, nil
}

var updateLine = lazyregexp.New(`^([0-9a-f]{40,64}) ([0-9a-f]{40,64}) ([^\x00- \\]+)$`)

func nextUpdate(lines *input.Lines) (handover.Update, error) {
	line, err := lines.Next()
	if err != nil && !errors.Is(err, input.ErrTooLong) {
		return handover.Update{}, err
	}
	fields := updateLine.FindStringSubmatch(string(line))
	if fields == nil || err != nil {
		return handover.Update{}, machine.Refuse(machine.CodeMalformed, "have git run this command as its pre-receive hook",
			"a line of the input is not OLD NEW REF: %.100q", line)
	}
	return handover.Update{Old: fields[1], New: fields[2], Ref: fields[3]}, nil
}

// asText escapes a name that JSON cannot hold. No ref has a backslash, so no two refs get the same text.
func asText(ref string) string {
	if utf8.ValidString(ref) {
		return ref
	}
	quoted := strconv.QuoteToASCII(ref)
	return quoted[1 : len(quoted)-1]
}

func namedRound() string {
	for i := 0; ; i++ {
		option, given := os.LookupEnv(fmt.Sprint("GIT_PUSH_OPTION_", i))
		if round, names := strings.CutPrefix(option, "approval="); names || !given {
			return round
		}
	}
}
