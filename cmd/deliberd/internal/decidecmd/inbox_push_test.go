package decidecmd

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestAPushByHandIsShownByItsRefsUnlessItHasOtherFields(t *testing.T) {
	const push = `"repository":"shop","updates":[{"ref":"refs/heads/main","old":"a1","new":"00"}]`
	for action, want := range map[string][2]string{
		`{` + push + `}`:          {"Push to shop (deletes main)", "ref refs/heads/main: a1 → 00"},
		`{` + push + `,"also":1}`: {"Vote", "also: 1"},
	} {
		var r request
		r.Kind, r.Title, r.Context = "agora.vote", "Vote", json.RawMessage(`{"action":`+action+`}`)
		if err := r.show([]byte(action)); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		r.print(&out)
		if title := rowTitle(r.Ask); !strings.HasPrefix(title, want[0]) || !strings.Contains(out.String(), want[1]) {
			t.Errorf("%s: %s\n%s", action, title, &out)
		}
	}
}
