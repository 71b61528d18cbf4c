package deliberatic_test

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

func TestParticipantsCannotEndTheCollectingBeforeTheWitnessesHaveSpoken(t *testing.T) {
	t.Parallel()
	for _, order := range [][]string{{"eve", "hal"}, {"hal", "eve"}} {
		r := newRigOfFive(t)
		round := r.open(but(withChecker, obj{"evaluators": []string{"eve"}}))
		r.asks("hal")
		r.cite("ann", round, "no")
		r.cite("bob", round, "yes", "line 88")
		r.done(round, trio...)
		r.asks("hal", "check check")
		r.asks("eve", "measure measure")
		for _, witness := range order {
			r.refused(deliberatic.CodeTooEarly, "cid", "resolve", obj{"round": round})
			if waiting := r.view(round).Waiting; !slices.Contains(waiting, witness) {
				t.Errorf("the round waits for %v, and not for %s", waiting, witness)
			}
			if witness == "hal" {
				r.check(round)
			} else {
				r.do("eve", "measure", obj{"round": round})
			}
			r.asks(witness)
		}
		r.phase(round, deliberatic.PhaseFast)
	}
}

func TestUnderMeritTheModeratorShutsNobodyOut(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(but(withChecker, obj{"minimum": 1}))
	r.challenge("cid", round, r.cite("ann", round, "no"), 1)
	r.refused(deliberatic.CodeTooEarly, "bob", "resolve", obj{"round": round})
	r.cite("cid", round, "yes")
	r.do("bob", "resolve", obj{"round": round})
}

func TestSilentWitnessesOnlyDelayARound(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(but(withChecker, obj{"evaluators": []string{"eve"}}))
	r.cite("ann", round, "no", "line 88")
	if v := r.finish(round).Verdict; v.Author != "ann" {
		t.Errorf("the verdict is %+v", v)
	}
	r.refused(deliberatic.CodeRoundClosed, "hal", "check", obj{"round": round, "findings": r.findings(round)})
	r.refused(deliberatic.CodeRoundClosed, "eve", "measure", obj{"round": round})
}

func TestALateMeasurementTurnsACloseRoundAndReopensItsVotes(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(but(withChecker, obj{"evaluators": []string{"eve"}, "tau": 1}))
	no, yes := r.cite("ann", round, "no"), r.cite("bob", round, "yes")
	r.cite("cid", round, "yes")
	r.expire(round)
	r.confirm("bob", round, yes, true)
	r.do("eve", "measure", obj{"round": round, "answer": "no"})
	r.asks("bob", "confirm confirm")
	r.confirm("bob", round, no, true)
	r.do("ann", "evidence", obj{"round": round, "argument": no, "evidence": quotes("true")})
	r.check(round)
	r.confirm("bob", round, no, true)
	if v := r.finish(round).Verdict; v.Winner != no || v.Count.Accepts != 1 || r.balance(round) != 2005 {
		t.Errorf("the verdict is %+v, and the balance %d", v, r.balance(round))
	}
}

func TestFindingsAndMeasurementsComeOnceAndFromTheirWitnesses(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(but(withChecker, obj{"evaluators": []string{"eve"}, "options": []string{"yes", "no"}}))
	r.withdraw("ann", round, r.cite("ann", round, "no", "true"))
	good := r.findings(round)[0]
	check := func(all ...deliberatic.Finding) obj { return obj{"round": round, "findings": all} }
	otherText := deliberatic.Quotation{Argument: good.Argument, Document: r.view(round).Round.Documents[0], Text: "made up"}
	r.refused(machine.CodeNotAuthorized, "ann", "check", check(good))
	r.refused(machine.CodeNotFound, "hal", "check", check(otherText.Finding(false)))
	r.refused(machine.CodeNotFound, "hal", "check", check(deliberatic.Quotation{Argument: round, Text: "true"}.Finding(true)))
	r.refused(machine.CodeAlreadyExists, "hal", "check", check(good, good))
	r.do("hal", "check", check(good))

	r.refused(machine.CodeNotAuthorized, "dan", "measure", obj{"round": round})
	r.refused(deliberatic.CodeUnknownOption, "eve", "measure", obj{"round": round, "answer": "Yes"})
	r.do("eve", "measure", obj{"round": round, "answer": "yes"})
	r.refused(machine.CodeAlreadyExists, "eve", "measure", obj{"round": round, "answer": "no"})
	r.finish(round)
	r.refused(machine.CodeNotAuthorized, "eve", "measure", obj{"round": r.open(obj{"participants": trio, "evaluators": []string{"eve"}})})
}

func TestAQuotationNeedsATextAndOneOfTheDocuments(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	one, none := r.open(withChecker), r.open(nil)
	two := r.open(but(withChecker, obj{"documents": []obj{diff[0], but(diff[0], obj{"name": "notes"})}}))
	quoting := func(round string, item obj) obj {
		return obj{"round": round, "answer": "no", "evidence": []obj{but(quotes("true")[0], item)}}
	}
	r.refused(machine.CodeMalformed, "ann", "position", quoting(one, obj{"quote": " \n"}))
	r.refused(deliberatic.CodeUnknownDocument, "ann", "position", quoting(one, obj{"document": "notes"}))
	r.refused(deliberatic.CodeUnknownDocument, "ann", "position", quoting(none, nil))
	r.refused(deliberatic.CodeUnknownDocument, "ann", "position", quoting(two, nil))
	r.do("ann", "position", quoting(two, obj{"document": "notes"}))
}

func TestACheckerHasNoStakeInTheRound(t *testing.T) {
	t.Parallel()
	r, _ := organizations(t)
	for _, checker := range []string{"ann", "dan", "acme"} {
		r.refused(deliberatic.CodeConflictOfInterest, "ann", "open", but(withChecker, obj{"title": "x", "checker": checker}))
	}
	r.open(withChecker)
}

func TestUnderAnElectorateWitnessesNeedGrants(t *testing.T) {
	t.Parallel()
	r := under(t, "name: m\nversion: 1\nmethod: merit\nelectorate: risk")
	opening := obj{"title": "x", "domain": "risk", "documents": diff, "checker": "hal", "evaluators": []string{"eve"}}
	for _, id := range []string{"eve", "hal"} {
		r.refused(machine.CodeNoGrant, "ann", "open", opening)
		r.Grant(id, "evaluation.risk", "1", "1")
	}
	r.finish(r.do("ann", "open", opening).Round)
}

func TestAnAccountCannotMisstateWhatTheWitnessesSigned(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(but(withChecker, obj{"evaluators": []string{"eve"}}))
	r.cite("ann", round, "no", "true", "line 88")
	r.check(round)
	r.do("eve", "measure", obj{"round": round, "answer": "yes"})
	for name, forge := range map[string]func(*deliberatic.Account){
		"a turned finding":  func(a *deliberatic.Account) { a.Arguments[0].Findings[1].Found = true },
		"a dropped finding": func(a *deliberatic.Account) { a.Arguments[0].Findings = a.Arguments[0].Findings[:1] },
		"another value":     func(a *deliberatic.Account) { a.Round.Measurements[0].Value = new(0.5) },
		"a repetition":      func(a *deliberatic.Account) { a.Round.Measurements = slices.Repeat(a.Round.Measurements, 2) },
		"another document":  func(a *deliberatic.Account) { a.Round.Documents[0].Name = "other" },
		"spent credit":      func(a *deliberatic.Account) { a.Verdict.HeadCount.Credit = deliberatic.CreditSpent },
		"a required method": func(a *deliberatic.Account) { a.Round.RequiredMethod = deliberatic.Merit },
	} {
		account := r.finish(round)
		forge(account)
		_, _, untraced := deliberatic.Signed(r.Tx, account)
		_, unlawful := account.Uphold("")
		if untraced == nil && unlawful == nil && account.Reason() == nil {
			t.Errorf("%s passes", name)
		}
	}
}
