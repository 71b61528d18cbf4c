package decidecmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/input"
)

func TestANullInAGraphIsNotReadAsANumber(t *testing.T) {
	for text, want := range map[string]string{
		"{\"arguments\": [\n {\"id\": \"x\", \"weight\": null}]}":                  "line 2, column 24: arguments[0].weight must be a number, not null",
		`{"arguments": [{"id": "x", "weight": null, "evidence": []}]}`:             "arguments[0].weight must",
		`{"arguments": [{"id": "x", "evidence": [{"value": null}]}]}`:              "arguments[0].evidence[0].value must",
		`{"arguments": [{"id": "x", "rho": null, "evidence": [{}]}]}`:              "arguments[0].rho must",
		`{"arguments": [{"id": "x", "weight": 1}], "tau": null}`:                   "tau must",
		`{"arguments": [{"id": "x", "weight": 1, "evidence": null}]}`:              "",
		`{"arguments": [{"id": "x", "weight": null, "evidence": [{"value": 1}]}]}`: "",
	} {
		_, err := ExplainFile(input.File{Text: []byte(text)})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestAGraphMayBeLargerThanAnAction(t *testing.T) {
	graph := `{"arguments": [{"id": "x", "weight": 0.5, "author": "` + strings.Repeat("a", canon.MaxBytes) + `"}]`
	if e, err := ExplainFile(input.File{Text: []byte(graph + "}")}); err != nil || len(e.Ranking) != 1 {
		t.Errorf("it is not explained: %v", err)
	}
	if _, err := ExplainFile(input.File{Text: []byte(graph + `, "arguments": []}`)}); err == nil || !strings.Contains(err.Error(), "stands twice") {
		t.Errorf("a repeated field: %v", err)
	}
}
