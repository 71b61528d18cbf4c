package surface

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// Interrupt is a consent request in AG-UI's form.
type Interrupt struct {
	ID             string `json:"id"`
	Reason         string `json:"reason"`
	Message        string `json:"message"`
	ResponseSchema object `json:"responseSchema"`
	ExpiresAt      string `json:"expiresAt,omitempty"`
	Metadata       object `json:"metadata"`
}

type object = map[string]any

// InterruptID names the request that asks a decider about one revision of a subject.
func InterruptID(s coalition.Subject, decider string) string {
	return fmt.Sprintf("%s:%s:%d:%s", s.Kind, s.ID, s.Revision, decider)
}

// Waiting lists the questions that wait for a participant, as far as the view alone tells.
func Waiting(v member.View, participant string) []member.Question {
	return slices.DeleteFunc(slices.Clone(v.Questions), func(q member.Question) bool { return !slices.Contains(q.Waits, participant) })
}

// requests describes the subjects that the host has open. One whose event is outside the
// viewer's scope has no question, and is left out.
func requests(v member.View, open []coalition.Subject) []member.Question {
	return slices.DeleteFunc(slices.Clone(v.Questions), func(q member.Question) bool { return !slices.Contains(open, q.Subject) })
}

func kindOf(s coalition.Subject) string { return strings.TrimSuffix(string(s.Kind), "_option") }

// deadlineOf is the Coalition's for a charter or a commitment.
func deadlineOf(q member.Question, v member.View) string {
	return cmp.Or(q.Deadline, v.Charter.Deadline)
}

func interruptOf(q member.Question, r roomview.Reading) Interrupt {
	q = r.Reword(q)
	// No term is cut short, and what others wrote cannot begin a line.
	lines := []string{fmt.Sprintf("Do you consent to this %s? %s", kindOf(q.Subject), member.Printable(q.About, math.MaxInt))}
	for _, term := range q.Terms {
		lines = append(lines, "- "+member.Printable(term, math.MaxInt))
	}
	lines = append(lines, r.Background(q).Lines()...)
	properties, required := object{"consent": object{"type": "boolean"}}, []string{"consent"}
	metadata := object{"subject": q.Subject, "about": q.About, "terms": append([]string{}, q.Terms...), "task_ids": append([]string{}, q.Tasks...)}
	if q.Subject.Kind == coalition.SubjectTension {
		choices := []string{}
		for _, o := range q.Options {
			choices = append(choices, o.OptionID)
		}
		properties["choice"], required = object{"type": "string", "enum": choices}, append(required, "choice")
		metadata["options"] = q.Options
	}
	return Interrupt{
		ID: InterruptID(q.Subject, q.Participant), Reason: "consent_required", Message: strings.Join(lines, "\n"), ExpiresAt: deadlineOf(q, r.View), Metadata: metadata,
		ResponseSchema: object{"type": "object", "properties": properties, "required": required, "additionalProperties": false},
	}
}
