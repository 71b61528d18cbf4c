package standard_test

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/moves"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// stage is where the scenes of the walks are set.
type stage struct {
	ballots
	offered map[string]bool
}

var debaters = []string{"ada", "amy", "ben"}

func stageOf(e ballots) stage {
	rule := pinningPasskeys(2, "ada", "amy")
	rule.Reason, rule.Emergency = true, map[string]string{"ben": named("ben").KID}
	s := stage{e.withPasskeys(rule), map[string]bool{}}
	s.register("ci")
	s.link("ada", "ada", "her phone")
	return s
}

// Each kind is offered in the first state of some scene, so the last check does not depend on luck.
func TestEveryOfferedMoveIsAcceptedAndEveryAcceptedMoveIsOffered(t *testing.T) {
	testmode.E2E(t)
	s := stageOf(newBallots(t))
	s.debates()
	s.amendment()
	s.votings()
	s.proposalsAndRuns()
	s.changes()

	outsideDecisions := []string{"acp.submit", "acp.configure", "agora.propose", "bounce.start", "deliberatic.open"}
	for _, k := range s.f.Kinds() {
		protocol, _, _ := strings.Cut(k.Name, ".")
		wanted := slices.Contains([]string{"acp", "agora", "bounce", "deliberatic"}, protocol)
		if wanted && k.By[0] != machine.Node && !slices.Contains(outsideDecisions, k.Name) && !s.offered[k.Name] {
			t.Errorf("%s is never offered: it needs a candidate in its machine, and an idea here", k.Name)
		}
	}
}

func TestMovesAreRightAtVersion4(t *testing.T) {
	t.Parallel()
	s := stageOf(ballots{estateOf(fourAt(t, 4))})
	sc, _ := s.debate(object{"influence": "one-vote", "min_confirmations": 2}) // as the console opens it
	s.explore(sc, 4)
	s.closeDebate(sc)
	s.explore(sc, 4)
	s.votings()
}

// explore walks from the present state, and leaves that as it is.
func (s stage) explore(sc scene, steps int) {
	err := s.store.View(func(tx machine.Tx) error {
		_, ctx, err := s.f.View(tx, sc.machine)
		if err != nil {
			return err
		}
		w := walk{estate: s.estate, scene: sc, tx: machine.NewDraft(tx), now: ctx.Now, offered: s.offered}
		w.random = rand.New(rand.NewPCG(1, uint64(s.n)))
		w.run(steps)
		return nil
	})
	if err != nil {
		s.Fatal(err)
	}
}

// act returns one field of an accepted action's result.
func (e ballots) act(actor, kind string, body object, field string) string {
	e.Helper()
	value, _ := expect(e.world, "", actor, machine.ActionOf[object, object](kind), body)[field].(string)
	return value
}

// debate opens a round in which ada says north and amy south.
func (s stage) debate(settings object) (sc scene, north string) {
	const hour = 3_600_000
	body := object{"title": "Where?", "participants": debaters, "minimum": 2,
		"windows": object{"collect_ms": hour, "confirm_ms": hour / 2, "evidence_ms": hour / 2}}
	maps.Copy(body, settings)
	id := s.act("author", "deliberatic.open", body, "round")
	state := func(actor, answer string, value float64) string {
		position := object{"round": id, "answer": answer, "evidence": worth(value), "facts": object{"resource_cost": 0.5}}
		return s.act(actor, "deliberatic.position", position, "argument")
	}
	north = state("ada", "north", 0.9)
	state("amy", "south", 0.1)
	return scene{"deliberatic", id, append([]string{"op"}, debaters...), debateIdeas}, north
}

func (s stage) closeDebate(sc scene) {
	for _, id := range debaters {
		s.act(id, "deliberatic.done", object{"round": sc.subject}, "")
	}
}

func (s stage) confirm(sc scene, winner string, accept bool, by ...string) {
	for _, id := range by {
		s.act(id, "deliberatic.confirm", object{"round": sc.subject, "winner": winner, "accept": accept}, "")
	}
}

func (s stage) debates() {
	sc, north := s.debate(object{"method": "fixed-point", "on_rejected": "human"})
	s.explore(sc, 24)
	s.closeDebate(sc)
	s.explore(sc, 6)
	s.confirm(sc, north, false, "amy", "ben")
	s.explore(sc, 6)

	sc, _ = s.debate(object{"method": "fixed-point", "tau": 5, "options": []string{"north", "south"}})
	s.explore(sc, 8)
	s.closeDebate(sc) // it is close
	s.explore(sc, 16)

	documents := []object{{"name": "map", "sha256": strings.Repeat("0", 64)}}
	sc, north = s.debate(object{"method": "merit", "participants": []string{"ada", "amy"},
		"evaluators": []string{"ci"}, "checker": "op", "documents": documents})
	quotation := []object{{"type": "external", "quote": "Go north."}}
	s.act("ada", "deliberatic.evidence", object{"round": sc.subject, "argument": north, "evidence": quotation}, "")
	sc.cast = append(sc.cast, "ci")
	s.explore(sc, 16)
}

func (s stage) amendment() {
	for _, operator := range []string{"op", "b", "c"} {
		s.act(operator, "deliberatic.ratify", amendable("first", 1), "")
	}
	sc, north := s.debate(object{"method": "fixed-point"})
	s.explore(sc, 4)
	s.closeDebate(sc)
	s.confirm(sc, north, true, "ada", "ben")
	s.explore(sc, 4)
	s.act("b", "deliberatic.outcome", object{"round": sc.subject, "answer": "south"}, "")
	s.act("z", "deliberatic.amend", amendable("second", 2), "")
	s.explore(scene{"deliberatic", "2", []string{"op", "b", "z", "ada", "amy"}, amendmentIdeas}, 12)
}

func (s stage) votings() {
	cast := append([]string{"author", "zoe"}, debaters...)
	id := s.propose("", agora.ProposeBody{Voters: debaters, Vetoers: []string{"zoe"}, Quorum: agora.Count(3), AllowDelegation: true})
	s.act("ada", "agora.delegate", object{"roundId": id, "to": "amy"}, "")
	s.act("ben", "agora.delegate", object{"roundId": id, "to": "ada"}, "")
	s.explore(scene{"agora", id, cast, votingIdeas}, 16)

	id = s.proposeUnderRule()
	s.explore(scene{"agora", id, cast, votingIdeas}, 6)
	emergency := s.yes(id)
	emergency.Emergency = true
	s.touch("", "ben", "ben", "agora.vote", emergency)
	s.explore(scene{"agora", id, cast, votingIdeas}, 4)
}

func (s stage) proposalsAndRuns() {
	cast := []string{"author", "op", "ada", "ben", "dee"}
	id := s.act("author", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": toolCall("1"), "quorum": 2}, "proposal_id")
	s.explore(scene{"acp", id, cast, proposalIdeas}, 8)
	s.act("author", "acp.escalate", object{"proposal_id": id}, "")
	s.explore(scene{"acp", id, cast, proposalIdeas}, 8)

	id = s.act("author", "bounce.start", object{"document": "A plan.", "agents": []string{"ada", "ben"}, "passes": 3}, "run")
	s.explore(scene{"bounce", id, cast, bounceIdeas}, 8)
}

func (s stage) changes() {
	cast, record := append([]string{"op", "b", "zoe"}, debaters...), ruledBy(holding(1, "acme.ops"))
	s.send("", "op", record)
	change, _ := canon.HexHash(record) // the cluster has encoded it
	s.explore(scene{"registry", change, cast, changeIdeas}, 8)
	s.claim("acme.*", "op")
	s.explore(scene{"registry", "acme.*", cast, resetIdeas(s.shown(ruledDomain).Reset)}, 8)
}

// offers describes the moves of a principal's present key, what is blocked, or the query's refusal.
func (e ballots) offers(reader, protocol, subject string) (lines []string) {
	e.Helper()
	var result struct {
		moves.List
		Code string
	}
	text := e.read(reader, protocol+".moves", object{"subject": subject, "kid": e.keys[reader].KID()})
	if err := json.Unmarshal([]byte(text), &result); err != nil {
		e.Fatal(err)
	}
	if result.Code != "" {
		return []string{result.Code}
	}
	for _, m := range result.Moves {
		line := strings.TrimSpace(strings.TrimPrefix(m.Kind, protocol+".") + " " + m.Choice)
		if m.Ends {
			line += ", ends"
		}
		if m.Idle {
			line += ", idle"
		}
		lines = append(lines, line)
	}
	for _, b := range result.Blocked {
		lines = append(lines, b.Kind+": "+b.Code)
	}
	return lines
}

func TestAVoteCanBeChangedWithoutARequestAndSaysWhetherItEndsTheRound(t *testing.T) {
	e := newBallots(t)
	id := e.propose("", agora.ProposeBody{Voters: debaters, Approvals: 2})
	e.vote("", "ada", id, agora.No)
	e.same("amy's moves", e.offers("amy", "agora", id), "vote yes", "vote no, ends", "vote abstain, ends", "evaluate, idle")
	if !slices.Contains(e.offers("ada", "agora", id), "vote yes") || len(e.inbox("ada")) > 0 {
		t.Errorf("ada is offered %q, and asked %+v", e.offers("ada", "agora", id), e.inbox("ada"))
	}
}

func TestACloseWinnerCanBeRejected(t *testing.T) {
	s := stage{ballots: newBallots(t)}
	sc, _ := s.debate(object{"method": "fixed-point", "tau": 5})
	s.closeDebate(sc)
	s.act("amy", "deliberatic.done", object{"round": sc.subject}, "")
	s.same("amy's moves", s.offers("amy", "deliberatic", sc.subject),
		"done, idle", "decline", "confirm accept", "confirm reject", "evidence")
}

func TestMovesFollowTheKeyAndTheRightToRead(t *testing.T) {
	e := newRuledBallots(t, pinning(2, debaters...), authority.ReadByMembers)
	id := e.proposeUnderRule()
	e.same("an outsider's moves", e.offers("zoe", "agora", id), machine.CodeNotAuthorized)
	e.link("op", "ada", "the administrator's device")
	e.same("the moves of an unpinned key", e.offers("ada", "agora", id), "evaluate, idle", "agora.vote: wrong_key")

	held, err := registry.NewHeldKey(e.cluster, "amy", key("hosted"))
	if err != nil {
		t.Fatal(err)
	}
	expect(e.world, "", "amy", registry.KindDelegate, registry.Delegate{HeldKey: held, Name: "MCP", Scope: []string{"acp"}, LifeMS: 60_000})
	e.keys["amy"], e.keys["ben"] = key("hosted"), key("hosted")
	e.same("the moves outside a key's scope", e.offers("amy", "agora", id))
	e.same("the moves of another's key", e.offers("ben", "agora", id), machine.CodeNotFound)
	for _, protocol := range []string{"acp", "agora", "bounce", "deliberatic", "registry"} {
		e.same("the moves in no decision", e.offers("ada", protocol, "nothing"), machine.CodeNotFound)
	}
}
