package member

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// Accepted says where something sent stands in the log.
type Accepted struct {
	EventID string `json:"event_id"`
	Seq     uint64 `json:"seq"`
}

// Send signs a payload of package coalition, such as a [coalition.Say], and sends
// it until the host has answered. With names only these participants see it; by
// default all members do, and of an answer or a match only those concerned.
//
// It errs with a *[coalition.Refusal] when the host refuses, and with a *[Breach]
// when the answer does not hold.
func (m *Member) Send(ctx context.Context, body any, to ...string) (Accepted, error) {
	return m.SendScoped(ctx, m.scope(body, to), body)
}

func (m *Member) scope(body any, to []string) coalition.Scope {
	switch said := body.(type) {
	case coalition.Answer:
		to = []string{m.seat.Participant}
	case coalition.Match:
		to = []string{m.seat.Participant, said.Peer}
	}
	if len(to) > 0 {
		return coalition.Scope{Audience: coalition.Participants, Participants: to}
	}
	return coalition.Scope{Audience: coalition.Everybody}
}

// SendScoped is [Member.Send] with a scope of one's own.
func (m *Member) SendScoped(ctx context.Context, scope coalition.Scope, body any) (Accepted, error) {
	msg, err := m.key.Sign(coalition.Envelope{
		CoalitionID: m.seat.Coalition, EventID: newID(), Sender: m.seat.CardURL, OnBehalfOf: m.seat.Participant, Scope: scope,
	}, complete(body))
	if err != nil {
		return Accepted{}, err
	}
	if err := m.book.write(entry{Sent: msg.Text()}); err != nil {
		return Accepted{}, m.blame(err)
	}
	return m.deliver(ctx, msg)
}

// complete fills in what an agent need not think about.
func complete(body any) any {
	switch b := body.(type) {
	case coalition.Offer:
		b.OfferID = cmp.Or(b.OfferID, newID())
		b.Target.Kind = cmp.Or(b.Target.Kind, "need")
		b.Capacity = cmp.Or(b.Capacity, 1)
		b.Cost.Effort = cmp.Or(b.Cost.Effort, "low")
		b.ValidUntil = cmp.Or(b.ValidUntil, time.Now().Add(24*time.Hour).UTC().Format(time.RFC3339))
		return b
	case coalition.Commit:
		b.CommitmentID = cmp.Or(b.CommitmentID, newID())
		b.Status = cmp.Or(b.Status, "pending")
		return b
	case coalition.Say:
		b.To = cmp.Or(b.To, "room")
		b.Intent = cmp.Or(b.Intent, "answer")
		return b
	case coalition.Done:
		b.Evidence = append([]coalition.Evidence{}, b.Evidence...)
		return b
	}
	return body
}

// Resume sends again what was sent and not answered, the same to the byte. What
// the host refuses by now is done with, and so are answers that nobody waits for any
// more. [Member.Events] and [Join] do it first. [Member.Resent] tells what came of it.
func (m *Member) Resume(ctx context.Context) error {
	var waiting []coalition.Message
	if err := m.book.state(func(j *journal) { waiting = slices.Clone(j.waiting) }); err != nil {
		return m.blame(err)
	}
	for _, msg := range waiting {
		if msg.Type == coalition.TypeAnswer && since(msg.EventID) > maxDeadline {
			if err := m.book.write(entry{For: msg.EventID, Refused: coalition.DeadlineExceeded}); err != nil {
				return m.blame(err)
			}
			continue
		}
		at, err := m.deliver(ctx, msg)
		var no *coalition.Refusal
		if err != nil && !errors.As(err, &no) {
			return err
		}
		m.locked(func() { m.resent = append(m.resent, Resent{msg, at, no}) })
	}
	return nil
}

// deliver sends one envelope until it is answered, and notes the answer.
func (m *Member) deliver(ctx context.Context, msg coalition.Message) (Accepted, error) {
	var told entry
	var refusal *coalition.Refusal
	err := m.door.try(ctx, func(ctx context.Context, node *url.URL) error {
		a, err := m.door.exchange(ctx, m.endpointAt(node), msg)
		if err != nil {
			return err
		}
		if told, refusal, err = m.judge(msg, a); err != nil {
			return passing{err} // perhaps only this node is out of order
		}
		if refusal != nil && refusal.Code == coalition.RateLimited {
			return m.hold(ctx, refusal)
		}
		return nil
	})
	if err != nil && !errors.As(err, &refusal) {
		return Accepted{}, m.blame(kept(err))
	}
	if err := m.book.write(told); err != nil {
		return Accepted{}, m.blame(err)
	}
	if refusal != nil {
		return Accepted{}, refusal
	}
	var at uint64
	err = m.book.state(func(j *journal) { at = j.accepted[msg.EventID].seq })
	return Accepted{msg.EventID, at}, m.blame(err)
}

// endpointAt is where a node takes messages.
func (m *Member) endpointAt(node *url.URL) *url.URL {
	if node == m.door.nodes[0] {
		return m.endpoint
	}
	return m.door.on(node, m.endpoint)
}

// hold waits as long as the host asks for, if that is within one attempt's time.
func (m *Member) hold(ctx context.Context, no *coalition.Refusal) error {
	wait := time.Duration(min(no.Detail.RetryAfterMS, uint64(time.Hour/time.Millisecond))) * time.Millisecond
	if end, ok := ctx.Deadline(); ok && time.Until(end) < wait {
		return no
	}
	if sleep.For(ctx, wait) != nil {
		return no
	}
	return passing{no}
}

// judge holds an answer against what was sent. It errs with a *Breach.
func (m *Member) judge(sent coalition.Message, a answer) (told entry, no *coalition.Refusal, err error) {
	told.For = sent.EventID
	bad := func(why string) (entry, *coalition.Refusal, error) {
		return told, nil, &Breach{Reason: BadAnswer, Detail: why}
	}
	for _, part := range a.parts {
		own := part.EventID == sent.EventID && part.Digest() == sent.Digest()
		if part.CoalitionID != m.seat.Coalition || !own && verify(part, m.host) != nil {
			return bad("a part of the answer is not signed by the host")
		}
	}
	if a.rejected {
		if len(a.parts) == 1 {
			if why, ok := a.parts[0].Body().(coalition.Refusal); ok && why.Ref == sent.EventID {
				told.Refused = why.Code
				return told, &why, nil
			}
		}
		return bad("a refusal is one coalition.error about the message")
	}
	if len(a.parts) == 0 || len(a.parts) > 2 {
		return bad("an acknowledgement is the event and its receipt")
	}
	last := a.parts[len(a.parts)-1]
	receipt, ok := last.Body().(coalition.Receipt)
	if !ok {
		return bad("the acknowledgement lacks its receipt")
	}
	told.Receipt = last.Text()
	if len(a.parts) == 1 {
		if m.sees(sent) {
			return bad("the receipt comes without the event, which this member may see")
		}
		return told, nil, nil
	}
	told.Event = json.RawMessage(a.parts[0].Text())
	if at, of := place(a.parts[0]); of != sent.EventID || at.Seq != receipt.Seq || at.Hash != receipt.HeadHash {
		return bad("the receipt is for another event than the one that was sent")
	}
	return told, nil, nil
}

// place is where an event stands in the log, and its id; a projection stands for
// its source.
func place(m coalition.Message) (coalition.Stub, string) {
	if p, ok := m.Body().(coalition.Projection); ok {
		return coalition.Stub{Seq: p.Source.Seq, PrevHash: p.Source.PrevHash, Hash: p.Source.Hash}, p.Source.EventID
	}
	return m.Stub(), m.EventID
}

// sees reports whether a sender must be shown its own event. Roles are the host's
// to know, and who leaves sees nothing more.
func (m *Member) sees(sent coalition.Message) bool {
	return sent.Type != coalition.TypeLeave && sent.Scope.Reaches(m.seat.Participant, coalition.Member{ID: m.seat.Participant})
}

// blame names the host in a breach's proof.
func (m *Member) blame(err error) error {
	var b *Breach
	if errors.As(err, &b) && len(b.Proof.Said) > 0 {
		b.Proof.HostKey = m.seat.HostKey
	}
	return err
}
