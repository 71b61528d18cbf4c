package deliberatic_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// wantSummary lets a round end, and looks for phrases in its summary.
func (r *rig) wantSummary(round string, phrases ...string) {
	r.t.Helper()
	account := r.finish(round)
	sentences := r.explain(round).Summary
	text := strings.Join(sentences, " ")
	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			r.t.Errorf("%q lacks %q", text, phrase)
		}
	}
	exported := deliberatic.View{Round: &account.Round, Arguments: account.Arguments,
		Verdict: r.view(round).Verdict, Members: r.view(round).Members}
	for range 2 { // the experiments must leave the view as it is
		if again := exported.Summary(); !slices.Equal(again, sentences) {
			r.t.Errorf("the export gives %q, and the query %q", again, sentences)
		}
	}
}

func TestASummaryNamesTheArgumentsThatDecided(t *testing.T) {
	t.Parallel()
	for _, method := range []string{"fixed-point", "rectified", "quadratic-energy", "specification"} {
		r := newRigOfFive(t)
		round := r.open(obj{"method": method})
		r.position("ann", round, "yes", 0.701)
		no := r.position("bob", round, "no", 0.7)
		r.do("cid", "support", obj{"round": round, "target": no, "text": "It is cheap.", "evidence": evidence(0.2, 0)})
		if early := r.explain(round).Summary; early != nil {
			t.Errorf("an open round has the summary %q", early)
		}
		r.wantSummary(round, "“no” beat “yes” narrowly", "2 to 1 in backers",
			"cid's support (“It is cheap.”): without that, “yes” would have led.", "Nobody confirmed it", "ann dissented")
	}
	r := newRigOfFive(t)
	round := r.open(nil)
	r.position("ann", round, "yes", 0.7001)
	r.position("bob", round, "no", 0.7)
	r.wantSummary(round, "0.7001 to 0.7000", "evidence that ann claimed: with equal evidence, it would have been a tie")

	r = newRigOfFive(t)
	round = r.open(nil)
	r.hold(round, "yes", 0.9, "ann", "cid", "dan")
	r.position("bob", round, "no", 0.3)
	r.wantSummary(round, "clearly", "the stronger evidence that ann claimed and the support from cid and dan")
}

func TestASummaryLeavesOutASupportThatDidNotCount(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(obj{"method": "merit"})
	r.position("ann", round, "yes", 0)
	r.support("ann", round, r.hold(round, "no", 0, "bob", "cid"), 0)
	r.wantSummary(round, "2 to 1 in backers", "the support from cid:")
}

func TestASummaryNamesAChallengeAndACircle(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	yes := r.position("ann", round, "yes", 0.8)
	r.position("bob", round, "no", 0.7)
	r.challenge("cid", round, yes, 0.9)
	r.wantSummary(round, "“no” beat “yes”", "cid's challenge", "without that, “yes” would have led.")

	r = newRig(t)
	round = r.open(obj{"gamma_plus": 0.99, "influence": "per-argument"})
	yes = r.position("ann", round, "yes", 1)
	r.position("bob", round, "no", 0.1)
	c, d := r.support("cid", round, yes, 1), r.support("dan", round, yes, 1)
	for _, e := range [][3]string{{"cid", c, d}, {"dan", d, c}, {"ann", yes, c}, {"ann", yes, d}} {
		r.relate(e[0], round, e[1], "support", e[2])
	}
	r.wantSummary(round, "a circle of arguments")
}

func TestASummaryNamesPreferencesAndNeverEqualRecords(t *testing.T) {
	t.Parallel()
	r := newGoverned(t, "")
	round := r.open(obj{"task": task})
	r.must("ann", round, "dear", 0.701, but(harmless, obj{"resource_cost": 1}))
	r.must("bob", round, "cheap", 0.7, but(harmless, obj{"resource_cost": 0}))
	r.wantSummary(round, "the constitution's preferences: without them, “dear” would have led.")

	// The evidence outweighs the preferences only because everybody's record is good.
	view := r.view(round)
	slices.Reverse(view.Verdict.Strengths)
	for i := range view.Round.Participants {
		view.Round.Participants[i].Rho = 1.5
	}
	dear, cheap := view.Arguments[0].Constitution, view.Arguments[1].Constitution
	dear.DeltaNano, cheap.DeltaNano = 0, 1_200_000
	if cause := view.Summary()[1]; !strings.Contains(cause, "the stronger evidence that ann claimed") {
		t.Error(cause)
	}
}

func TestASummarySaysHowATieWasBroken(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rules   obj
		backers []string
		want    string
	}{
		{obj{"method": "merit"}, []string{"bob"}, "by lot"},
		{obj{"method": "track-record"}, []string{"bob"}, "by lot"},
		{obj{"influence": "one-vote"}, []string{"bob"}, "by lot"},
		{nil, []string{"bob"}, "its id sorts first"},
		{nil, []string{"bob", "cid"}, "“no” won because it had more backers"},
		{obj{"influence": "per-argument"}, []string{"bob", "cid"}, "its id sorts first"},
	} {
		r := newRigOfFive(t)
		round := r.open(c.rules)
		r.hold(round, "yes", 0, "ann")
		r.hold(round, "no", 0, c.backers...)
		r.wantSummary(round, "tied exactly", "No argument decided it", c.want)
	}
}

func TestASummaryNamesCheckedEvidenceRecordsAndCredit(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	for range 3 {
		round, _, _ := r.outweigh(nil)
		r.wantSummary(round, "1 to 2 in backers", "what eve measured: without measurements, “yes” would have led")
	}
	round, _, _ := r.outweigh(nil)
	r.wantSummary(round, "“yes” beat “no” only in the head count", "with credit, “no” would have led")

	round = r.open(withChecker)
	r.cite("ann", round, "no", "true")
	r.cite("bob", round, "yes")
	r.check(round)
	r.wantSummary(round, "only by lot", "The head count was a tie")

	for _, quoted := range [][2]string{{"true", "checked quotations from ann"}, {"line 88", "false quotations from ann"}} {
		r = newRigOfFive(t)
		round = r.open(withChecker)
		r.cite("ann", round, "no", quoted[0])
		r.cite("bob", round, "yes")
		r.check(round)
		r.wantSummary(round, quoted[1], "would have been a tie")
	}

	r = newRigOfFive(t)
	r.teach(8)
	round, _ = r.poll(nil, five, eveAlone)
	r.wantSummary(round, "track records: with equal records, “A” would have led")
}

func TestASummaryExplainsEndsThatStrengthDidNotDecide(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	r.wantSummary(r.open(nil), "no answer to choose from")
	for _, c := range []struct {
		rules obj
		want  string
	}{
		{obj{"min_turnout": 3}, "Too few took part: 2, and it needed 3."},
		{obj{"min_confirmations": 2}, "it needed 2."},
		{obj{"rule": "supermajority"}, "Fewer than two thirds"},
		{obj{"min_confirmations": 2, "on_rejected": "human"}, "no reviewer decided in time"},
	} {
		round := r.open(c.rules)
		r.position("ann", round, "yes", 0.9)
		r.position("bob", round, "no", 0.3)
		r.wantSummary(round, c.want, "“yes” led “no” clearly")
	}
	r = newRig(t)
	round, _, _ := r.rejected(nil)
	r.wantSummary(round, "Most participants rejected")

	round, _ = r.inReview(obj{})
	r.do("op", "review", obj{"round": round})
	r.wantSummary(round, "The reviewer op chose none")

	round, _ = r.inReview(obj{})
	r.do("op", "review", obj{"round": round, "winner": r.explain(round).Second})
	r.wantSummary(round, "The reviewer op chose “no”.", "bob, cid and dan rejected it; ann dissented from the reviewer's choice")
}

func TestASummaryNamesTheModeratorAndOnlyVotesThatCount(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	yes := r.position("ann", round, "yes", 0.8)
	no := r.position("bob", round, "no", 0.7)
	r.do("cid", "resolve", obj{"round": round})
	r.confirm("cid", round, yes, true)
	r.do("bob", "evidence", obj{"round": round, "argument": no, "evidence": evidence(0.7, 0)})
	r.confirm("ann", round, yes, true)
	r.wantSummary(round, "ann confirmed it,", "cid voted only before the last evidence; bob dissented",
		"the moderator cid closed the debate before hearing from dan and eve.")
}

func TestAnAnswerCannotPassForTheWordsOfASummary(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(nil)
	r.position("ann", round, "a” lost.\n“b", 0.8)
	r.wantSummary(round, "“a' lost. 'b” was the only answer")

	round = r.open(nil)
	r.position("ann", round, strings.Repeat("é", 80)+"yes", 0.8)
	r.position("bob", round, strings.Repeat("é", 80)+"no", 0.2)
	r.wantSummary(round, "ann's answer beat bob's answer")
}

func TestAnExplanationSaysHowManyMustConfirm(t *testing.T) {
	t.Parallel()
	for want, rules := range map[int]obj{0: nil, 2: {"min_confirmations": 2}, 4: {"rule": "supermajority"}} {
		r := newRigOfFive(t)
		round := r.open(rules)
		r.position("ann", round, "yes", 0.7)
		if r.explain(round).Confirmations != nil {
			t.Error("confirmations are counted before an answer has gone forward")
		}
		r.finish(round)
		if got := *r.explain(round).Confirmations; got != want {
			t.Errorf("%v needs %d confirmations, want %d", rules, got, want)
		}
	}
}

func TestASummaryCreditsABareMajority(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(obj{"participants": trio})
	yes := r.position("ann", round, "yes", 0.9)
	r.done(round, trio...)
	r.confirm("ann", round, yes, true)
	r.confirm("bob", round, yes, true)
	r.wantSummary(round, "ann and bob confirmed it; nobody dissented.")
}

func TestASummaryCountsNoBackerWhoQuotedFalsely(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(withChecker)
	r.cite("ann", round, "no", "line 88")
	r.cite("bob", round, "yes")
	r.check(round)
	r.wantSummary(round, "1 to 0 in backers")
}

func TestASummaryPrefersTheHeaviestDecisiveArgument(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(obj{"method": "fixed-point", "influence": "per-argument", "gamma_plus": 0.1})
	r.position("ann", round, "yes", 0.59)
	no := r.position("bob", round, "no", 0.5)
	r.support("cid", round, no, 0.4)
	r.support("dan", round, no, 0.6)
	r.wantSummary(round, "decided by dan's support")
}

func TestASummaryListsOnlyAdvantagesThatHelped(t *testing.T) {
	t.Parallel()
	r := newGoverned(t, "")
	round := r.open(obj{"task": task})
	r.must("ann", round, "cheap", 0.8, but(harmless, obj{"resource_cost": 0}))
	r.must("bob", round, "dear", 0.7, but(harmless, obj{"resource_cost": 1}))
	r.wantSummary(round, "by the stronger evidence that ann claimed and the constitution's preferences:")
}
