package nemesis

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/jepsen/cluster"
)

func TestPartitionsHaveTheirShapes(t *testing.T) {
	for _, c := range []struct {
		shape   shape
		reaches string // by node, whom its packets reach
	}{
		{alone, "1 234 234 234"},
		{inMinority, "12 12 345 345 345"},
		{inMinority, "12 12 34 34"},
		{inMajority, "123 123 123 45 45"},
		{inMajority, "123 123 123 4"},
		{bridge, "12345 123 123 145 145"},
		{bridge, "123 12 13"},
		{ring, "124 123 234 134"},
		{ring, "125 123 234 345 145"},
		{ring, "12356 12346 12345 23456 13456 12456"},
		{mute, "1 123 123"},
		{deaf, "123 23 23"},
	} {
		var order []*cluster.Node
		for i := range strings.Fields(c.reaches) {
			order = append(order, &cluster.Node{Port: i + 1})
		}
		dropped, got := links(order, c.shape), ""
		for _, from := range order {
			for _, to := range order {
				if from == to || !dropped(from.Port, to.Port) {
					got += fmt.Sprint(to.Port)
				}
			}
			got += " "
		}
		if got != c.reaches+" " {
			t.Errorf("got %s, want %s", got, c.reaches)
		}
		if newcomer := 99; dropped(1, newcomer) != dropped(1, len(order)) {
			t.Errorf("%s: a newcomer does not stand with the last node", c.reaches)
		}
	}
}
