package advice

import "testing"

func TestOnlyTheClausesWithAPhraseAreReplaced(t *testing.T) {
	for fix, want := range map[string]string{
		"":                                   "wait",
		"make a new id":                      "wait",
		"set the clock":                      "set the clock; wait",
		"a new ULID; set the clock; new ids": "set the clock; wait",
	} {
		if got := Add(Without(fix, "new id", "new ULID"), "wait"); got != want {
			t.Errorf("%q: %q, want %q", fix, got, want)
		}
	}
}
