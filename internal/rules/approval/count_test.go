package approval_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// installedWorld has keys that are named INSTALLER ENTRY.
type installedWorld struct{ *machinetest.World }

func (installedWorld) Governing(string) (*authority.Domain, error) { return nil, nil }

func (installedWorld) Owning(string) (*authority.Domain, error) { return nil, nil }

func (installedWorld) Provenance(kid string) (authority.Provenance, error) {
	key := authority.Provenance{Origin: kid}
	_, err := fmt.Sscan(kid, &key.InstalledBy, &key.InstalledAt)
	return key, err
}

func worldOf(ids ...string) installedWorld {
	w := &machinetest.World{Principals: map[string]machine.Principal{}}
	for _, id := range ids {
		w.Principals[id] = machine.Principal{ID: id, Operator: "acme", Active: true}
	}
	return installedWorld{w}
}

func TestKeysThatOneOperatorInstalledAfterTheOpeningCountOnce(t *testing.T) {
	w := worldOf("acme", "ada", "ben", "bot")
	for _, c := range []struct {
		opening *approval.Opening
		keys    map[string]string
		want    string
	}{
		{&approval.Opening{Seq: 5}, map[string]string{"ada": "acme 4", "ben": "acme 4", "bot": "acme 1", "gone": "acme 1"}, "ada ben"},
		{&approval.Opening{Seq: 5}, map[string]string{"ada": "acme 4", "ben": "acme 6"}, "ada ben"},
		{&approval.Opening{Seq: 5}, map[string]string{"ada": "acme 5", "ben": "acme 6"}, "ada"},
		{&approval.Opening{Seq: 5}, map[string]string{"ada": "acme 6", "ben": "bolt 6"}, "ada ben"},
		{&approval.Opening{Seq: 5}, map[string]string{"acme": "acme 0", "ben": "acme 6"}, "acme"},
		{nil, map[string]string{"ada": "acme 6", "ben": "acme 6"}, "ada ben"},
	} {
		var yes []approval.Answer
		for id, kid := range c.keys {
			yes = append(yes, approval.Answer{ID: id, KID: kid})
		}
		approvers, err := c.opening.Approvers(w, "bot", "", yes)
		if got := strings.Join(approval.IDs(approvers), " "); err != nil || got != c.want {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}

func TestARecordApprovesOnlyIfItsPanelIsMet(t *testing.T) {
	w := worldOf("ada", "ben", "cyd")
	panel := &authority.Panel{Needs: []uint64{1, 1}, Seats: map[string]authority.Seat{"ada": {}, "ben": {}, "cyd": {Group: 1}}}
	for second, want := range map[string]bool{"ben": false, "cyd": true} {
		approvers := []machine.Approver{{ID: "ada"}, {ID: second}}
		a, err := (&approval.Opening{Panel: panel}).Conclude(w, &machine.Approval{Needed: 2}, true, approvers)
		if err != nil || a.Approved != want || len(a.Approvers) != 2 {
			t.Errorf("%s: %+v, %v", second, a, err)
		}
	}
	a, err := (*approval.Opening)(nil).Conclude(w, &machine.Approval{Needed: 1}, true, []machine.Approver{{ID: "ada"}})
	if err != nil || !a.Approved || a.Approvers != nil {
		t.Errorf("a decision of an earlier version: %+v, %v", a, err)
	}
}

func TestLongAnswersNeitherOverfillARecordNorDisplaceShortOnes(t *testing.T) {
	var approvers []machine.Approver
	for i := range 100 {
		answer := json.RawMessage(`"` + strings.Repeat("x", 8000) + `"`)
		approvers = append(approvers, machine.Approver{ID: fmt.Sprintf("a%03d", i), InstalledBy: "acme", Answer: answer})
	}
	approvers = append(approvers, machine.Approver{ID: "zoe", Answer: json.RawMessage(`{}`)})
	a, err := new(approval.Opening).Conclude(worldOf(), &machine.Approval{Needed: 101}, true, approvers)
	if err != nil {
		t.Fatal(err)
	}
	kept, size := approval.IDs(a.Approvers), len(canon.MustMarshal(a.Approvers))
	if !a.Approved || size > approval.MaxApproverBytes || len(kept) < 32 || !slices.IsSorted(kept) || !slices.Contains(kept, "zoe") {
		t.Errorf("approved %t, with %d bytes of %q", a.Approved, size, kept)
	}
}

func TestAnAnswerMayNameOnlyItsOwnCall(t *testing.T) {
	request := &machine.Approval{CallSHA256: "a", ContentSHA256: "b"}
	for hashes, refused := range map[[2]string]bool{{}: false, {"a"}: false, {"", "b"}: false, {"a", "b"}: false, {"b"}: true, {"a", "a"}: true} {
		if err := approval.CheckSeen(request, hashes[0], hashes[1]); (err != nil) != refused {
			t.Errorf("%q: %v", hashes, err)
		}
	}
	if approval.CheckSeen(nil, "", "") != nil || approval.CheckSeen(nil, "a", "") == nil {
		t.Error("a decision without a record takes no hash")
	}
}

func TestTermsCoverAllOfAProposalButItsCall(t *testing.T) {
	terms := func(kind, field, tool string, rest map[string]any) approval.Terms {
		rest[field] = map[string]any{"type": "tool_call", "id": "1", "server": "s", "tool": tool, "arguments": map[string]any{}}
		call, terms, ok := approval.Split(kind, canon.MustMarshal(rest))
		if !ok || call.Tool != tool {
			t.Fatalf("%s %v: %+v", kind, rest, call)
		}
		return terms
	}
	first := terms("acp.submit", "payload", "a", map[string]any{"domain": "ops", "quorum": 2})
	if first != terms("acp.submit", "payload", "b", map[string]any{"domain": "ops", "quorum": 2}) || first.Domain != "ops" || first.Quorum != 2 {
		t.Errorf("%+v", first)
	}
	if first.SHA256 == terms("acp.submit", "payload", "a", map[string]any{"domain": "ops", "quorum": 2, "classification": 1}).SHA256 ||
		first.SHA256 == terms("agora.propose", "action", "a", map[string]any{"domain": "ops", "quorum": 2}).SHA256 {
		t.Error("other terms have the same hash")
	}
	if _, _, ok := approval.Split("agora.propose", []byte(`{"action":{"type":"deploy"}}`)); ok {
		t.Error("an action that is no tool call has terms")
	}
}
