package deliberatic_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

var (
	diff        = []obj{{"name": "change.diff", "sha256": strings.Repeat("0a", 32)}}
	trio        = []string{"ann", "bob", "cid"}
	withChecker = obj{"method": "merit", "participants": trio, "documents": diff, "checker": "hal"}
)

func quotes(texts ...string) []obj {
	items := []obj{}
	for _, text := range texts {
		items = append(items, obj{"type": "external", "quote": text})
	}
	return items
}

// cite has an agent hold an answer with these quotations, and returns its argument.
func (r *rig) cite(actor, round, answer string, texts ...string) string {
	r.t.Helper()
	for _, a := range r.view(round).Arguments {
		if string(a.Answer) == `"`+answer+`"` && a.Withdrawn == 0 {
			return r.do(actor, "support", obj{"round": round, "target": a.ID, "evidence": quotes(texts...)}).Argument
		}
	}
	return r.do(actor, "position", obj{"round": round, "answer": answer, "evidence": quotes(texts...)}).Argument
}

// findings is what an honest checker signs, if the document is the word "true".
func (r *rig) findings(round string) (all []deliberatic.Finding) {
	v := r.view(round)
	for _, a := range v.Arguments {
		for _, q := range v.Round.Quotations(&a.Argument) {
			if q.Status == deliberatic.ItemUnchecked {
				all = append(all, q.Finding(q.Text == "true"))
			}
		}
	}
	return all
}

func (r *rig) check(round string) {
	r.t.Helper()
	if all := r.findings(round); all != nil {
		r.do("hal", "check", obj{"round": round, "findings": all})
	}
}

func TestCheckedEvidenceDecidesBetweenOneAndTwo(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		one, two []string
		measured obj
		want     string // answer, σ of the first two, credit and the excluded
	}{
		"a vote":                    {want: `"yes" 1 0.5  []`},
		"a true quotation":          {one: []string{"true", "true"}, want: `"yes" 1 0.625  []`},
		"false quotations":          {two: []string{"line 88"}, want: `"no" 0.5 0  [bob cid]`},
		"one of two is true":        {two: []string{"line 88", "true"}, want: `"yes" 1.25 0.5  []`},
		"nobody would remain":       {one: []string{"line 7"}, two: []string{"line 88"}, want: `"yes" 1 0.5  []`},
		"a measurement":             {two: []string{"true"}, measured: obj{"answer": "no"}, want: `"no" 1.375 1.25 spent []`},
		"a weak measurement":        {measured: obj{"answer": "no", "value": 0.8, "confidence": 1}, want: `"yes" 1 0.85  []`},
		"one for the majority":      {measured: obj{"answer": "yes"}, want: `"yes" 2.75 0.5  []`},
		"one for an answer of none": {measured: obj{"answer": "perhaps"}, want: `"yes" 1 0.5  []`},
	} {
		r := newRigOfFive(t)
		round := r.open(but(withChecker, obj{"evaluators": []string{"eve"}}))
		r.do("eve", "measure", but(obj{"round": round}, c.measured))
		r.cite("ann", round, "no", c.one...)
		r.cite("bob", round, "yes", c.two...)
		r.cite("cid", round, "yes", c.two...)
		r.check(round)
		v := r.finish(round).Verdict
		got := fmt.Sprintf("%s %v %v %s %v", v.Answer, float64(v.Strengths[0].SigmaNano)/1e9, float64(v.Strengths[1].SigmaNano)/1e9,
			v.HeadCount.Credit, v.HeadCount.Excluded)
		if got != c.want || v.Forecast.Overrules != (v.Author == "ann") {
			t.Errorf("%s: got %s with %+v, want %s", name, got, v.Forecast, c.want)
		}
	}
}

func TestChallengesCountOnceAndOnlyWithCheckedEvidence(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(withChecker)
	r.position("ann", round, "no", 1)
	rivals := []string{r.cite("bob", round, "yes"), r.cite("cid", round, "yes")}
	var doubt string
	for _, target := range rivals {
		doubt = r.do("ann", "challenge", obj{"round": round, "target": target, "evidence": append(quotes("true"), evidence(1, 0)...)}).Argument
	}
	if gap := *r.explain(round).GapNano; gap != 500_000_000 {
		t.Errorf("claims have moved the gap to %d", gap)
	}
	r.check(round)
	if gap := *r.explain(round).GapNano; gap != 400_000_000 {
		t.Errorf("two checked challenges have moved the gap to %d", gap)
	}
	r.do("bob", "challenge", obj{"round": round, "target": doubt, "evidence": quotes("true")})
	r.check(round)
	if gap := *r.explain(round).GapNano; gap != 475_000_000 {
		t.Errorf("a checked reply has moved the gap to %d", gap)
	}
}

func TestUnderMeritFurtherEvidenceLowersNoWeight(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		r := newRigOfFive(t)
		evaluators := []string{"dan", "eve"}
		round := r.open(but(withChecker, obj{"evaluators": evaluators}))
		own := []string{r.cite("ann", round, "no", rapid.SliceOfN(rapid.Just("line 88"), 0, 1).Draw(rt, "false")...)}
		for _, rival := range trio[1:] {
			own = append(own, r.challenge("ann", round, r.cite(rival, round, "yes"), 0.5))
		}
		r.check(round)
		for range 3 {
			before := r.explain(round).Arguments
			value := rapid.Float64Range(0, 1).Draw(rt, "value")
			items := rapid.SampledFrom([][]obj{quotes("true"), evidence(value, 0.2)}).Draw(rt, "items")
			r.do("ann", "evidence", obj{"round": round, "argument": rapid.SampledFrom(own).Draw(rt, "argument"), "evidence": items})
			r.check(round)
			if len(evaluators) > 0 {
				r.do(evaluators[0], "measure", obj{"round": round, "answer": "no", "value": value})
				evaluators = evaluators[1:]
			}
			for i, after := range r.explain(round).Arguments {
				if after.WeightNano < before[i].WeightNano || after.WeightNano > 3e9 {
					rt.Fatalf("the weight has gone from %d to %d", before[i].WeightNano, after.WeightNano)
				}
			}
		}
	})
}

func TestOtherMethodsSayWhenEvidenceLowersAWeight(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version uint64
		opening obj
		says    bool
	}{
		{feature.Latest, nil, true},
		{feature.Latest, obj{"weight_method": "discounted-gm"}, false},
		{feature.Latest, obj{"method": "track-record"}, false},
		{5, nil, true},
		{4, nil, false},
	} {
		r := newRigOfFive(t)
		r.Version = c.version
		round := r.open(c.opening)
		north := r.do("ann", "position", obj{"round": round, "answer": "north", "evidence": evidence(0.9, 0.2)}).Argument
		note := r.do("ann", "evidence", obj{"round": round, "argument": north, "evidence": evidence(0.92, 0.2)}).Note
		if strings.Contains(note, "from 0.81 to 0.737") != c.says || (note != "") != c.says {
			t.Errorf("%+v: the note is %q", c, note)
		}
	}
}

func TestASourceNeedsNoNumbersFromVersion5(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	r.Version = 4
	body := obj{"round": r.open(nil), "answer": "yes", "evidence": []obj{{"type": "external", "source": "https://example.org/"}}}
	r.refused(machine.CodeMalformed, "ann", "position", body)
	r.Version = feature.Latest
	if weight := *r.do("ann", "position", body).Weight; weight != 0 {
		t.Errorf("a bare source weighs %d", weight)
	}
}

func TestRatingsCalibrationAndTrackRecordsLearnFromMerit(t *testing.T) {
	t.Parallel()
	var records []deliberatic.Reputation
	for _, method := range []string{"track-record", "merit"} {
		r := newRigOfFive(t)
		round := r.open(obj{"method": method})
		r.do("ann", "position", obj{"round": round, "answer": "no", "probability": 0.9})
		r.cite("bob", round, "yes")
		r.cite("cid", round, "yes")
		r.finish(round)
		r.do("op", "outcome", obj{"round": round, "answer": "no"})
		records = append(records, r.reputation("ann", "risk"))
	}
	if got := records[1]; got.Rating <= 1200 || got.Calibration.N != 1 || got.Outcomes != 1 || got.VoiceMicro != records[0].VoiceMicro {
		t.Errorf("under merit %+v, under track-record %+v", got, records[0])
	}
}

func TestEachItemShowsWhoHasCheckedIt(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(but(withChecker, obj{"evaluators": []string{"eve"}}))
	no := r.cite("ann", round, "no", "true", "line 88")
	r.check(round)
	more := slices.Concat(quotes("late"), evidence(1, 0), []obj{{"type": "external", "source": deliberatic.OpinionSource}})
	r.do("ann", "evidence", obj{"round": round, "argument": no, "evidence": more})
	r.do("eve", "measure", obj{"round": round, "answer": "no"})
	var got []string
	for _, item := range r.explain(round).Arguments[0].Evidence {
		got = append(got, fmt.Sprint(item.Kind, " ", item.Status, " ", item.By))
	}
	want := []string{"quotation checked hal", "quotation false hal", "quotation unchecked ",
		"claim unchecked ", "opinion unchecked ", "measurement checked eve"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRewordingAnAnswerWinsNoTie(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(withChecker)
	r.cite("ann", round, "no")
	winners := map[string]bool{}
	for i := range 24 {
		reworded := r.cite("bob", round, fmt.Sprint("yes ", i))
		winners[r.explain(round).Ranking[0].Author] = true
		r.withdraw("bob", round, reworded)
	}
	if len(winners) != 1 {
		t.Errorf("the ties have gone to %v", winners)
	}
}

func TestQuotationsAreSharedOut(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round, texts := r.open(withChecker), slices.Repeat([]string{"true"}, 64)
	for range 5 {
		r.withdraw("ann", round, r.cite("ann", round, "no", texts...))
	}
	r.refused(deliberatic.CodeTooMany, "ann", "position", obj{"round": round, "answer": "no", "evidence": quotes(texts...)})
	r.cite("bob", round, "no", texts...)
}
