package bounce

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of texts in a cluster, in bytes of their JSON strings: every node stores and
// judges each of them.
const (
	maxSignedDocument = 256 << 10
	maxSignedOutput   = 320 << 10
)

// DefaultTurnMS is how many milliseconds an agent has for an answer, unless the starter says otherwise.
const DefaultTurnMS = 24 * 60 * 60 * 1000

// Codes with which bounce.pass is refused, besides run_finished.
const (
	CodeNotYourTurn = "not_your_turn"
	CodeStaleTurn   = "stale_turn" // it answers another turn than the current one
)

// StartBody is the body of bounce.start. The action's id becomes the run's.
type StartBody struct {
	Document string   `json:"document" doc:"The text to refine, 256 KiB at most."`
	Agents   []string `json:"agents" is:"principal" minItems:"2" maxItems:"2" code:"invalid_agents" doc:"Two different ones: the first has the odd passes, the second the even ones and the adjudication."`
	Passes   int      `json:"passes" minimum:"1" maximum:"32" code:"invalid_budget" doc:"The budget, which cannot be changed later."`
	Retries  *int     `json:"retries,omitempty" minimum:"0" maximum:"5" code:"invalid_budget" doc:"Number of times a rejected final pass is retried; 1 by default."`
	Lenses   []Lens   `json:"lenses,omitempty" maxItems:"32" doc:"Roles of the passes, used in rotation; reviewer and composer by default."`
	Markers  Markers  `json:"markers,omitempty" maxItems:"16" doc:"Custom markers, such as [SECURITY]."`
	Task     string   `json:"task,omitempty" doc:"Purpose of the document, included in both agents' prompts."`
	TurnMS   int64    `json:"turn_ms,omitempty" minimum:"1" maximum:"2592000000" doc:"Time limit for each answer in milliseconds; 24 hours by default. The run is aborted when it expires."`
	Private  bool     `json:"private,omitempty" doc:"Only the starter and the two agents may read the run."`
	Format   Format   `json:"format,omitempty" enum:"markdown,text" doc:"In markdown, the default, markers in code are not notes; in text every marker is one. Needs state-machine version 2."`
}

func (b StartBody) config() Config {
	return Config{Passes: b.Passes, Retries: *cmp.Or(b.Retries, new(1)), Agents: b.Agents, Lenses: b.Lenses, Markers: b.Markers, Task: b.Task, Format: b.Format}
}

// Check refuses as [Start] does, and with document_too_large above 256 KiB.
func (b StartBody) Check() error {
	return cmp.Or(b.config().Check(), CheckDocument(b.Document), checkSignedSize(b.Document, maxSignedDocument))
}

// PassBody is the body of bounce.pass.
type PassBody struct {
	Run      string   `json:"run" is:"ulid" doc:"The run's id."`
	Previous string   `json:"previous" is:"sha256" doc:"From the pending request or from bounce.get. It binds the answer to the turn that you have read."`
	Output   string   `json:"output,omitempty" doc:"The whole document after your pass, as the prompt describes it."`
	Failure  string   `json:"failure,omitempty" minLength:"1" maxLength:"200" doc:"Alternative to output: the reason why no output was produced."`
	_        struct{} `atMostOne:"output,failure"`
}

// Check refuses an output above 320 KiB with document_too_large.
func (b PassBody) Check() error { return checkSignedSize(b.Output, maxSignedOutput) }

func (b PassBody) applyTo(run *Run) (Result, error) {
	if b.Failure != "" {
		return run.Fail(b.Failure)
	}
	return run.Submit(b.Output)
}

func checkSignedSize(text string, limit int) error {
	if size := len(canon.AppendText(nil, text)); size > limit {
		return machine.Refuse(CodeDocumentTooLarge, "shorten it, or bounce it in parts", "the text takes %d bytes as JSON, and a cluster accepts %d", size, limit)
	}
	return nil
}

// AbortBody is the body of bounce.abort.
type AbortBody struct {
	Run    string `json:"run" is:"ulid" doc:"The run's id."`
	Reason string `json:"reason" is:"line" minLength:"1" maxLength:"500" doc:"Why; it stays on record."`
}
