package coalitions

import (
	"context"
	"os"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
)

// skills are a seat's skills and lessons, with those of the account's earlier seats.
func (a Account) skills(ctx context.Context, m *member.Member) ([]coalition.Skill, error) {
	switch s := a.store.(type) {
	case folders:
		return m.SkillsWith(ctx, member.Earlier{Dir: s.dir, Person: os.Getenv("DELIBERD_PERSON")})
	case sealed:
		return m.SkillsWith(ctx, member.Earlier{Storage: blobs{s.who, "lessons/"}, Person: s.who.ID})
	}
	return m.Skills(ctx) // the host knows the earlier seats of a viewer token
}
