package host_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

func TestAHostKeyIsForAllVotersAndFoundedOnce(t *testing.T) {
	w := newWorld(t)
	first := secret(t, "first")
	observer := w.node("observer")
	w.Refused("no_host_key", opener, host.KindCreate, host.Create{Charter: text(charter("p1"))})
	w.Refused("not_authorized", observer, host.KindServe, w.serve(first, w.nodes...))
	w.Refused("not_authorized", w.nodes[0], host.KindServe, w.serve(first, append([]string{observer}, w.nodes...)...))
	w.Refused("malformed", w.nodes[0], host.KindServe, w.serve(first, w.nodes[:2]...))
	other := w.serve(first, w.nodes...)
	other.Key = x(secret(t, "other"))
	w.Refused("bad_signature", w.nodes[0], host.KindServe, other)
	w.Must(w.nodes[0], host.KindServe, w.serve(first, w.nodes...))
	w.confirm(first, w.nodes[1])
	w.Refused("already_exists", w.nodes[1], host.KindServe, w.serve(secret(t, "second"), w.nodes...))
	card, url, err := w.read().Card()
	if err != nil || url != cardURL || !strings.Contains(string(card), x(first)) {
		t.Errorf("%s at %s: %v", card, url, err)
	}
}

// present is x of the key for new Coalitions; "" before there is one.
func (w *world) present() string {
	w.T.Helper()
	keys, stale, err := w.read().HostKeys("", machine.Committee{})
	if err != nil {
		w.T.Fatal(err)
	}
	if len(keys) == 0 || stale || keys[0].Offer != nil {
		return ""
	}
	return keys[0].X
}

func TestAQuorumOfVotersMakesAHostKeyCount(t *testing.T) {
	for n, quorum := range map[int]int{1: 1, 2: 2, 3: 2, 4: 3, 7: 5} {
		w := newWorld(t)
		var voters []string
		for i := range n {
			voters = append(voters, w.node(fmt.Sprint("voter ", i)))
		}
		w.vote(1, voters...)
		key := secret(t, "key")
		w.Must(voters[0], host.KindServe, w.serve(key, voters...))
		for i := 1; i < quorum; i++ {
			w.confirm(key, voters[0], voters[i-1]) // again: each counts once
			if w.present() != "" {
				t.Fatalf("%d of %d voters were enough", i, n)
			}
			w.confirm(key, voters[i])
		}
		if w.present() != x(key) {
			t.Errorf("%d of %d voters are not enough", quorum, n)
		}
	}
}

func TestWhatVotersHaveConfirmedCannotBeChanged(t *testing.T) {
	w := newWorld(t)
	good, other := secret(t, "good"), secret(t, "other")
	offer := w.serve(good, w.nodes...)
	w.Must(w.nodes[0], host.KindServe, offer)
	seen := host.Confirm{Key: x(good), Offer: w.offerOf(good)}
	w.Must(w.nodes[0], host.KindServe, w.serve(other, w.nodes...)) // a voter has one offer
	w.Refused("not_found", w.nodes[1], host.KindConfirm, seen)
	offer.CardURL = "https://evil.example/card.json"
	w.Must(w.nodes[0], host.KindServe, offer)
	w.Refused("not_found", w.nodes[1], host.KindConfirm, seen)
	w.Refused("not_authorized", w.node("observer"), host.KindConfirm, host.Confirm{Key: x(good), Offer: w.offerOf(good)})
	w.Refused("not_authorized", w.nodes[1], host.KindServe, w.serve(good, w.nodes...)) // it has not opened the key
	if w.present() != "" {
		t.Error("one voter made a host key")
	}
	w.Must(w.nodes[1], host.KindServe, w.serve(secret(t, "honest"), w.nodes...))
	w.confirm(secret(t, "honest"), w.nodes[2])
	if w.present() != x(secret(t, "honest")) || w.offerOf(good) != "" {
		t.Error("another voter's key does not count, or offers stay after it")
	}
}

func TestAnOfferThatSomebodyWhoLeftKnowsIsGivenUp(t *testing.T) {
	w := newWorld(t)
	key := secret(t, "key")
	w.Must(w.nodes[0], host.KindServe, w.serve(key, w.nodes...))
	w.votersChange("2", append(slices.Clone(w.nodes), w.node("n4"))...)
	if w.offerOf(key) == "" {
		t.Error("an offer went because a voter came")
	}
	w.votersChange("3", w.nodes[:2]...)
	if w.offerOf(key) != "" {
		t.Error("an offer stays that a removed voter knows")
	}
}

func TestAnOperatorHasTheClusterMoveToAnotherAddress(t *testing.T) {
	w := newWorld(t)
	w.Refused("not_found", "op", host.KindRenew, host.Renew{})
	w.found()
	w.Must("op", host.KindRenew, host.Renew{})
	if card, url, err := w.read().Card(); card != nil || url != "" || err != nil {
		t.Fatalf("%s at %q: %v", card, url, err)
	}
	w.Refused("no_host_key", opener, host.KindCreate, host.Create{Charter: text(charter("p1"))})
	w.found() // this time elsewhere
	if _, url, err := w.read().Card(); url == cardURL || url == "" || err != nil {
		t.Errorf("%q, %v", url, err)
	}
}

// votersChange begins an epoch with these voters.
func (w *world) votersChange(epoch string, nodes ...string) {
	w.T.Helper()
	w.vote(uint64(epoch[0]-'0'), nodes...)
	events, err := w.Machine.React(w.Tx, w.Ctx(), machine.Event{Type: "membership.voters_changed", Subject: epoch})
	if err != nil || len(events) > 0 {
		w.T.Fatal(events, err)
	}
	w.World.Committees[1] = w.World.Committees[uint64(epoch[0]-'0')] // the bench stays in epoch 1
}

func TestANewVoterGetsEveryKeyInUseAndOneThatLeavesCostsThePresentOne(t *testing.T) {
	w, id := room(t)
	old := w.keys[mustHead(w, id).HostKey]
	n4 := w.node("n4")
	w.votersChange("2", append(slices.Clone(w.nodes), n4)...)
	keys, stale, err := w.read().HostKeys(w.nodes[0], w.World.Committees[2])
	if err != nil || stale || len(keys) != 1 || !keys[0].Held || !slices.Equal(keys[0].Missing, []string{n4}) {
		t.Fatalf("%+v, %v, %v", keys, stale, err)
	}
	give := func(by, box string) {
		w.Must(by, host.KindServe, host.Serve{Key: x(old), Sealed: []host.Sealed{{Node: n4, Box: box}, {Node: w.nodes[1], Box: "another"}}})
	}
	known := func(node string, missing int, boxes ...string) {
		t.Helper()
		keys, _, err := w.read().HostKeys(node, w.World.Committees[2])
		if err != nil || !slices.Equal(slices.Sorted(slices.Values(keys[0].Boxes)), boxes) || len(keys[0].Missing) != missing {
			t.Errorf("%+v, %v", keys, err)
		}
	}
	w.Refused("not_authorized", n4, host.KindServe, host.Serve{Key: x(old), Sealed: []host.Sealed{{Node: n4, Box: "mine"}}})
	w.Refused("not_authorized", n4, host.KindConfirm, host.Confirm{Key: x(old)})
	give(w.nodes[0], "1: rubbish")
	give(w.nodes[0], "1: again")
	known(w.nodes[0], 0, "box for "+w.nodes[0])
	known(w.nodes[2], 1, "box for "+w.nodes[2])
	give(w.nodes[2], "2: good")
	known(n4, 0, "1: rubbish", "2: good")
	known(w.nodes[1], 1, "box for "+w.nodes[1])
	w.Must(n4, host.KindConfirm, host.Confirm{Key: x(old)})
	known(w.nodes[1], 0, "box for "+w.nodes[1])

	w.votersChange("3", w.nodes[1:]...)
	if _, stale, _ = w.read().HostKeys(n4, w.World.Committees[3]); !stale {
		t.Fatal("a voter left with the key, and it stays")
	}
	w.Refused("no_host_key", opener, host.KindCreate, host.Create{Charter: text(charter("p1"))})
	next := w.found()
	w.must(id, "p1", hello)
	if mustHead(w, id).HostKey != x(old) {
		t.Error("a running Coalition changed its key")
	}
	again := w.open(charter("p1"))
	if mustHead(w, again).HostKey != x(next) || mustHead(w, again).HostCardURL != cardURL {
		t.Errorf("%+v", mustHead(w, again))
	}
	keys, _, err = w.read().HostKeys(n4, w.World.Committees[3])
	if err != nil || len(keys) != 2 || keys[0].X != x(next) || keys[1].X != x(old) {
		t.Fatalf("%+v, %v", keys, err)
	}

	w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "cancelled"}, nil)
	w.Advance(host.OpenAfterEnd)
	if keys, _, err = w.read().HostKeys(n4, w.World.Committees[3]); err != nil || len(keys) != 1 || keys[0].X != x(next) {
		t.Errorf("a key without Coalitions is kept: %+v, %v", keys, err)
	}
}

func mustHead(w *world, id string) *host.Head {
	w.T.Helper()
	head, err := w.read().Head(id)
	if err != nil || head == nil {
		w.T.Fatal(id, err)
	}
	return head
}
