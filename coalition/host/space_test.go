package host_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/feature"
)

// limitedRoom is a room of p1's that was opened under a version, in a cluster at the newest.
func limitedRoom(t *testing.T, version uint64) (*world, string) {
	t.Parallel()
	w := newWorld(t)
	w.Version = version
	w.found()
	id := w.open(charter("p1"), "p1", "p2", "p3")
	w.Must(w.nodes[0], host.KindOpenRoom, host.OpenRoom{Coalition: id, Settings: json.RawMessage(`{"seats":[{"participant":"p1"}]}`), SeatKey: canonHash("key"), Secrets: "encrypted"})
	w.Version = feature.Latest
	for _, name := range []string{"p1", "p2", "p3"} {
		w.Must(w.nodes[0], host.KindRedeem, w.redeem(w.person(name), secret(t, "invitation of "+name)))
		w.must(id, name, member)
	}
	return w, id
}

func filler(source string, size int) coalition.Observe {
	return coalition.Observe{Source: source, Content: strings.Repeat("x", size)}
}

// flood repeats a message until it does not fit, and returns how many did.
func (w *world) flood(id, who string, body any) int {
	w.T.Helper()
	for n := range 100 {
		p := w.person(who)
		said := w.say(p, w.envelope(p, id, only(who)), body)
		if _, err := w.submit(w.nodes[0], said); err != nil {
			_, early := w.check(said)
			if no := host.RefusalOf(err, ""); no == nil || no.Detail.PolicyID != host.PolicyRoomBytes || !strings.Contains(no.Detail.Message, "space") || codeOf(early) != "budget_exhausted" {
				w.T.Fatalf("refused with %v, and before ordering with %v", err, early)
			}
			return n
		}
	}
	w.T.Fatal("nothing is refused")
	return 0
}

func (w *world) fill(id string, bytes, borrowed int) {
	w.Tx["space/"+id+"/"] = text(map[string]any{"bytes": bytes, "borrowed": borrowed, "owner": "p1"})
}

func TestAGuestUsesUpOnlyItsOwnShareAndThePool(t *testing.T) {
	w, id := limitedRoom(t, feature.Latest)
	if n := w.flood(id, "p2", filler("document", 120_000)); n != 8 {
		t.Errorf("%d large messages fit in what one seat may borrow", n)
	}
	w.fill(id, host.MostOfSeats(65), 6<<20) // all guests of a code have done their worst
	if n := w.flood(id, "p3", filler("chat", 2500)); n < 30 {
		t.Errorf("only %d lines fit in another seat's share", n)
	}
	if n := w.flood(id, "p3", filler("document", 300)); n < 50 {
		t.Errorf("only %d documents fit after the talk", n)
	}
	w.must(id, "p2", w.consent(id, coalition.SubjectCharter, id, 1)) // borrowing has left its own share
	w.must(id, "p3", w.consent(id, coalition.SubjectCharter, id, 1))
	w.must(id, "p1", filler("chat", 120_000), only("p1"))
}

func TestAFullRoomStillDecidesRemovesLeavesAndEnds(t *testing.T) {
	w, id := limitedRoom(t, feature.Latest)
	removal := coalition.Observe{Source: "document", Content: `{"release":1,"status":"removed","to":"p3"}`}
	w.fill(id, 28<<20, 0)
	w.refused(coalition.BudgetExhausted, id, "p1", filler("document", 1))
	w.must(id, "p2", w.consent(id, coalition.SubjectCharter, id, 1))
	w.fill(id, 30<<20, 0)
	w.refused(coalition.BudgetExhausted, id, "p2", removal)
	w.must(id, "p1", removal)
	w.originate(id, coalition.TypeCharter, charter("p1", "p2"), nil)
	w.fill(id, 32<<20, 0)
	w.refused(coalition.BudgetExhausted, id, "p1", removal)
	w.refused(coalition.BudgetExhausted, id, "p2", coalition.Leave{Reason: new(strings.Repeat("x", 5000))})
	w.must(id, "p2", coalition.Leave{})
	w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "cancelled"}, nil)
}

func TestARoomFromBeforeTheUpgradeHasNoByteLimit(t *testing.T) {
	w, id := limitedRoom(t, 2)
	if limit, err := w.read().ByteLimit(id); limit != 0 || err != nil {
		t.Errorf("its limit is %d: %v", limit, err)
	}
}
