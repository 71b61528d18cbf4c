package releases_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/merkle"
)

func TestTodaysNodesContinueTheClustersOfEveryRelease(t *testing.T) {
	t.Parallel()
	forEachFixture(t, func(f *fixture) {
		f.onlyInE2EIfLarge()
		// Every cluster holds a grant, calls and a room. The one that was killed is the hardest case.
		inFull := f.name == releases.FourKilled && f.Room != nil
		if inFull {
			f.postponeGrant()
		}
		c := f.start()
		c.awaitService()

		c.compareQueries()
		c.compareEvents()
		c.repeatActions()
		c.useHostedToken()
		c.exportAgain()

		if f.name != releases.One { // which shows that a cluster needs no upgrade by an operator
			c.upgrade()
		}
		if inFull {
			c.continueRoom()
			c.usePack()
			c.useDevices()
			c.useGrant()
			c.retryCalls()
		}

		c.finishOpenDecisions()
		c.decideContestedRound()
		c.agree()
		if f.name == releases.One && f.Finished["coalition/dissolved"] != "" {
			c.forgetCoalition()
		}
	})
}

// awaitService waits until the nodes serve. A cluster below the oldest served version must have switched itself to
// exactly that one, and any other must have kept its version.
func (c *cluster) awaitService() {
	c.agree()
	want := fmt.Sprint(max(c.genesis.FSMVersion(), feature.OldestServed))
	if got := session.Field(c.Read("operator", "membership.members", object{}), "fsm_version"); got != want {
		c.t.Fatalf("the cluster serves at state-machine version %s, want %s", got, want)
	}
	if c.restates() {
		c.awaitField(fmt.Sprint(restatedEpoch), "operator", "membership.members", object{}, "epoch")
		c.agree()
	}
}

// restates reports whether the switch finds a voter that one operator has invited for the other, and that the other
// has never confirmed. From version 4 on it counts as its inviter's, which the voters state in a new epoch.
func (f *fixture) restates() bool {
	return f.name == releases.FourClean && f.genesis.FSMVersion() < feature.ConfirmedNodes
}

// restatedEpoch follows the genesis and the two epochs that added a voter.
const restatedEpoch = 4

// restate changes a recorded result of membership.members as that epoch does.
func (f *fixture) restate(result object) {
	result["epoch"] = restatedEpoch
	for _, member := range objectsIn(result["members"]) {
		delete(member, "attest_key") // each epoch has new ones
		if member["node"] == f.Nodes[3].ID {
			member["operator"], member["unconfirmed_for"] = "operator", "second"
		}
	}
}

func (c *cluster) awaitVersion(version uint64) {
	c.awaitField(fmt.Sprint(version), "operator", "membership.members", object{}, "fsm_version")
}

// upgrade has the operators raise the state-machine version to that of today's build.
func (c *cluster) upgrade() {
	if c.genesis.FSMVersion() == fsm.Version {
		return
	}
	for i := range c.nodes {
		c.awaitField(fmt.Sprint(fsm.Version), "operator", "membership.members", object{}, "members", i, "speaks")
	}
	asked := c.Do("operator", "membership.upgrade", object{"version": fsm.Version}).Result
	for _, other := range c.genesis.Operators {
		if other.ID != "operator" {
			c.Do(other.ID, "membership.approve", object{"change": session.Field(asked, "change")})
		}
	}
	c.awaitVersion(fsm.Version)
}

// compareQueries asks the nodes in turn what the release was asked.
func (c *cluster) compareQueries() {
	for i, q := range c.Queries {
		q = c.current(q)
		if q.Method == "membership.members" && c.restates() {
			q.Result = c.edited(q.Result, c.restate)
		}
		var got json.RawMessage
		err := c.ClientAt(q.As, c.URLs[i%len(c.URLs)]).Query(c.Ctx, q.Method, q.Params, &got)
		what := fmt.Sprintf("%s %s as %s", q.Method, q.Params, q.As)
		switch {
		case (err == nil) != (q.Refusal == "") || client.CodeOf(err) != q.Refusal:
			c.t.Errorf("%s: got the error %v, want the refusal %q", what, err, q.Refusal)
		case err == nil:
			if q.Method == "log.activity" && c.genesis.FSMVersion() < feature.OldestServed {
				got = c.edited(got, c.dropSwitch)
			}
			c.compare(what, q.Method, got, q.Result)
		}
	}
}

// dropSwitch removes the newest item of a timeline, which must be the switch.
func (c *cluster) dropSwitch(page object) {
	items := objectsIn(page["items"])
	if len(items) == 0 || items[0]["type"] != "membership.upgraded" || items[0]["subject"] != fmt.Sprint(feature.OldestServed) {
		c.t.Fatalf("the timeline is %v, want the switch as its newest item", items)
	}
	page["items"] = page["items"].([]any)[1:]
}

func (c *cluster) compareEvents() {
	rest := c.Events
	for event, err := range c.Stream("operator") {
		c.must(err)
		got, err := json.Marshal(event)
		c.must(err)
		c.compare(fmt.Sprint("event ", event.Index), "event", got, rest[0])
		if rest = rest[1:]; len(rest) == 0 {
			return
		}
	}
	c.t.Fatalf("the log lacks %d events, from %s on", len(rest), rest[0])
}

// repeatActions sends every acknowledged action again. None is lost or applied twice if
// each gets its first answer.
func (c *cluster) repeatActions() {
	ordered, err := client.New(c.URLs, client.Ordered())
	c.must(err)
	for _, want := range c.Actions {
		action, err := sign.Decode(want.Action)
		c.must(err)
		got, err := ordered.Submit(c.Ctx, action)
		if strings.HasPrefix(action.Kind, "cluster.") { // the API has no method for the first release's names
			got, err = c.nodes[0].Submit(api.WithFinality(c.Ctx, api.Ordered), want.Action)
		}
		if action.Kind == "registry.enrol" { // its key has ended
			if client.CodeOf(err) != "link_used" {
				c.t.Errorf("%s %s again: got %v, want link_used", action.Kind, action.ID, err)
			}
			continue
		}
		if err != nil || got.Seq != want.Seq {
			c.t.Errorf("%s %s again: got entry %d (%v), want entry %d", action.Kind, action.ID, got.Seq, err, want.Seq)
			continue
		}
		c.compare(action.Kind+" "+action.ID+" again", action.Kind, got.Result, want.Result)
	}
}

func (c *cluster) useHostedToken() {
	if c.first {
		return
	}
	body := c.Send("http://"+c.Nodes[0].HTTP+"/acp/v1/proposals/"+c.Open["acp/classified"], c.Token, nil)
	if session.Field(body, "payload", "action") != "migrate" {
		c.t.Errorf("reading a classified proposal with ada's hosted token: got %s, want its payload", body)
	}
}

// exportAgain checks that an ended round still has the chain that the release exported.
func (c *cluster) exportAgain() {
	for name, id := range c.Finished {
		if !strings.HasPrefix(name, "deliberatic/") {
			continue
		}
		export := c.Read("ada", "deliberatic.export", object{"round": id})
		got, _, err := merkle.Cut(export)
		c.must(err)
		want, _, err := merkle.Cut(c.read("files", name+".json"))
		c.must(err)
		if !bytes.Equal(got.Encode(), want.Encode()) {
			c.t.Errorf("%s is exported as\n%s\nwant\n%s", name, got.Encode(), want.Encode())
		}
		if c.first { // it did not keep the signed actions
			continue
		}
		if _, err := c.verifyExport(export); err != nil {
			c.t.Errorf("today's export of %s does not verify: %v", name, err)
		}
	}
}

// decideContestedRound has the voters certify a new round. It proves that round and
// the last recorded event from the genesis.
func (c *cluster) decideContestedRound() {
	r := c.OpenRound("Which region takes the new replica?", object{"tau": session.TauConflict})
	r.Resolve()
	r.Done(session.Agents...)
	r.AwaitPhase("verdict")
	c.agree()
	report, err := c.verifyExport(c.Read("ada", "deliberatic.export", object{"round": r.ID}))
	c.must(err)
	if report.Verdict.Winner != r.Strong || report.Certificate == nil || len(report.Certificate.Signers) < len(c.nodes)*2/3+1 {
		c.t.Errorf("the new round proves the winner %s with the certificate %+v, want %s with a quorum of %d voters",
			report.Verdict.Winner, report.Certificate, r.Strong, len(c.nodes))
	}

	c.proveEvents(c.Events[len(c.Events)-1])
}

// proveEvents has the nodes prove recorded events from the genesis.
func (c *cluster) proveEvents(events ...json.RawMessage) {
	prover, err := client.New(c.URLs, client.As(c.Client("operator").Me()), client.Proven(), client.AcceptRecovery(c.recoveries()...))
	c.must(err)
	for _, event := range events {
		var old api.Record
		c.must(json.Unmarshal(event, &old))
		proven, _, err := prover.ProveEvent(c.Ctx, old.Index)
		c.must(err)
		if proven.Type != old.Type || !reflect.DeepEqual(decode(c.t, proven.Data), decode(c.t, old.Data)) {
			c.t.Errorf("event %d is proven as %+v, want %+v", old.Index, proven, old)
		}
	}
}
