package coalitionstart

import (
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/rules/pack"
)

// Suggestion is a pack that may fit a goal.
type Suggestion struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	Why     string `json:"why"`
}

// suggest names the latest version of the pack with the most phrases in the goal; none on a tie.
func suggest(goal string, packs []*pack.Definition) (best *Suggestion) {
	goal, most := words(goal), 0
	for _, p := range packs {
		if latest, _ := find(packs, &PackRef{Name: p.Name}); p != latest || p.Suggest == nil {
			continue
		}
		var found []string
		for _, phrase := range slices.Concat(p.Suggest.Keywords, p.Suggest.Examples) {
			if w := words(phrase); strings.TrimSpace(w) != "" && strings.Contains(goal, w) && !slices.Contains(found, phrase) {
				found = append(found, phrase)
			}
		}
		if len(found) > most {
			most, best = len(found), &Suggestion{p.Name, p.Version, "the goal says: " + strings.Join(found, ", ")}
		} else if len(found) == most {
			best = nil
		}
	}
	return best
}

// words is a text in lowercase with one space around each word, so that only whole words match.
func words(text string) string {
	return " " + strings.Join(strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) && !unicode.IsMark(r) }), " ") + " "
}
