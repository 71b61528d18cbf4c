// Package sameanswer compares an answer with a round's options and positions before it is signed.
// The state machine compares answers exactly, so one answer in two spellings would split its vote.
// [Key] says which spellings are one answer, for panels of models too.
package sameanswer

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
)

func canonical(answer json.RawMessage) []byte {
	if text, err := canon.Canonicalize(answer); err == nil {
		return text
	}
	return answer
}

// content is a string's text, or any other value in canonical form. So "4" and 4 are alike, as are
// "True" and true.
func content(answer json.RawMessage) string {
	answer = canonical(answer)
	var text string
	if len(answer) > 0 && answer[0] == '"' && json.Unmarshal(answer, &text) == nil {
		return text
	}
	return string(answer)
}

func sameKey(a, b string) bool { return Key(a) == Key(b) }

func alike(a, b json.RawMessage) bool { return sameKey(content(a), content(b)) }

// AsOption is the one option of a round that an answer spells differently, or else the answer.
func AsOption(r *deliberatic.Round, answer json.RawMessage) json.RawMessage {
	text := content(answer)
	for _, means := range []func(text, option string) bool{sameKey, Names} {
		found := slices.DeleteFunc(slices.Clone(r.Options), func(option json.RawMessage) bool {
			return !means(text, content(option))
		})
		if len(found) == 1 {
			return found[0]
		}
		if len(found) > 1 {
			break
		}
	}
	return answer
}

// Earliest is the first standing position with this answer in any spelling; nil if there is
// none. A round's options are distinct however they are spelled, and must match exactly.
func Earliest(v deliberatic.View, answer json.RawMessage) (first *deliberatic.ArgumentRecord) {
	for i, a := range v.Arguments { // ascending by id, which breaks ties
		same := bytes.Equal(canonical(a.Answer), canonical(answer)) || len(v.Round.Options) == 0 && alike(a.Answer, answer)
		if a.Kind == deliberatic.PositionKind && a.Withdrawn == 0 && same && (first == nil || a.At < first.At) {
			first = &v.Arguments[i]
		}
	}
	return first
}

// Pointer is the error for a position that differs from another author's only in spelling, and
// nil for any other. It has the code and the data with which a cluster refuses an equal answer,
// so that callers who handle that handle this. insist tells how to sign the position anyway.
func Pointer(v deliberatic.View, author string, answer json.RawMessage, insist string) error {
	other := Earliest(v, answer)
	if other == nil || other.Author == author || v.State.Phase != deliberatic.PhaseCollecting || bytes.Equal(canonical(other.Answer), canonical(answer)) {
		return nil
	}
	return &client.Error{
		Code:    deliberatic.CodeSameAnswer,
		Message: fmt.Sprintf("position %s gives the same answer in another spelling, %.200s", other.ID, canonical(other.Answer)),
		Fix:     "support that position with deliberatic.support; if your answer means something else, " + insist,
		Data:    map[string]any{"support": other.ID, "answer": other.Answer},
	}
}

// Check reads a position's round and returns its [Pointer]. If the round cannot be read it
// returns nil, and leaves it to the action to fail.
func Check(ctx context.Context, c *client.Client, p deliberatic.PositionBody, insist string) error {
	v, err := client.Query(ctx, c, deliberatic.QueryGet, deliberatic.RoundParams{Round: p.Round})
	if err != nil || c.Me() == nil || v.Round == nil || v.State == nil {
		return nil
	}
	return Pointer(v, c.Me().ID, p.Answer, insist)
}
