package shortid

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/machine"
)

// Named is something that users may call by its name in place of its ID.
type Named struct {
	ID, Name string
	About    string // further words that may identify it
	Past     bool   // finished: it loses against a current one that fits as well
}

// IsName reports whether text is worth looking up, which a whole ID is not.
func IsName(text string) bool {
	return text != "" && (len(text) != 26 || strings.IndexFunc(text, func(r rune) bool { return !unicode.IsUpper(r) && !unicode.IsDigit(r) }) >= 0)
}

// Find returns the ID that text is a part of, as [Complete] does, or else of the one thing that
// it names: by its whole name, or by beginnings of its words. what is the kind, for errors.
func Find(text, what string, all []Named) (string, error) {
	var ids []string
	for _, n := range all {
		ids = append(ids, n.ID)
	}
	if id, err := Complete(text, ids); err != nil || slices.Contains(ids, id) {
		return id, err
	}
	given := words(text)
	whole := func(n Named) bool { return strings.EqualFold(strings.TrimSpace(n.Name), strings.TrimSpace(text)) }
	partly := func(n Named) bool { return len(given) > 0 && beginAll(given, words(n.Name+" "+n.About)) }
	for _, fits := range []func(Named) bool{whole, partly} {
		found := slices.DeleteFunc(slices.Clone(all), func(n Named) bool { return !fits(n) })
		if current := slices.DeleteFunc(slices.Clone(found), func(n Named) bool { return n.Past }); len(current) > 0 {
			found = current
		}
		if len(found) == 1 {
			return found[0].ID, nil
		} else if len(found) > 1 {
			return "", machine.Refuse(CodeAmbiguous, "give more words or the ID of one of these:"+list(found), "%.80q fits more than one %s", text, what)
		}
	}
	fix := "there is none yet"
	if len(all) > 0 {
		fix = "give words or the ID of one of these:" + list(all)
	}
	return "", machine.Refuse(machine.CodeNotFound, fix, "%.80q names no %s", text, what)
}

func words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) && !unicode.IsMark(r) })
}

// beginAll reports whether each given word begins one of the words. A number must be whole.
func beginAll(given, words []string) bool {
	return !slices.ContainsFunc(given, func(g string) bool {
		return !slices.ContainsFunc(words, func(w string) bool { return w == g || strings.HasPrefix(w, g) && strings.Trim(g, "0123456789") != "" })
	})
}

func list(all []Named) (lines string) {
	for _, n := range all[:min(len(all), maxListed)] {
		lines += fmt.Sprintf("\n  %s  %.100q", n.ID, strings.TrimSuffix(n.Name+": "+n.About, ": "))
	}
	if len(all) > maxListed {
		lines += "\n  …"
	}
	return lines
}
