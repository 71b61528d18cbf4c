package acp_test

//lint:file-ignore SA1019 the deprecated names are what is tested

import (
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestEverySchemaOfTheFirstReleaseIsFoundByName(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"configure", "decision-event", "escalate", "get", "list", "proposal", "resolve", "respond", "submit"} {
		if text, err := acp.Schema(name); err != nil || !json.Valid(text) {
			t.Errorf("%s: got %.40s, %v, want a schema", name, text, err)
		}
	}
	if _, err := acp.Schema("other"); err == nil {
		t.Error("got a schema for an unknown name, want an error")
	}
}

func TestADeprecatedDecoderAgreesWithItsSchema(t *testing.T) {
	t.Parallel()
	schema, err := acp.Schema("configure")
	if err != nil {
		t.Fatal(err)
	}
	decode := func(body json.RawMessage) error { _, err := acp.DecodeConfigure(body); return err }
	machinetest.Agree(t, schema, decode, []string{`{}`, `{ "hypotheses": "auto" }`}, []string{`{"hypotheses":"never"}`, `[]`})
	if decode([]byte(`{"hypotheses":`)) == nil {
		t.Error("got no error for a text that is not JSON")
	}
}
