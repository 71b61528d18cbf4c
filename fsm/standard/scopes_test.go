package standard_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

// invitation is the body of a link that enrols the named device.
func (w *world) invitation(id, device string, people, upgrade bool) registry.Invite {
	held, _ := registry.NewHeldKey(w.cluster, id, key("link to "+device))
	return registry.Invite{ID: id, HeldKey: held, LifeMS: 600_000, People: people, Upgrade: upgrade}
}

// signIn has by invite id, which then signs with the named device.
func (w *world) signIn(by, id, device string, people, upgrade bool) {
	w.Helper()
	expect(w, "", by, registry.KindInvite, w.invitation(id, device, people, upgrade))
	held, _ := registry.NewHeldKey(w.cluster, id, key(device))
	w.keys[id] = key("link to " + device)
	expect(w, registry.CodeOutOfScope, id, registry.KindRegister, keyless("early"))
	expect(w, "", id, registry.KindEnrol, registry.Enrol{HeldKey: held, Name: device})
	w.keys[id] = key(device)
}

func keyless(id string) registry.Register { return registry.Register{ID: id, Kind: machine.Human} }

func fullGrant(id string) registry.Grant {
	return registry.Grant{Principal: id, Pattern: "tools", Authority: registry.NewDecimal("1"), Trust: registry.NewDecimal("1")}
}

// newLead is [newFour], in which op's person lead signs with a device that has the scope people.
func newLead(t *testing.T) *world {
	w := newFour(t, 0)
	expect(w, "", "op", registry.KindRegister, keyless("lead"))
	w.signIn("op", "lead", "lead's desk", true, false)
	return w
}

func TestADeviceWithTheScopePeopleManagesItsOperatorsPrincipals(t *testing.T) {
	w := newLead(t)
	if got := expect(w, "", "lead", registry.KindRegister, keyless("ada")); got.Operator != "op" {
		t.Errorf("registered as %+v", got)
	}
	laptop, _ := registry.NewRegister(w.cluster, "op", "laptop", machine.Agent, "", key("laptop"))
	expect(w, "", "lead", registry.KindRegister, laptop)
	expect(w, "", "lead", registry.KindOwn, registry.Own{ID: "laptop", Owner: "ada"})
	expect(w, "", "lead", registry.KindGrant, fullGrant("ada"))
	expect(w, "", "lead", registry.KindUngrant, registry.Ungrant{Principal: "ada", Pattern: "tools"})
	w.signIn("lead", "ada", "ada's desk", false, false)
	origins := look(w, registry.QueryGet, registry.GetParams{ID: "ada"}).Origins
	if len(origins) != 1 || origins[0].Origin != key("ada's desk").KID() || origins[0].InstalledBy != "op" {
		t.Errorf("ada has the origins %+v", origins)
	}
	expect(w, registry.CodeOutOfScope, "ada", registry.KindGrant, fullGrant("ada"))
	expect(w, "", "lead", registry.KindRevoke, registry.Revoke{ID: "ada", Reason: "left"})
	if v := look(w, registry.QueryGet, registry.GetParams{ID: "laptop"}); v.Active || v.Revoked.By != "lead" {
		t.Errorf("ada's agent is %+v", v)
	}
}

func TestTheScopePeopleReachesNoOperatorAndNoOtherOperatorsPrincipal(t *testing.T) {
	w := newLead(t)
	expect(w, "", "b", registry.KindRegister, keyless("eve"))
	for _, id := range []string{"op", "b", "eve"} {
		expect(w, machine.CodeNotAuthorized, "lead", registry.KindGrant, fullGrant(id))
		expect(w, registry.CodeOutOfScope, "lead", registry.KindInvite, w.invitation(id, "taken", false, false))
		expect(w, machine.CodeNotAuthorized, "lead", registry.KindRevoke, registry.Revoke{ID: id, Reason: "no"})
	}
	rotate, _ := registry.NewRotate(w.cluster, "author", key("taken"))
	expect(w, registry.CodeOutOfScope, "lead", registry.KindRotate, rotate)
	expect(w, registry.CodeOutOfScope, "lead", registry.KindQuota, registry.SetQuota{Principal: "lead"})
	expect(w, registry.CodeOutOfScope, "lead", membership.KindUpgrade, membership.Upgrade{Version: fsm.Version + 1})

	w.signIn("op", "op", "op's desk", true, false)
	expect(w, "", "op", registry.KindGrant, fullGrant("lead"))
	expect(w, registry.CodeOutOfScope, "op", registry.KindGrant, fullGrant("op"))
	expect(w, registry.CodeOutOfScope, "op", registry.KindRevoke, registry.Revoke{ID: "op", KID: key("op").KID(), Reason: "no"})
}

func TestAKeyGivesOnlyTheScopesThatItHas(t *testing.T) {
	w := newLead(t)
	expect(w, registry.CodeOutOfScope, "lead", registry.KindInvite, w.invitation("lead", "wider", true, true))
	expect(w, machine.CodeMalformed, "lead", registry.KindInvite, w.invitation("author", "agent", true, false))
	w.signIn("lead", "lead", "phone", true, false)
	w.signIn("lead", "lead", "tablet", false, false)
	expect(w, registry.CodeOutOfScope, "lead", registry.KindInvite, w.invitation("lead", "wider", true, false))

	ada, _ := registry.NewRegister(w.cluster, "op", "ada", machine.Human, "", key("ada"))
	expect(w, "", "op", registry.KindRegister, ada)
	w.signIn("op", "ada", "ada's desk", true, false)
	w.keys["ada"] = key("ada")
	expect(w, registry.CodeOutOfScope, "ada", registry.KindInvite, w.invitation("ada", "wider", true, false))
	expect(w, machine.CodeNotAuthorized, "ada", registry.KindGrant, fullGrant("ada"))
}

func TestAFormerLeadCannotEndTheKeysOfThoseTheyInvited(t *testing.T) {
	w := newLead(t)
	expect(w, "", "lead", registry.KindRegister, keyless("ada"))
	w.signIn("lead", "ada", "ada's desk", false, false)
	desk := registry.Revoke{ID: "lead", KID: key("lead's desk").KID(), Reason: "no longer a lead", Invited: "keep"}
	expect(w, "", "op", registry.KindRevoke, desk)
	w.signIn("op", "lead", "plain", false, false)
	for invited, refusal := range map[string]string{"": machine.CodeRevoked, "revoke": registry.CodeOutOfScope} {
		desk.Invited = invited
		expect(w, refusal, "lead", registry.KindRevoke, desk)
	}
	if keys := look(w, registry.QueryKeys, registry.GetParams{ID: "ada"}).Keys; len(keys) != 1 {
		t.Errorf("ada has %+v", keys)
	}
}

func TestWhatCameFromADeviceEndsWithIt(t *testing.T) {
	desk := key("lead's desk").KID()
	for name, c := range map[string]struct {
		by   string
		end  registry.Revoke
		left int
	}{
		"the device":         {"op", registry.Revoke{ID: "lead", KID: desk}, 0},
		"its link":           {"op", registry.Revoke{ID: "lead", KID: key("link to lead's desk").KID()}, 0},
		"a lost device":      {"op", registry.Revoke{ID: "lead", KID: desk, Invited: "keep"}, 1},
		"its person":         {"op", registry.Revoke{ID: "lead", Invited: "revoke"}, 0},
		"a departure":        {"op", registry.Revoke{ID: "lead"}, 1},
		"the device's own":   {"lead", registry.Revoke{ID: "lead", KID: desk}, 1},
		"a device before it": {"op", registry.Revoke{ID: "ada", KID: key("ada's desk").KID()}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := newLead(t)
			expect(w, "", "lead", registry.KindRegister, keyless("ada"))
			w.signIn("lead", "ada", "ada's desk", true, false)
			expect(w, "", "ada", registry.KindRegister, keyless("ben"))
			w.signIn("ada", "ben", "ben's desk", false, false)
			w.signIn("op", "author", "unrelated", false, false)
			c.end.Reason = "ended"
			expect(w, "", c.by, registry.KindRevoke, c.end)
			for id, want := range map[string]int{"ben": c.left, "author": 1} {
				if keys := look(w, registry.QueryKeys, registry.GetParams{ID: id}).Keys; len(keys) != want {
					t.Errorf("%s has %+v, want %d keys", id, keys, want)
				}
			}
		})
	}
}

func TestAKeyThatADeviceHasRegisteredEndsWithIt(t *testing.T) {
	desk := key("desk").KID()
	for name, c := range map[string]struct {
		ends []registry.Revoke
		kept bool
	}{
		"a stolen device":      {[]registry.Revoke{{ID: "kim", KID: desk}}, false},
		"misuse":               {[]registry.Revoke{{ID: "kim", Invited: "revoke"}}, false},
		"misuse found later":   {[]registry.Revoke{{ID: "kim"}, {ID: "kim", Invited: "revoke"}}, false},
		"an operator's device": {[]registry.Revoke{{ID: "op", KID: desk}}, false},
		"a departure":          {[]registry.Revoke{{ID: "kim"}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			w, lead := newFour(t, 0), c.ends[0].ID
			expect(w, "", "op", registry.KindRegister, keyless("kim"))
			w.signIn("op", lead, "desk", true, false)
			puppet, _ := registry.NewRegister(w.cluster, "op", "puppet", machine.Human, "", key("puppet"))
			expect(w, "", lead, registry.KindRegister, puppet)
			rotate, _ := registry.NewRotate(w.cluster, "puppet", key("rotated"))
			w.keys["op"], w.keys["puppet"] = key("op"), key("puppet")
			expect(w, "", "puppet", registry.KindRotate, rotate)
			w.keys["puppet"] = key("rotated")
			w.signIn("puppet", "puppet", "puppet's phone", false, false)

			asked := registry.DependentsParams{ID: lead, KID: c.ends[0].KID}
			listed := func(d registry.Dependent) bool { return d.Kind == "key" && d.ID == key("rotated").KID() }
			if all := look(w, registry.QueryDependents, asked).Dependents; !slices.ContainsFunc(all, listed) {
				t.Errorf("the preview is %+v", all)
			}
			for _, end := range c.ends {
				end.Reason = "ended"
				expect(w, "", "op", registry.KindRevoke, end)
			}
			origins := look(w, registry.QueryGet, registry.GetParams{ID: "puppet"}).Origins
			if c.kept && (len(origins) != 1 || len(origins[0].Keys) != 2) || !c.kept && len(origins) > 0 {
				t.Errorf("puppet has %+v", origins)
			}
		})
	}
}

func TestADepartureEndsUnusedLinksAndCanBeFollowedLater(t *testing.T) {
	w := newLead(t)
	expect(w, "", "lead", registry.KindRegister, keyless("ada"))
	w.signIn("lead", "ada", "ada's desk", false, false)
	expect(w, "", "lead", registry.KindInvite, w.invitation("ada", "known to the lead", false, false))
	expect(w, "", "ada", registry.KindInvite, w.invitation("ada", "ada's phone", false, false))
	effects := map[string]string{}
	for _, d := range look(w, registry.QueryDependents, registry.DependentsParams{ID: "lead"}).Dependents {
		effects[d.ID] = d.Effect
	}
	want := map[string]string{
		key("lead's desk").KID(): "revoked", key("link to known to the lead").KID(): "revoked",
		key("ada's desk").KID(): "kept", key("link to ada's phone").KID(): "kept",
	}
	if !maps.Equal(effects, want) {
		t.Errorf("the preview is %v, want %v", effects, want)
	}

	expect(w, "", "op", registry.KindRevoke, registry.Revoke{ID: "lead", Reason: "left"})
	keys := look(w, registry.QueryKeys, registry.GetParams{ID: "ada"}).Keys
	if len(keys) != 2 || want[keys[0].KID] != "kept" || want[keys[1].KID] != "kept" {
		t.Errorf("ada has %+v", keys)
	}

	misuse := registry.Revoke{ID: "lead", Reason: "misused", Invited: "revoke"}
	expect(w, machine.CodeNotAuthorized, "ada", registry.KindRevoke, misuse)
	expect(w, machine.CodeNotAuthorized, "b", registry.KindRevoke, misuse)
	expect(w, "", "op", registry.KindRevoke, misuse)
	if keys := look(w, registry.QueryKeys, registry.GetParams{ID: "ada"}).Keys; len(keys) != 0 {
		t.Errorf("ada still has %+v", keys)
	}
	expect(w, machine.CodeRevoked, "op", registry.KindRevoke, misuse)
}

func TestADeviceUpgradesOnlyAClusterWhoseOneVoterIsItsOperators(t *testing.T) {
	next := membership.Upgrade{Version: fsm.Version + 1}
	four := newFour(t, 0)
	expect(four, "", "op", registry.KindRegister, keyless("kim"))
	four.signIn("op", "kim", "desk", false, true)
	expect(four, registry.CodeOutOfScope, "kim", membership.KindUpgrade, next)
	expect(four, registry.CodeOutOfScope, "kim", registry.KindGrant, fullGrant("kim"))

	w := newWorld(t)
	node := key("node").Public().PeerID()
	w.keys[node] = key("node")
	expect(w, "", node, membership.KindAnnounce, membership.Announce{Addrs: []string{"/ip4/127.0.0.1/tcp/1"}, Speaks: next.Version})
	expect(w, "", "op", registry.KindRegister, keyless("kim"))
	w.signIn("op", "kim", "desk", false, true)
	if got := expect(w, "", "kim", membership.KindUpgrade, next); !got.Done {
		t.Errorf("the upgrade is %+v", got)
	}
}

func TestTheWebhookOfAPersonWithoutAKeyEndsOnlyWithItsDevice(t *testing.T) {
	w := newFour(t, 0)
	expect(w, "", "b", registry.KindRegister, keyless("kim"))
	w.signIn("b", "kim", "desk", false, false)
	expect(w, "", "kim", webhook.KindAdd, webhook.Add{URL: "https://example.org/hook"})
	w.signIn("kim", "kim", "phone", false, false)
	if hook := look(w, webhook.QueryList, webhook.Paging{}).Webhooks[0]; hook.Paused {
		t.Errorf("another key has paused %+v", hook)
	}
	expect(w, "", "kim", registry.KindRevoke, registry.Revoke{ID: "kim", KID: key("desk").KID(), Reason: "lost"})
	if hook := look(w, webhook.QueryList, webhook.Paging{}).Webhooks[0]; !hook.Paused {
		t.Errorf("%+v has outlived its device", hook)
	}
}

func TestOnlyAnOperatorOrItsLeadConnectsATeamsChannel(t *testing.T) {
	w := newLead(t)
	channel := webhook.AddSlack{URL: "https://chat.example/hook", Console: "https://console.example", Team: webhook.Commands}
	for id, kind := range map[string]machine.PrincipalKind{"laptop": machine.Agent, "ada": machine.Human} {
		member, _ := registry.NewRegister(w.cluster, "op", id, kind, "", key(id))
		expect(w, "", "op", registry.KindRegister, member)
		w.keys[id] = key(id)
		expect(w, machine.CodeNotAuthorized, id, webhook.KindAddSlack, channel)
	}
	expect(w, "", "b", webhook.KindAddSlack, channel)
	w.signIn("b", "b", "b's phone", false, false)
	expect(w, machine.CodeNotAuthorized, "b", webhook.KindAddSlack, channel)

	replaced := expect(w, "", "lead", webhook.KindAddSlack, channel)
	channel.Team = webhook.Changes
	resume := webhook.Resume{Webhook: expect(w, "", "lead", webhook.KindAddSlack, channel).ID}
	expect(w, machine.CodeNotFound, "lead", webhook.KindTest, webhook.Named{Webhook: replaced.ID})
	expect(w, "", "lead", webhook.KindResume, resume)

	// The lead becomes an ordinary member.
	w.signIn("op", "lead", "lead's phone", false, false)
	expect(w, "", "op", registry.KindRevoke, registry.Revoke{ID: "lead", KID: key("lead's desk").KID(), Reason: "no lead"})
	expect(w, webhook.CodePaused, "lead", webhook.KindTest, webhook.Named{Webhook: resume.Webhook})
	expect(w, machine.CodeNotAuthorized, "lead", webhook.KindResume, resume)
	expect(w, machine.CodeNotAuthorized, "lead", webhook.KindAddSlack, channel)
	expect(w, "", "op", webhook.KindResume, resume)
}

func TestALeadsChannelOutlastsAnExpiryButNoRevocation(t *testing.T) {
	for name, revocation := range map[string]registry.Revoke{
		"the lead":        {ID: "kim"},
		"the expired key": {ID: "kim", KID: key("monday").KID()},
		"a later key":     {ID: "kim", KID: key("tuesday").KID()},
		"its issuer":      {ID: "lead", Invited: "revoke"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newLead(t)
			expect(w, "", "op", registry.KindRegister, keyless("kim"))
			link := w.invitation("kim", "monday", true, false)
			link.DeviceLifeMS = time.Hour.Milliseconds()
			expect(w, "", "lead", registry.KindInvite, link)
			held, _ := registry.NewHeldKey(w.cluster, "kim", key("monday"))
			w.keys["kim"] = key("link to monday")
			expect(w, "", "kim", registry.KindEnrol, registry.Enrol{HeldKey: held, Name: "monday"})
			w.keys["kim"] = key("monday")
			add := webhook.AddSlack{URL: "https://chat.example/plain", Console: "https://console.example"}
			plain := webhook.Named{Webhook: expect(w, "", "kim", webhook.KindAddSlack, add).ID}
			add.URL, add.Team = "https://chat.example/team", webhook.Changes
			channel := webhook.Named{Webhook: expect(w, "", "kim", webhook.KindAddSlack, add).ID}

			w.ahead = 2 * time.Hour
			w.signIn("op", "kim", "tuesday", true, false)
			expect(w, "", "op", registry.KindRegister, keyless("other"))
			expect(w, "", "op", registry.KindRevoke, registry.Revoke{ID: "other", Reason: "left"})
			expect(w, webhook.CodePaused, "op", webhook.KindTest, plain)
			expect(w, "", "op", webhook.KindTest, channel)

			revocation.Reason = "misused"
			expect(w, "", "op", registry.KindRevoke, revocation)
			expect(w, webhook.CodePaused, "op", webhook.KindTest, channel)
		})
	}
}
