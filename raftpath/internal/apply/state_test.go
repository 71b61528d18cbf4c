package apply_test

import (
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/applytest"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests take entries through their stages on a real store.

func TestARevocationSparesFinalEntriesAndKeepsTheOthersOnDisk(t *testing.T) {
	s := applytest.New(t)
	final := applytest.Add(t, s, "final")
	signed := applytest.Add(t, s, "signed")
	s.Finalize(final.Size)
	if err := s.Revoke(0); err != nil || s.At().Head != final {
		t.Fatalf("the state is at entry %d: %v", s.At().Seq, err)
	}
	entries, fork, err := s.WalkTail(signed, apply.MaxTailBytes, s.OwnTail)
	if err != nil || fork != final || len(entries) != 1 || string(entries[0]) != "signed" {
		t.Errorf("the tail is %q after %d leaves: %v", entries, fork.Size, err)
	}
}

func TestAWithheldEntryIsOrderedOnceAndBeforeItIsFinal(t *testing.T) {
	s := applytest.New(t)
	var heard []string
	s.OnApplied = func([]apply.Outcome) { heard = append(heard, "ordered") }
	s.OnFinal = func([]apply.Outcome) { heard = append(heard, "final") }
	_, err := s.Apply([][]byte{[]byte("entry")}, apply.Rules{Withhold: true})
	s.OrderIf(1, func() bool { return false })
	if err != nil || s.Ordered() != 0 {
		t.Fatalf("entry %d is ordered: %v", s.Ordered(), err)
	}
	s.Finalize(1)
	s.Order(1)
	if !slices.Equal(heard, []string{"ordered", "final"}) {
		t.Errorf("the hooks heard %v", heard)
	}
}

func TestAFailedBatchLeavesNothingAndHaltsOnlyIfNoPeerCanHaveCausedIt(t *testing.T) {
	for name, c := range map[string]struct {
		last  string
		rules apply.Rules
		halts bool
	}{
		"another head":     {last: "sound", rules: apply.Rules{Check: apply.EndsAt(wire.LogHead{Size: 2})}},
		"a leader's entry": {last: applytest.Poison, rules: apply.Rules{From: []*raft.Log{{}, {}}}},
		"a trusted entry":  {last: applytest.Poison, halts: true},
	} {
		s := applytest.New(t)
		_, err := s.Apply([][]byte{[]byte("first"), []byte(c.last)}, c.rules)
		staged, _ := s.Store.Staged()
		halted := s.Tasks.Fatal() != nil
		if err == nil || staged != 0 || s.At().Seq != 0 || halted != c.halts {
			t.Errorf("%s: %d entries are staged, halted is %t: %v", name, staged, halted, err)
		}
	}
}
