package input

import (
	"encoding/csv"
	"errors"
	"slices"
	"strings"
)

// List splits text at commas and line ends, trims the items and drops empty ones.
// An item in double quotes may contain a comma.
func List(text string) ([]string, error) {
	r := csv.NewReader(strings.NewReader(strings.TrimSpace(text)))
	r.TrimLeadingSpace, r.FieldsPerRecord = true, -1
	lines, err := r.ReadAll()
	if err != nil {
		return nil, errors.New("not a list such as a,b,c; a double quote must enclose a whole item")
	}
	items := []string{}
	for _, item := range slices.Concat(lines...) {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items, nil
}

// Keyword returns the one of words that text spells, in any case and with - for _
// or the reverse.
func Keyword[T ~string](text string, words ...T) (T, error) {
	plain := func(s string) string { return strings.ReplaceAll(strings.TrimSpace(s), "-", "_") }
	names := make([]string, len(words))
	for i, word := range words {
		if names[i] = string(word); strings.EqualFold(plain(text), plain(names[i])) {
			return word, nil
		}
	}
	return T(text), errors.New("not one of " + strings.Join(names, ", "))
}

// Fold is [Keyword] for a caller that refuses other text itself: that stays as it is.
func Fold[S, T ~string](text S, words ...T) T {
	word, _ := Keyword(string(text), words...)
	return word
}

// Bool parses true or false, yes or no, on or off, their initials, 1 or 0.
func Bool(text string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(text)) {
	case "true", "t", "yes", "y", "on", "1":
		return true, nil
	case "false", "f", "no", "n", "off", "0":
		return false, nil
	}
	return false, errors.New("not true or false")
}
