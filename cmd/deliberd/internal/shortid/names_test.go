package shortid

import (
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func TestANameIsFoundOnlyIfItFitsOneThing(t *testing.T) {
	t.Parallel()
	all := []Named{
		{ID: "01JD00000000000000000000AA", Name: "Cook dinner"}, {ID: "01JD00000000000000000000BB", Name: "cook dinner on Friday"},
		{ID: "01JD00000000000000000000CC", Name: "buy wine", Past: true}, {ID: "01JD00000000000000000000DD", Name: "buy wine"},
		{ID: "01JD00000000000000000000EE", Name: "plan 12", About: "Zoë does the dishes"}, {ID: "01JD00000000000000000000FF", Name: "wash up", Past: true},
	}
	for text, want := range map[string]string{
		"cook DINNER": "AA", "fri cook": "BB", "wine": "DD", "buy wine": "DD", "zoë": "EE", "plan 12": "EE", "wash": "FF", "00cc": "CC",
		"cook": CodeAmbiguous, "01JD": CodeAmbiguous, "plan 1": "not_found", "inner": "not_found", "?": "not_found", "cook wine": "not_found",
	} {
		got, err := Find(text, "task", all)
		if r, ok := machine.IsRefusal(err); ok {
			got = r.Code
		} else {
			got = got[24:]
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
