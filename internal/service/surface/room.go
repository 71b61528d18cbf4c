package surface

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

func (s Scene) reading() roomview.Reading { return roomview.Reading{View: s.View, Room: s.Room} }

func fieldsOf(facts roomview.Facts) (fields []catalog.Field) {
	for _, fact := range facts {
		fields = append(fields, catalog.Field{Label: fact.Label, Value: catalog.Plain(fact.Value)})
	}
	return fields
}

// cards are the requests as a surface shows them: in a room, the parts of the plan are one.
func (s Scene) cards() (all []member.Question) {
	r := s.reading()
	isPart := func(q member.Question) bool { return q.Subject.Kind == coalition.SubjectPlan && r.Shows(q) }
	for _, q := range s.Requests {
		q = r.Reword(q)
		if first := slices.IndexFunc(all, isPart); first >= 0 && isPart(q) {
			all[first].Terms = append(all[first].Terms, q.Terms...)
		} else {
			all = append(all, q)
		}
	}
	return all
}

// consequence has a room's time and place, because a small device shows the request before the room.
func (s Scene) consequence(q member.Question) string {
	about := cmp.Or(q.About, "Your consent is recorded.")
	if s.Room == nil {
		return about
	}
	return about + ". " + strings.Join(s.Room.Event()[1:].Lines(), ". ")
}
