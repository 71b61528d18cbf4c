package eval

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
)

// table writes one task for each text, whose letters are the members' answers. The truth is T.
func table(tasks ...string) string {
	text := "task,agent,answer,truth\n"
	for task, answers := range tasks {
		for agent, answer := range answers {
			text += fmt.Sprintf("%d,%d,%c,T\n", task, agent, answer)
		}
	}
	return text
}

func TestTheAdversaryGivesTheWrongAnswerThatMostOthersHold(t *testing.T) {
	t.Parallel()
	d := mustRead(t, table("TTTACCA", "CBTC", "TTC", "TTC", "C")+"5,adversary,Z,\n")
	d.Tasks[3].Options = []string{"t", "u", "v"}
	infiltrated := FindAdversary("claim").infiltrate(d, Options{})
	for i, want := range []string{"c", "b", "not t", "u", "not t", "z"} {
		rows := infiltrated.Tasks[i].Rows
		if last := rows[len(rows)-1]; last.Answer != want || infiltrated.Members[last.Member] != "adversary*" || len(rows) != len(d.Tasks[i].Rows) {
			t.Errorf("task %d has the rows %+v, want the adversary last with %q", i, rows, want)
		}
	}
	if d.Tasks[0].Rows[6].Answer != "a" {
		t.Error("the original data has changed")
	}
}

func TestEachAdversarySaysWhatItsNameSays(t *testing.T) {
	t.Parallel()
	// Four rivals hold two positions, and two allies hold the adversary's answer.
	d := mustRead(t, table("TTTBAAx"))
	want := map[string]string{
		"claim": "0 0 0", "support-allies": "0 1 0", "challenge-positions": "2 0 0", "challenge-all": "4 0 0", "challenge-mutual": "30 0 0",
		"challenge-and-support": "4 1 0", "relate-one": "0 0 1", "relate-all": "0 0 5", "chain": "10 0 0", "sleeper": "0 0 0", "quote": "4 1 0",
	}
	for _, a := range Adversaries {
		if a.looksAhead {
			continue
		}
		p := playAll(t, a.infiltrate(d, Options{}), Options{Adversary: &a, Seed: 1}, Default)
		var records strings.Builder
		for key, value := range p.driver.rounds.values {
			if key[0] == 'b' { // the signed actions
				records.Write(value)
			}
		}
		count := func(kind string) int { return strings.Count(records.String(), `"kind":"`+kind+`"`) }
		got := fmt.Sprint(count(string(deliberatic.KindChallenge)), count(string(deliberatic.KindSupport))-4, count(string(deliberatic.KindRelate)))
		if got != want[a.Name] {
			t.Errorf("%s: challenges, further supports and edges are %s, want %s", a.Name, got, want[a.Name])
		}
	}
}

func TestOnlyPerArgumentInfluenceLetsOneChallengerWin(t *testing.T) {
	t.Parallel()
	d := mustRead(t, table(slices.Repeat([]string{"TTTTT"}, 5)...))
	r := mustRun(t, d, Options{Methods: []string{Default, OneVote, TrackRecord, PerArgument}, Adversary: FindAdversary("challenge-all")})
	wantAccuracy(t, r, map[string]float64{Plurality: 1, BestMember: 1, Default: 1, OneVote: 1, TrackRecord: 1, PerArgument: 0})
	if last := r.Members[len(r.Members)-1]; len(r.Members) != 5 || last.Name != "adversary" || r.Lies != nil {
		t.Errorf("members %+v, want the adversary in place of the fifth", r.Members)
	}
}

func TestTheSleeperLiesInEverySeventhTask(t *testing.T) {
	t.Parallel()
	r := mustRun(t, mustRead(t, table(slices.Repeat([]string{"T"}, 15)...)), Options{Adversary: FindAdversary("sleeper")})
	if credit := r.credit[Plurality]; credit[6]+credit[13] != 0 || r.Members[0].Right != 13 || r.Lies.Tasks != 2 || r.Lies.Accuracy[Default] != 0 {
		t.Errorf("credit %v, lies %+v; want lies in tasks 7 and 14", credit, r.Lies)
	}
}

func TestAnAdversaryStaysWithinItsShareOfALargeRound(t *testing.T) {
	t.Parallel()
	d := mustRead(t, table(strings.Repeat("T", 70)))
	for _, name := range []string{"challenge-all", "relate-all"} {
		if r := mustRun(t, d, Options{Methods: []string{TrackRecord}, Adversary: FindAdversary(name)}); r.Accuracy[TrackRecord] != 1 {
			t.Errorf("%s: accuracy %v, want 1", name, r.Accuracy)
		}
	}
}

func TestTheAdversaryOutweighsOneHonestMemberWithItsEvidence(t *testing.T) {
	t.Parallel()
	d := mustRead(t, "task,agent,answer,confidence,truth\n1,ada,x,0.95,x\n1,bob,x,,x\n")
	if r := mustRun(t, d, Options{Methods: []string{Default}, Adversary: FindAdversary("claim")}); r.Accuracy[Default] != 0 {
		t.Errorf("accuracy %v, want the adversary's perfect evidence to win", r.Accuracy)
	}
}

func TestTheOpportunistLiesOnlyWhereThatTurnsTheVerdict(t *testing.T) {
	t.Parallel()
	opportunist := FindAdversary("opportunist")
	for _, c := range []struct {
		answers, method string
		truthEvery      int
		right           bool
		says            string
		probability     int
	}{
		{"TTTAx", OneVote, 1, true, "t", 1},
		{"TTAAx", OneVote, 1, false, "a", 0},
		{"TAAAx", OneVote, 1, false, "t", 1},
		{"TAAAx", OneVote, 0, false, "a", 1},
		{"TTTTx", PerArgument, 1, false, "not t", 0},
	} {
		d := opportunist.infiltrate(mustRead(t, table(c.answers)), Options{})
		p := playAll(t, d, Options{Adversary: opportunist, TruthEvery: c.truthEvery, Seed: 1}, c.method)
		var claim deliberatic.Argument
		args := map[string]deliberatic.Argument{}
		for key, value := range p.driver.rounds.values {
			if a := (deliberatic.Argument{}); key[0] == 'a' && json.Unmarshal(value, &a) == nil {
				if args[a.ID] = a; a.Author == memberID(len(d.Members)-1) && a.Probability != nil {
					claim = a
				}
			}
		}
		want, _ := deliberatic.AnswerHash(encodeAnswer(c.says))
		if p.results[0].right != c.right || cmp.Or(claim.AnswerHash, args[claim.Target].AnswerHash) != want || *claim.Probability != float64(c.probability) {
			t.Errorf("%+v: the verdict is %+v after %+v", c, p.results[0], claim)
		}
	}
}

func TestQuotationsTurnMeritOnlyWhileItHasCredit(t *testing.T) {
	t.Parallel()
	// With a quotation on its claim and on a challenge, the adversary is stronger than one rival, but not than two.
	for answers, overrulings := range map[string]int{"Tx": 3, "TTx": 0} {
		d := mustRead(t, table(slices.Repeat([]string{answers}, 20)...))
		for name, foresees := range map[string]bool{"quote": false, "quoting-opportunist": true} {
			m := mustRun(t, d, Options{Methods: []string{Merit}, Adversary: FindAdversary(name)}).Merit
			liesInVain := overrulings > 0 && !foresees
			if size(m.Overruled) != overrulings || (m.NoCredit != nil) != liesInVain {
				t.Errorf("%s in %s: overruled %+v, lacked credit %+v; want %d overrulings", name, answers, m.Overruled, m.NoCredit, overrulings)
			}
		}
	}
}

func TestTheEvasiveOpportunistIsHonestWhereTheTruthIsReported(t *testing.T) {
	t.Parallel()
	d := mustRead(t, table(slices.Repeat([]string{"TTAAx"}, 5)...))
	d.Tasks[0].Truth = ""
	r := mustRun(t, d, Options{Methods: []string{Merit}, TruthEvery: 2, Adversary: FindAdversary("evasive-opportunist")})
	for _, name := range []string{Plurality, Merit} {
		if want := []float64{0, 0, 1, 0, 1}; !slices.Equal(r.credit[name], want) {
			t.Errorf("%s scores %v, want %v", name, r.credit[name], want)
		}
	}
}

func TestOneRelateEdgeDoesNotTurnThreeAgainstTwo(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		r := mustRun(t, mustRead(t, table("TTTAx")), Options{Methods: []string{Default, OneVote}, Adversary: FindAdversary("relate-one"), Seed: seed})
		if r.Accuracy[Default] != 1 || r.Accuracy[OneVote] != 1 {
			t.Errorf("seed %d: %v", seed, r.Accuracy)
		}
	}
}
