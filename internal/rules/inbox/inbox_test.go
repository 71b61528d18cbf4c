package inbox_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/machine"
)

// world has the principals OPERATOR.NAME.
type world struct{ machine.World }

func (world) Principal(id string) (machine.Principal, bool, error) {
	operator, _, _ := strings.Cut(id, ".")
	return machine.Principal{ID: id, Operator: operator}, true, nil
}

func TestNoFloodCrowdsOutAnotherProposer(t *testing.T) {
	const flood, limit = 600, 20
	for name, tc := range map[string]struct {
		from        func(i int) string
		size, shown int
	}{
		"an agent of the same operator":    {func(int) string { return "ops.mal" }, 0, limit},
		"a few agents of the same":         {func(i int) string { return fmt.Sprint("ops.mal", i%10) }, 0, limit},
		"another operator's many agents":   {func(i int) string { return fmt.Sprint("other.mal", i) }, 0, limit},
		"an agent whose requests are huge": {func(int) string { return "ops.mal" }, 3 << 20, 4},
	} {
		read := 0
		requests := []inbox.Request{{Ask: machine.Ask{From: "ops.gate", Subject: "call"}}} // without a deadline, so the last
		for i := range flood {
			ask := machine.Ask{From: tc.from(i), Subject: fmt.Sprint(i), Deadline: machine.Stamp(flood - i)}
			requests = append(requests, inbox.Request{Ask: ask, Read: func() (machine.Ask, error) {
				read++
				ask.Title = strings.Repeat("x", tc.size)
				return ask, nil
			}})
		}
		asks, err := inbox.Select(world{}, requests, limit)
		if err != nil || len(asks) != tc.shown || read != tc.shown-1 || len(asks)+inbox.Omitted(asks) != flood+1 {
			t.Fatalf("%s: %d rows, %d read, %d omitted: %v", name, len(asks), read, inbox.Omitted(asks), err)
		}
		if last := asks[len(asks)-1]; last.Subject != "call" || last.Operator != "ops" || asks[0].Deadline != 1 {
			t.Errorf("%s: the rows go from %s to %s", name, asks[0].Subject, last.Subject)
		}
	}
}

func TestRowsThatAreLeftOutAreCountedWithTheirProposer(t *testing.T) {
	asks := []machine.Ask{{From: "mal", Operator: "o"}, {From: "mal", Operator: "o", Omitted: 5}, {From: "gate", Operator: "o"}}
	turns := inbox.Turns(asks)
	if kept := inbox.Keep(asks, turns[:2]); !slices.Equal(turns, []int{0, 2, 1}) || kept[0].Omitted != 6 || kept[1].Omitted != 0 {
		t.Errorf("%v: %+v", turns, kept)
	}
}
