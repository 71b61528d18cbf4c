package lazyregexp

import (
	"fmt"
	"strings"
	"sync"
	"testing"
)

func TestTheFirstUseMayBeConcurrent(t *testing.T) {
	digits := New(`\d+`)
	var users sync.WaitGroup
	for range 8 {
		users.Go(func() {
			if got := digits.FindString("room 101"); got != "101" {
				t.Errorf("found %q, want 101", got)
			}
		})
	}
	users.Wait()
}

func TestCompileAllPanicsOnAnInvalidPatternThatNothingUses(t *testing.T) {
	New(`(unclosed`)
	defer func() {
		if said := fmt.Sprint(recover()); !strings.Contains(said, "(unclosed") {
			t.Errorf("CompileAll panicked with %s, want the pattern", said)
		}
	}()
	CompileAll()
}
