package listing

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine"
)

// sorted is a Tx of ascending keys that counts its ranges and the keys that they visit.
type sorted struct {
	machine.Tx
	keys []string
	work int
}

func (s *sorted) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	s.work++
	for i, _ := slices.BinarySearch(s.keys, string(from)); i < len(s.keys) && (to == nil || s.keys[i] < string(to)); i++ {
		s.work++
		if more, err := f([]byte(s.keys[i]), nil); err != nil || !more {
			return err
		}
	}
	return nil
}

func TestPagesInEitherDirectionListEveryIDOnce(t *testing.T) {
	t.Parallel()
	id := rapid.SliceOfN(rapid.SampledFrom([]byte{0, 1, 'a', 'b', 0xfe}), 1, 6)
	rapid.Check(t, func(t *rapid.T) {
		var ids []string
		for _, b := range rapid.SliceOfN(id, rapid.IntRange(0, 200).Draw(t, "least"), 300).Draw(t, "ids") {
			ids = append(ids, string(b))
		}
		slices.Sort(ids)
		ids = slices.Compact(ids)
		tx := &sorted{keys: []string{"o"}}
		for _, id := range ids {
			tx.keys = append(tx.keys, "p/"+id)
		}
		tx.keys = append(tx.keys, "p0")
		page := Page{Newest: rapid.Bool().Draw(t, "newest"), Limit: rapid.IntRange(20, 100).Draw(t, "limit")}
		if page.Newest {
			slices.Reverse(ids)
		}
		for _, source := range []Source{Under(tx, "p/"), Of(ids)} {
			var got []string
			for first := true; first || page.After != ""; first = false {
				before := len(got)
				page.After, _ = page.Fill(source, func(id string) (bool, error) { got = append(got, id); return true, nil })
				if n := len(got) - before; n > page.Limit || page.After != "" && n < page.Limit || n == 0 && !first {
					t.Fatalf("a page has %d ids, and the cursor %q", n, page.After)
				}
			}
			if !slices.Equal(got, ids) {
				t.Fatalf("got %q, want %q", got, ids)
			}
		}
	})
}

func numbered(n int) *sorted {
	tx := new(sorted)
	for i := range n {
		tx.keys = append(tx.keys, fmt.Sprintf("p/01K%09d", i))
	}
	return tx
}

func TestTheLastIDsOfManyCostLittle(t *testing.T) {
	t.Parallel()
	tx := numbered(100_000)
	if ids, _ := Under(tx, "p/").Last(50); len(ids) != 50 || ids[0] != "01K000099999" || tx.work > 1000 {
		t.Errorf("got %q for %d reads", ids, tx.work)
	}
	tx.work = 0
	if ids, _ := Under(tx, "p/").Last(MaxLooked); len(ids) != MaxLooked || tx.work > 6*MaxLooked {
		t.Errorf("got %d ids for %d reads", len(ids), tx.work)
	}
}

func TestAPageThatFindsNothingEndsAndContinues(t *testing.T) {
	t.Parallel()
	source := Under(numbered(MaxLooked+1), "p/")
	for text, want := range map[string]int{"": MaxLooked, strings.Repeat("x", maxSearched/2+1): 2} {
		page, looked := Page{Limit: 1, Text: "y"}, 0
		next, _ := page.Fill(source, func(string) (bool, error) { looked++; return page.Matches(text), nil })
		if looked != want || next != fmt.Sprintf("01K%09d", want-1) {
			t.Errorf("it looks at %d ids and continues after %q, want %d", looked, next, want)
		}
	}
}

func TestATextMatchesIfItHasEveryWordInAnyCase(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{"": true, " ": true, "ÜBER pay": true, "eur": true, "pay usd": false, "eurüber": false} {
		page, got := Page{Limit: 1, Text: text}, false
		_, _ = page.Fill(Of([]string{"id"}), func(string) (bool, error) { got = page.Matches("Pay 5 EUR", "überall"); return got, nil })
		if got != want {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}
