package agent

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
)

func TestAModelsSchemaOffersOnlyWhatTheRoundHas(t *testing.T) {
	t.Parallel()
	r := requestFor(position)
	r.Details = json.RawMessage(`{"round":{"options":["yes",4]},"arguments":[{"id":"A","author":"ben"},{"id":"B","author":"ada"},{"id":"C","author":"ada","withdrawn_ms":1}]}`)
	got := string(must(replySchema(r)))
	for _, want := range []string{`{"kind":{"enum":["deliberatic.position"]},"body":`, `"answer":{"enum":["yes",4]}`, `"target":{"enum":["A","B"]}`, `"argument":{"enum":["B"]}`, `"probability":{"enum":[0,0.01,`, `"maxLength":1000`} {
		if !strings.Contains(got, want) {
			t.Errorf("%s is not in %s", want, got)
		}
	}
	r.Details = nil
	if got := string(must(replySchema(r))); strings.Contains(got, "deliberatic.support") || strings.Contains(got, `"round"`) || !strings.Contains(got, "deliberatic.done") {
		t.Errorf("an empty round has %s", got)
	}
	if got := string(must(replySchema(requestFor("deliberatic.confirm")))); !strings.Contains(got, `"required":["accept"]`) {
		t.Errorf("a confirmation has %s", got)
	}
	if got := string(must(replySchema(requestFor("deliberatic.amend")))); strings.Count(got, "maxLength") != 1 {
		t.Errorf("the length of a constitution is bounded: %s", got)
	}
}

func TestAModelIsAskedForNothingThatItWouldHaveToInvent(t *testing.T) {
	t.Parallel()
	for kind := range forms {
		if got := string(must(replySchema(requestFor(kind)))); strings.Contains(got, "sha256") || strings.Contains(got, "passkey") || strings.Contains(got, `"allow"`) {
			t.Errorf("%s has %s", kind, got)
		}
	}
}

func TestOnlyAnEmergencyMemberIsOfferedAnEmergency(t *testing.T) {
	t.Parallel()
	for member, offered := range map[string]bool{"ada": true, "ben": false} {
		r := requestFor("agora.vote")
		r.Details = must(json.Marshal(map[string]any{"panel": agora.PanelView{Emergency: []string{member}}}))
		if got := string(must(replySchema(r))); strings.Contains(got, "emergency") != offered {
			t.Errorf("with the member %s, ada is offered %s", member, got)
		}
	}
}
