package host

import (
	"cmp"
	"errors"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// These hooks let the state machine archive and erase ended Coalitions, from version 3.
func init() {
	archive.Declare(Name, archive.Hooks{Ends: archivableEvent, Ended: endedCoalition, Vacate: vacate, Erase: eraseCoalition})
}

// archivableEvent starts a Coalition's retention age. coalition.ended cannot, because
// version 2 has archived such leaves without their Coalitions.
const archivableEvent = "coalition.archivable"

const (
	maxArchivedBytes = 96 << 20 // of one Coalition's records: more would not fit in an archive file
	keysAtOnce       = 2048     // what one step of an erasure deletes
	backlogAtOnce    = 256      // Coalitions that one entry looks at after the upgrade
)

// contentOf lists the prefixes of all that a closed Coalition has besides its record and its lessons.
func contentOf(id string) (prefixes []string) {
	for _, prefix := range []string{
		prefixLog, prefixEvent, prefixSeat, prefixEnrolled, prefixOutcome, prefixSpace, prefixPending, prefixHeld, "life/",
		prefixQuarantine,
	} {
		prefixes = append(prefixes, prefix+id+"/")
	}
	return prefixes
}

func (r *roomRecord) keys() []string {
	return []string{prefixRoom + r.ID, owned(prefixOperator, r.Operator) + r.ID}
}

func endedCoalition(tx machine.Tx, id string) (*archive.Ended, error) {
	r, err := Reader{Tx: tx}.step().room(id)
	switch {
	case err != nil:
		return nil, err
	case r == nil:
		return nil, archive.Missing(tx, id, machine.Refuse(machine.CodeNotFound, "coalition.list shows those that you opened", "there is no Coalition %.64q", id))
	case !r.Ended:
		return nil, machine.Refuse(archive.CodeNotEnded, "dissolve it first", "Coalition %s has not ended", id)
	}
	return &archive.Ended{ID: id, Keys: r.keys()}, nil
}

// vacate leaves the stubs of a Coalition that is to be archived. A pack's lessons stay too, because later Coalitions read them.
func vacate(tx machine.Tx, e *archive.Ended) (fits bool, err error) {
	s := Reader{Tx: tx}.step()
	r, err := s.room(e.ID)
	if err != nil {
		return false, err
	}
	prefixes, size := contentOf(r.ID), 0
	if r.Pack == "" {
		prefixes = append(prefixes, prefixLesson+r.ID+"/")
	}
	for _, prefix := range prefixes {
		err := machine.Each(tx, prefix, "", func(rest string, value []byte) (bool, error) {
			e.Add(prefix + rest)
			size += 32 + len(prefix) + len(rest) + len(value) // with the file's framing
			return size <= maxArchivedBytes, nil
		})
		if err != nil || size > maxArchivedBytes {
			return false, err
		}
	}
	g, err := s.retire(r)
	for err == nil && g.Stubs < g.Size {
		err = s.addStubs(g)
	}
	return true, err
}

// eraseCoalition does one step: it retires the Coalition, then makes its stubs, then deletes the rest.
func eraseCoalition(tx machine.Tx, id string) (done bool, err error) {
	s := Reader{Tx: tx}.step()
	r, err := s.room(id)
	if err != nil || r != nil && !r.Ended { // it was created between the approval and now
		return true, err
	}
	if r != nil {
		_, err := s.retire(r)
		for _, key := range r.keys() {
			err = errors.Join(err, s.Delete([]byte(key)))
		}
		return false, err
	}
	g, err := s.gone(id)
	if err != nil || g == nil { // only another history has it
		return true, err
	}
	if g.Stubs < g.Size {
		return false, s.addStubs(g)
	}
	left := keysAtOnce
	for _, prefix := range contentOf(id) {
		keys, _, err := machine.Page(tx, prefix, "", left)
		for _, rest := range keys {
			err = errors.Join(err, s.Delete([]byte(prefix+rest)))
		}
		if left -= len(keys); err != nil || left == 0 {
			return false, err
		}
	}
	return true, s.eraseLessons(g)
}

func (s *step) eraseLessons(g *goneRecord) error {
	p, err := s.pack(g.Pack)
	prefix := prefixLesson + g.CoalitionID + "/"
	if err != nil || p == nil {
		return cmp.Or(err, s.erase(prefix, nil))
	}
	return s.erase(prefix, func(id string) error {
		var lesson lessonRecord
		_, err := machine.Read(s.Tx, prefix+id, &lesson)
		for _, owner := range lesson.Owners {
			err = errors.Join(err, s.Delete([]byte(prefixLearned+p.Name+"/"+owner+"/"+g.CoalitionID)))
		}
		return err
	})
}

// keyBacklog holds a [backlog] from the upgrade to version 3 until it is worked off.
const keyBacklog = "backlog"

// backlog is where the search for Coalitions that ended under earlier versions continues.
type backlog struct {
	Due   machine.Stamp `json:"due"`
	After string        `json:"after,omitempty"`
}

// upgraded hears that a version is in force from the next entry on.
func (s *step) upgraded(version string) error {
	if to, _ := strconv.Atoi(version); to < feature.CoalitionArchives || s.Version >= feature.CoalitionArchives {
		return nil
	}
	if n, err := machine.Count(s.Tx, prefixRoom, 1); n == 0 {
		return err
	}
	return machine.Save(s.Tx, keyBacklog, backlog{Due: s.Now + 1})
}

// announceBacklog makes some of the Coalitions archivable that ended under earlier versions.
func (s *step) announceBacklog() error {
	b, err := machine.Load[backlog](s.Tx, keyBacklog)
	if err != nil || b == nil {
		return err
	}
	ids, next, err := machine.Page(s.Tx, prefixRoom, b.After, backlogAtOnce)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if r, err := s.room(id); err != nil {
			return err
		} else if r.Ended {
			s.emit(archivableEvent, id, struct{}{})
		}
	}
	if next == "" {
		return s.Delete([]byte(keyBacklog))
	}
	return machine.Save(s.Tx, keyBacklog, backlog{s.Now + 1, next})
}
