package policy

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
)

// DividedCall is a call that its requester has divided into parts, and carries out itself.
type DividedCall = agentcall.Call

// Part is one thing that a [DividedCall] does, such as one command of a shell line.
type Part = agentcall.Part

// usage is an entry of [Rule.Commands], such as "git status [-s --short]".
type usage struct {
	words   []wildcard
	options []string // nil: any
}

func parseUsage(text string) (u usage, err error) {
	words, rest, limited := strings.Cut(text, "[")
	options, closed := strings.CutSuffix(strings.TrimSpace(rest), "]")
	if limited {
		u.options = append([]string{"--"}, strings.Fields(options)...)
	}
	if strings.TrimSpace(words) == "" || strings.ContainsAny(words, `;&|$'"()]`) || limited != closed || slices.ContainsFunc(u.options, func(o string) bool { return o[0] != '-' }) {
		return u, fmt.Errorf("`commands` has %q; give the first words of one command, without quotes, and then perhaps its options as in [-s --short]", text)
	}
	for word := range strings.FieldsSeq(words) {
		u.words = append(u.words, newWildcard(word, wordWildcards))
	}
	return u, nil
}

// fits reports whether a command begins with the words, and has no other options.
func (u usage) fits(words []string) bool {
	n := min(len(u.words), len(words))
	return slices.EqualFunc(u.words, words[:n], wildcard.matches) && !slices.ContainsFunc(words[n:], u.forbids)
}

// forbids reports whether a word is an option that is not listed. Listed letters can be joined, also with a number.
func (u usage) forbids(word string) bool {
	name, _, _ := strings.Cut(word, "=")
	if u.options == nil || !strings.HasPrefix(word, "-") || slices.Contains(u.options, word) || strings.HasPrefix(word, "--") && name != "--" && slices.Contains(u.options, name) {
		return false
	}
	return strings.ContainsFunc(word[1:], func(r rune) bool {
		return r == '-' || (r < '0' || r > '9') && !slices.Contains(u.options, "-"+string(r))
	})
}

// touches reports whether a command has the words in order, as `sudo /bin/git -C x push` has those of `git push`.
func (u usage) touches(words []string) bool {
	left := u.words
	for _, word := range words {
		if len(left) > 0 && (left[0].matches(word) || len(left) == len(u.words) && left[0].matches(filepath.Base(word))) {
			left = left[1:]
		}
	}
	return len(left) == 0
}

// narrow reports whether the rule looks at the parts of a call, which an MCP gate does not know.
func (r *Rule) narrow() bool { return r.Commands != nil || r.Paths != nil }

func (r *Rule) prepareParts() error {
	only := func(kinds ...string) bool {
		return !slices.ContainsFunc(r.Tools, func(tool string) bool { return !slices.Contains(kinds, tool) })
	}
	if r.Commands != nil && !only(agentcall.Shell) || r.Paths != nil && !only(agentcall.Shell, agentcall.Read, agentcall.Edit) {
		return errors.New("`commands` applies only to the tool shell, and `paths` only to shell, read and edit")
	}
	if err := r.preparePaths(); err != nil {
		return err
	}
	for _, text := range r.Commands {
		u, err := parseUsage(text)
		if err != nil {
			return err
		}
		r.usages = append(r.usages, u)
	}
	return nil
}

// compare reports whether the rule describes all of a part, and whether it describes some of it.
func (r *Rule) compare(p agentcall.Part, root string) (fits, touches bool) {
	fits, touches = !p.Opaque || !r.narrow(), true
	if r.Commands != nil {
		fits = fits && slices.ContainsFunc(r.usages, func(u usage) bool { return u.fits(p.Words) })
		touches = slices.ContainsFunc(r.usages, func(u usage) bool { return u.touches(agentcall.Spelled(p)) })
	}
	if r.Paths != nil && touches {
		holds := r.holdsPath(root)
		fits = fits && len(p.Paths) > 0 && !slices.ContainsFunc(p.Paths, func(file string) bool { return !holds(file) })
		touches = slices.ContainsFunc(p.Paths, holds)
	}
	return fits, touches
}

// RulesOfParts lists, for each part of a call, the rules that apply to it: the first that describes
// all of it, and every earlier one that describes some of it and does not allow. What cannot be
// parsed is not allowed behind a rule that might have stopped it. It refuses with bad_arguments.
func (p *Policy) RulesOfParts(call DividedCall, arguments json.RawMessage) (applying [][]*Rule, err error) {
	var rules []*Rule
	var args map[string]any
	for _, r := range p.RulesOf(call.Tool) {
		holds := !r.ReadOnly // a hook is not told of the hint
		if holds && r.condition != nil {
			if args == nil {
				_ = json.Unmarshal(arguments, &args) // the condition then fails
			}
			if holds, err = r.condition.holds(call.Tool, args); err != nil {
				return nil, machine.Refuse(CodeBadArguments, "tell the user to test optional arguments with has() in the policy", "the condition of %s fails on these arguments", r.Name)
			}
		}
		if holds {
			rules = append(rules, r)
		}
	}
	for _, part := range call.Parts {
		var found []*Rule
		for i, r := range rules {
			fits, touches := r.compare(part, call.Project)
			if doubt := slices.IndexFunc(rules[:i], func(r *Rule) bool { return r.Then != Allow }); fits && r.Then == Allow && part.Opaque && doubt >= 0 {
				r = rules[doubt]
			}
			if fits || touches && r.Then != Allow {
				found = append(found, r)
			}
			if fits {
				break
			}
		}
		applying = append(applying, found)
	}
	return applying, nil
}

// CheckKinds is [Policy.Check] for a hook or for deliberd exec. It refuses with unknown_tool or bad_policy.
func (p *Policy) CheckKinds() error {
	kinds := []string{agentcall.Shell, agentcall.Read, agentcall.Edit, agentcall.Fetch}
	for _, r := range p.Rules {
		if !slices.ContainsFunc(r.Tools, func(tool string) bool { return slices.Contains(p.RulesOf(tool), r) }) {
			earlier := p.RulesOf(r.Tools[0])
			return machine.Refuse(CodeBadPolicy, "move it up, or remove it", "%s of the policy never applies, because %s comes first", r.Name, earlier[len(earlier)-1].Name)
		}
		for i, tool := range r.Tools {
			if !slices.ContainsFunc(kinds, r.patterns[i].matches) && !strings.HasPrefix(tool, agentcall.MCP) && !strings.HasPrefix(tool, agentcall.Agent) {
				return machine.Refuse(CodeUnknownTool, "name shell, read, edit, fetch, mcp:SERVER:TOOL or agent:NAME", "%s of the policy names %q, which is no kind of tool", r.Name, tool)
			}
		}
	}
	return nil
}
