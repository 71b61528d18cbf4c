// Package surface lists what the user docs promise to programs outside this module: commands, flags, configuration
// keys, JSON-RPC methods, HTTP routes and MCP tools. [Read] takes the list from a running program, and leaves out what
// is hidden or deprecated. The file released.txt holds the list of the last release, and a test in cmd/deliberd checks
// with [Breaks] that today's program still serves it.
//
// At a release, the command in the directory write replaces that file. To break the list on purpose, give the upgrade
// step in CHANGELOG.md, and change or delete the list's line in the same commit.
package surface

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Surface maps each item ("rpc agora.vote") to its facts ("params.body.choice =\"yes\"").
type Surface map[string]Facts

// Facts is a set of facts. A fact is a subject, a space, and what holds for the subject.
type Facts map[string]bool

// item returns an item's facts, and adds the item if it is new.
func (s Surface) item(name string) Facts {
	if s[name] == nil {
		s[name] = Facts{}
	}
	return s[name]
}

// String writes each item on a line, followed by one indented line for each subject.
func (s Surface) String() string {
	var b strings.Builder
	for _, item := range slices.Sorted(maps.Keys(s)) {
		b.WriteString(item)
		last := ""
		for _, fact := range slices.Sorted(maps.Keys(s[item])) {
			subject, holds, _ := strings.Cut(fact, " ")
			if subject != last {
				b.WriteString("\n\t" + subject)
			}
			b.WriteString("\t" + holds)
			last = subject
		}
		b.WriteString("\n")
	}
	return b.String()
}

// parse reads what [Surface.String] writes.
func parse(text string) (Surface, error) {
	s := Surface{}
	var facts Facts
	for line := range strings.Lines(text) {
		fields := strings.Split(strings.NewReplacer("\r", "", "\n", "").Replace(line), "\t")
		switch {
		case len(fields) == 1 && fields[0] != "":
			facts = s.item(fields[0])
		case len(fields) < 3 || fields[0] != "" || fields[1] == "" || strings.Contains(fields[1], " ") || facts == nil:
			return nil, fmt.Errorf("%q is neither an item nor a fact of one", line)
		default:
			for _, holds := range fields[2:] {
				facts[fields[1]+" "+holds] = true
			}
		}
	}
	return s, nil
}

// ReleasedFile is the list of the last release, from the module's root.
const ReleasedFile = "internal/testkit/releases/surface/released.txt"

//go:embed released.txt
var released string

// Released returns the list of the last release.
func Released() (Surface, error) { return parse(released) }
