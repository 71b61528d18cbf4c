package eval

import (
	"maps"
	"slices"
)

// Dataset is a table of recorded answers. Answers, truths and domains are stored as
// spelling keys, so equal answers are equal strings.
type Dataset struct {
	Members []string // names, in order of first appearance
	Tasks   []Task   // in order of first appearance
	Notes   []string // how doubtful parts of the file were read
}

// Task is one question with the answers recorded for it.
type Task struct {
	ID      string
	Domain  string   // empty if none is given
	Truth   string   // empty if unknown
	Rows    []Row    // in file order, at most one for each member
	Options []string // the possible answers, ascending; nil if any answer is possible
}

// Row is one member's answer to a task.
type Row struct {
	Member     int      // index into Dataset.Members
	Answer     string   // empty if the member gave none
	Confidence *float64 // nil if none is stated
}

// A domain is multiple choice if it has at most maxOptions distinct answers, and
// tasksPerOption tasks for each. With fewer tasks the options would reveal the truth.
const (
	maxOptions     = 26
	tasksPerOption = 5
)

// inferOptions sets the options of the tasks in multiple-choice domains.
func (d *Dataset) inferOptions() {
	answers, tasks := map[string]map[string]bool{}, map[string]int{}
	for _, t := range d.Tasks {
		if tasks[t.Domain]++; answers[t.Domain] == nil {
			answers[t.Domain] = map[string]bool{}
		}
		seen := answers[t.Domain]
		seen[t.Truth] = true
		for _, r := range t.Rows {
			seen[r.Answer] = true
		}
	}
	options := map[string][]string{}
	for domain, seen := range answers {
		delete(seen, "")
		if n := len(seen); n >= 2 && n <= maxOptions && tasks[domain] >= tasksPerOption*n {
			options[domain] = slices.Sorted(maps.Keys(seen))
		}
	}
	for i := range d.Tasks {
		d.Tasks[i].Options = options[d.Tasks[i].Domain]
	}
}

// answered returns the rows that have an answer.
func (t *Task) answered() []Row {
	return slices.DeleteFunc(slices.Clone(t.Rows), func(r Row) bool { return r.Answer == "" })
}

// countVotes counts the holders of each answer.
func countVotes(rows []Row) map[string]int {
	votes := map[string]int{}
	for _, r := range rows {
		if r.Answer != "" {
			votes[r.Answer]++
		}
	}
	return votes
}

// mostHeld returns the answers with the most votes, ascending.
func mostHeld(votes map[string]int) []string {
	var top []string
	most := 0
	for _, answer := range slices.Sorted(maps.Keys(votes)) {
		if votes[answer] > most {
			top, most = nil, votes[answer]
		}
		if votes[answer] == most {
			top = append(top, answer)
		}
	}
	return top
}

// plurality is the credit that a vote gets for a task. Tied answers share it.
func (t *Task) plurality() float64 {
	top := mostHeld(countVotes(t.Rows))
	if !slices.Contains(top, t.Truth) {
		return 0
	}
	return 1 / float64(len(top))
}
