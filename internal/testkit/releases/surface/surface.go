// Package surface lists what programs outside this module can rely on: commands,
// flags, configuration keys, JSON-RPC methods, HTTP routes and MCP tools. [Read]
// takes the list from a running program. Each release's list is frozen in testdata,
// and a test in cmd/deliberd checks with [Breaks] that today's program still serves it.
package surface

import (
	"embed"
	"fmt"
	"maps"
	"os"
	"path/filepath"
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

//go:embed testdata/*.txt
var frozen embed.FS

// Releases returns the frozen list of every release, by the release's name.
func Releases() (map[string]Surface, error) {
	files, err := frozen.ReadDir("testdata")
	if err != nil {
		return nil, err
	}
	all := map[string]Surface{}
	for _, f := range files {
		text, err := frozen.ReadFile("testdata/" + f.Name())
		if err != nil {
			return nil, err
		}
		if all[strings.TrimSuffix(f.Name(), ".txt")], err = parse(string(text)); err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name(), err)
		}
	}
	return all, nil
}

// Freeze writes the list of a release into dir, which is this package's testdata.
// It never replaces a list.
func (s Surface) Freeze(dir, release string) error {
	f, err := os.OpenFile(filepath.Join(dir, release+".txt"), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	if _, err := f.WriteString(s.String()); err != nil {
		_ = f.Close() // the failed write is the error to report
		return err
	}
	return f.Close()
}
