package releases_test

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/proof"
)

// The tests of cmd/deliberd use the same archive's laptop, export of activity and single sign-on keys.
func TestTodaysNodeContinuesTheDomainsRequestsAndRoomOfEveryRelease(t *testing.T) {
	t.Parallel()
	forEachRelease(t, releases.Team, func(f *fixture) {
		f.requirePasskey(f.read(releases.PasskeyProofFile))
		c := f.start()
		c.awaitService()
		c.compareQueries()
		c.compareEvents()
		c.compareOverviews()
		c.repeatActions()

		c.upgrade()
		c.usePins()
		c.continueRequests()
		c.usePasskey()
		if f.Party != nil {
			f.requireOtherPasskeys()
			c.wantMarkedPolicy()
			c.continuePushes() // before the change of their domain's record, which would end them
			c.continueParty()
		}
		c.completeChange()
		c.endQuarantine()
		c.continuePotluck()
		c.agree()
	})
}

// usePins shows that a key from the operator does not count for kim, in a stored round and in a new
// one, and that a device from kim's own recovery code does.
func (c *cluster) usePins() {
	fresh := c.request("new")
	c.Do(session.Shop, "agora.propose", fresh.Proposal(fresh.Call(nil), object{"domain": session.Pinned}))
	for _, r := range []session.Request{c.request("pending"), fresh} {
		c.refused("wrong_key", "kim-installed", "agora.vote", r.Ballot("yes"))
	}
	c.Enrol("kim-recovery", "kim-recovered")
	fresh.Vote("yes", "kim-recovered", "ben")
	c.runOnce(fresh)
}

// usePasskey has kim approve the stored request with the stored passkey.
func (c *cluster) usePasskey() {
	r := c.request("passkey-pending")
	c.refused("passkey_required", "kim", "agora.vote", r.Ballot("yes"))
	c.DoWithPasskey("kim", "agora.vote", r.Ballot("yes"))
	c.runOnce(r)
}

// requirePasskey verifies an approval by kim's passkey alone, with the keys file that the release printed.
func (f *fixture) requirePasskey(text []byte) {
	keys, err := proof.ParseKeys(f.read(releases.PasskeyKeysFile))
	f.must(err)
	checked := f.check(text, "")
	_, err = checked.Require(proof.Expected{
		SHA256: session.Field(checked.Record.Data, "approval", "call_sha256"),
		Rule:   session.Passkeyed, Approvals: 1, Keys: keys, Passkeys: true,
	})
	f.must(err)
}

// requireOtherPasskeys verifies the approval by an EdDSA and an RS256 passkey.
func (f *fixture) requireOtherPasskeys() {
	checked := f.check(f.read(releases.AlgorithmsProofFile), "")
	_, err := checked.Require(proof.Expected{
		SHA256: session.Field(checked.Record.Data, "approval", "call_sha256"), Rule: session.OtherPasskeys, Approvals: 2,
	})
	f.must(err)
}

// wantMarkedPolicy checks that the lines of the team's stored policy that look like comments are in force.
func (c *cluster) wantMarkedPolicy() {
	text := session.Field(c.Read("operator", "registry.domain", object{"domain": "team.agents"}), "record", "policy")
	rules, err := policy.Parse([]byte(text))
	c.must(err)
	if !strings.Contains(text, "\n#after-0.5.0 git:") || rules.Git == nil {
		c.t.Errorf("the team's policy has no marked key git in force:\n%s", text)
	}
}

// continuePushes has the git server use the open approval once, and neither of the others.
func (c *cluster) continuePushes() {
	c.refused("already_started", session.GitServer, "gate.redeem", c.Redemption("used"))
	c.refused("approval_revoked", session.GitServer, "gate.redeem", c.Redemption("ended"))
	redeemed := c.Do(session.GitServer, "gate.redeem", c.Redemption("open")).Result
	if session.Field(redeemed, "subject") != c.Pushes["open"] {
		c.t.Errorf("the git server has used %s, want the approval %s", redeemed, c.Pushes["open"])
	}
	c.refused("already_started", session.GitServer, "gate.redeem", c.Redemption("open"))
}

// continueParty has Anne come alone, which gives Max her companion's place.
func (c *cluster) continueParty() {
	mia := c.guest(c.Party, "Mia")
	mia.AwaitField("1", "overview", "people", 2, "waiting")
	c.guest(c.Party, "Anne").Post("/v1/room/answer", object{"brings": 0})
	mia.AwaitField("yes", "overview", "people", 2, "coming")
}

// completeChange adds the one agreement that the pending change lacks, and calls off the pending reset.
func (c *cluster) completeChange() {
	var change object
	c.must(json.Unmarshal(c.Change, &change))
	c.Do("ben", "registry.set_domain", change)
	shown := c.Read("ben", "registry.domain", object{"domain": session.Pinned})
	if session.Field(shown, "version", "version") != "2" || session.Field(shown, "record", "readers") != "members" {
		c.t.Errorf("after ben's agreement the domain is %s, want version 2 with the readers members", shown)
	}
	c.Do("operator", "registry.withdraw_domain", object{"reset": "former.*"})
}

// endQuarantine shows that tom cannot talk until he is released, and that mia, who was released, can.
func (c *cluster) endQuarantine() {
	say := func(m *member.Member) error {
		_, err := m.Send(c.Ctx, coalition.Say{Text: "Thursday suits me"})
		return err
	}
	tom := c.member("fair-tom", member.Config{HTTP: c.HTTP})
	if err := say(tom); err == nil || !strings.Contains(err.Error(), "quarantine") {
		c.t.Errorf("tom talks in quarantine: got %v, want it refused for that reason", err)
	}
	c.must(say(c.member("fair-mia", member.Config{HTTP: c.HTTP})))
	c.Do("operator", "coalition.quarantine", object{"coalition": c.Quarantine, "participant": "tom", "release": true})
	c.Await(func() error { return say(tom) }) // the release counts once the host has signed its notice
}

func (c *cluster) guest(room *releases.Event, name string) session.Viewer {
	return session.Viewer{Session: c.Session, URL: "http://" + c.Nodes[0].HTTP, Token: room.Tokens[name]}
}

func (c *cluster) compareOverviews() {
	for _, room := range []*releases.Event{c.Potluck, c.Party} {
		if room == nil {
			continue
		}
		for name, want := range room.Overviews {
			c.compare(name+"'s overview", "overview", c.guest(room, name).Overview(), want)
		}
	}
}

// continuePotluck has a latecomer change his answer, which leaves the other latecomer her job. Then the
// owner returns with her passphrase, and Lea's MCP client refreshes its token. Nobody signs anything,
// because requests for consent expire by the system's clock.
func (c *cluster) continuePotluck() {
	node, mia := "http://"+c.Nodes[0].HTTP, c.guest(c.Potluck, "Mia")
	slot := session.Field(c.Potluck.Overviews["Max"], "times", 0, "id")
	c.guest(c.Potluck, "Max").Post("/v1/room/answer", object{"times": object{slot: "yes"}, "share": true})
	mia.AwaitField("yes", "overview", "people", 3, "coming")
	overview := mia.Overview()
	place := []byte(session.Field(overview, "jobs", 1, "places", 0))
	if session.Field(place, "name") != "Lea" || session.Field(place, "state") != "agreed" {
		c.t.Errorf("the room is now %s, want the dessert still agreed with Lea", overview)
	}

	returned := c.Send(node+"/v1/door/owner", "", object{"code": c.Potluck.Code, "passphrase": c.Potluck.Passphrase})
	if session.Field(returned, "token") != mia.Token {
		c.t.Errorf("the owner's passphrase gives %s, want her token", returned)
	}

	refreshed := c.Send(node+"/oauth/token", "", url.Values{
		"grant_type": {"refresh_token"}, "client_id": {c.Potluck.Grant.ClientID}, "refresh_token": {c.Potluck.Grant.Refresh},
	})
	call := object{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": object{"name": "list_coalitions", "arguments": object{}}}
	if seats := c.Send(node+"/mcp", session.Field(refreshed, "access_token"), call); !strings.Contains(string(seats), c.Potluck.ID) {
		c.t.Errorf("Lea's MCP client has the seats %s, want one in the room", seats)
	}
}
