package revocation

import (
	"maps"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

func kid(me *client.Identity) string { return me.Key().KID() }

// wantEffects checks what registry.dependents announces, makes the change, and checks that exactly that has happened.
func (l *lab) wantEffects(p registry.DependentsParams, want map[string]string, change func()) {
	l.Helper()
	got := map[string]string{}
	for _, d := range must(client.Query(l.Context(), l.as(l.person, 0), registry.QueryDependents, p)).Dependents {
		got[d.ID] = d.Effect
	}
	if !maps.Equal(got, want) {
		l.Errorf("announced %v, want %v", got, want)
	}
	before := l.working()
	change()
	after := l.working()
	for _, id := range before {
		if stays := id != p.KID && (want[id] == "" || want[id] == "kept"); slices.Contains(after, id) != stays {
			l.Errorf("%s should still work: %t", id, stays)
		}
	}
}

// working lists the person's live secondary keys and unpaused webhooks.
func (l *lab) working() (ids []string) {
	c := l.as(l.person, 0)
	for _, k := range must(client.Query(l.Context(), c, registry.QueryKeys, registry.GetParams{ID: l.person.ID})).Keys {
		ids = append(ids, k.KID)
	}
	for _, w := range must(client.Query(l.Context(), c, webhook.QueryList, webhook.Paging{})).Webhooks {
		if !w.Paused {
			ids = append(ids, w.ID)
		}
	}
	return ids
}

func (l *lab) webhook(by *client.Identity) string {
	url, _ := l.receiver()
	return l.do(by, "webhook.add", object{"url": url, "subject": "nothing"}).ActionID
}

func TestTheEndOfAKeyDoesWhatWasAnnounced(t *testing.T) {
	t.Parallel()
	c := start(t, 1)
	for name, test := range map[string]func(l *lab){
		"revoking a device follows a chain, also through a device that has signed out": func(l *lab) {
			first, _, _ := l.device(l.person), l.device(l.person), l.webhook(l.person)
			second := l.device(first)
			third := l.device(second)
			l.revoke(second, second)
			want := map[string]string{kid(third): "revoked", kid(l.delegate(third, time.Hour)): "revoked", kid(l.link(third, l.person.ID)): "revoked", l.webhook(third): "paused"}
			l.wantEffects(registry.DependentsParams{ID: l.person.ID, KID: kid(first)}, want, func() { l.revoke(l.person, first) })
		},
		"a device that reports the loss of its issuer stays": func(l *lab) {
			lost := l.device(l.person)
			phone := l.device(lost)
			want := map[string]string{kid(phone): "kept", l.webhook(phone): "kept", kid(l.device(lost)): "revoked", l.webhook(lost): "paused"}
			l.wantEffects(registry.DependentsParams{ID: l.person.ID, KID: kid(lost), Signer: kid(phone)}, want, func() { l.revoke(phone, lost) })
		},
		"signing out keeps the added devices": func(l *lab) {
			laptop := l.device(l.person)
			want := map[string]string{kid(l.device(laptop)): "kept", kid(l.delegate(laptop, time.Hour)): "revoked"}
			l.wantEffects(registry.DependentsParams{ID: l.person.ID, KID: kid(laptop), Signer: kid(laptop)}, want, func() { l.revoke(laptop, laptop) })
		},
		"a device that has signed out can still be revoked, with what it added": func(l *lab) {
			stolen := l.device(l.person)
			want := map[string]string{kid(l.device(stolen)): "revoked"}
			l.revoke(stolen, stolen)
			l.wantEffects(registry.DependentsParams{ID: l.person.ID, KID: kid(stolen)}, want, func() { l.revoke(l.person, stolen) })
		},
		"revoking a used link reaches its device": func(l *lab) {
			link, _ := l.link(l.person, l.person.ID), l.device(l.person)
			want := map[string]string{kid(l.enrol(link)): "revoked"}
			l.wantEffects(registry.DependentsParams{ID: l.person.ID, KID: kid(link)}, want, func() { l.revoke(l.person, link) })
		},
		"an operator's rotation keeps its people's devices, but not their unused links": func(l *lab) {
			device, _ := l.device(l.operator), l.device(l.person)
			want := map[string]string{kid(device): "kept", l.webhook(device): "kept", kid(l.link(l.operator, l.person.ID)): "revoked"}
			l.wantEffects(registry.DependentsParams{ID: l.operator.ID, Change: "rotate"}, want, func() { l.rotate(l.operator, l.operator.ID) })
		},
		"a resumed webhook depends on the key that resumed it": func(l *lab) {
			id := l.webhook(l.person)
			l.wantEffects(registry.DependentsParams{ID: l.person.ID, Change: "rotate"}, map[string]string{id: "paused"}, func() { l.person = l.rotate(l.person, l.person.ID) })
			l.do(l.operator, "webhook.resume", object{"webhook": id})
			if !slices.Contains(l.working(), id) {
				l.Error("the webhook stays paused")
			}
			l.wantEffects(registry.DependentsParams{ID: l.operator.ID, Change: "rotate"}, map[string]string{id: "paused"}, func() { l.rotate(l.operator, l.operator.ID) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newLab(t, c))
		})
	}
}

func TestAnOperatorsSecondaryKeysAdministerNothing(t *testing.T) {
	t.Parallel()
	l := newLab(t, start(t, 1))
	device, delegation := l.enrol(l.link(l.operator, l.operator.ID)), l.delegate(l.operator, time.Hour)
	wantRefused := func(key *client.Identity, kind string, body any) {
		t.Helper()
		if _, err := l.as(key, 0).Do(t.Context(), kind, body); client.CodeOf(err) != registry.CodeOutOfScope {
			t.Errorf("%s: %v", kind, err)
		}
	}
	for _, k := range l.cluster.Node(0).Kinds() {
		if slices.Equal(k.By, []machine.PrincipalKind{machine.Operator}) && k.Name != "deliberatic.vote" {
			var body any = machinetest.Sample(t, k.Schema)
			if k.Name == "deliberatic.ratify" { // the HTTP API parses the text first
				body = object{"text": string(must(os.ReadFile("../../../examples/constitution/v1.yaml")))}
			}
			wantRefused(device, k.Name, body)
		}
	}
	clearance := object{"clearances": []object{{"principal": l.person.ID, "level": 3}}}
	wantRefused(delegation, "acp.configure", clearance)
	wantRefused(device, "webhook.resume", object{"webhook": l.webhook(l.person)})
	l.do(l.operator, "acp.configure", clearance)
	for key, offered := range map[*client.Identity]bool{l.operator: true, delegation: false} {
		tools := l.user(key, 0, "").listed("/mcp", "tools/list", "")
		if slices.Contains(tools, "acp_configure") != offered || slices.Contains(tools, "deliberatic_ratify") != offered || !slices.Contains(tools, "acp_respond") {
			t.Errorf("the primary key: %t; offered: %v", offered, tools)
		}
	}
}
