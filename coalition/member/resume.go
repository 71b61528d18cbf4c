package member

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Resent is a message of an earlier time that [Member.Resume] has sent again.
type Resent struct {
	Message coalition.Message
	Accepted
	Refused *coalition.Refusal // nil: it was accepted
}

// Resent lists what this process has sent again, the oldest first, without what
// [Member.Repeat] has taken up.
func (m *Member) Resent() (all []Resent) {
	m.locked(func() { all = slices.Clone(m.resent) })
	return all
}

// Repeat is [Member.Send] for commands that people run again after an error: a
// message that [Member.Resume] has just sent again and that says the same is taken
// for this one. It returns the payload that counts, with its ids.
func (m *Member) Repeat(ctx context.Context, body any, to ...string) (any, Accepted, error) {
	return m.RepeatScoped(ctx, m.scope(body, to), body)
}

// RepeatScoped is [Member.Repeat] with a scope of one's own.
func (m *Member) RepeatScoped(ctx context.Context, scope coalition.Scope, body any) (any, Accepted, error) {
	body = complete(body)
	old := m.take(func(r Resent) bool {
		return bytes.Equal(canon.MustMarshal(r.Message.Scope), canon.MustMarshal(scope)) &&
			bytes.Equal(bare(r.Message.Body(), madeAt(r.Message.EventID)), bare(body, time.Now()))
	})
	if old == nil {
		at, err := m.SendScoped(ctx, scope, body)
		return body, at, err
	}
	if old.Refused != nil {
		return old.Message.Body(), Accepted{}, old.Refused
	}
	return old.Message.Body(), old.Accepted, nil
}

// take removes the first message that fits from those that were sent again.
func (m *Member) take(fits func(Resent) bool) (found *Resent) {
	m.locked(func() {
		if i := slices.IndexFunc(m.resent, fits); i >= 0 {
			r := m.resent[i]
			found, m.resent = &r, slices.Delete(m.resent, i, i+1)
		}
	})
	return found
}

// bare is a payload without what is made anew each time: ids, and for an end the
// time until then.
func bare(body any, at time.Time) []byte {
	switch b := body.(type) {
	case coalition.Offer:
		b.OfferID = ""
		if until, err := coalition.ParseTime(b.ValidUntil); err == nil {
			b.ValidUntil = until.Sub(at).Round(time.Minute).String()
		}
		body = b
	case coalition.Commit:
		if b.Status == "pending" {
			b.CommitmentID = ""
		}
		body = b
	}
	return canon.MustMarshal(body)
}

// madeAt is when an id was made, by the clock of whoever made it.
func madeAt(id string) time.Time {
	made, err := ulid.ParseStrict(id)
	if err != nil {
		return time.Time{}
	}
	return ulid.Time(made.Time())
}

// kept says of an error after which a message may or may not have arrived that it
// waits in the journal.
func kept(err error) error {
	r, ok := machine.IsRefusal(err)
	if !ok || r.Code == CodeUnauthenticated || r.Code == CodeNotServed {
		return err
	}
	out := *r
	out.Fix = "do the same again, or go on: this message is kept and goes out first, and counts once"
	return &out
}
