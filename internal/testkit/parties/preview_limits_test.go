package parties

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// Previews in large claims and in other assemblies, and what they must never leave out.

func TestALargeClaimDisablesNoPreview(t *testing.T) {
	testmode.E2E(t)
	c := deployCluster(t, fsm.Version)
	claim := func(pattern string) {
		c.doAll("membership.claim", object{"pattern": pattern, "owners": []string{"dune"}}, "dune", "acme", "cora")
	}
	claim("a.*")
	c.hire("dune", machine.Human, "dan")
	for i := range 63 {
		domain := fmt.Sprint("a.d", i)
		rule := object{"groups": []object{{"need": 1, "holders": domain}}}
		c.do("dune", "registry.set_domain", object{"record": object{"domain": domain, "owners": []string{"dune"}, "rule": rule}})
	}
	for i := range 300 {
		c.hire("dune", machine.Agent, fmt.Sprint("agent", i))
	}
	check := func(unchecked bool) {
		t.Helper()
		began := time.Now()
		e, code := c.preview(as("bolt"), "membership.retire_operator", object{"id": "bolt", "successor": "acme", "expel": true})
		t.Log(time.Since(began))
		if !authority.DefectOf(e.Defects, ruled).Frozen || authority.DefectOf(e.Defects, "a.d9").Unchecked != unchecked ||
			strings.Contains(fmt.Sprint(e.Notes), "not checked") != unchecked {
			t.Errorf("%q: %+v", code, e.Defects)
		}
	}
	check(false)
	for i := range 20 { // each gets a smaller share
		claim(fmt.Sprint("other", i))
	}
	check(true)
}

// plainDirectory and plainMembers have only the methods that fsm.Config asks for.
type (
	plainDirectory struct{ fsm.Directory }
	plainMembers   struct{}
)

func (plainDirectory) Lookup(tx machine.Tx, id string) (machine.Principal, bool, error) {
	return registry.Lookup(tx, id)
}

func (plainDirectory) Key(tx machine.Tx, actor, kid string) (sign.PublicKey, bool, bool, error) {
	key, status, err := registry.Key(tx, actor, kid)
	return key, status == registry.KeyActive, !key.IsZero(), err
}

func (plainDirectory) Operators(tx machine.Tx) (int, error) { return registry.Operators(tx) }

func (plainMembers) Lookup(tx machine.Tx, id string) (machine.Principal, bool, error) {
	return membership.Lookup(tx, id)
}

func (plainMembers) NodeKey(node string) (sign.PublicKey, bool) {
	key, err := membership.NodeKey(node)
	return key, err == nil
}

func (plainMembers) Committee(tx machine.Tx, epoch uint64) (machine.Committee, bool, error) {
	return membership.Committee(tx, epoch)
}

func (plainMembers) Epoch(tx machine.Tx) (uint64, error)   { return membership.Epoch(tx) }
func (plainMembers) Version(tx machine.Tx) (uint64, error) { return membership.FSMVersion(tx) }

func TestAProgramsOwnAssemblyHasPreviews(t *testing.T) {
	for _, operators := range [][]string{deployOperators, {"acme"}} {
		c := found(t, fsm.Version, operators)
		var err error
		c.f, err = fsm.New(fsm.Config{Machines: standard.Machines(), Directory: plainDirectory{}, DirectoryName: registry.Name,
			Membership: plainMembers{}, MembershipName: membership.Name})
		c.must(err)
		e, code := readAs(c, "acme", membership.QueryPreview, membership.PreviewParams{What: "invite", Operator: "acme"})
		if e.After.N != len(operators)+1 {
			t.Errorf("%q: %+v", code, e)
		}
	}
}

func TestMissingHoldersDoNotHideALostPin(t *testing.T) {
	record := pinnedRecord(1, 1, "ada")
	rule := object{"groups": []object{{"need": 1, "members": object{"ada": kid("ada")}}, {"need": 6, "holders": ruled}}}
	record["rule"], record["change"] = rule, rule
	_, c := deployCluster(t, fsm.Version).comparePreview(as("acme"), "registry.set_domain", object{"record": record, "previous": 1})
	c.do("acme", "registry.revoke", object{"id": "bot", "reason": "left"})
	e, code := c.preview(as("acme"), "registry.revoke", object{"id": "ada", "reason": "left"})
	before, added := authority.DefectOf(c.defects(), ruled), authority.DefectOf(e.Defects, ruled)
	if !before.Grantable || !added.Frozen || added.Grantable || added.Unmet == "" {
		t.Errorf("%q: %+v, then %+v", code, before, added)
	}
}

func TestExpellingAnOwnerWithoutARecordKeepsTheNotice(t *testing.T) {
	c := found(t, fsm.Version, []string{"acme"}, "bolt", "cora")
	c.doAll("membership.claim", object{"pattern": "acme.*", "owners": []string{"acme", "bolt"}}, "acme", "bolt")
	c.do("acme", "membership.retire_operator", object{"id": "bolt"})
	c.doAll("membership.claim", object{"pattern": "acme.*", "owners": []string{"cora"}}, "acme", "cora")
	if v, code := readAs(c, "acme", registry.QueryDomain, registry.DomainParams{Domain: ruled}); v.Reset == nil {
		t.Errorf("%q: %+v", code, v)
	}
}

func TestTheNotesOfAPendingChangeNameWhatIsGivenUp(t *testing.T) {
	old := nodeOf("dune").id
	for want, proposal := range map[string]step{
		"waives its notice": {kind: "membership.claim", body: object{"pattern": "acme.*", "owners": []string{"acme"}}},
		old + " of dune loses its seat to a new node of acme": {kind: "membership.invite",
			body: object{"key": key("k1").Public().X(), "role": "voter", "expires_in_ms": 60_000, "replaces": old, "operator": "acme"}},
	} {
		c := deployCluster(t, fsm.Version)
		c.do("acme", proposal.kind, proposal.body)
		e, code := readAs(c, "bolt", membership.QueryPreview, membership.PreviewParams{Change: c.approvedBy("acme")[0]})
		if !strings.Contains(fmt.Sprint(e.Notes), want) {
			t.Errorf("%q: %q lacks %q", code, e.Notes, want)
		}
	}
}
