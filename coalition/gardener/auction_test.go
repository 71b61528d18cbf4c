package gardener_test

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"math/rand"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/gardener"
	"github.com/deliberd/deliberd/coalition/steward"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine"
	"pgregory.net/rapid"
)

// bid writes an offer as "who task minutes money [effort]".
func bid(text string) gardener.Offer {
	o := gardener.Offer{Capacity: 1, ValidUntil: 1000, Cost: coalition.Cost{Effort: "low"}}
	if n, _ := fmt.Sscan(text, &o.Participant, &o.Task, &o.Cost.Minutes, &o.Cost.Money, &o.Cost.Effort); n < 4 {
		panic(text)
	}
	o.ID = o.Participant + "-" + o.Task
	return o
}

func request(tasks string, bids ...string) gardener.Request {
	r := gardener.Request{Tasks: strings.Fields(tasks), Members: 3, Deadline: 1000}
	for _, b := range bids {
		r.Offers = append(r.Offers, bid(b))
	}
	return r
}

// show writes a proposal as "t1:a t2:b | …" and what was left out as "-t3:why".
func show(t *testing.T, r gardener.Request) string {
	t.Helper()
	p, err := gardener.Auction(r)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, plan := range p.Plans {
		var one []string
		for _, a := range plan.Assignments {
			one = append(one, a.TaskID+":"+a.Assignee)
		}
		all = append(all, strings.Join(one, " "))
	}
	out := []string{strings.Join(all, " | ")}
	for task, why := range p.LeftOut {
		out = append(out, fmt.Sprintf("-%s:%s", task, why))
	}
	slices.Sort(out[1:])
	return strings.TrimSpace(strings.Join(out, " "))
}

func TestTheAuctionGivesEachTaskToTheBestOffer(t *testing.T) {
	with := func(f gardener.Fairness, r gardener.Request) gardener.Request { r.Fairness = f; return r }
	share := func(who string, s gardener.Share, r gardener.Request) gardener.Request {
		r.Shares = map[string]gardener.Share{who: s}
		return r
	}
	members := func(n int, r gardener.Request) gardener.Request { r.Members = n; return r }
	capacity := func(n uint64, r gardener.Request) gardener.Request {
		for i := range r.Offers {
			r.Offers[i].ID, r.Offers[i].Capacity = "van", n
		}
		return r
	}
	ids := func(r gardener.Request, ids ...string) gardener.Request {
		for i, id := range ids {
			r.Offers[i].ID = id
		}
		return r
	}
	late := func(r gardener.Request) gardener.Request { r.Offers[0].ValidUntil = 999; return r }

	for _, c := range []struct {
		name string
		r    gardener.Request
		want string
	}{
		{"the cheaper one wins", request("t", "a t 60 0", "b t 59 0"), "t:b"},
		{"money counts as minutes do", request("t", "a t 60 0", "b t 0 61", "c t 30 31"), "t:a | t:b"},
		{"a minute may be worth more", with(gardener.Fairness{MinuteValue: 2}, request("t", "a t 60 0", "b t 0 119")), "t:b"},
		{"the lower id wins a tie", request("t", "b t 60 0", "a t 60 0"), "t:a"},
		{"an hour carried weighs", share("a", gardener.Share{Minutes: 120}, with(gardener.Fairness{Weight: 1}, request("t", "a t 60 0", "b t 62 0"))), "t:a | t:b"},
		{"an hour carried weighs more", share("a", gardener.Share{Minutes: 120}, with(gardener.Fairness{Weight: 1.1}, request("t", "a t 60 0", "b t 62 0"))), "t:b | t:a"},
		{"who agreed to more carries less", share("a", gardener.Share{Units: 4, Minutes: 120}, with(gardener.Fairness{Weight: 1.1}, request("t", "a t 60 0", "b t 62 0"))), "t:a"},
		{"nobody offers", request("t u", "a t 60 0"), "t:a -u:no_offer"},
		{"nobody offers anything", request("t"), "-t:no_offer"},
		{"an offer ends before the decision", late(request("t", "a t 1 0", "b t 2 0")), "t:b"},
		{"all offers end before the decision", late(request("t", "a t 1 0")), "-t:offers_expired"},
		{"two cannot share three tasks", request("t u v", "a t 1 0", "a u 1 0", "a v 1 0", "b t 9 9", "b u 9 9", "b v 9 9"), "t:a u:b -v:fairness_cap"},
		{"one alone has no cap", members(1, request("t u", "a t 1 0", "a u 1 0")), "t:a u:a"},
		{"the cap makes room for the only offer", request("t u", "a t 1 0", "b t 50 0", "a u 9 0"), "t:b u:a"},
		{"an offer serves once", members(1, capacity(1, request("t u", "a t 1 0", "a u 1 0"))), "t:a -u:offers_used_up"},
		{"an offer serves twice", members(1, capacity(2, request("t u", "a t 1 0", "a u 1 0"))), "t:a u:a"},
		{"room in one offer is none in another", members(1, ids(request("t u v", "a t 1 0", "a u 1 0", "b u 9 0", "a v 1 0"), "x", "y", "z", "x")), "t:a u:a -v:offers_used_up"},
		{"a winner is taken back for max_ratio", members(1, with(gardener.Fairness{MaxRatio: 1}, request("t u", "a t 60 0", "b t 60 5", "a u 60 0", "a u 50 20"))), "t:b u:a"},
		{"nobody goes beyond max_ratio", with(gardener.Fairness{MaxRatio: 1}, request("t", "a t 61 0", "b t 60 500")), "t:b"},
		{"all are beyond max_ratio", with(gardener.Fairness{MaxRatio: 1}, request("t", "a t 61 0")), "-t:max_ratio"},
		{"together beyond max_ratio", members(1, with(gardener.Fairness{MaxRatio: 1.5}, request("t u", "a t 60 0", "a u 31 0"))), "u:a -t:max_ratio"},
		{"together at max_ratio", members(1, with(gardener.Fairness{MaxRatio: 1.5}, request("t u", "a t 60 0", "a u 30 0"))), "t:a u:a"},
		{"no plan is worse in everything", members(1, ids(request("t w", "a t 0 0 high", "a t 0 1 medium", "a w 0 0 low", "b w 0 0 medium"), "y", "x", "x")), "t:a w:a"},
		{"less effort is a plan of its own", request("t", "a t 60 0 high", "b t 61 0 low", "c t 62 0 medium"), "t:a | t:b"},
	} {
		if got := show(t, c.r); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestPlansDifferInWhatTheyAreBetterAt(t *testing.T) {
	r := request("t u v w",
		"a t 60 0", "a u 60 0", "a v 10 5", "a w 10 5", "b t 60 5", "b u 60 5", "b v 10 0", "b w 10 0", // a is cheap for long tasks, b for short ones
		"c t 90 0 low", "c v 5 90 high")
	for i := range 8 {
		r.Offers[i].Cost.Effort = "medium"
	}
	p, err := gardener.Auction(r)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, plan := range p.Plans {
		s := plan.ObjectiveScores
		got = append(got, fmt.Sprintf("%v cost %v, %v min, share %.3f, effort %v", plan.Assignments, s["total_cost"], s["total_minutes"], s["max_share_ratio"], s["total_effort"]))
	}
	want := []string{
		"[{t a} {u a} {v b} {w b}] cost 140, 140 min, share 2.000, effort 8",
		"[{t b} {u a} {v a} {w b}] cost 150, 140 min, share 1.167, effort 8",
		"[{t a} {u a} {v c} {w b}] cost 225, 135 min, share 2.000, effort 9",
		"[{t c} {u a} {v b} {w b}] cost 170, 170 min, share 1.500, effort 7",
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestNumbersOutOfRangeAreRefused(t *testing.T) {
	for name, change := range map[string]func(*gardener.Request){
		"weight":       func(r *gardener.Request) { r.Fairness.Weight = 10.1 },
		"less than 0":  func(r *gardener.Request) { r.Fairness.Weight = -1 },
		"no number":    func(r *gardener.Request) { r.Fairness.Weight = math.NaN() },
		"max_ratio":    func(r *gardener.Request) { r.Fairness.MaxRatio = math.Inf(1) },
		"minute_value": func(r *gardener.Request) { r.Fairness.MinuteValue = 1 << 53 },
		"money":        func(r *gardener.Request) { r.Offers[0].Cost.Money = 1 << 53 },
		"share":        func(r *gardener.Request) { r.Shares = map[string]gardener.Share{"a": {Units: 1 << 60}} },
		"tasks":        func(r *gardener.Request) { r.Tasks = make([]string, gardener.MaxTasks+1) },
		"offers":       func(r *gardener.Request) { r.Offers = make([]gardener.Offer, gardener.MaxOffers+1) },
	} {
		r := request("t", "a t 1 0")
		change(&r)
		if _, err := gardener.Auction(r); err == nil {
			t.Errorf("%s is taken", name)
		} else if refusal, ok := machine.IsRefusal(err); !ok || refusal.Fix == "" {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestTheHighestNumbersAreScored(t *testing.T) {
	r := request("t", "a t 9007199254740991 9007199254740991")
	r.Fairness = gardener.Fairness{MinuteValue: 1<<53 - 1, Weight: 10}
	p, err := gardener.Auction(r)
	if err != nil || p.Plans[0].ObjectiveScores["total_cost"] != 1<<53-1 {
		t.Fatalf("%+v, %v", p, err)
	}
}

// requests draws small requests, with ties, shared offer ids and offers out of date.
func requests(t *rapid.T, bounded bool) gardener.Request {
	r := gardener.Request{Deadline: 10, Members: rapid.IntRange(1, 3).Draw(t, "members"), Shares: map[string]gardener.Share{}}
	r.Tasks = []string{"t", "u", "v", "w"}[:rapid.IntRange(1, 4).Draw(t, "tasks")]
	r.Fairness.Weight = rapid.SampledFrom([]float64{0, 0.1, 1, 10}).Draw(t, "weight")
	if bounded {
		r.Fairness.MaxRatio = rapid.SampledFrom([]float64{0.5, 1, 1.5, 3}).Draw(t, "max_ratio")
	}
	for _, who := range []string{"a", "b", "c"} {
		r.Shares[who] = gardener.Share{Units: rapid.Uint64Range(0, 2).Draw(t, "units"), Minutes: 30 * rapid.Uint64Range(0, 2).Draw(t, "carried")}
	}
	for range rapid.IntRange(0, 9).Draw(t, "offers") {
		r.Offers = append(r.Offers, gardener.Offer{
			Participant: rapid.SampledFrom([]string{"a", "b", "c"}).Draw(t, "who"), ID: rapid.SampledFrom([]string{"x", "y", "z"}).Draw(t, "id"),
			Task: rapid.SampledFrom([]string{"t", "u", "v", "w"}).Draw(t, "task"), Capacity: rapid.Uint64Range(1, 3).Draw(t, "capacity"),
			Cost:       coalition.Cost{Minutes: 30 * rapid.Uint64Range(0, 3).Draw(t, "minutes"), Money: rapid.Uint64Range(0, 3).Draw(t, "money"), Effort: rapid.SampledFrom([]string{"low", "medium", "high"}).Draw(t, "effort")},
			ValidUntil: machine.Stamp(rapid.Int64Range(9, 12).Draw(t, "until")),
		})
	}
	return r
}

func TestTheOrderOfARequestDoesNotMatter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := requests(t, rapid.Bool().Draw(t, "bounded"))
		want, err := gardener.Auction(r)
		if err != nil {
			t.Fatal(err)
		}
		source := rand.New(rand.NewSource(rapid.Int64().Draw(t, "seed")))
		other := r
		other.Tasks, other.Offers = append(slices.Clone(r.Tasks), r.Tasks[0]), slices.Clone(r.Offers)
		source.Shuffle(len(other.Tasks), func(i, j int) { other.Tasks[i], other.Tasks[j] = other.Tasks[j], other.Tasks[i] })
		source.Shuffle(len(other.Offers), func(i, j int) { other.Offers[i], other.Offers[j] = other.Offers[j], other.Offers[i] })
		if got, err := gardener.Auction(other); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v\nin another order %+v, %v", want, got, err)
		}
	})
}

func TestAPlanIsWhatTheRuleSays(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { holdAgainstModel(t, requests(t, false)) })
}

func TestAPlanWithinMaxRatioIsWhatTheRuleSays(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { holdAgainstModel(t, requests(t, true)) })
}

func holdAgainstModel(t *rapid.T, r gardener.Request) {
	got, err := gardener.Auction(r)
	if err != nil {
		t.Fatal(err)
	}
	m := model{r}
	if len(got.Plans) == 0 {
		if m.largest() > 0 {
			t.Fatalf("no plan, and %d tasks can be planned", m.largest())
		}
		return
	}
	var tasks []string
	for _, a := range got.Plans[0].Assignments {
		tasks = append(tasks, a.TaskID)
	}
	if len(tasks)+len(got.LeftOut) != len(r.Tasks) || !slices.IsSorted(tasks) {
		t.Fatalf("%v planned, %v left out, of %v", tasks, got.LeftOut, r.Tasks)
	}
	if r.Fairness.MaxRatio == 0 && len(tasks) != m.largest() {
		t.Fatalf("%d tasks planned, %d can be", len(tasks), m.largest())
	}
	won := m.auction(tasks)
	if won == nil {
		t.Fatalf("%v is impossible", got.Plans[0])
	}
	for i, o := range won {
		if got.Plans[0].Assignments[i].Assignee != o.Participant {
			t.Fatalf("%v, the rule gives %v", got.Plans[0].Assignments, won)
		}
	}
	for i, plan := range got.Plans {
		if !m.possible(plan) {
			t.Fatalf("plan %d breaks a bound: %v", i, plan)
		}
		for j, other := range got.Plans {
			if i == 0 || i == j {
				continue // the auction's plan stands whatever the others are
			}
			if reflect.DeepEqual(plan.Assignments, other.Assignments) {
				t.Fatalf("plans %d and %d are the same: %v", i, j, plan)
			}
			if better := func(name string) bool { return plan.ObjectiveScores[name] < other.ObjectiveScores[name] }; !slices.ContainsFunc([]string{"total_cost", "total_minutes", "max_share_ratio", "total_effort"}, better) {
				t.Fatalf("plan %d is nowhere better than %d: %v, %v", i, j, plan, other)
			}
		}
	}
}

// model plans by going through every combination of offers.
type model struct{ gardener.Request }

func (m model) share(who string, minutes uint64) *big.Rat {
	s := m.Shares[who]
	return big.NewRat(int64(s.Minutes+minutes), int64(60*max(1, s.Units)))
}

// allowed judges a whole plan.
func (m model) allowed(won []gardener.Offer) bool {
	held, used, minutes := map[string]int{}, map[[2]string]uint64{}, map[string]uint64{}
	for _, o := range won {
		held[o.Participant]++
		used[[2]string{o.Participant, o.ID}]++
		minutes[o.Participant] += o.Cost.Minutes
	}
	for _, o := range m.Offers {
		if used[[2]string{o.Participant, o.ID}] > o.Capacity {
			return false
		}
	}
	for who, n := range held {
		if m.Members != 1 && n > steward.MostAssignments(len(won)) {
			return false
		}
		if ratio := m.Fairness.MaxRatio; ratio > 0 && m.share(who, minutes[who]).Cmp(new(big.Rat).SetFloat64(ratio)) > 0 {
			return false
		}
	}
	return true
}

// each calls f with every allowed choice of one valid offer for each task.
func (m model) each(tasks []string, f func([]gardener.Offer)) {
	var choose func(won []gardener.Offer)
	choose = func(won []gardener.Offer) {
		if len(won) == len(tasks) {
			if m.allowed(won) {
				f(slices.Clone(won))
			}
			return
		}
		for _, o := range m.Offers {
			if o.Task == tasks[len(won)] && o.ValidUntil >= m.Deadline {
				choose(append(won, o))
			}
		}
	}
	choose(nil)
}

func (m model) largest() (most int) {
	for set := 1; set < 1<<len(m.Tasks); set++ {
		var tasks []string
		for i, task := range m.Tasks {
			if set&(1<<i) != 0 {
				tasks = append(tasks, task)
			}
		}
		m.each(tasks, func([]gardener.Offer) { most = max(most, len(tasks)) })
	}
	return most
}

// auction gives the tasks away one by one, each to the lowest score among the
// choices that are left.
func (m model) auction(tasks []string) []gardener.Offer {
	var left [][]gardener.Offer
	m.each(tasks, func(won []gardener.Offer) { left = append(left, won) })
	if len(left) == 0 {
		return nil
	}
	order := make([]int, len(tasks))
	for i := range order {
		order[i] = i
	}
	count := func(i int) (n int) {
		for _, o := range m.Offers {
			if alone := m.share(o.Participant, o.Cost.Minutes); o.Task == tasks[i] && o.ValidUntil >= m.Deadline && (m.Fairness.MaxRatio == 0 || alone.Cmp(new(big.Rat).SetFloat64(m.Fairness.MaxRatio)) <= 0) {
				n++
			}
		}
		return n
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(count(a), count(b)) })
	minutes := map[string]uint64{}
	weight, _ := new(big.Rat).SetString(fmt.Sprint(m.Fairness.Weight))
	for _, i := range order {
		score := func(o gardener.Offer) *big.Rat {
			s := m.share(o.Participant, minutes[o.Participant]+o.Cost.Minutes)
			return s.Mul(s, weight).Add(s, big.NewRat(int64(o.Cost.Money+o.Cost.Minutes), 1))
		}
		best := slices.MinFunc(left, func(a, b []gardener.Offer) int {
			x, y := a[i], b[i]
			return cmp.Or(score(x).Cmp(score(y)), cmp.Compare(x.Participant, y.Participant), cmp.Compare(x.ID, y.ID), cmp.Compare(x.Cost.Money, y.Cost.Money), cmp.Compare(x.Cost.Minutes, y.Cost.Minutes), cmp.Compare(x.Cost.Effort, y.Cost.Effort))
		})[i]
		left = slices.DeleteFunc(left, func(won []gardener.Offer) bool { return won[i] != best })
		minutes[best.Participant] += best.Cost.Minutes
	}
	return left[0]
}

// possible reports whether some choice of offers makes the plan.
func (m model) possible(plan coalition.Plan) (found bool) {
	var tasks []string
	for _, a := range plan.Assignments {
		tasks = append(tasks, a.TaskID)
	}
	m.each(tasks, func(won []gardener.Offer) {
		var cost uint64
		for i, o := range won {
			if o.Participant != plan.Assignments[i].Assignee {
				return
			}
			cost += o.Cost.Money + o.Cost.Minutes
		}
		found = found || float64(cost) == plan.ObjectiveScores["total_cost"]
	})
	return found
}

// FuzzAuction plans what the bytes say, six for an offer.
func FuzzAuction(f *testing.F) {
	f.Add([]byte("abcdefghijklmnopqrstuvwxyz"), 1.0, 2.0)
	f.Add([]byte{1, 1, 1, 1, 1, 1, 2, 1, 1, 1, 1, 1}, 0.1, 0.0)
	f.Fuzz(func(t *testing.T, text []byte, weight, ratio float64) {
		r := gardener.Request{Fairness: gardener.Fairness{Weight: weight, MaxRatio: ratio}, Deadline: 64}
		for i := 0; i+6 <= min(len(text), 60); i += 6 {
			o := text[i : i+6]
			task := string('a' + o[0]%8)
			r.Tasks = append(r.Tasks, task)
			r.Offers = append(r.Offers, gardener.Offer{Participant: string('a' + o[1]%4), ID: string('a' + o[2]%4), Task: task, Capacity: uint64(o[3] % 4),
				Cost: coalition.Cost{Minutes: uint64(o[4]), Money: uint64(o[5])}, ValidUntil: machine.Stamp(o[2])})
		}
		p, err := gardener.Auction(r)
		if err != nil {
			return
		}
		for _, plan := range p.Plans {
			held, tasks := map[string]int{}, map[string]bool{}
			for _, a := range plan.Assignments {
				held[a.Assignee]++
				if tasks[a.TaskID] || p.LeftOut[a.TaskID] != "" || held[a.Assignee] > steward.MostAssignments(len(plan.Assignments)) {
					t.Fatalf("%+v", p)
				}
				tasks[a.TaskID] = true
			}
		}
	})
}

// BenchmarkAuction plans a party, and the largest request with and without a bound that bites.
func BenchmarkAuction(b *testing.B) {
	fill := func(tasks, people, offers int, ratio float64) gardener.Request {
		r := gardener.Request{Fairness: gardener.Fairness{Weight: 1, MaxRatio: ratio}}
		for i := range tasks {
			r.Tasks = append(r.Tasks, fmt.Sprintf("t%03d", i))
		}
		for i := range offers {
			r.Offers = append(r.Offers, gardener.Offer{Participant: fmt.Sprintf("p%03d", i/tasks%people), Task: r.Tasks[i%tasks], ID: fmt.Sprint(i), Cost: coalition.Cost{Minutes: uint64(20 + i*i%41)}})
		}
		return r
	}
	for name, r := range map[string]gardener.Request{
		"6tasks-4people": fill(6, 4, 24, 0), "100tasks-20people": fill(100, 20, 2000, 0), "100tasks-20people-tight": fill(100, 20, 2000, 2.6), "12tasks-3people-tight": fill(12, 3, 36, 2.5),
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := gardener.Auction(r); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
