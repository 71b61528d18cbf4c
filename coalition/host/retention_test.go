package host_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// tracesOf lists the first words of the keys that mention a Coalition, or whose values do.
func (w *world) tracesOf(id string) string {
	var kinds []string
	for key, value := range w.Tx {
		if kind, _, _ := strings.Cut(key, "/"); strings.Contains(key+string(value), id) {
			kinds = append(kinds, kind)
		}
	}
	slices.Sort(kinds)
	return fmt.Sprint(slices.Compact(kinds))
}

func (w *world) noError(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

func TestOnlyStubsAreLeftOfAnErasedCoalitionWhetherArchivedOrNot(t *testing.T) {
	w, hooks := packWorld(t), archive.HooksOf(host.Name)
	id, _ := w.fair()
	w.Must(opener, host.KindEnroll, w.enrollment(id, "shop", host.Enrollment{Kind: "business"}))
	for range 256 {
		w.must(id, "p1", filler("chat", 1))
	}
	for i := range 2500 { // more than one step deletes
		w.Tx[fmt.Sprint("event/", id, "/", i)] = []byte("{}")
	}
	if _, err := hooks.Ended(w.Tx, id); codeOf(err) != archive.CodeNotEnded {
		t.Errorf("while it runs: %v", err)
	}
	w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "completed"}, nil)
	var want []coalition.Stub
	w.noError(w.read().Log(id, "", 0, func(d host.Delivery) (bool, error) {
		want = append(want, d.Message.Stub())
		return true, nil
	}))

	archived := w.copy(t)
	archived.Advance(host.OpenAfterEnd + 1)
	ended, err := hooks.Ended(archived.Tx, id)
	w.noError(err)
	_, err = hooks.Vacate(archived.Tx, ended)
	w.noError(err)
	for _, key := range ended.Keys {
		delete(archived.Tx, key)
	}
	if got := archived.tracesOf(id); got != "[former gone learned lesson stubs]" {
		t.Errorf("archiving leaves %s", got)
	}

	for _, w := range []*world{w, archived} {
		for done := false; !done; w.noError(err) {
			done, err = hooks.Erase(w.Tx, id)
		}
		if got := w.tracesOf(id); got != "[former gone stubs]" {
			t.Errorf("erasure leaves %s", got)
		}
		got := []coalition.Stub{{Hash: want[0].PrevHash}}
		for range 3 {
			lines, err := w.read().Stubs(id, got[len(got)-1])
			w.noError(err)
			for _, line := range lines {
				got = append(got, *line.Stub)
			}
		}
		if !slices.Equal(got[1:], want) {
			t.Errorf("%d stubs differ from those of the %d events", len(got)-1, len(want))
		}
		w.noError(archive.BuryErased(w.Tx, id, 1))
		w.ID = id
		w.Refused(machine.CodeAlreadyExists, "eve", host.KindCreate, host.Create{Charter: text(charter("p1"))})
		for reader, code := range map[string]string{opener: archive.CodeErased, "eve": machine.CodeNotFound} {
			if err := w.Query(host.QueryGet, reader, host.GetParams{Coalition: id}, new(host.Shown)); codeOf(err) != code {
				t.Errorf("%s gets %v", reader, err)
			}
		}
	}
	for x := range w.keys {
		if early, late := string(w.Tx["key/"+x]), string(archived.Tx["key/"+x]); early != late {
			t.Errorf("the host's key is not released once: %s and %s", early, late)
		}
	}
}

func TestACoalitionTooLargeForAFileStaysWhole(t *testing.T) {
	w, id := limitedRoom(t, 2)
	w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "cancelled"}, nil)
	large := make([]byte, 1<<20)
	for i := range 96 {
		w.Tx[fmt.Sprint("event/", id, "/", i)] = large
	}
	before := len(w.Tx)
	if fits, err := archive.HooksOf(host.Name).Vacate(w.Tx, &archive.Ended{ID: id}); fits || err != nil || len(w.Tx) != before {
		t.Errorf("it fits: %t, %v; %d keys of %d are left", fits, err, len(w.Tx), before)
	}
}
