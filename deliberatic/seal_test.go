package deliberatic_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/merkle"
)

// A record that lacks a field of today's struct is what an older build leaves behind
// once the struct has gained that field.
func TestARoundIsExportedAsStoredWhenItsStructsHaveGainedFields(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	round := r.open(nil)
	winner := r.position("ann", round, "yes", 1)
	r.position("bob", round, "no", 0.2)
	r.done(round, agents...)
	r.confirm("ann", round, winner, true)
	for key, field := range map[string]string{"d" + round: "opened_ms", "a" + round + winner: "at_ms"} {
		var fields map[string]json.RawMessage
		if _, err := machine.Read(r.Tx, key, &fields); err != nil || fields[field] == nil {
			t.Fatalf("record %s: got %s, %v; want the field %s", key, fields, err, field)
		}
		delete(fields, field)
		if err := machine.Save(r.Tx, key, fields); err != nil {
			t.Fatal(err)
		}
	}
	r.confirm("bob", round, winner, true)
	verdict := r.confirm("cid", round, winner, true).Verdict

	chain, err := merkle.Parse(r.export(round))
	if err != nil || chain.Root().String() != verdict.EvidenceRoot {
		t.Fatalf("got %v; want a chain with root %s", err, verdict.EvidenceRoot)
	}
	for _, leaf := range chain.Leaves() {
		text := string(leaf.Data)
		if leaf.Kind == merkle.RoundMetadata && strings.Contains(text, `"opened_ms"`) || strings.Contains(text, `"id":"`+winner+`","kind"`) && strings.Contains(text, `"at_ms"`) {
			t.Errorf("leaf %d has a field that its record lacks: %s", leaf.Index, text)
		}
	}
}
