package host

import (
	"bytes"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// Delivery is one event of a log as somebody may see it.
type Delivery struct {
	Form    coalition.Form
	Message coalition.Message // the logged event; with [coalition.FormNone] only for a stub
	// Projection is set with [coalition.FormProjection]; the host signs it.
	Projection *coalition.Projection
	// Entry is the entry of the replicated log whose leaves in the decision log
	// hold a coalition.accepted with the event's seq and hash.
	Entry uint64
}

// Log visits the events behind a place, as a participant may see them now.
// Whoever is no member sees nothing but stubs; "host" sees everything.
func (r Reader) Log(id, participant string, after uint64, f func(Delivery) (bool, error)) error {
	viewer, err := r.viewer(id, participant)
	if err != nil {
		return err
	}
	return r.Tx.Range(logKey(id, after+1), logKey(id, 1<<63), func(_, text []byte) (bool, error) {
		m, err := read(text)
		if err != nil {
			return false, err
		}
		at, err := event(r.Tx, id, m.EventID)
		if err != nil {
			return false, err
		}
		d, err := r.deliver(at.of(m), viewer)
		if err != nil {
			return false, err
		}
		return f(d)
	})
}

// Event is one event, by its id, as a participant may see it; ok is false where
// there is none.
func (r Reader) Event(id, participant, name string) (d Delivery, ok bool, err error) {
	e, ok, err := eventNamed(r.Tx, id, name)
	if err != nil || !ok {
		return d, ok, err
	}
	viewer, err := r.viewer(id, participant)
	if err != nil {
		return d, false, err
	}
	d, err = r.deliver(e, viewer)
	return d, err == nil, err
}

func (r Reader) viewer(id, participant string) (viewer, error) {
	if participant == coalition.HostParticipant {
		return viewer{Viewer: coalition.Viewer{All: true}}, nil
	}
	view, err := r.View(id)
	if err != nil {
		return viewer{}, err
	}
	m, err := view.Member(participant)
	if err != nil || m == nil {
		return viewer{}, err
	}
	enrolled, err := enrollment(r.Tx, id, participant)
	return viewer{coalition.Viewer{Member: coalition.Member{ID: m.ID, Roles: m.Roles}}, enrolled}, err
}

func (r Reader) deliver(e logged, viewer viewer) (Delivery, error) {
	form, err := r.form(e, viewer)
	d := Delivery{Form: form, Message: e.Message, Entry: e.Entry}
	if d.Form != coalition.FormProjection {
		return d, err
	}
	revision := uint64(0)
	if c, ok := e.Body().(coalition.Commit); ok {
		view, err := r.View(e.CoalitionID)
		if err != nil {
			return d, err
		}
		subject, err := view.Subject(coalition.SubjectCommitment, c.CommitmentID)
		if err != nil {
			return d, err
		}
		if subject != nil {
			revision = subject.Revision
		}
	}
	p, err := e.Project(viewer.ID, revision)
	d.Projection = &p
	return d, err
}

// Queue is what a member's agent must be sent next.
type Queue struct {
	Seat  Seat
	After uint64 // everything up to here is done with
	// Next is the first event behind After that it may see; nil where there is none
	// up to Through.
	Next    *Delivery
	Through uint64 // everything before Next, or up to here, is done with
}

// mostHidden is how many events that a member may not see are passed over at a time.
const mostHidden = 256

// Undelivered lists the members of a Coalition whose agents take messages and
// have not acknowledged its whole log, unless the node that asks has found them
// unreachable. A queue without Next goes on behind Through, once that is noted by
// coalition.delivered.
func (r Reader) Undelivered(id, node string) (out []Queue, err error) {
	room, err := r.step().room(id)
	if err != nil || room == nil {
		return nil, err
	}
	seats, err := r.seatsWithEndpoints(id)
	if err != nil {
		return nil, err
	}
	for _, seat := range seats {
		post := seat.Posts[node]
		after := max(seat.Delivered, post.Through)
		if seat.Endpoint == "" || !seat.Joined || seat.Left || post.Unreachable || after >= room.Size {
			continue
		}
		q, err := r.next(seat, after)
		if err != nil {
			return nil, err
		}
		out = append(out, q)
	}
	return out, nil
}

func (r Reader) next(seat Seat, after uint64) (Queue, error) {
	q := Queue{Seat: seat, After: after, Through: after}
	err := r.Log(seat.Coalition, seat.Participant, after, func(d Delivery) (bool, error) {
		if d.Form != coalition.FormNone {
			q.Next = &d
			return false, nil
		}
		q.Through = d.Message.Seq
		return q.Through < after+mostHidden, nil
	})
	return q, err
}

// Open lists up to limit Coalitions behind an id whose members still have their
// tokens, ascending; next is where to go on, "" at the end.
func (r Reader) Open(after string, limit int) (ids []string, next string, err error) {
	return machine.Page(r.Tx, prefixOpen, after, limit)
}

// delivered notes what a voter says of members' agents. What is behind or beyond
// what is known is passed over, so a batch may be sent twice.
//
// Nobody else can tell whether it is true, so it binds that voter alone: the others
// send an agent what it has not acknowledged to them, reachable or not, until enough
// say the same.
func (s *step) delivered(b Delivered) (Done, error) {
	voters, err := s.voters()
	if err != nil {
		return Done{}, err
	}
	for _, c := range b.Cursors {
		r, err := s.room(c.Coalition)
		if err != nil {
			return Done{}, err
		}
		seat, err := s.seat(c.Coalition, c.Participant)
		if err != nil {
			return Done{}, err
		}
		if r == nil || seat == nil {
			continue
		}
		old, now := seat.Posts[s.Actor], Post{c.Seq, c.Unreachable}
		if c.Seq > r.Size || c.Seq < old.Through || now == old {
			continue
		}
		if now.Unreachable && !old.Unreachable {
			s.emit("coalition.unreachable", r.ID, struct {
				Participant string `json:"participant"`
				Node        string `json:"node"`
			}{seat.Participant, s.Actor})
		}
		if seat.Posts == nil {
			seat.Posts = map[string]Post{}
		}
		seat.Posts[s.Actor] = now
		seat.settle(voters)
		if err := s.saveSeat(seat); err != nil {
			return Done{}, err
		}
	}
	return Done{}, nil
}

// settle finds up to where so many voters have seen the log acknowledged that one
// of them is honest, and two in any case: a voter that begins to lead goes on there.
func (x *Seat) settle(voters machine.Committee) {
	var all []uint64
	for _, m := range voters.Members {
		all = append(all, x.Posts[m.Node].Through)
	}
	slices.Sort(all)
	slices.Reverse(all)
	x.Delivered = max(x.Delivered, all[min(max(1, quorum.F(len(all))), len(all)-1)])
}

// heard is a sign of life of a member's agent: it is tried again. It reports
// whether somebody had given it up.
func (x *Seat) heard() (again bool) {
	for node, p := range x.Posts { // order: each its own entry
		if p.Unreachable {
			again, p.Unreachable = true, false
			x.Posts[node] = p
		}
	}
	return again
}

// seatsWithEndpoints does not decode seats whose record lacks that member.
func (r Reader) seatsWithEndpoints(id string) (all []Seat, err error) {
	err = machine.Each(r.Tx, prefixSeat+id+"/", "", func(participant string, record []byte) (bool, error) {
		if !bytes.Contains(record, []byte(`"endpoint":`)) {
			return true, nil
		}
		var seat Seat
		if err := canon.Unmarshal(record, &seat); err != nil {
			return false, corrupt("seat of "+participant, err)
		}
		all = append(all, seat)
		return true, nil
	})
	return all, err
}

func (s *step) seats(id string) (all []Seat, err error) {
	err = machine.EachRecord(s.Tx, prefixSeat+id+"/", "", func(_ string, seat *Seat) (bool, error) {
		all = append(all, *seat)
		return true, nil
	})
	return all, err
}
