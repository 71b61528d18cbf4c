package host

import (
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// anybody holds the lessons that a pack publishes. No thumbprint or hash is as short.
const anybody = "public"

// tokenID identifies the token that a seat's person has: a viewer token's id, or else the hash of the seat's own.
func tokenID(seat *Seat, hosted []HostedSeat) string {
	for _, h := range hosted {
		if h.Participant == seat.Participant {
			return h.Viewer
		}
	}
	return seat.Token
}

// Skills lists the texts for a participant's agent: the skills of the bound pack, the lessons that earlier
// Coalitions of that pack published or left to its owner key or token, and this Coalition's once it has dissolved.
// Somebody who has not joined or has left gets none.
func (r Reader) Skills(id, participant string) ([]coalition.Skill, error) {
	return r.SkillsWith(id, participant, nil)
}

// SkillsWith is [Reader.Skills] for somebody who has also presented the tokens of earlier seats. Each is given by its
// hash, or a viewer token by its id. The seat keeps no link to them, because somebody else may get its token.
func (r Reader) SkillsWith(id, participant string, earlier []string) ([]coalition.Skill, error) {
	return r.skills(id, participant, func(own []string) []string { return slices.Concat(own, earlier) })
}

// SkillsWithin is [Reader.Skills] for a client that is limited to one Coalition. Of others it gets what they published.
func (r Reader) SkillsWithin(id, participant string) ([]coalition.Skill, error) {
	return r.skills(id, participant, func([]string) []string { return nil })
}

// skills reads other Coalitions' lessons as the holders that elsewhere makes of the seat's own.
func (r Reader) skills(id, participant string, elsewhere func(own []string) []string) ([]coalition.Skill, error) {
	all := []coalition.Skill{}
	seat, err := r.Seat(id, participant)
	if err != nil || seat == nil || !seat.Joined || seat.Left {
		return all, err
	}
	hosted, err := r.HostedSeats(id)
	if err != nil {
		return nil, err
	}
	p, err := r.step().packOf(id)
	if err != nil {
		return nil, err
	}
	own := []string{seat.OwnerPrint, tokenID(seat, hosted)}
	if p != nil {
		for _, skill := range p.Skills {
			all = append(all, coalition.Skill{Name: skill.Name, Title: skill.Title, Text: skill.Text})
		}
		lessons, err := r.earlierLessons(p.Name, id, elsewhere(own))
		if err != nil {
			return nil, err
		}
		all = append(all, lessons...)
	}
	lessons, err := r.lessons(id, own)
	return append(all, lessons...), err
}

// earlierLessons come from the holders' last Coalitions of a pack, and from the last that published any.
func (r Reader) earlierLessons(pack, except string, holders []string) (all []coalition.Skill, err error) {
	own, err := r.lastLearned(pack, holders...)
	if err != nil {
		return nil, err
	}
	published, err := r.lastLearned(pack, anybody)
	if err != nil {
		return nil, err
	}
	ids := slices.Concat(own, published)
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		if id == except {
			continue
		}
		lessons, err := r.lessons(id, holders)
		if err != nil {
			return nil, err
		}
		all = append(all, lessons...)
	}
	return all, nil
}

// lastLearned lists the last Coalitions of a pack that left a lesson to any of the holders.
func (r Reader) lastLearned(pack string, holders ...string) (ids []string, err error) {
	for _, holder := range holders {
		learned, _, err := machine.Page(r.Tx, prefixLearned+pack+"/"+holder+"/", "", maxLearned)
		if err != nil {
			return nil, err
		}
		ids = append(ids, learned...)
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	return ids[max(0, len(ids)-maxLearned):], nil
}

// lessons are those of one Coalition that any of the holders may read.
func (r Reader) lessons(id string, holders []string) (all []coalition.Skill, err error) {
	reads := func(holder string) bool { return holder == anybody || slices.Contains(holders, holder) }
	err = machine.EachRecord(r.Tx, prefixLesson+id+"/", "", func(_ string, l *lessonRecord) (bool, error) {
		if slices.ContainsFunc(l.Owners, reads) {
			all = append(all, l.Skill)
		}
		return true, nil
	})
	return all, err
}
