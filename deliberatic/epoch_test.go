package deliberatic_test

import (
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

func TestANewVoterEpochFreezesTheRoundAgainWithTheSameOutcome(t *testing.T) {
	r := newRig(t)
	round, first, _ := r.close(nil)
	r.done(round, agents...)
	old := r.frozen(round)
	stale := r.certificate(old, r.complete(old.Seq), 0, 1, 2)
	if events, err := r.Machine.React(r.Tx, r.Ctx(), machine.Event{Type: "acp.resolved", Subject: "x"}); err != nil || events != nil {
		t.Fatalf("%v %v", events, err)
	}
	r.begin(2)
	r.Tick()
	now := r.frozen(round)
	if now.Epoch != 2 || now.Seq <= old.Seq || now.OutcomeHash != old.OutcomeHash {
		t.Fatalf("frozen %+v", now)
	}
	at := r.complete(now.Seq)
	r.refused("bad_certificate", "n1", "certify", obj{"round": round, "certificate": stale})
	if v := r.do("n1", "certify", obj{"round": round, "certificate": r.certificate(now, at, 0, 1, 2)}).Verdict; v == nil || v.Winner != first || v.Certificate.Epoch != 2 {
		t.Fatalf("verdict %+v", v)
	}
}

// Thousands of rounds may be frozen when an epoch begins, and writes wait
// behind every entry.
func TestANewVoterEpochFreezesOnlySoManyRoundsInOneEntry(t *testing.T) {
	testmode.E2E(t)
	const all, most = 40, 9
	r := newRig(t)
	for range all {
		round, _, _ := r.close(nil)
		r.done(round, agents...)
	}
	old := r.waiting()
	last := old[all-1]
	stale := r.certificate(last, r.complete(last.Seq), 0, 1, 2)
	r.Share = 1000
	before := len(r.Events)
	r.begin(2)
	_, err := r.Do("n1", "deliberatic.certify", obj{"round": last.Round, "certificate": stale})
	if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != "bad_certificate" {
		t.Fatalf("the certificate of an ended epoch: %v", err)
	}
	if n := len(r.waiting()); n == 0 || n > most {
		t.Fatalf("after one entry %d of %d rounds wait for the new voters", n, all)
	}
	r.begin(3) // while rounds of the first are left
	for entry := 0; len(r.waiting()) < all; entry++ {
		if entry == all {
			t.Fatalf("%d of %d rounds wait for the present voters", len(r.waiting()), all)
		}
		r.Tick()
	}
	inEntry, inEpoch := map[uint64]int{}, map[string]uint64{}
	for _, e := range r.Events[before:] {
		f := e.Data.(deliberatic.FrozenEvent)
		if inEntry[f.Seq]++; inEntry[f.Seq] > most || inEpoch[f.Round] >= f.Epoch {
			t.Fatalf("the %dth in its entry, last frozen in epoch %d: %+v", inEntry[f.Seq], inEpoch[f.Round], f)
		}
		inEpoch[f.Round] = f.Epoch
	}
	if at, due, err := r.Machine.Next(r.Tx); err != nil || due {
		t.Fatalf("due at %d when all is done, %v", at, err)
	}
	for _, f := range old {
		if v := r.certify(f.Round).Verdict; v == nil || v.Certificate.Epoch != 3 {
			t.Fatalf("verdict %+v", v)
		}
	}
}
