//go:build e2e

package lifecycle

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/rules/retention"
)

// propose opens the next decision.
func (w *world) propose(flags ...string) decision {
	d := w.decisions
	w.decisions++
	action := fmt.Sprintf(`{"text":%q}`, d.text())
	w.do(append([]string{"agora", "propose", "--id", d.name(), "--action", action, "--voters", operator, "--quorum", "1", "--auto"}, flags...)...)
	return d
}

func (w *world) decide() {
	w.note("decide %s", w.decisions.name())
	d := w.propose()
	w.do("agora", "vote", d.String(), "yes", "--reason", d.text())
	w.kept = append(w.kept, d)
	w.recent++
}

// archive waits until all decisions are archived. It may leave retention on, so that later steps
// overlap with archiving.
func (w *world) archive() {
	leaveOn := w.chance(3)
	w.note("archive, and leave retention on: %t", leaveOn)
	if w.onlyRecord {
		w.reach(archiveBesideOldFiles)
	}
	w.do("retention", "set", "1s")
	w.await("all decisions have left the state", func() error {
		var list struct{ Rounds []any }
		if err := w.ask(&list, "agora", "list"); err != nil || len(list.Rounds) == 0 {
			return err
		}
		var status retention.Status
		w.must(w.ask(&status, "retention", "status"))
		return fmt.Errorf("%d are left; retention status is %+v", len(list.Rounds), status)
	})
	for _, m := range w.votersThat((*machine).sound) {
		w.await("the archive disk of "+m.name+" proves the new decisions", func() error {
			err := w.checkArchive(m.archive)
			if n := len(w.kept); n > 0 && !m.archive.proven[w.kept[n-1].String()] {
				return fmt.Errorf("no file proves %s", w.kept[n-1])
			}
			return err
		})
	}
	if w.recent = 0; !leaveOn {
		w.do("retention", "set", "off")
	}
}

// erase also checks that the search can find the text, and that it is gone once the erasure is
// reported complete.
func (w *world) erase() {
	d := pick(w, slices.Concat(w.kept, w.forfeited))
	w.note("erase %s", d.name())
	for _, m := range w.votersThat((*machine).sound) {
		w.await("the search finds the text at "+m.name, func() error {
			if slices.Contains(w.kept, d) && len(w.filesWith(m, d)) == 0 {
				return fmt.Errorf("no file holds %s", d.text())
			}
			return nil
		})
	}
	w.do("retention", "erase", "agora", d.String())
	isErased := func(other decision) bool { return other == d }
	w.kept, w.forfeited = slices.DeleteFunc(w.kept, isErased), slices.DeleteFunc(w.forfeited, isErased)
	w.erased, w.everErased[d] = append(w.erased, d), true
	if w.sound() {
		w.await("the erasure is complete", w.checkErasures)
		for _, m := range w.voters {
			w.must(w.checkErased(m))
		}
	}
}

// stepClock moves all nodes' clocks past a round's deadline. A short step stays, as after a sleep.
// A long one is an error that is corrected.
func (w *world) stepClock() {
	step, corrected := 2*time.Minute, !w.chance(3)
	if corrected {
		step = 8 * time.Hour
	}
	w.note("step the clocks by %v, past the deadline of %s", step, w.decisions.name())
	d := w.propose("--deadline", (step - time.Second).String())
	w.ahead.Add(int64(step))
	w.await("the deadline has passed", func() error {
		var round struct{ Resolution any }
		if err := w.ask(&round, "agora", "get", d.String()); err != nil || round.Resolution != nil {
			return err
		}
		return fmt.Errorf("%s is open", d)
	})
	w.kept = append(w.kept, d)
	w.recent++
	if !corrected {
		return
	}
	if w.chance(3) {
		w.backUp()
	}
	w.note("correct the clocks")
	w.ahead.Store(0)
	for _, m := range w.votersThat((*machine).works) {
		w.awaitReady(m) // which it is once cluster time has been set back
	}
}
