package node

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/registry"
)

type object = map[string]any

// fixture is a cluster of one node with agents, a pending and a settled proposal,
// and rounds that are open, closed and frozen.
type fixture struct {
	*solo
	rotated                  sign.Key // eve's key before
	pending, settled         string   // ACP proposals of ada
	resolved                 string   // an Agora round
	collecting, ended, stuck string   // Deliberatic rounds; stuck is frozen for good
	position                 string   // of ada in collecting
}

// newFixture sets the scene. The node has lost its PBFT journal, so that it signs
// nothing and a frozen round stays frozen.
func newFixture(t testing.TB) *fixture {
	y := &fixture{solo: founded(t)}
	y.start()
	y.stop()
	write(t, y.solo, datadir.BFTFile, nil)
	y.start()
	for _, name := range []string{"ada", "ben", "cyd", "old", "eve", "nat"} {
		y.Register(name)
		if name != "nat" { // who holds no grant
			y.Do("op", "registry.grant", registry.Grant{Principal: name, Pattern: "ops.*", Authority: registry.NewDecimal("0.8"), Trust: registry.NewDecimal("0.9")})
		}
	}
	y.Do("op", "registry.revoke", registry.Revoke{ID: "old", Reason: "left"})
	y.rotate("eve")
	y.pending = y.Do("ada", "acp.submit", nodetest.Proposal("proposal")).ActionID
	y.settled = y.Do("ada", "acp.submit", nodetest.Proposal("observation")).ActionID
	y.resolved = "ada/" + y.Do("ada", "agora.propose", object{"action": object{"type": "deploy"}, "voters": []string{"ada", "ben"},
		"quorum": object{"type": "fraction", "value": "1/2"}, "autoEvaluate": true}).ActionID
	y.Do("ada", "agora.vote", object{"roundId": y.resolved, "choice": "yes"})
	y.setRounds()
	return y
}

func (y *fixture) rotate(name string) {
	y.Helper()
	next, err := client.NewIdentity(name)
	y.Must(err)
	next.Cluster = y.Node.Cluster()
	body, err := registry.NewRotate(next.Cluster, name, next.Key())
	y.Must(err)
	y.Do(name, "registry.rotate", body)
	y.rotated, y.Agents[name] = y.Agents[name].Key(), next
}

// setRounds opens three rounds; one is decided, one is frozen.
func (y *fixture) setRounds() {
	y.Helper()
	three := []string{"ada", "ben", "cyd"}
	open := func() string {
		return y.Do("ada", "deliberatic.open", object{"title": "Where to?", "domain": "ops.storage", "participants": three,
			"windows": object{"collect_ms": 3_600_000, "confirm_ms": 3_600_000, "evidence_ms": 3_600_000}}).ActionID
	}
	done := func(round string) {
		for _, who := range three {
			y.Do(who, "deliberatic.done", object{"round": round})
		}
	}
	y.collecting = open()
	y.position = y.Do("ada", "deliberatic.position", object{"round": y.collecting, "answer": "north"}).ActionID

	y.ended = open()
	winner := y.Do("ada", "deliberatic.position", object{"round": y.ended, "answer": "north"}).ActionID
	done(y.ended)
	for _, who := range three[:2] {
		y.Do(who, "deliberatic.confirm", object{"round": y.ended, "winner": winner, "accept": true})
	}

	y.stuck = open()
	y.Do("ada", "deliberatic.position", object{"round": y.stuck, "answer": "north"})
	y.Do("ben", "deliberatic.position", object{"round": y.stuck, "answer": "south"})
	done(y.stuck) // too close to call
	done(y.stuck) // and nobody has more evidence
}

// byHand sends an action whose body is this very text, signed over
// its canonical form where there is one and over the text itself otherwise.
func (y *fixture) byHand(who, kind, body string) nodetest.Reply {
	y.Helper()
	return y.members(who, kind, body, nil)
}

// members is byHand with more members beside the action's own.
func (y *fixture) members(who, kind, body string, more map[string]string) nodetest.Reply {
	y.Helper()
	id := y.Who(who)
	list := map[string]string{"cluster": quote(y.Node.Cluster()), "id": quote(nodetest.NewULID(time.Now())), "kind": quote(kind), "actor": quote(who),
		"kid": quote(id.Key().KID()), "v": "1", "body": body}
	for name, value := range more {
		if delete(list, strings.ToLower(name)); value != "" {
			list[name] = value
		}
	}
	payload := []byte(join(list))
	if text, err := canon.Canonicalize(payload); err == nil {
		payload = text
	}
	sig, err := id.Key().Detached(sign.TypAction, payload)
	y.Must(err)
	list["sig"] = quote(sig)
	return y.Post(nodetest.Request(kind, join(list)), "")
}

func join(members map[string]string) string {
	var parts []string
	for name, value := range members {
		parts = append(parts, `"`+name+`":`+value)
	}
	slices.Sort(parts)
	return "{" + strings.Join(parts, ",") + "}"
}

func quote(s string) string { return string(canon.MustMarshal(s)) }

// refuse sends something and checks its refusal: the code, a sentence, what
// to do, and that no machine's state has changed. What never reaches the
// log leaves that alone too.
func (y *fixture) refuse(t *testing.T, code string, ordered bool, send func() nodetest.Reply) {
	t.Helper()
	before, head := y.machines(), y.head()
	r := send()
	switch {
	case r.Error == nil:
		t.Errorf("accepted: %s", r.Result)
	case r.Error.Data.Code != code:
		t.Errorf("refused with %s (%s), want %s", r.Error.Data.Code, r.Error.Message, code)
	case len(strings.Fields(r.Error.Message)) < 3 || len(strings.Fields(r.Error.Data.Fix)) < 2 || strings.HasPrefix(r.Error.Data.Fix, "nothing can be done"):
		t.Errorf("%s says too little: %q, %q", code, r.Error.Message, r.Error.Data.Fix)
	}
	if y.machines() != before {
		t.Error("the state has changed")
	}
	if now := y.head(); !ordered && now != head {
		t.Errorf("the log has grown by %d entries", now.Seq-head.Seq)
	} else if ordered && now.Seq != head.Seq+1 {
		t.Errorf("the log has grown by %d entries, not one", now.Seq-head.Seq)
	}
}

// in is the same fixture for a part of the test.
func (y fixture) in(t *testing.T) *fixture {
	part := *y.solo
	part.TB = t
	y.solo = &part
	return &y
}

// flip changes the first bit of a JWS's signature.
func flip(jws string) string {
	at := strings.LastIndexByte(jws, '.') + 1
	other := byte('A')
	if jws[at] == other {
		other = 'Q'
	}
	return jws[:at] + string(other) + jws[at+1:]
}
