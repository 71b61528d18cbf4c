package room

import "testing"

func TestTheWordsOfANeedGiveItsKind(t *testing.T) {
	t.Parallel()
	for title, want := range map[string]string{
		"A poster":                         "image",
		"Design Flyers with the date":      "image",
		"A banner for the hall":            "image",
		"The cost of the logo":             "budget",
		"Write a post":                     "draft",
		"A picturesque place for a picnic": "place",
		"Cups":                             "list",
	} {
		if got := kindOf(title).name; got != want {
			t.Errorf("%q is of the kind %s, want %s", title, got, want)
		}
	}
}
