package bounce

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Fate is what became of a note during a run.
type Fate string

// The fates.
const (
	FateResolved   Fate = "resolved"
	FateExpired    Fate = "expired" // resolved only after two or more passes had left it standing
	FateUnresolved Fate = "unresolved"
	FateDeleted    Fate = "deleted-with-section"
)

// LedgerEntry follows one note through a run. Type, Heading and Text identify it, in lower
// case and without punctuation.
type LedgerEntry struct {
	Type      string `json:"type"` // the marker
	Heading   string `json:"heading"`
	Text      string `json:"text"`       // 80 bytes of its first line
	FirstPass int    `json:"first_pass"` // 0 is the input
	LastPass  int    `json:"last_pass"`
	Fate      Fate   `json:"fate"`
}

func (n Note) ledgerKey() LedgerEntry {
	first, _, _ := strings.Cut(n.Text, "\n")
	return LedgerEntry{Type: ucd.ToLower(strings.Trim(n.Marker, "[]")), Heading: normalize(n.Section), Text: clip(normalize(first), 80)}
}

// ledger lists the notes of the input and of all passes, sorted by what identifies them.
func (a Artifacts) ledger(final Scan) []LedgerEntry {
	entries, index := []LedgerEntry{}, map[LedgerEntry]int{}
	var sections []map[string]bool
	for pass, document := range slices.Concat([]string{a.Baseline}, a.Passes) {
		scan := a.State.scan(document)
		sections = append(sections, scan.sections)
		for _, n := range scan.Notes {
			key := n.ledgerKey()
			if _, seen := index[key]; !seen {
				index[key], entries = len(entries), append(entries, key)
				entries[index[key]].FirstPass = pass
			}
			entries[index[key]].LastPass = pass
		}
	}
	sections = append(sections, final.sections)
	for i, e := range entries {
		switch {
		case e.Heading != "" && !sections[e.LastPass+1][e.Heading]:
			entries[i].Fate = FateDeleted
		case e.LastPass-e.FirstPass >= 2:
			entries[i].Fate = FateExpired
		default:
			entries[i].Fate = FateResolved
		}
	}
	for _, n := range final.Notes {
		if i, seen := index[n.ledgerKey()]; seen {
			entries[i].Fate = FateUnresolved
		}
	}
	slices.SortFunc(entries, func(a, b LedgerEntry) int {
		return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Heading, b.Heading), cmp.Compare(a.Text, b.Text))
	})
	return entries
}
