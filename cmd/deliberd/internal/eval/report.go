package eval

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
)

// Report is the result of a replay. Accuracies are fractions of the scored tasks, and
// its maps have the names of baselines and methods as keys.
type Report struct {
	Tasks      int    `json:"tasks"`    // replayed
	Scored     int    `json:"scored"`   // tasks with a truth
	Outcomes   int    `json:"outcomes"` // truths reported to the machine
	TruthEvery int    `json:"truth_every"`
	Seed       uint64 `json:"seed"`
	Adversary  string `json:"adversary,omitempty"`

	Accuracy  map[string]float64  `json:"accuracy"`
	Intervals map[string]Interval `json:"intervals"`
	Gain      map[string]Estimate `json:"gain"` // over plurality, paired by task
	// Lies has the accuracy in the tasks where an adversary lied, if it does not always lie.
	Lies         *Subset        `json:"lies,omitempty"`
	ConflictPath map[string]int `json:"conflict_path"` // rounds that needed a certificate

	// Calibration and Overruled describe the track-record verdicts.
	Calibration *Calibration `json:"calibration,omitempty"`
	Overruled   *Subset      `json:"overruled,omitempty"` // verdicts against the head count

	Members []Member `json:"members"` // most right answers first
	Notes   []string `json:"notes,omitempty"`

	Merit *MeritReport `json:"merit,omitempty"`

	credit map[string][]float64 // for each task: 1 if right, 0 if wrong, a fraction for a tied vote
	scored []int                // indexes of the tasks with a truth
}

// MeritReport describes the verdicts of merit. A subset is nil if it has no task.
type MeritReport struct {
	Calibration *Calibration `json:"calibration,omitempty"`
	Overruled   *Subset      `json:"overruled,omitempty"` // credit was spent, which includes overruling the lot of a tie
	NoCredit    *Subset      `json:"no_credit,omitempty"` // the head count stood for lack of credit
}

// Subset is the accuracy on some of the scored tasks.
type Subset struct {
	Tasks    int                `json:"tasks"`
	Accuracy map[string]float64 `json:"accuracy"`
}

// Member is one member's results.
type Member struct {
	Name     string             `json:"name"`
	Answered int                `json:"answered"` // scored tasks
	Right    int                `json:"right"`
	Accuracy float64            `json:"accuracy"` // of those answered
	Rating   map[string]float64 `json:"rating"`   // overall Elo rating at the end, by method
	Rho      map[string]float64 `json:"rho"`      // overall factor ρ at the end, by method

	index int
}

// Names lists the report's baselines and methods in the order in which they are shown.
func (r *Report) Names() []string {
	all := []string{Plurality, BestMember, Default, OneVote, TrackRecord, PerArgument, Merit}
	return slices.DeleteFunc(all, func(name string) bool { return r.credit[name] == nil })
}

// Label is how a baseline or method is named in text.
func Label(name string) string { return strings.ReplaceAll(name, "_", " ") }

// Summary says in one line what was replayed.
func (r *Report) Summary() string {
	line := fmt.Sprintf("tasks %d, scored %d, outcomes reported %d", r.Tasks, r.Scored, r.Outcomes)
	if r.Adversary != "" {
		line += ", adversary " + r.Adversary
	}
	return line
}

func scoredTasks(d *Dataset) (indexes []int) {
	for i, t := range d.Tasks {
		if t.Truth != "" {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func newReport(d *Dataset, o Options, replays []*replay) (*Report, error) {
	r := &Report{Tasks: len(d.Tasks), Outcomes: replays[0].told, TruthEvery: o.TruthEvery, Seed: o.Seed, Notes: d.Notes,
		Accuracy: map[string]float64{}, Intervals: map[string]Interval{}, Gain: map[string]Estimate{}, ConflictPath: map[string]int{},
		credit: map[string][]float64{}, scored: scoredTasks(d)}
	r.Scored = len(r.scored)
	if err := r.rankMembers(d, replays); err != nil {
		return nil, err
	}
	r.giveCredit(d, replays)
	baseline := pick(r.credit[Plurality], r.scored)
	for name, all := range r.credit {
		credit := pick(all, r.scored)
		r.Accuracy[name] = mean(credit)
		r.Intervals[name] = wilson(r.Accuracy[name], r.Scored)
		if name != Plurality {
			r.Gain[name] = pairedGain(credit, baseline)
		}
	}
	if a := o.Adversary; a != nil {
		if r.Adversary = a.Name; a.liesEvery > 0 {
			r.Lies = r.subset(a.lies)
		}
	}
	for _, p := range replays {
		r.describeVerdicts(p.method, p.results)
	}
	return r, nil
}

// rankMembers lists the members that have a row in the replayed tasks.
func (r *Report) rankMembers(d *Dataset, replays []*replay) error {
	members := make([]Member, len(d.Members))
	for _, t := range d.Tasks {
		for _, row := range t.Rows {
			m := &members[row.Member]
			m.Name, m.index = d.Members[row.Member], row.Member
			if t.Truth != "" && row.Answer != "" {
				m.Answered++
				m.Right += int(indicator(row.Answer == t.Truth))
			}
		}
	}
	for _, m := range members {
		if m.Name == "" {
			continue
		}
		m.Accuracy, m.Rating, m.Rho = float64(m.Right)/float64(max(m.Answered, 1)), map[string]float64{}, map[string]float64{}
		for _, p := range replays {
			record, err := p.driver.reputation(m.index)
			if err != nil {
				return err
			}
			m.Rating[p.method], m.Rho[p.method] = record.Rating, record.Rho
		}
		r.Members = append(r.Members, m)
	}
	slices.SortFunc(r.Members, func(a, b Member) int { return cmp.Or(b.Right-a.Right, cmp.Compare(a.Name, b.Name)) })
	return nil
}

// giveCredit scores each task. The best member gets no credit for a task that it skipped.
func (r *Report) giveCredit(d *Dataset, replays []*replay) {
	for i, t := range d.Tasks {
		best := slices.ContainsFunc(t.Rows, func(row Row) bool { return row.Member == r.Members[0].index && row.Answer == t.Truth })
		r.credit[Plurality] = append(r.credit[Plurality], t.plurality())
		r.credit[BestMember] = append(r.credit[BestMember], indicator(best))
		for _, p := range replays {
			r.credit[p.method] = append(r.credit[p.method], indicator(p.results[i].right))
			r.ConflictPath[p.method] += int(indicator(p.results[i].conflict))
		}
	}
}

// describeVerdicts adds what only the methods with forecasts can show.
func (r *Report) describeVerdicts(method string, results []result) {
	switch method {
	case TrackRecord:
		r.Calibration = r.checkForecasts(results)
		r.Overruled = r.subset(func(i int) bool { return results[i].forecast != nil && results[i].forecast.Overrules })
	case Merit:
		r.Merit = &MeritReport{
			Calibration: r.checkForecasts(results),
			Overruled:   r.subset(func(i int) bool { return results[i].credit == deliberatic.CreditSpent }),
			NoCredit:    r.subset(func(i int) bool { return results[i].credit == deliberatic.CreditLacking }),
		}
	}
}

func (r *Report) checkForecasts(results []result) *Calibration {
	var probabilities, right []float64
	for _, i := range r.scored {
		if f := results[i].forecast; f != nil {
			probabilities, right = append(probabilities, f.Probability), append(right, indicator(results[i].right))
		}
	}
	return calibrate(probabilities, right)
}

// subset scores the tasks that keep selects. It returns nil if there are none.
func (r *Report) subset(keep func(task int) bool) *Subset {
	tasks := slices.DeleteFunc(slices.Clone(r.scored), func(i int) bool { return !keep(i) })
	if len(tasks) == 0 {
		return nil
	}
	s := &Subset{Tasks: len(tasks), Accuracy: map[string]float64{}}
	for name, credit := range r.credit {
		s.Accuracy[name] = mean(pick(credit, tasks))
	}
	return s
}

func pick(values []float64, indexes []int) []float64 {
	out := make([]float64, len(indexes))
	for i, index := range indexes {
		out[i] = values[index]
	}
	return out
}

func indicator(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
