package panel

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/sameanswer"
	"github.com/deliberd/deliberd/machine"
)

// task is a round's metadata: what the proof says of the question and of the way to the votes.
type task struct {
	Context []documentHash `json:"context,omitempty"`
	Panel   summary        `json:"panel"`
}

type documentHash struct {
	Name   string `json:"name,omitempty"`
	Bytes  int    `json:"bytes"`
	SHA256 string `json:"sha256"`
}

// summary names each answer by its [title].
type summary struct {
	AnswerType AnswerType     `json:"answer_type,omitempty"`
	ChosenBy   string         `json:"chosen_by,omitempty"` // before the votes were weighed
	FirstCount map[string]int `json:"first_count,omitempty"`
	Merged     [][]string     `json:"merged,omitempty"`    // the position's wording first
	Held       map[string]int `json:"held,omitempty"`      // the last own answers, if votes went to another text
	Preferred  int            `json:"preferred,omitempty"` // votes for the winner from models that hold another answer
	Review     []string       `json:"review,omitempty"`    // the rules under which the models may leave the verdict to a human
}

// maxTask is the bound of [deliberatic.OpenBody.Task].
const maxTask = 16 << 10

// checkTask refuses a user's task to which the panel could not add its own fields.
func checkTask(given json.RawMessage) error {
	var fields map[string]json.RawMessage
	switch {
	case given == nil:
		return nil
	case canon.Decode(given, &fields) != nil || fields == nil:
		return machine.Refuse(CodeBadQuestion, `write it like '{"stakes": "high"}'`, "the task is no JSON object")
	case fields["panel"] != nil || fields["context"] != nil:
		return machine.Refuse(CodeBadQuestion, "rename the field", `ask itself fills in the task's "panel" and "context"`)
	}
	if text, err := canon.Marshal(fields); err != nil || len(text) > maxTask/2 {
		return machine.Refuse(CodeBadQuestion, "put long texts into --context, and huge numbers into strings",
			"the task does not fit %d bytes of canonical JSON", maxTask/2)
	}
	return nil
}

// with is the task together with the user's.
func (t task) with(given json.RawMessage) json.RawMessage {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(given, &fields) // there may be none
	_ = json.Unmarshal(canon.MustMarshal(t), &fields)
	return canon.MustMarshal(fields)
}

// taskOf describes a round. What does not fit is left out, beginning with the documents' names.
func taskOf(q Question, accounts []*Account, c choice, review []string) json.RawMessage {
	t := task{Panel: summary{AnswerType: q.Type, ChosenBy: c.by, FirstCount: map[string]int{}, Review: review}}
	for _, d := range q.Context {
		t.Context = append(t.Context, documentHash{cut(oneLine(d.Name), 100), len(d.Text), digest(d.Text)})
	}
	for answer, group := range firstHolders(accounts) {
		t.Panel.FirstCount[title(answer)] = len(group)
	}
	for _, group := range c.merged {
		t.Panel.Merged = append(t.Panel.Merged, titles(group))
	}
	t.Panel.Preferred = len(where(accounts, func(a *Account) bool { return a.Backs }))
	if t.Panel.Preferred > 0 || c.by == BySynthesis {
		t.Panel.Held = map[string]int{}
		for answer, group := range holders(accounts) {
			t.Panel.Held[title(answer)] = len(group)
		}
	}
	if len(t.with(q.Task)) > maxTask {
		for i := range t.Context {
			t.Context[i].Name = ""
		}
	}
	if len(t.with(q.Task)) > maxTask {
		t.Panel.Held = nil // the withdrawn positions say the same
	}
	if len(t.with(q.Task)) > maxTask {
		t.Panel.FirstCount, t.Panel.Merged = nil, nil // the transcripts have them
	}
	return t.with(q.Task)
}

func firstHolders(accounts []*Account) map[string][]*Account {
	return groupBy(accounts, func(a *Account) string { return a.first })
}

// title is a short text itself. For any other it is its start, and a hash that its other spellings share.
func title(text string) string {
	if len(text) <= 40 && !strings.Contains(text, "\n") {
		return text
	}
	return strings.TrimSuffix(cut(oneLine(text), 30), "…") + mark(text)
}

func titles(texts []string) (out []string) {
	for _, text := range texts {
		out = append(out, title(text))
	}
	return out
}

func mark(text string) string {
	sum := sha256.Sum256([]byte(sameanswer.Key(text)))
	return fmt.Sprintf("… [%x]", sum[:4])
}

// titled reports whether name is the title of text, in any spelling.
func titled(name, text string) bool {
	return sameanswer.Key(name) == sameanswer.Key(text) || strings.HasSuffix(name, mark(text))
}

// transcript is all that a model said, in order, within the bound of an argument's text.
func (a *Account) transcript() string {
	var parts []string
	if note := a.voteNote(); note != "" {
		parts = append(parts, note)
	}
	for i, s := range a.Statements {
		var text strings.Builder
		switch {
		case i == 0:
			text.WriteString("First answer: " + s.Answer)
		case s.Answer == a.Statements[i-1].Answer:
			fmt.Fprintf(&text, "After debate %d: %s", i, title(s.Answer))
		default:
			fmt.Fprintf(&text, "After debate %d: %s", i, s.Answer)
		}
		if s.Probability != nil {
			fmt.Fprintf(&text, " (probability %g)", *s.Probability)
		}
		if s.Reasons != "" && (i == 0 || s.Reasons != a.Statements[i-1].Reasons) {
			text.WriteString("\n" + s.Reasons)
		}
		if s.Facts != nil {
			fmt.Fprintf(&text, "\nFacts: %s", s.Facts)
		}
		for _, q := range s.Quotations {
			fmt.Fprintf(&text, "\nQuotation (%s): %s", q.Status, q.Text)
		}
		for _, c := range s.Challenges {
			fmt.Fprintf(&text, "\nChallenge to %s: %s", title(c.Answer), c.Reason)
		}
		parts = append(parts, text.String())
	}
	for _, text := range a.Findings() {
		if a.rare[text] {
			parts = append(parts, "Finding of a minority: "+text)
		} else {
			parts = append(parts, "Finding: "+text)
		}
	}
	for _, b := range a.Ballots {
		parts = append(parts, strings.TrimSpace("It "+b.String()+"\n"+b.Reasons))
	}
	if a.Draft != nil {
		parts = append(parts, strings.TrimSpace("Its synthesis of all answers: "+a.Draft.Answer+"\n"+a.Draft.Reasons))
	}
	for _, u := range a.Unusable {
		parts = append(parts, fmt.Sprintf("Reply that was not used (%s): %s", u.Problem, abridge(u.Text, maxQuoted/2)))
	}
	return strings.Join(Fit(parts, deliberatic.MaxText), "\n\n")
}

// voteNote says how the model's vote differs from what it wrote; empty if it does not.
func (a *Account) voteNote() string {
	switch {
	case a.wroteSynthesis:
		return "This is a synthesis, which this model wrote from all answers. Its own answer follows."
	case a.backed.synthesis:
		return "This model accepts the synthesis. Its own answer follows."
	case a.Backs:
		return "This model dissents: it keeps its own answer, which follows. Of the other answers, it preferred this one."
	case a.Answer != "" && a.Answer != a.Last().Answer:
		return "Its last answer counts as: " + title(a.Answer)
	}
	return ""
}

// Fit abridges the longest paragraphs in place, until all with the blank lines between them have at most limit bytes.
func Fit(parts []string, limit int) []string {
	sizes := make([]int, len(parts))
	for i, part := range parts {
		sizes[i] = len(part)
	}
	slices.Sort(sizes)
	left, each := limit-2*len(parts), limit
	for i, size := range sizes {
		if share := left / (len(sizes) - i); size > share {
			each = share
			break
		}
		left -= size
	}
	for i, part := range parts {
		parts[i] = abridge(part, each)
	}
	return parts
}

// declineReason says in one line why a model has left, with the start of what it said last.
func (a *Account) declineReason() string {
	said := strings.Join(append(slices.Clone(a.parting), a.Reasons), "; ")
	if n := len(a.Unusable); a.Failure.Code != CodeDeclined {
		if said = ""; n > 0 {
			said = a.Unusable[n-1].Text
		}
	}
	if said == "" {
		return a.Failure.Error()
	}
	return a.Failure.Error() + "; it wrote: " + llm.Excerpt(said)
}
