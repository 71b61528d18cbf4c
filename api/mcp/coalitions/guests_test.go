package coalitions_test

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/machine"
)

// lenientHost takes every invitation for one to the Coalition "new".
type lenientHost struct{}

func (lenientHost) Destination(context.Context, a2a.Redemption) (a2a.Created, error) {
	return a2a.Created{CoalitionID: "new"}, nil
}

func (lenientHost) Ended(id string) (bool, error) { return id == "ended", nil }

func TestGuestsTakeOnlyTheirShareOfTheTokens(t *testing.T) {
	for _, c := range []struct{ before, code, after string }{
		{"guest/new guest/new", "over_quota", "guest/new guest/new"},
		{"ended guest/a guest/b guest/c", "over_quota", "ended guest/a guest/b guest/c"},
		// With room, the made-up invitation fails, and its token goes again.
		{"guest/a guest/ended guest/new", "bad_invitation", "guest/a guest/new"},
		{"ada bob guest/ended", "bad_invitation", "ada bob guest/ended"},
	} {
		tokens, err := hosted.Open(hosted.Config{Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		for name := range strings.FieldsSeq(c.before) {
			if _, err := tokens.Issue(t.Context(), name, nil, 0); err != nil {
				t.Fatal(err)
			}
		}
		_, err = coalitions.NewGuests(lenientHost{}, tokens).Limit(3, 2).Redeem(t.Context(), a2a.Redemption{Invitation: "x"})
		var after []string
		for _, token := range tokens.List() {
			after = append(after, token.Name)
		}
		slices.Sort(after)
		if no, ok := machine.IsRefusal(err); !ok || no.Code != c.code || strings.Join(after, " ") != c.after {
			t.Errorf("with %s: %v, and then %s", c.before, err, after)
		}
	}
}
