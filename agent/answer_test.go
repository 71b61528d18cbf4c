package agent

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
)

const someRound, someWinner = "01JD0000000000000000000001", "01JD0000000000000000000002"

var someHash = strings.Repeat("a", 64)

func offered(kind string) []Action {
	return forms[kind].actions(client.Ask{Kind: kind, Subject: someRound, Context: map[string]any{"winner": someWinner, "outcome_hash": someHash}})
}

var badVotes = map[string]string{
	``: CodeMalformedAnswer, `null`: CodeMalformedAnswer, `{}`: CodeMalformedAnswer, yes + yes: CodeMalformedAnswer,
	`{"choice":"yes"}`: CodeMalformedAnswer,
	`{"kind":"agora.vote","body":{"choice":"yes"},"decline":""}`:      CodeMalformedAnswer,
	`{"kind":"agora.vote","body":{"choice":"no","choice":"yes"}}`:     CodeMalformedAnswer,
	`{"kind":"registry.revoke","body":{"id":"ada","reason":"x"}}`:     CodeNotAsked,
	`{"kind":"agora.veto","body":{"reason":"x"}}`:                     CodeNotAsked,
	`{"kind":"agora.vote","body":{"choice":"yes","roundId":"eve/x"}}`: CodeNotAsked,
	`{"kind":"agora.vote","body":{"choice":"yes","roundid":"eve/x"}}`: machine.CodeMalformed,
	`{"kind":"agora.vote","body":{"choice":"maybe"}}`:                 "invalid_choice",
}

func TestWhatDoesNotAnswerTheAskIsRefusedBeforeSigning(t *testing.T) {
	for text, code := range badVotes {
		if _, err := parseAnswer([]byte(text), offered("agora.vote")); describe(err).Code != code {
			t.Errorf("%s: got %v, want %s", text, err, code)
		}
	}
}

func TestAConfirmationIsBoundToTheOutcomeThatWasShown(t *testing.T) {
	got := must(parseAnswer([]byte(`{"kind":"deliberatic.confirm","body":{"accept":false,"round":"`+someRound+`"}}`), offered("deliberatic.evidence")))
	if want := `{"accept":false,"outcome_hash":"` + someHash + `","round":"` + someRound + `","winner":"` + someWinner + `"}`; string(got.body) != want {
		t.Errorf("got %s, want %s", got.body, want)
	}
}

func TestEveryFixedMemberIsOneOfItsBody(t *testing.T) {
	for kind := range forms {
		for _, a := range offered(kind) {
			var schema struct{ Properties map[string]any }
			if err := json.Unmarshal(a.Schema, &schema); err != nil {
				t.Fatalf("%s: %v", a.Kind, err)
			}
			for name := range a.Fixed {
				if schema.Properties[name] == nil {
					t.Errorf("%s has no member %s", a.Kind, name)
				}
			}
		}
	}
}

func TestANodeCannotAskForAnyKindItLikes(t *testing.T) {
	if err := (&task{id: askID{kind: "registry.rotate"}}).unanswerable(); describe(err).Code != machine.CodeUnknownKind {
		t.Error(err)
	}
}

// FuzzAnswer wants a refusal, a decline, or an offered action on the ask's own subject.
func FuzzAnswer(f *testing.F) {
	for text := range badVotes {
		f.Add(text)
	}
	f.Add(decline)
	f.Add(`{"kind":"deliberatic.position","body":{"answer":[1e3],"evidence":[{"type":"external","value":1}]}}`)
	actions := slices.Concat(offered("agora.vote"), offered("deliberatic.position"))
	f.Fuzz(func(t *testing.T, text string) {
		got, err := parseAnswer([]byte(text), actions)
		if _, refused := machine.IsRefusal(err); refused || err == nil && got.kind == "" {
			return
		}
		var body struct{ Round, RoundID string }
		if err != nil || json.Unmarshal(got.body, &body) != nil || body.Round+body.RoundID != someRound ||
			!slices.ContainsFunc(actions, func(a Action) bool { return a.Kind == got.kind }) {
			t.Fatalf("%s %s, %v", got.kind, got.body, err)
		}
	})
}

func TestADeclineIsForNowOnlyIfItSaysSoOrAProgramHasNoPositionToRead(t *testing.T) {
	t.Parallel()
	first := client.Ask{Kind: "deliberatic.position", Context: map[string]any{}}
	second := client.Ask{Kind: first.Kind, Context: map[string]any{"positions": []any{"p"}}}
	for i, c := range []struct {
		later        *bool
		ask          client.Ask
		model, waits bool
	}{{nil, first, false, true}, {nil, first, true, false}, {nil, second, false, false}, {nil, client.Ask{Kind: "deliberatic.confirm"}, false, false},
		{new(true), second, false, true}, {new(false), first, false, false}} {
		if (answer{later: c.later}).waits(c.ask, c.model) != c.waits {
			t.Errorf("case %d", i)
		}
	}
}
