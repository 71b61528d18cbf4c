package fsm

import (
	"testing"

	"github.com/transparency-dev/merkle/compact"
	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/internal/base/canon"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine"
)

func TestARecordIsWrittenAsItsCanonicalJSON(t *testing.T) {
	same := func(t interface{ Fatalf(string, ...any) }, r Record) {
		want, err := canon.Marshal(r)
		if got, err2 := r.encodeIn(nil); err != nil || err2 != nil || string(got) != string(want) {
			t.Fatalf("%q, %v, want %q, %v", got, err2, want, err)
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.OneOf(rapid.StringMatching(`[a-z.]{0,8}`), rapid.String())
		number := rapid.OneOf(rapid.Uint64Range(0, 1000), rapid.Uint64Range(0, canon.MaxInteger))
		if rapid.IntRange(0, 3).Draw(t, "odd") == 0 { // seldom, since all else is written the quick way
			text = rapid.OneOf(text, rapid.Map(rapid.SliceOfN(rapid.Byte(), 0, 4), func(b []byte) string { return string(b) }))
			number = rapid.OneOf(number, rapid.Uint64())
		}
		data := canon.MustMarshal(rapid.MapOf(rapid.String(), number).Draw(t, "data"))
		if rapid.IntRange(0, 9).Draw(t, "no data") == 0 {
			data = nil
		}
		r := Record{
			Data: data, Epoch: number.Draw(t, "epoch"), Generation: number.Draw(t, "generation"), Index: number.Draw(t, "index"), Seq: number.Draw(t, "seq"),
			Stamp: machine.Stamp(number.Draw(t, "stamp")), Genesis: text.Draw(t, "genesis"), Subject: text.Draw(t, "subject"), Type: text.Draw(t, "type"),
		}
		if rapid.Bool().Draw(t, "to") {
			r.To = rapid.SliceOfN(text, 0, 3).Draw(t, "ids")
		}
		r.Restricted = rapid.Bool().Draw(t, "restricted")
		same(t, r)
	})
	for _, r := range []Record{{}, {To: []string{"\xff"}}, {Subject: "\xff"}, {Type: "\xff"}, {Genesis: "\xff"}, {Seq: canon.MaxInteger + 1}} {
		r.Data = []byte("{}")
		same(t, r)
	}
}

func TestTheNodesOfTheTreeAreNumberedAsTheyAreCompleted(t *testing.T) {
	next := uint64(0)
	for leaf := range uint64(1 << 10) {
		for level := uint(0); (leaf+1)%(1<<level) == 0; level++ {
			id := compact.NewNodeID(level, (leaf+1)>>level-1)
			if got := nodeKey(id); string(got) != string(seqKey(nsNode, next)) {
				t.Fatalf("node %d/%d has key %x, want number %d", level, id.Index, got, next)
			}
			next++
		}
	}
}
