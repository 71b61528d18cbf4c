package host_test

import (
	"testing"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/machine"
)

func TestARestoreEndsEveryCoalitionAndAllowsANewHostKey(t *testing.T) {
	t.Parallel()
	w, id := room(t)
	events, err := w.Machine.React(w.Tx, w.Ctx(), machine.Event{Type: machine.RestoredEvent})
	if err != nil || len(events) != 2 || events[0].Type != "coalition.ended" || events[1].Type != "coalition.archivable" ||
		!mustHead(w, id).Ended {
		t.Fatalf("events %+v, error %v; want the Coalition's end", events, err)
	}
	var shown host.Shown
	if err := w.Query(host.QueryGet, opener, host.GetParams{Coalition: id}, &shown); err != nil || shown.Stage != lifecycle.StageDissolve {
		t.Errorf("the stage is %s (%v), want %s", shown.Stage, err, lifecycle.StageDissolve)
	}
	if _, due, err := w.Machine.Next(w.Tx); due || err != nil {
		t.Errorf("something is still scheduled (%v)", err)
	}
	if open, _, err := w.read().Open("", 10); len(open) > 0 || err != nil {
		t.Errorf("Coalitions %v still accept tokens (%v)", open, err)
	}
	w.found()
	if _, url, err := w.read().Card(); url == cardURL || url == "" || err != nil {
		t.Errorf("the host's address is %q (%v), want a new one", url, err)
	}
	w.open(charter("p1"), "p1")
}
