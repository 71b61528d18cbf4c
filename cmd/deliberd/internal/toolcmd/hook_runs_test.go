package toolcmd

import (
	"os"
	"testing"
	"time"
)

func TestOnlyTheSessionThatAClearStartsContinuesItsRun(t *testing.T) {
	r := runs(t.TempDir() + "/runs")
	want := func(session, run, why string) {
		t.Helper()
		if got := r.of(session); got != run {
			t.Errorf("%s: the run of %s is %s, want %s", why, session, got, run)
		}
	}
	for _, run := range []string{"a", "d", "e", "h"} {
		r.claim("pid-1", run)
	}
	r.end("pid-3", "a")
	r.start("pid-3", "z")
	want("z", "z", "the run of another process")

	r.end("pid-1", "a")
	r.start("pid-2", "x")
	r.start("pid-1", "b")
	r.start("pid-1", "y")
	r.end("pid-1", "b")
	r.start("pid-1", "c")
	want("b", "a", "one clear")
	want("c", "a", "two clears")
	want("x", "x", "another process")
	want("y", "y", "no session has ended")

	r.end("pid-1", "d")
	r.end("pid-1", "e")
	r.start("pid-1", "f")
	r.start("pid-1", "g")
	want("f", "f", "two sessions of one process")
	want("g", "g", "two sessions of one process")

	r.end("pid-1", "h")
	os.Chtimes(r.file("pid-1"), time.Time{}, time.Now().Add(-2*clearTime))
	r.start("pid-1", "i")
	want("i", "i", "a later process with that id")
}
