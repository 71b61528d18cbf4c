package deliberatic_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/reputation"
)

// The scripted year: what ratings and weights make of twelve agents whose skill is
// known, over 200 rounds in three domains. docs/internals/accuracy.md tells its rules and shows
// its plot, which `DELIBERD_LONG=1 go test -tags e2e ./deliberatic -run Year -args -rewrite` writes again.
const (
	yearRounds  = 200
	yearVoices  = 8 // of twelve agents in each round
	yearAnswers = 4 // of which the first is right
	yearPlot    = "../docs/internals/reputation.svg"
)

var yearDomains = []string{"risk", "law", "ships"}

// fellow is one agent, with probabilities in percent.
type fellow struct {
	id       string
	skill    int // finds the right answer
	stated   int // what it says of that
	rejects  int // rejects a verdict without looking
	insight  int // sees whether a verdict is right; 0: never looks
	rating   float64
	rho      float64       // mean over the domains
	lost     float64       // the share of its weight that miscalibration costs, likewise
	dissents []yearDissent // what they brought
}

type yearDissent struct {
	round  int
	points float64
}

func fellows() []*fellow {
	var all []*fellow
	for i := range 12 {
		f := &fellow{id: fmt.Sprintf("agent-%02d", i+1), skill: 20 + 6*i}
		if f.stated = f.skill; i%2 == 1 {
			f.stated = min(100, f.skill+30)
		}
		all = append(all, f)
	}
	all[3].rejects, all[8].insight = 50, 95
	return all
}

func TestAYearRanksAgentsBySkill(t *testing.T) {
	testmode.E2E(t)
	seeds := testmode.Size(1, 5)
	for _, version := range []uint64{1, feature.Latest} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			t.Parallel()
			checkYears(t, version, seeds)
		})
	}
}

func checkYears(t *testing.T, version uint64, seeds int) {
	years := make([][]*fellow, seeds)
	t.Run("seeds", func(t *testing.T) {
		for seed := range years {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				y := newYear(t, uint64(seed))
				y.Version = version
				years[seed] = y.play()
			})
		}
	})
	if t.Failed() {
		return
	}
	var taus []float64
	var blind, seeing float64 // what dissents brought, at the mean
	for seed, all := range years {
		taus = append(taus, kendall(all))
		var lost, rho [2]float64 // of the calibrated, of the overconfident
		for i, f := range all {
			lost[i%2] += f.lost / 6
			rho[i%2] += f.rho / 6
		}
		if lost[1] < 1.4*lost[0] || rho[1] >= rho[0] { // though the overconfident are more skilled
			t.Errorf("seed %d: the overconfident lose %.2f of their weight and keep %.2f, the others lose %.2f and keep %.2f", seed, lost[1], rho[1], lost[0], rho[0])
		}
		blind += brought(all[3].dissents, yearRounds) / float64(len(years))
		seeing += brought(all[8].dissents, yearRounds) / float64(len(years))
	}
	if len(years) == 1 { // the rest is about the mean and the median of five years
		return
	}
	if version == 1 && (blind >= 0 || seeing <= 0) { // from version 2 on, all hold answers, and are scored by those
		t.Errorf("dissenting at random brings %.0f points, with insight %.0f", blind, seeing)
	}
	slices.Sort(taus)
	if t.Logf("Kendall's τ between skill and rating: %.2f", taus); taus[2] < 0.8 {
		t.Errorf("Kendall's τ is %.2f at the median", taus[2])
	}
	if version == 1 {
		return
	}
	plot := plotYears(years)
	if flag.Lookup("rewrite").Value.String() == "true" {
		if err := os.WriteFile(yearPlot, plot, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if old, err := os.ReadFile(yearPlot); err != nil || !bytes.Equal(old, plot) {
		t.Errorf("%s is not what the year gives (%v): write it again with DELIBERD_LONG=1 and -args -rewrite", yearPlot, err)
	}
}

// kendall is τ between skill and global rating.
func kendall(all []*fellow) float64 {
	sum, pairs := 0, 0
	for i, a := range all { // ascending by skill
		for _, b := range all[i+1:] {
			pairs++
			if b.rating > a.rating {
				sum++
			} else if b.rating < a.rating {
				sum--
			}
		}
	}
	return float64(sum) / float64(pairs)
}

// brought is what dissents have brought by a round.
func brought(dissents []yearDissent, by int) (points float64) {
	for _, d := range dissents {
		if d.round <= by {
			points += d.points
		}
	}
	return points
}

// year drives the machine as a log would, without a cluster.
type year struct {
	*machinetest.Bench
	t      testing.TB
	tx     *shelf
	kinds  map[string]machine.Kind
	random *rand.Rand
	all    []*fellow
	rounds map[string]int
}

func newYear(t testing.TB, seed uint64) *year {
	y := &year{Bench: machinetest.New(t, deliberatic.New()), t: t, tx: &shelf{values: map[string][]byte{}}, kinds: map[string]machine.Kind{},
		random: rand.New(rand.NewPCG(seed, 2026)), all: fellows(), rounds: map[string]int{}}
	y.Now = 1_800_000_000_000 // evidence is from before that
	for _, k := range y.Machine.Kinds() {
		y.kinds[k.Name] = k
	}
	y.Add(machine.Operator, "op")
	for _, f := range y.all {
		y.Add(machine.Agent, f.id)
		for _, d := range yearDomains {
			y.Grant(f.id, d, "1", "1")
		}
	}
	return y
}

// chance is true in so many of a hundred cases.
func (y *year) chance(percent int) bool { return y.random.IntN(100) < percent }

func (y *year) play() []*fellow {
	for i := range yearRounds {
		y.round(i+1, yearDomains[i%len(yearDomains)])
	}
	for _, f := range y.all {
		f.rating = y.record(f, "").Rating
		for _, domain := range yearDomains {
			r := y.record(f, domain)
			f.rho += r.Rho / 3
			f.lost += (1 - r.Rho/reputation.Factor(reputation.Rating(r.RatingMicro))) / 3
		}
	}
	return y.all
}

// round plays one: everybody looks for the answer with evidence that is a little
// stronger where it is right, and states it or supports who has. Then they vote on
// the winner, and an operator tells the truth.
func (y *year) round(number int, domain string) {
	var voices []*fellow
	var ids []string
	for _, i := range y.random.Perm(len(y.all))[:yearVoices] {
		voices, ids = append(voices, y.all[i]), append(ids, y.all[i].id)
	}
	round := y.do("op", "open", obj{"title": "x", "domain": domain, "participants": ids, "tau": 0}).Round
	y.rounds[round] = number
	positions := map[int]string{}
	for _, f := range voices {
		answer, value := 0, 200+y.random.IntN(600)
		if y.chance(f.skill) {
			value += 100
		} else {
			answer = 1 + y.random.IntN(yearAnswers-1)
		}
		body := obj{"round": round, "evidence": evidence(float64(value)/1000, 0.1), "final": true}
		if y.Version >= 2 || positions[answer] == "" {
			body["probability"] = float64(f.stated) / 100
		}
		if there := positions[answer]; there != "" {
			body["target"] = there
			y.do(f.id, "support", body)
			continue
		}
		body["answer"] = answer
		positions[answer] = y.do(f.id, "position", body).Argument
	}
	winner := y.Events[len(y.Events)-1].Data.(deliberatic.Evaluated).Outcome.Winner
	words := map[bool][]string{}
	for _, f := range voices {
		rejects := y.chance(f.rejects)
		if f.insight > 0 {
			rejects = (winner != positions[0]) == y.chance(f.insight)
		}
		words[rejects] = append(words[rejects], f.id)
	}
	decided := false
	for _, rejects := range []bool{true, false} {
		for _, id := range words[rejects] {
			decided = decided || y.do(id, "confirm", obj{"round": round, "winner": winner, "accept": !rejects}).Verdict != nil
			if decided {
				break
			}
		}
	}
	y.do("op", "outcome", obj{"round": round, "answer": 0})
}

// record is an agent's, which its history gives to the last micro-point.
func (y *year) record(f *fellow, domain string) (r deliberatic.Reputation) {
	p := obj{"agent": f.id}
	if domain != "" {
		p["domain"] = domain
	}
	y.ask("deliberatic.reputation", p, &r)
	p["limit"] = 1000
	var h deliberatic.History
	y.ask("deliberatic.history", p, &h)
	back, err := deliberatic.Replay(h.Changes)
	if err != nil || int64(back.Standing.Rating) != r.RatingMicro || back.Calibration.Metrics().N != r.Calibration.N {
		y.t.Fatalf("%s in %q: the history gives %+v (%v), on record is %+v", f.id, domain, back, err, r)
	}
	for _, c := range h.Changes {
		if c.Reason == deliberatic.ChangeVindicated || c.Reason == deliberatic.ChangeRefuted {
			f.dissents = append(f.dissents, yearDissent{y.rounds[c.Round], float64(c.Step) / reputation.Micro})
		}
	}
	return r
}

func (y *year) do(actor, verb string, body obj) deliberatic.Answer {
	y.Now += 1000
	y.Seq++
	kind, key := "deliberatic."+verb, y.Key(actor)
	id := ulid.MustNew(uint64(y.Now), bytes.NewReader(make([]byte, 10)))
	action, err := key.Sign(machinetest.Genesis, id.String(), kind, actor, body)
	if err != nil {
		y.t.Fatal(err)
	}
	text, err := action.Encode()
	if err != nil {
		y.t.Fatal(err)
	}
	verified, err := sign.Verify(text, key.Public())
	if err != nil {
		y.t.Fatal(err)
	}
	decoded, err := y.kinds[kind].Decode(verified.Action().Body)
	if err != nil {
		y.t.Fatal(err)
	}
	tx := machine.NewDraft(y.tx)
	answer, events, err := y.Machine.Apply(tx, y.Ctx(), machine.Call{Verified: verified, Body: decoded})
	if err != nil {
		y.t.Fatalf("%s by %s: %v", kind, actor, err)
	}
	if err := tx.Commit(); err != nil {
		y.t.Fatal(err)
	}
	y.Events = append(y.Events, events...)
	return answer.(deliberatic.Answer)
}

func (y *year) ask(query string, params, into any) {
	queries := y.Machine.Queries()
	q := queries[slices.IndexFunc(queries, func(q machine.Query) bool { return q.Name == query })]
	text, err := json.Marshal(params)
	if err != nil {
		y.t.Fatal(err)
	}
	answer, err := q.Run(y.tx, y.Ctx(), "op", text)
	if err != nil {
		y.t.Fatal(err)
	}
	if text, err = json.Marshal(answer); err == nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		y.t.Fatal(err)
	}
}

// shelf is a Tx in memory whose keys lie in order: machinetest.Mem sorts them at
// every look, which a year is too long for.
type shelf struct {
	keys   []string
	values map[string][]byte
}

func (s *shelf) Get(k []byte) ([]byte, error) { return s.values[string(k)], nil }

func (s *shelf) Put(k, v []byte) error {
	if i, there := slices.BinarySearch(s.keys, string(k)); !there {
		s.keys = slices.Insert(s.keys, i, string(k))
	}
	s.values[string(k)] = append([]byte{}, v...)
	return nil
}

func (s *shelf) Delete(k []byte) error {
	if i, there := slices.BinarySearch(s.keys, string(k)); there {
		s.keys = slices.Delete(s.keys, i, i+1)
	}
	delete(s.values, string(k))
	return nil
}

func (s *shelf) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	i, _ := slices.BinarySearch(s.keys, string(from))
	for ; i < len(s.keys) && (to == nil || s.keys[i] < string(to)); i++ {
		if more, err := f([]byte(s.keys[i]), s.values[s.keys[i]]); err != nil || !more {
			return err
		}
	}
	return nil
}
