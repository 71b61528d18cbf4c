package deliberatic

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// maxQuotedQuestion bounds the question that an event repeats, in bytes. Every stream and
// webhook carries the event, and a question may have 64 KiB.
const maxQuotedQuestion = 4096

// Asked is what a round was opened to decide. The hashes are hex SHA-256, and are absent if the
// round has no such part.
type Asked struct {
	Title          string `json:"title"`
	Opener         string `json:"opener"`
	Domain         string `json:"domain,omitempty"`
	Question       string `json:"question,omitempty" doc:"Absent if it has more than 4,096 bytes."`
	QuestionSHA256 string `json:"question_sha256,omitempty" doc:"Of the question in UTF-8."`
	OptionsSHA256  string `json:"options_sha256,omitempty" doc:"Of the list of options as canonical JSON."`
	TaskSHA256     string `json:"task_sha256,omitempty" doc:"Of the task as canonical JSON."`
}

func (r *Round) asked() (*Asked, error) {
	a := &Asked{Title: r.Title, Opener: r.Opener, Domain: r.Domain, QuestionSHA256: sumOf([]byte(r.Question))}
	if len(r.Question) <= maxQuotedQuestion {
		a.Question = r.Question
	}
	if len(r.Options) > 0 {
		text, err := canon.Marshal(r.Options)
		if err != nil {
			return nil, err
		}
		a.OptionsSHA256 = sumOf(text)
	}
	if len(r.Task) > 0 {
		text, err := canon.Canonicalize(r.Task)
		if err != nil {
			return nil, err
		}
		a.TaskSHA256 = sumOf(text)
	}
	return a, nil
}

// sumOf is empty for an empty text.
func sumOf(text []byte) string {
	if len(text) == 0 {
		return ""
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])
}
