package parties

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// Previews are compared with what signed actions do, and the check of rules with what requests get.

var deployOperators = []string{"acme", "bolt", "cora", "dune"}

func pinnedRecord(need, operators int, ids ...string) object {
	members := object{}
	for _, id := range ids {
		members[id] = kid(id)
	}
	rule := object{"groups": []object{{"need": need, "members": members}}, "operators": operators}
	return object{"domain": ruled, "owners": []string{"acme", "bolt"}, "rule": rule}
}

// deployCluster has four operators, and a rule that needs acme's ada and bolt's cyd.
func deployCluster(t *testing.T, version uint64) *cluster {
	c := found(t, version, deployOperators)
	c.hireEverybody("acme", "bolt")
	c.doAll("membership.claim", object{"pattern": "acme.*", "owners": []string{"acme", "bolt"}}, "acme", "bolt", "cora")
	c.doAll("registry.set_domain", object{"record": pinnedRecord(2, 2, "ada", "cyd")}, "acme", "bolt")
	return c
}

func (c *cluster) doAll(kind string, body any, actors ...string) {
	c.t.Helper()
	for _, id := range actors {
		c.do(id, kind, body)
	}
}

func readAs[P, R any](c *cluster, reader string, query machine.QueryOf[P, R], params P) (out R, code string) {
	c.t.Helper()
	text, err := c.f.Query(c.tx, string(query), reader, canon.MustMarshal(params))
	if refusal, refused := machine.IsRefusal(err); refused {
		return out, refusal.Code
	}
	c.must(err)
	c.must(json.Unmarshal(text, &out))
	return out, ""
}

func (c *cluster) preview(by signer, kind string, body any) (membership.Effect, string) {
	c.t.Helper()
	before := maps.Clone(c.tx)
	action := &membership.PreviewAction{Kind: kind, Body: canon.MustMarshal(body), Signer: kid(by.key)}
	e, code := readAs(c, by.id, membership.QueryPreview, membership.PreviewParams{Action: action})
	if !maps.EqualFunc(before, c.tx, bytes.Equal) {
		c.t.Fatalf("the preview of %s has written", kind)
	}
	return e, code
}

func (c *cluster) defects() []authority.Defect {
	list, _ := readAs(c, "acme", registry.QueryDefects, registry.DefectsParams{})
	return list.Defects
}

// previewKeys names the keys that generated actions install or invite with.
var previewKeys = []string{"k1", "k2", "k3", "k4", "k5", "k6"}

// holder is a principal with its present primary key.
func (c *cluster) holder(id string) signer {
	v, _ := readAs(c, id, registry.QueryGet, registry.GetParams{ID: id})
	for _, name := range previewKeys {
		if v.JWK != nil && v.JWK.KID == kid(name) {
			return signer{id, name}
		}
	}
	return as(id)
}

func (c *cluster) previewHints() hints {
	h := hints{
		"id":        {"acme", "bolt", "cora", "dune", "echo", "ada", "cyd", "bot"},
		"principal": {"dune", "cora", "ada", "cyd", "bot"}, "pattern": {"acme.*", "bolt.*", "*"}, "expires_in_ms": {60_000}, "expel": {true},
		"record": {pinnedRecord(1, 1, "ada", "ben"), pinnedRecord(2, 2, "ben", "cyd")}, "previous": {1, 2},
	}
	for _, id := range deployOperators {
		h[""] = append(h[""], id)
		h["node"] = append(h["node"], nodeOf(id).id)
	}
	h["replaces"] = h["node"]
	for _, name := range previewKeys {
		h["key"] = append(h["key"], key(name).Public().X())
	}
	pending, _ := readAs(c, "acme", membership.QueryChanges, membership.None{})
	for _, change := range pending.Changes {
		h["change"] = append(h["change"], change.Change)
	}
	return h
}

// completeAsPreviewed signs the approvals that a preview has assumed, and joins where its stand-in has.
func (c *cluster) completeAsPreviewed(e membership.Effect, kind string, body any) {
	send := func(by signer, kind string, body any) {
		if refusal := c.send(by, kind, body, "").Refusal; refusal != nil {
			c.t.Fatalf("%s by %s, which the preview has assumed: %v", kind, by.id, refusal)
		}
	}
	for _, id := range e.Assumed {
		send(c.holder(id), kind, body)
	}
	for _, event := range e.Events {
		if event.Type != "membership.joined" {
			continue
		}
		var j membership.Joined
		c.must(json.Unmarshal(event.Data, &j))
		name := previewKeys[slices.IndexFunc(previewKeys, func(name string) bool { return key(name).Public().X() == j.Invitation })]
		b := membership.Join{Invitation: j.Invitation, Role: j.Role,
			PBFTKey: key("pbft " + name).Public().X(), AttestKey: key("attest " + name).Public().X()}
		if j.Role == membership.RoleJoining {
			b.Role = membership.RoleVoter
		}
		var err error
		b.Proof, err = key(name).Detached(sign.TypInvitation, membership.ProofPayload(c.genesis, nodeOf(name).id, b.Role, b.PBFTKey, b.AttestKey))
		c.must(err)
		send(nodeOf(name), "membership.join", b)
		if b.Role == membership.RoleVoter {
			send(nodeOf(name), "membership.ready", object{})
		}
	}
}

var anyULID = regexp.MustCompile(`\b[0-9A-Z]{26}\b`)

// transcriptOf writes an effect without what stand-ins decide: ids, and the keys and order of nodes after a join.
func transcriptOf(e membership.Effect) string {
	e.After.Unconfirmed = nil
	lines := []string{fmt.Sprint(e.After, e.Defects)}
	joined := false
	for _, event := range e.Events {
		lines = append(lines, event.Type)
		joined = joined || event.Type == "membership.joined"
		if !joined {
			lines = append(lines, event.Subject+" "+string(event.Data))
		}
	}
	return anyULID.ReplaceAllString(strings.Join(lines, "\n"), "ID")
}

// effectSince is what has happened since the cluster was copied from another.
func (c *cluster) effectSince(before *cluster, reader string) membership.Effect {
	operators, _ := readAs(c, reader, membership.QueryOperators, membership.None{})
	e := membership.Effect{After: operators.Balance, Defects: authority.NewDefects(before.defects(), c.defects())}
	for _, r := range c.events {
		may, err := c.f.MayRead(before.tx, reader, r)
		c.must(err)
		if may && r.Type != fsm.EntryRecord {
			e.Events = append(e.Events, membership.PreviewEvent{Type: r.Type, Subject: r.Subject, Data: r.Data})
		}
	}
	return e
}

// approvedBy lists the pending changes that an operator has approved.
func (c *cluster) approvedBy(operator string) (ids []string) {
	pending, _ := readAs(c, operator, membership.QueryChanges, membership.None{})
	for _, change := range pending.Changes {
		if slices.Contains(change.Approvals, operator) {
			ids = append(ids, change.Change)
		}
	}
	return ids
}

// comparePreview returns the cluster after an action alone, and after its approvals too. Both are nil if it is refused.
func (c *cluster) comparePreview(by signer, kind string, body object) (proposed, made *cluster) {
	e, code := c.preview(by, kind, body)
	made = c.copyFor(c.t)
	answer := made.send(by, kind, body, "")
	if answer.Refusal != nil && answer.Refusal.Code == code {
		return nil, nil
	}
	if answer.Refusal != nil || code != "" {
		c.t.Fatalf("%s %v by %s gets %v, and its preview %q", kind, body, by.id, answer.Refusal, code)
	}
	proposed = made.copyFor(c.t)
	var result struct{ Change string }
	_ = json.Unmarshal(answer.Result, &result) // without a change, the others repeat the action
	known := c.approvedBy(by.id)
	for _, id := range made.approvedBy(by.id) {
		if !slices.Contains(known, id) {
			result.Change = id
		}
	}
	if result.Change != "" {
		made.completeAsPreviewed(e, "membership.approve", membership.Approve{Change: result.Change, Unsigned: body["unsigned"] == true})
	} else {
		made.completeAsPreviewed(e, kind, body)
	}
	if got, want := transcriptOf(e), transcriptOf(made.effectSince(c, by.id)); got != want {
		c.t.Fatalf("%s %v by %s has the preview\n%s\nand the effect\n%s", kind, body, by.id, got, want)
	}
	if !e.Waits && len(made.previewHints()["change"]) > len(c.previewHints()["change"]) {
		c.t.Fatalf("the preview of %s %v leaves its change pending", kind, body)
	}
	return proposed, made
}

func TestEveryPreviewEqualsTheEffect(t *testing.T) {
	testmode.E2E(t)
	bodies := newCatalog(t)
	var kinds []string
	for _, k := range slices.Concat(membership.New().Kinds(), registry.New().Kinds()) {
		if slices.Contains(k.By, machine.Operator) {
			kinds = append(kinds, k.Name)
		}
	}
	starts := []*cluster{deployCluster(t, feature.Authority), deployCluster(t, fsm.Version)}
	accepted := map[string]int{}
	for seed := range uint64(20) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r, c := rand.New(rand.NewPCG(seed, 0)), starts[seed%2].copyFor(t)
			for range 100 {
				kind := pick(r, kinds)
				proposed, made := c.comparePreview(c.holder(pick(r, deployOperators)), kind, bodies.body(r, kind, c.previewHints()))
				if made != nil {
					accepted[kind]++
					c = pick(r, []*cluster{proposed, made})
				}
			}
		})
	}
	t.Log(accepted)
	if len(accepted) < len(kinds)/3 {
		t.Errorf("too few of %d kinds were ever accepted: %v", len(kinds), accepted)
	}
}

func TestAPreviewHasOnlyTheCallersRights(t *testing.T) {
	c := deployCluster(t, fsm.Version)
	for _, try := range []struct {
		by         signer
		kind, want string
	}{
		{as("bolt"), "registry.revoke", machine.CodeNotAuthorized},
		{signer{"bolt", "acme"}, "registry.revoke", machine.CodeNotFound},
		{as("bot"), "membership.remove", machine.CodeNotAuthorized},
		{as("bot"), "agora.vote", machine.CodeUnknownKind},
		{as("acme"), "membership.remove", machine.CodeMalformed},
	} {
		if _, code := c.preview(try.by, try.kind, object{"id": "ada", "reason": "left"}); code != try.want {
			t.Errorf("%+v: %q", try, code)
		}
	}
}

func TestTheCheckNamesExactlyThoseWhoseRequestsAreRefused(t *testing.T) {
	start := deployCluster(t, fsm.Version)
	start.do("acme", "registry.own", object{"id": "bot", "owner": "ada"})
	start.do("bolt", "registry.own", object{"id": "dot", "owner": "cyd"})
	for _, owner := range []string{"", authority.OwnerNever, authority.OwnerOnly} {
		record := pinnedRecord(1, 1, "ada")
		if owner != "" {
			record["rule"].(object)["owner"] = owner
		}
		_, c := start.comparePreview(as("acme"), "registry.set_domain", object{"record": record, "previous": 1})
		blocked := authority.DefectOf(c.defects(), ruled).Requesters
		for _, id := range slices.Concat(people, agents) {
			answer := c.send(as(id), "agora.propose", object{"action": object{}, "domain": ruled, "approvals": 1, "timeoutMs": 60_000}, "")
			if (answer.Refusal != nil) != slices.Contains(blocked, id) {
				t.Errorf("owner %s: %s gets %v, and the check names %v", owner, id, answer.Refusal, blocked)
			}
		}
	}
}

func TestThePreviewOfAFriendlyDepartureShowsTheFrozenRule(t *testing.T) {
	c := deployCluster(t, fsm.Version)
	e, code := c.preview(as("bolt"), "membership.retire_operator", object{"id": "bolt", "successor": "acme", "expel": true})
	if d := authority.DefectOf(e.Defects, ruled); !d.Frozen || !strings.Contains(d.Unmet, "needs 2 operators") || e.After.N != 3 {
		t.Errorf("%q: %+v", code, e)
	}
}

func TestAResetSkipsItsNoticeOnlyIfAllHaveAgreed(t *testing.T) {
	retire := func(by ...string) func(*cluster) {
		return func(c *cluster) {
			c.doAll("membership.retire_operator", object{"id": "bolt", "successor": "acme"}, by...)
		}
	}
	leaves := retire("bolt", "acme", "cora")
	for name, try := range map[string]struct {
		version uint64
		before  func(*cluster)
		done    bool
	}{
		"an owner has left":     {fsm.Version, leaves, true},
		"an earlier version":    {feature.Authority, leaves, false},
		"an owner was expelled": {fsm.Version, retire("acme", "cora"), false},
		"an owner is silent":    {fsm.Version, func(*cluster) {}, false},
		"a member was revoked": {fsm.Version, func(c *cluster) {
			leaves(c)
			c.do("acme", "registry.revoke", object{"id": "cyd", "reason": "in the way"})
		}, false},
		"a member was re-keyed": {fsm.Version, func(c *cluster) {
			leaves(c)
			body, err := registry.NewRotate(c.genesis, "cyd", key(previewKeys[0]))
			c.must(err)
			c.do("acme", "registry.rotate", body)
		}, false},
	} {
		_, c := deployCluster(t, try.version).comparePreview(as("bolt"), "membership.remove", object{"node": nodeOf("bolt").id})
		try.before(c)
		c.doAll("membership.claim", object{"pattern": "acme.*", "owners": []string{"acme"}}, "acme", "cora")
		shown := func() registry.DomainView {
			v, _ := readAs(c, "acme", registry.QueryDomain, registry.DomainParams{Domain: ruled})
			return v
		}
		for _, id := range []string{"ada", "ben", "cyd"} {
			reset := shown().Reset
			if reset == nil {
				t.Fatalf("%s: no reset is pending before %s agrees", name, id)
			}
			c.send(c.holder(id), "registry.agree_reset", reset.Agreement(), "")
		}
		if v := shown(); (v.Record == nil) != try.done || (v.Reset == nil) != try.done {
			t.Errorf("%s: %+v", name, v)
		}
		c.now += 2 * membership.MaxExpiryMS
		c.apply()
		if shown().Record != nil {
			t.Errorf("%s: the record outlasts the notice", name)
		}
	}
}

func TestAPreviewNeedsNoPasskeyButTheChangeDoes(t *testing.T) {
	c := passkeyOrganizations(t)
	c.do("acme", "registry.own", object{"id": "bot", "owner": "ada"})
	members := object{"ada": authenticator.New("ada").KID}
	rule := object{"groups": []object{{"need": 1, "members": members}}, "passkey": true, "owner": "never"}
	body := object{"record": object{"domain": ruled, "owners": []string{"acme", "bolt"}, "rule": rule}, "previous": 1}
	e, code := c.preview(as("ada"), "registry.set_domain", body)
	if blocked := authority.DefectOf(e.Defects, ruled).Requesters; !slices.Contains(blocked, "bot") || slices.Contains(blocked, "ben") {
		t.Errorf("%q: %+v", code, e)
	}
	if c.send(as("ada"), "registry.set_domain", body, "").Refusal == nil {
		t.Error("the change is accepted without a passkey")
	}
}

func TestAPinnedPasskeyMustAgreeToAReset(t *testing.T) {
	c := passkeyOrganizations(t)
	c.doAll("membership.claim", object{"pattern": "acme.*", "owners": []string{"acme"}}, "acme", "bolt", "core")
	body := object{"claim": "acme.*", "owners": []string{"acme"}, "at_ms": c.now + membership.MaxExpiryMS}
	for _, id := range people {
		if refusal := c.send(as(id), "registry.agree_reset", body, "").Refusal; refusal == nil || refusal.Code != authority.CodeWrongKey {
			t.Fatalf("%s without the passkey: %v", id, refusal)
		}
		c.do(id, "registry.agree_reset", authenticator.New(id).Confirm(c.draft(id, "registry.agree_reset"), maps.Clone(body)))
	}
	if v, _ := readAs(c, "acme", registry.QueryDomain, registry.DomainParams{Domain: ruled}); v.Record != nil {
		t.Errorf("the record remains: %+v", v)
	}
}

func TestThePreviewOfAReplacementShowsTheSwap(t *testing.T) {
	old := nodeOf("dune").id
	e, code := readAs(deployCluster(t, fsm.Version), "dune", membership.QueryPreview, membership.PreviewParams{What: "invite", Subject: old})
	if !slices.Equal(e.Before.Powers, e.After.Powers) || len(e.Notes) != 2 || !strings.Contains(e.Notes[0], old) {
		t.Errorf("%q: %+v", code, e)
	}
}
