package agent

import (
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// narrowToCall offers the fields that bind an answer to a call only with the values of the call that the
// model is shown. A model cannot compute a hash, and an answer with an invented one is refused.
func narrowToCall(properties schema, a Action, r Request) {
	call := r.shownCall()
	for name, hash := range map[string]string{"call_sha256": call.CallSHA256, "content_sha256": call.ContentSHA256} {
		if properties[name] != nil && hash != "" {
			properties[name] = schema{"enum": []string{hash}}
		} else {
			delete(properties, name)
		}
	}
	if statesAllow(objectAt(properties, "answer")) && !mayAllow(r.round(), a.Fixed["winner"]) {
		delete(properties, "answer")
	}
}

// statesAllow reports whether a field named answer is that of a confirmation or a review, whose only value is "allow".
func statesAllow(answer schema) bool { return answer["enum"] != nil }

// mayAllow reports whether the winner has the answer "allow". If none is fixed, any position may become the winner.
func mayAllow(v deliberatic.View, winner string) bool {
	return slices.ContainsFunc(v.Arguments, func(a deliberatic.ArgumentRecord) bool {
		return (winner == "" || a.ID == winner) && string(a.Answer) == `"allow"`
	})
}

// shownCall has the hashes of the action in a request's details; it is zero if they show none. The hashes
// that a node sends are not used, because it could show one call and name another.
func (r Request) shownCall() machine.Approval {
	action, err := canon.Canonicalize(r.shownAction())
	if err != nil {
		return machine.Approval{}
	}
	return *approval.Request("", action, 0)
}

func (r Request) shownAction() json.RawMessage {
	switch forms[r.Kind].query {
	case string(agora.QueryGet):
		return fieldsOf(fieldsOf(r.Details)["proposal"])["action"]
	case string(acp.QueryGet):
		return fieldsOf(r.Details)["payload"]
	}
	task := r.task()
	if _, isCall := toolcall.Read(task); !isCall { // only for a call does the round's proof record an approval
		return nil
	}
	return task
}

// task is that of the request's round, or nil.
func (r Request) task() json.RawMessage {
	if round := r.round().Round; round != nil {
		return round.Task
	}
	return nil
}
