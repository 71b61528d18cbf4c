package conformance

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
)

func TestC05FailsForAnUnknownFieldAtAnyDepthAndForNoOtherFault(t *testing.T) {
	const cost = `{"minutes":1,"money":0,"effort":"low"}`
	const answer = `{"ext_version":"0.1","coalition_id":"01ARZ3NDEKTSV4RRFFQ69G5FAV","event_id":"01ARZ3NDEKTSV4RRFFQ69G5FAV",
		"type":"coalition.answer","sender":"https://example.org/card","on_behalf_of":"ada","scope":{"audience":"coalition"},
		"sig":"","payload":{"query_id":"q","result":` + cost + `}}`
	if _, err := coalition.Read([]byte(answer)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		old, new string
		fails    bool
	}{
		{`"sig"`, `"why":1,"sig"`, true},
		{`"query_id"`, `"why":1,"query_id"`, true},
		{`"money"`, `"why":1,"money"`, true},
		{`"low"`, `"there is no member"`, false},
		{`"money":0,`, ``, false},
		{cost, `"maybe"`, false},
		{`coalition.answer`, `coalition.absent`, false},
	} {
		var r run
		r.sent = []sent{sentOf([]byte(strings.Replace(answer, c.old, c.new, 1)), nil)}
		if _, err := r.judgeFields(); (err != nil) != c.fails {
			t.Errorf("%s in place of %s: got %v", c.new, c.old, err)
		}
	}
}

func TestEverySchemaOfAMessageShowsAnUnknownField(t *testing.T) {
	for _, name := range coalition.Names() {
		if got := exceedsSchema(name, []byte(`{"unheard_of":1}`)); got != (name != "common") {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
