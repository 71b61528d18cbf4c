package standard_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// estate is [newFour] with people who hold grants under "*": ada and amy of op, ben of b, and zoe of z.
type estate struct{ *world }

func newEstate(t *testing.T) estate { return estateOf(newFour(t, 0)) }

func estateOf(w *world) estate {
	e := estate{w}
	for _, p := range [][2]string{{"op", "ada"}, {"op", "amy"}, {"b", "ben"}, {"z", "zoe"}} {
		e.hire(p[0], p[1], "*")
	}
	return e
}

func (e estate) hire(operator, id, pattern string) {
	e.Helper()
	e.keys[id] = key(id)
	body, err := registry.NewRegister(e.cluster, operator, id, machine.Human, "", e.keys[id])
	if err != nil {
		e.Fatal(err)
	}
	expect(e.world, "", operator, registry.KindRegister, body)
	e.entitle(operator, id, pattern)
}

func (e estate) entitle(operator, id, pattern string) {
	e.Helper()
	one := registry.NewDecimal("1")
	expect(e.world, "", operator, registry.KindGrant, registry.Grant{Principal: id, Pattern: pattern, Authority: one, Trust: one})
}

// rekey has a principal's key replaced, by itself or by its operator, and signs with the new one from then on.
func (e estate) rekey(by, id, name string) {
	e.Helper()
	body, err := registry.NewRotate(e.cluster, id, key(name))
	if err != nil {
		e.Fatal(err)
	}
	expect(e.world, "", by, registry.KindRotate, body)
	e.keys[id] = key(name)
}

// link enrols a device through a link, and signs with the device from then on.
func (e estate) link(by, id, name string) {
	e.Helper()
	invitation, err1 := registry.NewHeldKey(e.cluster, id, key("link to "+name))
	device, err2 := registry.NewHeldKey(e.cluster, id, key(name))
	if err1 != nil || err2 != nil {
		e.Fatal(err1, err2)
	}
	expect(e.world, "", by, registry.KindInvite, registry.Invite{ID: id, HeldKey: invitation, LifeMS: 60_000})
	e.keys[id] = key("link to " + name)
	expect(e.world, "", id, registry.KindEnrol, registry.Enrol{HeldKey: device, Name: name})
	e.keys[id] = key(name)
}

// claim has op, b, c and the owners approve a claim.
func (e estate) claim(pattern string, owners ...string) {
	e.Helper()
	for _, id := range slices.Concat([]string{"op", "b", "c"}, owners) {
		if expect(e.world, "", id, membership.KindClaim, membership.DomainClaim{Pattern: pattern, Owners: owners}).Done {
			return
		}
	}
	e.Fatalf("%s is not claimed", pattern)
}

func (e estate) shown(domain string) registry.DomainView {
	e.Helper()
	return look(e.world, registry.QueryDomain, registry.DomainParams{Domain: domain})
}

// send sends a record as the successor of the current one.
func (e estate) send(want, actor string, r authority.Record) registry.SetDomainResult {
	e.Helper()
	body := registry.SetDomain{Record: r}
	if v := e.shown(r.Domain).Version; v != nil && v.Domain == r.Domain {
		body.Previous = v.Version
	}
	return expect(e.world, want, actor, registry.KindSetDomain, body)
}

// set has a record sent by several, of whom the last, and only the last, makes it apply.
func (e estate) set(r authority.Record, by ...string) (out registry.SetDomainResult) {
	e.Helper()
	for i, id := range by {
		if out = e.send("", id, r); out.Done != (i == len(by)-1) {
			e.Fatalf("after %s has sent it: %+v", id, out)
		}
	}
	return out
}

// after lets time pass. From then on only sendLater makes actions that are new enough.
func (e estate) after(d time.Duration) { e.pass(time.Now().Add(d)) }

func (e estate) sendLater(d time.Duration, actor string, body registry.SetDomain) {
	e.Helper()
	id := ulid.MustNew(ulid.Timestamp(time.Now().Add(d)), nil)
	action, err := e.keys[actor].Sign(e.cluster, id.String(), string(registry.KindSetDomain), actor, body)
	if err != nil {
		e.Fatal(err)
	}
	text, err := action.Encode()
	if err != nil {
		e.Fatal(err)
	}
	if refusal := e.at(d, text)[0].Refusal; refusal != nil {
		e.Fatal(refusal)
	}
}

// holders lists who counts in a domain. It checks that the lookup of one grant agrees.
func (e estate) holders(domain string) (ids []string) {
	e.Helper()
	for _, p := range look(e.world, registry.QueryList, registry.ListParams{Domain: domain}).Principals {
		ids = append(ids, p.ID)
	}
	for _, p := range look(e.world, registry.QueryList, registry.ListParams{}).Principals {
		held := look(e.world, registry.QueryGrants, registry.GrantsParams{Principal: p.ID, Domain: domain}).Grants
		if len(held) > 0 != slices.Contains(ids, p.ID) {
			e.Errorf("%s has the grants %v in %s, whose holders are %v", p.ID, held, domain, ids)
		}
	}
	return ids
}

func (e estate) inbox(id string) (asks []machine.Ask) {
	e.Helper()
	if err := e.store.View(func(tx machine.Tx) (err error) { asks, err = e.f.Asks(tx, id); return err }); err != nil {
		e.Fatal(err)
	}
	return asks
}

// asked lists those of all principals whose inbox has a row.
func (e estate) asked() (ids []string) {
	e.Helper()
	for _, p := range look(e.world, registry.QueryList, registry.ListParams{}).Principals {
		if len(e.inbox(p.ID)) > 0 {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// request is the only row in an inbox.
func (e estate) request(id string) (r registry.DomainRequest) {
	e.Helper()
	asks := e.inbox(id)
	if len(asks) != 1 || json.Unmarshal(canon.MustMarshal(asks[0].Context), &r) != nil {
		e.Fatalf("the inbox of %s: %+v", id, asks)
	}
	return r
}

func (e estate) same(what string, got []string, want ...string) {
	e.Helper()
	if !slices.Equal(got, want) {
		e.Fatalf("%s: %q, want %q", what, got, want)
	}
}

// pinning is a rule that needs some of these principals, with the keys that they were registered with.
func pinning(need uint64, ids ...string) *authority.Rule {
	members := map[string]string{}
	for _, id := range ids {
		members[id] = key(id).KID()
	}
	return &authority.Rule{Groups: []authority.Group{{Need: need, Members: members}}}
}

func holding(need uint64, domain string) *authority.Rule {
	return &authority.Rule{Groups: []authority.Group{{Need: need, Holders: domain}}}
}
