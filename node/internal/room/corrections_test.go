package room

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/coalition"
)

func TestPeopleCorrectTheirOwnNamesAndTheOwnerAnybodys(t *testing.T) {
	t.Parallel()
	renames := func(by, seat, name string) *event { return states(by, document{Rename: 1, To: seat, Name: name}) }
	for name, c := range map[string]struct {
		then []*event
		want string
	}{
		"their own":        {[]*event{renames("p2", "p2", "Tom")}, "Mia, Tom"},
		"a guest's":        {[]*event{renames("p1", "p2", "Tim")}, "Mia, Tim"},
		"the owner's":      {[]*event{renames("p2", "p1", "Eve")}, "Mia, tom"},
		"nobody's":         {[]*event{renames("p1", "p9", "Eve")}, "Mia, tom"},
		"to nothing":       {[]*event{renames("p2", "p2", "\u200b")}, "Mia, tom"},
		"to a former name": {[]*event{renames("p1", "p1", "Maria"), renames("p2", "p2", "Mia")}, "Maria, Mia 2"},
	} {
		named := []*event{states("p1", document{Seat: 1, Name: "Mia"}), states("p2", document{Seat: 1, Name: "tom"})}
		s := inOrder(append(named, c.then...)...)
		if got := s.member("p1").label() + ", " + s.member("p2").label(); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestOnlyTheOwnerCorrectsTheTitleAndAPlanSaysSo(t *testing.T) {
	t.Parallel()
	retitles := func(by, title string) *event { return states(by, document{Retitle: 1, Title: title}) }
	s := inOrder(retitles("p1", "Lunch"), proposes("p2"), retitles("p1", "Dinner"), retitles("p2", "Party"))
	const want = "Dinner [The organizer changed the title from “Lunch” after the plan was made.]"
	if got := fmt.Sprint(s.title(), " ", s.afterthoughts()); got != want {
		t.Errorf("got %s", got)
	}
}

func TestOnlyTheOwnerCorrectsTheNoteAndAPlanSaysSo(t *testing.T) {
	t.Parallel()
	writes := func(by, text string) *event { return states(by, document{GuestNote: 1, Text: text}) }
	s := inOrder(proposes("p2"), writes("p1", "No nuts"), writes("p2", "Nuts"))
	const want = "No nuts [The organizer changed the note after the plan was made.]"
	if got := fmt.Sprint(s.guestNote().Text, " ", s.afterthoughts()); got != want {
		t.Errorf("got %s", got)
	}
}

func TestTheOwnerCannotRenameASeatWithItsOwnKeys(t *testing.T) {
	t.Parallel()
	s := inOrder(&event{from: "guest-1", ownKeys: true, body: coalition.Join{}},
		states("guest-1", document{Seat: 1, Name: "Ada"}), states("p1", document{Rename: 1, To: "guest-1", Name: "Eve"}))
	if got := s.member("guest-1").name; got != "Ada" {
		t.Errorf("got %s", got)
	}
}
