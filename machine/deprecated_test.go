package machine

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"testing/fstest"
)

func TestTheFirstReleasesDecodersAreStrict(t *testing.T) {
	t.Parallel()
	type body struct {
		ID   string `json:"id"`
		Note string `json:"note,omitempty"`
	}
	notX := func(b body) *Refusal {
		if b.ID == "x" {
			return Malformed("no x")
		}
		return nil
	}
	// Whether DecodeBody, DecodeParams and DecodeExactParams accept each text.
	for text, want := range map[string][3]bool{
		`{"note":"n", "id":"a"}`: {true, true, true},
		`{"id":"x"}`:             {true, true, false},
		`{"id":"a","note":""}`:   {true, true, false},
		``:                       {false, true, false},
		`{"id":"a","note":null}`: {},
		`{"ID":"a"}`:             {},
		`{"id":1}`:               {},
		`null`:                   {},
		`{`:                      {},
	} {
		raw := json.RawMessage(text)
		_, exact := DecodeExactParams(raw, notX)
		for i, err := range []error{DecodeBody(raw, &body{}), DecodeParams(raw, &body{}), exact} {
			if want[i] && err != nil || !want[i] && !errors.Is(err, &Refusal{Code: CodeMalformed}) {
				t.Errorf("decoder %d on %s: got %v, want accepted: %v", i, text, err, want[i])
			}
		}
	}
}

func TestARefusalMatchesOnlyABareOneOfItsCode(t *testing.T) {
	t.Parallel()
	err := fmt.Errorf("wrapped: %w", Malformed("no"))
	for target, want := range map[error]bool{&Refusal{Code: CodeMalformed}: true, &Refusal{Code: CodeNotFound}: false, Malformed("other"): false} {
		if got := errors.Is(err, target); got != want {
			t.Errorf("errors.Is(%v, %v) = %v, want %v", err, target, got, want)
		}
	}
}

func TestASchemaIsReadByItsName(t *testing.T) {
	t.Parallel()
	files := fstest.MapFS{"schema/vote.json": {Data: []byte("{}")}}
	if _, err := ReadSchema(files, "veto"); err == nil || string(MustSchema(files, "vote")) != "{}" {
		t.Fatalf("got %s for vote and the error %v for veto, want {} and an error", MustSchema(files, "vote"), err)
	}
}
