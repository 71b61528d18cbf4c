package constitution

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/semantics"
)

// Change is one difference between two versions.
type Change struct {
	What  string `json:"what"`  // such as "boundary hb-01"
	Kind  string `json:"kind"`  // added, removed or changed
	Parts []Part `json:"parts"` // those that differ
}

// Part is a part of what changes, in the file's terms; "" where it is not there.
type Part struct {
	Name string `json:"name"`
	Old  string `json:"old,omitempty"`
	New  string `json:"new,omitempty"`
}

// String says what changes in a line, and what of it in a line each.
func (c Change) String() string {
	lines := []string{c.Kind + " " + c.What}
	add := func(name, value string) { lines = append(lines, fmt.Sprintf("  %-12s %s", name, cmp.Or(value, "-"))) }
	for _, p := range c.Parts {
		switch c.Kind {
		case "added":
			add(p.Name, p.New)
		case "removed":
			add(p.Name, p.Old)
		default:
			add(p.Name, p.Old)
			add("  becomes", p.New)
		}
	}
	return strings.Join(lines, "\n")
}

// Diff lists what changes from one constitution to the next: what is removed
// or changed in the old order, then what is added. The order of rules has no
// meaning and is no change.
func Diff(from, to *Constitution) []Change {
	before, after := from.entries(), to.entries()
	out := []Change{}
	for _, old := range before {
		i := slices.IndexFunc(after, old.sameThing)
		if i < 0 {
			out = append(out, Change{old.what, "removed", old.against(entry{})})
		} else if parts := old.against(after[i]); parts != nil {
			out = append(out, Change{old.what, "changed", parts})
		}
	}
	for _, e := range after {
		if !slices.ContainsFunc(before, e.sameThing) {
			out = append(out, Change{e.what, "added", entry{}.against(e)})
		}
	}
	return out
}

// entry is one thing of a constitution; its parts have names and values by turns.
type entry struct {
	what  string
	parts []string
}

func (e entry) sameThing(o entry) bool { return e.what == o.what }

func (e entry) against(o entry) (out []Part) {
	for i := 0; i < max(len(e.parts), len(o.parts)); i += 2 {
		var p Part
		if e.parts != nil {
			p.Name, p.Old = e.parts[i], e.parts[i+1]
		}
		if o.parts != nil {
			p.Name, p.New = o.parts[i], o.parts[i+1]
		}
		if p.Old != p.New {
			out = append(out, p)
		}
	}
	return out
}

func (c *Constitution) entries() []entry {
	out := []entry{{"constitution", []string{"name", c.Name, "version", strconv.Itoa(c.Version), "authors", strings.Join(c.Authors, ", "), "ratified", c.Ratified}}}
	for _, f := range c.Facts {
		out = append(out, entry{"fact " + f.Name, []string{"type", f.Kind()}})
	}
	for _, b := range c.Boundaries {
		out = append(out, entry{"boundary " + b.ID, []string{"rule", b.Rule, "description", b.Description}})
	}
	for _, p := range c.Preferences {
		out = append(out, entry{"preference " + p.ID, []string{"rule", p.Rule, "description", p.Description, "delta", decimal(p.Delta), "condition", p.Condition}})
	}
	if a := c.Amendment; a != nil {
		out = append(out, entry{"amendment", []string{"trigger", a.Trigger, "process", a.Process, "cooldown", a.Cooldown, "deadline", a.Deadline}})
	}
	if c.Method != "" {
		out = append(out, entry{"method", []string{"required", c.Method}})
	}
	if c.Influence != "" {
		out = append(out, entry{"influence", []string{"required", c.Influence}})
	}
	out = append(out, entry{"elo", []string{"rule", cmp.Or(c.Elo, "zero-sum")}})
	if q := c.Quorum; q != nil {
		out = append(out, entry{"quorum", []string{"minimum", strconv.Itoa(q.Minimum), "fast_path", q.FastPath,
			"timeout", q.timeout(), "threshold", decimal(q.TauNano), "electorate", q.Electorate}})
	}
	out = append(out, entry{"calibration", []string{"error", plain(c.Calibration.Error), "overconfidence", plain(c.Calibration.Overconfidence), "samples", strconv.FormatInt(c.Calibration.Samples, 10)}})
	return out
}

// decimal writes a delta as the file has it.
func decimal(nano int64) string { return plain(float64(nano) / semantics.NanoPerUnit) }

func plain(x float64) string { return strconv.FormatFloat(x, 'f', -1, 64) }
