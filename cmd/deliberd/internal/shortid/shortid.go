// Package shortid completes the beginning or the end of an ID, as users type it.
package shortid

import (
	"context"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// CodeAmbiguous refuses a short ID that several IDs begin or end with.
const CodeAmbiguous = "ambiguous_id"

// MinLength is the fewest characters of a short ID.
const MinLength = 4

const maxListed = 10

// Bare is a short ID without the ellipsis with which it may have been printed.
func Bare(short string) string { return strings.Trim(short, "…. ") }

var (
	wholeULID = lazyregexp.New(`^[0-9A-HJKMNP-TV-Z]{26}$`)
	partULID  = lazyregexp.New(`^[0-9A-HJKMNP-TV-Za-hjkmnp-tv-z]{4,26}$`)
)

// IsULID reports whether id is a whole ULID.
func IsULID(id string) bool { return wholeULID.MatchString(id) }

// OfULID reports whether text may be a part of a ULID, or one in lower case.
func OfULID(text string) bool { return !IsULID(text) && partULID.MatchString(Bare(text)) }

// Complete returns the one of ids that is short, or else begins or ends with it. Case
// counts only where that decides. Without such an ID it returns short as it is, for the
// command to refuse in its own terms.
func Complete(short string, ids []string) (string, error) {
	part := Bare(short)
	if len(part) < MinLength || slices.Contains(ids, short) {
		return short, nil
	}
	found := matching(part, ids, func(s string) string { return s })
	if len(found) == 0 {
		found = matching(part, ids, strings.ToLower)
	}
	switch len(found) {
	case 0:
		return short, nil
	case 1:
		return found[0], nil
	}
	listed := strings.Join(found[:min(len(found), maxListed)], ", ")
	if len(found) > maxListed {
		listed += ", …"
	}
	return "", machine.Refuse(CodeAmbiguous, "give more of the ID; IDs of the same age differ most at their end", "%q matches %d IDs: %s", short, len(found), listed).
		With("candidates", found[:min(len(found), 100)])
}

func matching(part string, ids []string, form func(string) string) (found []string) {
	for _, id := range ids {
		_, local, qualified := strings.Cut(id, "/") // as an Agora round is
		if whole, part := form(id), form(part); strings.HasPrefix(whole, part) || strings.HasSuffix(whole, part) || qualified && strings.HasPrefix(form(local), part) {
			found = append(found, id)
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// Pages collects the IDs of every page of a list.
func Pages[T any](page func(after string) (items []T, next string, err error), id func(T) string) (ids []string, err error) {
	for after := ""; ; {
		items, next, err := page(after)
		for _, item := range items {
			ids = append(ids, id(item))
		}
		if err != nil || next == "" {
			return ids, err
		}
		after = next
	}
}

// Round completes the ID of a Deliberatic round.
func Round(ctx context.Context, c *client.Client, short string, options ...client.ReadOption) (string, error) {
	if !OfULID(short) {
		return short, nil
	}
	ids, err := RoundsWith(ctx, c, Bare(short), options...)
	if err != nil {
		return "", err
	}
	return Complete(short, ids)
}

// RoundsWith lists the Deliberatic rounds that a search for part finds.
func RoundsWith(ctx context.Context, c *client.Client, part string, options ...client.ReadOption) ([]string, error) {
	return Pages(func(after string) ([]deliberatic.Listed, string, error) {
		page, err := client.Query(ctx, c, deliberatic.QueryList, deliberatic.ListParams{Text: part, After: after}, options...)
		return page.Rounds, page.Next, err
	}, func(r deliberatic.Listed) string { return r.Round })
}
