package sso

import (
	"crypto/rand"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/invitation"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func (w *world) grantByHand(id, pattern string) {
	half := registry.NewDecimal("0.5")
	w.asOperator("registry.grant", registry.Grant{Principal: id, Pattern: pattern, Authority: half, Trust: half})
}

func TestGroupsGiveAndTakeOnlyTheirOwnGrants(t *testing.T) {
	w := newWorld(t)
	id := w.signIn(member("ada", "developers", "unmapped")).Me().ID
	w.wantGrants(id, "team.*=1")
	w.grantByHand(id, "ops.deploy")
	w.grantByHand(id, "risk")
	w.signIn(member("ada", "leads"))
	w.wantGrants(id, "ops.deploy=0.5 risk=0.5 team.*=1")

	w.cfg.Groups = map[string]Group{"developers": {Grants: []string{"web.*"}}}
	w.signIn(member("ada", "developers"))
	w.wantGrants(id, "ops.deploy=0.5 risk=0.5 web.*=1")

	// Neither too many groups nor a lost record passes for anything else.
	overage := member("ada").with("groups", nil).with("_claim_names", claims{"groups": "src1"}).
		with("_claim_sources", claims{"src1": claims{"endpoint": w.provider.URL + "/graph"}})
	wantRefused(t, w.begin(forBrowser).signInAs(overage), CodeGroups, "more groups", "groups_claim: roles")
	w.wantGrants(id, "ops.deploy=0.5 risk=0.5 web.*=1")
	writeFile(t, w.givenPath(id), "[")
	wantRefused(t, w.begin(forBrowser).signInAs(member("ada", "sales")), CodeGroups, "sales")
	w.wantGrants(id, "ops.deploy=0.5 risk=0.5")
	if keys := w.keysOf(id); len(keys) != 0 {
		t.Errorf("a person without groups keeps %v", keys)
	}
}

func TestWhoIsInNoMappedGroupLeavesNoTrace(t *testing.T) {
	w := newWorld(t)
	wantRefused(t, w.begin(forBrowser).signInAs(member("eve").with("groups", nil)), CodeGroups, "no group")
	wantRefused(t, w.begin(forBrowser).signInAs(member("eve", "Developers", "/developers")), CodeGroups, "/developers")
	if _, err := w.get(w.idOf("eve")); client.CodeOf(err) != machine.CodeNotFound {
		t.Errorf("eve is registered, or: %v", err)
	}
	if records := must(os.ReadDir(filepath.Join(w.cfg.Data, grantsDir))); len(records) != 0 {
		t.Errorf("the service has stored %v", records)
	}
}

func TestAnIDFollowsTheSubjectAndNothingElse(t *testing.T) {
	w := newWorld(t)
	ada := member("ada", "readers").with("email", "ada@acme.example")
	id := w.signIn(ada).Me().ID
	thin := account{claims: claims{"sub": "ada", "email": "new@acme.example"}, info: claims{"groups": []string{"readers"}}}
	if again := w.signIn(thin).Me().ID; again != id {
		t.Errorf("a new address changes the id %s to %s", id, again)
	}
	others := []string{
		w.signIn(ada.with("sub", "Ada")).Me().ID,
		w.ids.personID(w.operator, "https://other.example", "ada"),
		idKey{}.personID(w.operator, w.cfg.Issuer, "ada"),
	}
	if slices.Contains(others, id) || !strings.HasPrefix(id, w.operator+"::") {
		t.Errorf("ada is %s, and the others are %q", id, others)
	}
	if v := must(w.get(id)); v.Name != "Ada Lovelace" || v.Kind != machine.Human || v.JWK != nil || v.Grants != nil {
		t.Errorf("ada is registered as %+v", v)
	}
}

func TestNobodySignsInAsARevokedOrAForeignPrincipal(t *testing.T) {
	w := newWorld(t)
	id := w.signIn(member("ada", "developers")).Me().ID
	late := w.begin(forBrowser)
	_, ticket := late.ticketAs(member("ada", "developers"))
	w.asOperator("registry.revoke", registry.Revoke{ID: id, Reason: "has left"})
	wantRefused(t, late.prove(id, ticket), machine.CodeRevoked)
	wantRefused(t, w.begin(forBrowser).signInAs(member("ada", "developers")), machine.CodeRevoked, "have been removed")

	key := must(sign.NewKey(rand.Reader))
	w.asOperator("registry.register", must(registry.NewRegister(w.clusterID, w.operator, w.idOf("ben"), machine.Human, "", key)))
	w.asOperator("registry.register", registry.Register{ID: w.idOf("cyd"), Kind: machine.Agent})
	for _, subject := range []string{"ben", "cyd"} {
		wantRefused(t, w.begin(forBrowser).signInAs(member(subject, "leads")), machine.CodeNotAuthorized)
		w.wantGrants(w.idOf(subject), "")
	}
}

func TestNothingThatAPersonIssuesOutlivesTheSignIn(t *testing.T) {
	w := newWorld(t)
	ctx, ada := t.Context(), w.signIn(member("ada", "developers"))
	id := ada.Me().ID
	device := w.keysOf(id)[0]
	if life := int64(device.Expires - device.Since); life <= 0 || life > defaultDeviceLife.Milliseconds() || device.Scope != nil {
		t.Fatalf("the device is %+v", device)
	}
	const week = 604_800_000
	must(w.enrol(id, must(invitation.NewLink(ctx, ada, registry.Invite{ID: id, LifeMS: week})).Key))
	held := must(registry.NewHeldKey(w.clusterID, id, must(sign.NewKey(rand.Reader))))
	must(ada.Do(ctx, "registry.delegate", registry.Delegate{HeldKey: held, Name: "client", Scope: []string{"agora"}, LifeMS: week}))
	for _, k := range w.keysOf(id) {
		if k.Expires != device.Expires {
			t.Errorf("the %s expires at %d, want %d", k.Role, k.Expires, device.Expires)
		}
	}

	_, recovery := invitation.NewLink(ctx, ada, registry.Invite{ID: id, LifeMS: week, Recovery: true})
	_, scope := invitation.NewLink(ctx, ada, registry.Invite{ID: id, LifeMS: week, People: true})
	_, primary := ada.Do(ctx, "registry.rotate", must(registry.NewRotate(w.clusterID, id, must(sign.NewKey(rand.Reader)))))
	for what, err := range map[string]error{"a recovery code": recovery, "a scope": scope, "a primary key": primary} {
		if client.CodeOf(err) != registry.CodeOutOfScope {
			t.Errorf("asking for %s gives %v", what, err)
		}
	}
}

func TestTheScopePeopleEndsWithItsGroup(t *testing.T) {
	w := newWorld(t)
	lead := w.signIn(member("ada", "leads"))
	id := lead.Me().ID
	if keys := w.keysOf(id); !slices.Equal(keys[0].Scope, []string{scopePeople}) {
		t.Fatalf("a lead has %+v", keys)
	}
	w.asOperator("registry.register", registry.Register{ID: "guest", Kind: machine.Human})
	for _, invited := range []string{id, "guest"} {
		must(w.enrol(invited, must(invitation.NewLink(t.Context(), lead, registry.Invite{ID: invited, LifeMS: 600_000})).Key))
	}
	w.signIn(member("ada", "developers"))
	if keys := w.keysOf("guest"); len(keys) != 1 {
		t.Errorf("the person whom she invited has %+v", keys)
	}
	if keys := w.keysOf(id); len(keys) != 1 || keys[0].Scope != nil {
		t.Errorf("a former lead has %+v", keys)
	}
	w.wantGrants(id, "team.*=1")
}

func TestManySignInsReplaceTheOldestDevices(t *testing.T) {
	w := newWorld(t)
	var latest *client.Identity
	for range maxDevices + 2 {
		latest = w.signIn(member("ada", "readers")).Me()
	}
	keys := w.keysOf(latest.ID)
	isLatest := func(k registry.SecondaryKey) bool { return k.KID == latest.Key().KID() }
	if len(keys) != maxDevices || !slices.ContainsFunc(keys, isLatest) {
		t.Errorf("ada has %d devices, want %d with the latest", len(keys), maxDevices)
	}
}

func TestAMemberGetsAnInvitationForTheirAgentOnly(t *testing.T) {
	w := newWorld(t)
	owners := []string{w.operator}
	w.asOperator("membership.claim", membership.DomainClaim{Pattern: "team.*", Owners: owners})
	record := registry.DomainRecord{Domain: "team.agents", Owners: owners, Policy: "otherwise: allow\n"}
	w.asOperator("registry.set_domain", registry.SetDomain{Record: record})
	reader := w.begin(forLaptop)
	wantRefused(t, reader.prove(reader.ticketAs(member("ben", "readers"))), machine.CodeNoGrant)
	w.wantGrants(w.idOf("ben"), "")

	for _, suffix := range []string{"-laptop", "-laptop-2"} {
		b, agent := w.begin(forLaptop), w.idOf("ada")+suffix
		var got laptop
		if err := json.NewDecoder(b.prove(b.ticketAs(member("ada", "developers"))).Body).Decode(&got); err != nil {
			t.Fatal(err)
		}
		invited := must(invitation.Parse(got.Command))
		if invited.Person != "" || invited.Policy != "team.agents" || invited.Nodes[0] != console {
			t.Errorf("the invitation is %+v", invited)
		}
		must(w.enrol(agent, must(invitation.ParseLink(invited.Agent)).Key))
		w.wantGrants(agent, "team.*=0")
		if owner := must(w.get(agent)).Owner; owner != w.idOf("ada") || len(w.keysOf(owner)) != 0 {
			t.Errorf("%s belongs to %s, who has the keys %v", agent, owner, w.keysOf(owner))
		}
		w.asOperator("registry.revoke", registry.Revoke{ID: agent, Reason: "lost"})
	}
}
