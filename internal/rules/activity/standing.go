package activity

import (
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// The events that end a standing approval.
const (
	RevokedEvent = "gate.revoked"
	EndedEvent   = "gate.ended" // it has expired, or its rule or its approvers no longer hold
)

// The results that only standing approvals have. A use has [Standing].
const (
	Given = "given"
	Ended = "ended"
)

func ofStanding(eventType string) bool {
	switch eventType {
	case approval.AllowedEvent, approval.UsedEvent, RevokedEvent, EndedEvent:
		return true
	}
	return false
}

// standingEvent has the fields of all four events.
type standingEvent struct {
	Gate    string `json:"gate"`
	Owner   string `json:"owner"`
	Run     string `json:"run"`
	Project string `json:"project"`
	Tool    string `json:"tool"`
	Domain  string `json:"domain"`

	Scopes     []toolcall.Scope `json:"scopes"` // given
	Terms      approval.Terms   `json:"terms"`
	ApprovedBy []string         `json:"approved_by"`
	Expires    int64            `json:"expires_ms"`

	Approval *machine.Approval `json:"approval"` // used
	Call     json.RawMessage   `json:"call"`
	Parts    []toolcall.Scope  `json:"parts"`

	Title  string `json:"title"` // ended
	By     string `json:"by"`
	Reason string `json:"reason"`
}

// ScopesTitle says in one line what scopes cover. It enters the state, so its wording, which includes
// that of [toolcall.Scope.Describe], is frozen with state-machine version 4.
func ScopesTitle(tool string, scopes []toolcall.Scope) string {
	described := make([]string, len(scopes))
	for i, scope := range scopes {
		described[i] = scope.Describe(tool)
	}
	return toolcall.Cut(strings.Join(described, "; "), titleLength)
}

func standingItems(e Event) []Item {
	var s standingEvent
	if json.Unmarshal(e.Data, &s) != nil {
		return nil
	}
	it := e.item(KindStanding)
	it.Actor, it.Owner, it.Run, it.Domain = s.Gate, s.Owner, s.Run, cmp.Or(s.Domain, s.Terms.Domain)
	it.Project = s.Project
	switch {
	case e.Type == approval.AllowedEvent:
		until := time.UnixMilli(s.Expires).UTC().Format("2006-01-02 15:04 UTC")
		it.Result, it.By, it.Title = Given, s.ApprovedBy, "Allowed until "+until+": "+ScopesTitle(s.Tool, s.Scopes)
	case s.Approval != nil:
		it.Result, it.Actor, it.By = Standing, s.Approval.Requester, s.Approval.By
		it.Title = ScopesTitle(cmp.Or(s.Tool, "call"), s.Parts) // a long call is not logged
		if call, ok := toolcall.Read(s.Call); ok {
			it.Title = callTitle(call, nil)
		}
	default:
		how := map[string]string{"": "Revoked", "limit": "Ended to make room", "expired": "Expired"}[s.Reason]
		it.Result, it.Title = Ended, cmp.Or(how, "No longer in force")+": "+cmp.Or(s.Title, "standing approval "+e.Subject)
		if s.By != "" {
			it.By = []string{s.By}
		}
	}
	it.Title = toolcall.Escape(it.Title)
	return []Item{it}
}
