package deliberatic_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

var irreversible, reversible = obj{"irreversible_action": true}, obj{"irreversible_action": false}

// quorumLaw is a constitution under which an irreversible action needs this share, with further lines.
func quorumLaw(share, more string) string {
	return fmt.Sprintf("name: q\nversion: 1\nhard_boundaries:\n  - {id: q, rule: irreversible_action → quorum >= %s}\n%s", share, more)
}

// under is a rig with a constitution in force.
func under(t testing.TB, text string) *rig { return underAt(t, feature.Latest, text) }

func underAt(t testing.TB, version uint64, text string) *rig {
	r := newRig(t)
	r.Version = version
	r.ratify("op", text)
	return r
}

// finish lets every window of a round expire, has it certified if it asks for that, and checks its evidence.
func (r *rig) finish(round string) *deliberatic.Account {
	r.t.Helper()
	for r.expire(round) {
	}
	account, _ := r.traced(r.export(round))
	return account
}

// expire ends a round's phase without any participant, and reports whether the round goes on.
func (r *rig) expire(round string) bool {
	r.t.Helper()
	switch st := r.view(round).State; {
	case st.Phase.Ended():
		return false
	case st.Phase == deliberatic.PhaseFrozen:
		r.certify(round)
	default:
		r.Advance(int64(st.Deadline - r.Now))
	}
	return true
}

var alone = obj{"participants": []string{"ann"}, "minimum": 1, "tau": 0}

func TestOneAgentAloneIsNoSupermajority(t *testing.T) {
	r := under(t, quorumLaw("supermajority", ""))
	round := r.open(alone)
	_, err := r.state("ann", round, "drop it", 0.9, irreversible)
	if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != constitution.CodeViolated || !strings.Contains(refusal.Fix, "at least 3") {
		t.Fatal(err)
	}
	r.must("ann", round, "keep it", 0.9, reversible)
	a := r.finish(round)
	if a.Round.Rules != 4 || a.Verdict.Status != deliberatic.PhaseVerdict || a.Check.Violations[0].Violations[0].Reason != constitution.ReasonNoQuorum {
		t.Errorf("%+v", a)
	}
}

func TestRoundsThatVersion4DoesNotChangeStayVerifiableByEarlierReleases(t *testing.T) {
	r := under(t, quorumLaw("supermajority", ""))
	small, large := r.open(alone), r.open(nil)
	r.must("ann", small, "keep it", 0.9, reversible)
	r.must("ann", large, "drop it", 0.9, irreversible)
	if _, err := r.state("bob", large, "no facts", 0.9, nil); err == nil {
		t.Fatal("a position without facts is let in")
	}
	for _, round := range []string{small, large} {
		if rules := r.finish(round).Round.Rules; rules != 2 {
			t.Errorf("rules %d", rules)
		}
	}
}

func TestARoundOpenedBeforeVersion4KeepsItsQuorum(t *testing.T) {
	r := underAt(t, 3, quorumLaw("supermajority", ""))
	round := r.open(alone)
	r.Version = feature.Latest
	winner := r.must("ann", round, "drop it", 0.9, irreversible)
	r.done(round, "ann")
	r.confirm("ann", round, winner, true)
	if a := r.finish(round); a.Verdict.Winner != winner || a.Round.Rules != 2 {
		t.Errorf("%+v", a.Verdict)
	}
}

func TestSilenceAndReviewsAreNoMajority(t *testing.T) {
	r := under(t, quorumLaw("majority", ""))
	for confirmers, want := range map[int]string{2: deliberatic.ReasonFewConfirmations, 3: ""} {
		round := r.open(obj{"tau": 10})
		winner := r.must("ann", round, "drop it", 0.9, irreversible)
		r.must("bob", round, "keep it", 0.1, reversible)
		r.do("dan", "decline", obj{"round": round, "reason": "away"})
		r.done(round, "ann", "bob", "cid")
		for _, id := range agents[:confirmers] {
			r.confirm(id, round, winner, true)
		}
		a := r.finish(round)
		if a.Verdict.Reason != want || a.Round.Rules != 4 {
			t.Errorf("%d confirm: %+v", confirmers, a.Verdict)
		}
		if want != "" { // the nodes cannot call it a verdict either
			a.Verdict.Status, a.Verdict.Reason, a.Verdict.Winner = deliberatic.PhaseVerdict, "", winner
			if a.Reason() == nil {
				t.Error("a verdict of two of four is verified")
			}
		}
	}
	round := r.open(obj{"on_rejected": "human", "min_turnout": 4})
	winner := r.must("ann", round, "drop it", 0.9, irreversible)
	r.expire(round)
	r.refused(deliberatic.CodeNotCarried, "op", "review", obj{"round": round, "winner": winner})
}

const strictBlock = "quorum: {minimum: 4, fast_path: supermajority, timeout: 10s, escalation_threshold: 0.05}\n"

func TestAnOpenerGetsTheQuorumBlockAndCanOnlyTightenIt(t *testing.T) {
	r := under(t, quorumLaw("supermajority", strictBlock))
	got := r.finish(r.open(obj{"windows": nil})).Round
	if got.Minimum != 4 || got.Rule != deliberatic.Supermajority || got.TauNano != 50_000_000 || got.Windows.Collect != 10_000 || got.Rules != 4 {
		t.Errorf("%+v", got)
	}
	got = r.finish(r.open(obj{"minimum": 1, "tau": 0.5, "influence": "one-vote", "windows": obj{"collect_ms": 1, "confirm_ms": 60_000}})).Round
	if w := got.Windows; got.Minimum != 4 || got.TauNano != 500_000_000 || w.Collect != 10_000 || w.Confirm != 60_000 || got.Rules != 4 {
		t.Errorf("%+v", got)
	}
	open := obj{"title": "x", "domain": "risk"}
	r.refused(deliberatic.CodeQuorumTooSmall, "ann", "open", but(open, obj{"participants": agents[:3], "minimum": 1}))
	for field, value := range (obj{
		"rule": "majority", "tau": 0.04, "tau_nano": 0, "gamma_plus": 0.9, "gamma_minus": 0.1, "method": "track-record",
		"weight_method": "discounted-gm", "empty_weight": 1, "influence": "per-argument", "on_rejected": "human",
	}) {
		r.refused(constitution.CodeViolated, "ann", "open", but(open, obj{field: value}))
	}
}

func TestAnElectorateIsAllWhoHaveAuthorityInTheDomain(t *testing.T) {
	r := under(t, quorumLaw("supermajority", "electorate: risk.*"))
	r.Grant("eve", "risk", "0", "1")
	r.Grant("ann", "other", "1", "1")
	if ids := r.view(r.do("eve", "open", obj{"title": "x", "domain": "risk"}).Round).Round.IDs(); !slices.Equal(ids, agents) {
		t.Errorf("%v take part", ids)
	}
	for _, more := range []obj{
		{"domain": nil, "participants": agents}, {"domain": "other"},
		{"participants": agents[:3]}, {"reviewers": []string{"zoe"}}, {"evaluators": []string{"eve"}},
	} {
		r.refused(constitution.CodeViolated, "ann", "open", but(obj{"title": "x", "domain": "risk"}, more))
	}
}

func TestAnElectorateTellsThoseWhoNameParticipantsHowToOpenARound(t *testing.T) {
	r := under(t, quorumLaw("supermajority", "electorate: risk.*"))
	for name, more := range map[string]obj{
		"the console": {"influence": "one-vote"},
		"ask":         {"domain": "risk", "method": "track-record", "on_rejected": "human", "minimum": 1},
	} {
		_, err := r.Do("ann", deliberatic.KindOpen, but(obj{"title": "x", "participants": agents}, more))
		if refusal, ok := machine.IsRefusal(err); !ok || !strings.Contains(refusal.Fix, "round open TITLE --domain") {
			t.Errorf("%s: %v", name, err)
		}
	}
	r.do("ann", "open", obj{"title": "x", "domain": "risk"})
}

func TestAShortReviewDoesNotHideARoundUnderAQuorumBlock(t *testing.T) {
	r := under(t, quorumLaw("supermajority", "quorum: {}"))
	r.open(obj{"task": toolCall, "participants": agents[1:], "windows": obj{"review_ms": 1}})
	r.Advance(2)
	if asks, err := r.Machine.Asks(r.Tx, r.Ctx(), "bob"); err != nil || len(asks) != 1 {
		t.Errorf("%+v, %v", asks, err)
	}
}

func TestAQuorumBlockNeedsVersion4(t *testing.T) {
	r := newRig(t)
	r.Version = 3
	for _, more := range []string{"quorum: {}", "electorate: risk"} {
		_, err := r.Do("op", deliberatic.KindRatify, deliberatic.RatifyBody{Text: quorumLaw("majority", more)})
		if refusal, ok := machine.IsRefusal(err); !ok || !strings.Contains(refusal.Fix, "state-machine version 4") {
			t.Errorf("%s: %v", more, err)
		}
	}
}

func TestAnAmendmentCanAddAQuorumBlock(t *testing.T) {
	r := underAt(t, 3, "name: q\nversion: 1\namendment: {trigger: vindicated_dissents >= 1, process: majority_vote, cooldown: 1d}")
	round, _, _ := r.clear(nil)
	r.finish(round)
	r.do("op", "outcome", obj{"round": round, "answer": "no"})
	next := obj{"text": "name: q\nversion: 2\n" + strictBlock}
	r.refused(machine.CodeMalformed, "bob", "amend", next)
	r.Version = feature.Latest
	r.do("bob", "amend", next)
	before := r.open(nil)
	r.do("op", "vote", obj{"version": 2, "hash": r.constitution(0).Vote.Texts[0].Hash})
	if earlier, later := r.view(before).Round, r.view(r.open(nil)).Round; earlier.Quorum != nil || later.Minimum != 4 {
		t.Errorf("%+v, then %+v", earlier, later)
	}
}

func TestTheQuorumOfARoundIsVerified(t *testing.T) {
	text := quorumLaw("supermajority", strictBlock)
	r := under(t, text)
	round := r.open(obj{"windows": nil})
	r.finish(round)
	for name, lie := range map[string]func(*deliberatic.Round){
		"a lower minimum":    func(r *deliberatic.Round) { r.Minimum = 1 },
		"fewer participants": func(r *deliberatic.Round) { r.Participants = r.Participants[:1] },
		"a majority":         func(r *deliberatic.Round) { r.Rule = deliberatic.Majority },
		"earlier rules":      func(r *deliberatic.Round) { r.Rules = 2 },
		"another block":      func(r *deliberatic.Round) { r.Quorum.Minimum, r.Minimum = 1, 1 },
		"no block": func(r *deliberatic.Round) {
			r.Quorum, r.Minimum, r.Rule, r.TauNano = nil, 3, deliberatic.Majority, deliberatic.DefaultTau
			r.Windows.Collect, r.Windows.Confirm, r.Windows.Evidence = 30_000, 30_000, 30_000
		},
	} {
		a, _ := r.traced(r.export(round))
		lie(&a.Round)
		_, _, traced := deliberatic.Signed(r.Tx, a)
		if _, upheld := a.Uphold(text); traced == nil && upheld == nil {
			t.Errorf("%s passes", name)
		}
	}
}
