package parties

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// positions are the fields that say where something is in the log, which other actions shift.
var positions = []string{"seq", "since", "events_after", "ended_seq", "opened_in_claim_seq"}

// organizations is a cluster in which acme, bolt, core and zed own one voter each, and yak none.
// acme and bolt own acme.*, and two of their people must approve in acme.deploy.
func organizations(t *testing.T) *cluster {
	c := found(t, fsm.Version, []string{"acme", "bolt", "core", "zed"}, "yak")
	c.hireEverybody("acme", "bolt")
	for _, operator := range []string{"acme", "bolt", "core"} {
		c.do(operator, "membership.claim", object{"pattern": "acme.*", "owners": []string{"acme", "bolt"}})
	}
	rule := object{"groups": []object{{"need": 2, "members": object{"ada": kid("ada"), "ben": kid("ben"), "cyd": kid("cyd")}}}}
	record := object{"domain": ruled, "owners": []string{"acme", "bolt"}, "rule": rule, "change": rule}
	for _, operator := range []string{"acme", "bolt"} {
		c.do(operator, "registry.set_domain", object{"record": record})
	}
	return c
}

// Outsiders hold no quorum, own no domain, and have no part in any decision.
func TestOutsidersChangeNothingInOthersDecisions(t *testing.T) {
	testmode.E2E(t)
	testmode.Cases(t, 100)
	base, catalog, accepted := organizations(t), newCatalog(t), map[string]int{}
	base.hire("zed", machine.Human, "eve")
	base.hire("yak", machine.Agent, "imp")
	base.do("acme", "acp.configure", object{"clearances": []object{{"kind": "agent", "level": 1}}})
	shapes := []shape{
		vote("", false), vote("", true), vote(claimed, false), vote(claimed, true), vote(ruled, false),
		proposal(claimed, 0), proposal(claimed, 1), proposal(shared, 1), standing, debate(""), debate(claimed), refinement,
	}
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t, shapes)
		moves := drawMoves(t, len(h.steps)+1, 2, h.weighted())
		want := h.play(base.copyFor(t), positions, func(int) {})

		in := &intruder{cluster: base.copyFor(t), catalog: catalog, accepted: accepted}
		in.signers = []signer{as("zed"), as("yak"), as("eve"), as("imp"), nodeOf("zed")}
		in.aim([]string{"ada", "cyd", "bot", requester, "acme", "eve", "imp", "zed"}, []string{shared, claimed, ruled}, h)
		got := h.play(in.cluster, positions, func(step int) {
			for _, m := range moves[step] {
				in.play(m)
			}
		})
		if diff := difference(want, got); diff != "" {
			t.Fatalf("outsiders have changed %s\n%v", diff, in)
		}
		in.checkSecrets(h)
		in.checkOpenings(h)
	})
	for _, kind := range []string{"registry.register", "registry.grant", "registry.rotate", "acp.configure", "agora.propose"} {
		if accepted[kind] == 0 && !t.Failed() {
			t.Errorf("no outsider's %s was accepted, so the generator has stopped making useful bodies", kind)
		}
	}
}

// weighted lists every kind. Those that act on principals, and those that the history itself uses,
// are listed several times.
func (h history) weighted() []string {
	kinds := slices.Concat(kindsThatReach(decisions, agreement, rooms, nodes), slices.Repeat(kindsThatReach(principals), 4))
	for _, kind := range kindsThatReach(decisions) {
		if slices.ContainsFunc(h.steps, func(s step) bool { return s.kind == kind }) {
			kinds = append(kinds, slices.Repeat([]string{kind}, 16)...)
		}
	}
	return kinds
}

func (h history) ids() (ids []string) {
	for _, d := range h.decisions {
		ids = append(ids, d.id)
	}
	return ids
}

// winners are the ids of the history's positions.
func (h history) winners() (ids []any) {
	for _, s := range h.steps {
		if s.kind == "deliberatic.position" {
			ids = append(ids, actionID(s.name))
		}
	}
	return ids
}

// checkSecrets fails if any of the intruder's principals can read a classified call.
func (in *intruder) checkSecrets(h history) {
	for _, d := range h.decisions {
		for _, reader := range in.signers {
			text, err := json.Marshal(in.query(reader.id, d.query, object{d.field: d.id}))
			if in.must(err); d.secret && strings.Contains(string(text), secretValue) {
				in.t.Fatalf("%s can read the classified call %s\n%v", reader.id, d.id, in)
			}
		}
	}
}

// checkOpenings fails if a decision that the history does not have was opened within the claim.
func (in *intruder) checkOpenings(h history) {
	for _, e := range in.events {
		var opened struct{ Domain string }
		opens := slices.Contains([]string{"agora.proposed", "acp.submitted", "deliberatic.opened"}, e.Type)
		if !opens || slices.Contains(h.ids(), e.Subject) {
			continue
		}
		if in.must(json.Unmarshal(e.Data, &opened)); strings.HasPrefix(opened.Domain, "acme.") {
			in.t.Fatalf("an outsider has opened %s in %s\n%v", e.Subject, opened.Domain, in)
		}
	}
}
