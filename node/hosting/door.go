package hosting

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/surface"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

var _ a2a.Host = (*Service)(nil)

// Authenticate implements a2a.Host.
func (s *Service) Authenticate(ctx context.Context, token string) (a2a.Caller, error) {
	seat, err := s.holder(token)
	if err == nil && seat == nil { // another node may have given it a moment ago
		if err = s.cfg.CatchUp(ctx); err == nil {
			seat, err = s.holder(token)
		}
	}
	if err != nil {
		return a2a.Caller{}, err
	}
	if seat == nil {
		return a2a.Caller{}, machine.Refuse(machine.CodeNotFound, "redeem an invitation for a token", "the token speaks for nobody")
	}
	return a2a.Caller{CoalitionID: seat.Coalition, Participant: seat.Participant, CardURL: seat.CardURL}, nil
}

func (s *Service) holder(token string) (seat *host.Seat, err error) {
	err = s.cfg.Read(func(r host.Reader) error {
		seat, err = r.Holder(hashOf(token))
		return err
	})
	return seat, err
}

func hashOf(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}

// Submit implements a2a.Host. What no later state would take is not ordered.
func (s *Service) Submit(ctx context.Context, from a2a.Caller, envelope []byte) (a2a.Answer, error) {
	parcel, err := host.Pack(envelope)
	if r := (*coalition.Refusal)(nil); errors.As(err, &r) {
		return s.Refuse(ctx, from, *r)
	} else if err != nil {
		return a2a.Answer{}, err
	}
	body := host.Received{Coalition: from.CoalitionID, Participant: from.Participant, Envelope: parcel}
	first, err := s.check(&body)
	if m, _ := parcel.Message(); m.Type != coalition.TypeDecide {
		body.Owner = nil // nothing in it is signed by that key
	}
	if err == nil && first == nil {
		begun := time.Now()
		err = s.submit(ctx, body)
		if m, ok := parcel.Message(); ok && (err == nil || host.RefusalOf(err, "") != nil) {
			// Afterwards, so that recording cannot use up the time for the answer.
			defer s.noticed(ctx, m, host.RefusalOf(err, ""), begun)
		}
	}
	if r := host.RefusalOf(err, parcel.EventID); r != nil {
		return s.refuse(from, parcel.Digest(), *r)
	}
	if err != nil {
		return a2a.Answer{}, err
	}
	return s.acknowledge(ctx, from.CoalitionID, from.Participant, parcel.EventID)
}

// submit has an envelope judged: by the operator's Steward, and by the log.
func (s *Service) submit(ctx context.Context, b host.Received) (err error) {
	var verdict *steward.Verdict
	if m, ok := b.Envelope.Message(); ok { // if not, the machine says so
		if verdict, err = s.review(ctx, m); err != nil {
			return err
		}
	}
	return s.settle(ctx, b.Envelope.EventID, verdict, func(v *steward.Verdict) error {
		b.Verdict = v
		return s.order(ctx, b)
	})
}

// check answers what the log need not answer.
func (s *Service) check(b *host.Received) (first *host.Accepted, err error) {
	err = s.cfg.Read(func(r host.Reader) error {
		first, err = r.Check(b)
		return err
	})
	return first, err
}

// acknowledge is what a participant gets for an accepted event.
func (s *Service) acknowledge(ctx context.Context, id, participant, event string) (out a2a.Answer, err error) {
	var d host.Delivery
	var head *host.Head
	err = s.cfg.Read(func(r host.Reader) (err error) {
		ok := false
		if d, ok, err = r.Event(id, participant, event); err == nil && !ok {
			err = errors.New("an accepted event is not in the state")
		}
		if err == nil {
			head, err = r.Head(id)
		}
		return err
	})
	if err == nil {
		err = s.cfg.Settled(ctx)
	}
	if err != nil {
		return out, err
	}
	voice, err := s.voice(head)
	if err != nil {
		return out, err
	}
	if out.Event, err = form(voice, participant, d); err != nil {
		return out, err
	}
	receipt, err := voice.Receipt(participant, d.Message)
	out.Receipt = receipt.Text()
	return out, err
}

// form is an event as it is delivered; nil where it is not.
func form(voice host.Voice, participant string, d host.Delivery) (json.RawMessage, error) {
	switch d.Form {
	case coalition.FormOriginal:
		return d.Message.Text(), nil
	case coalition.FormProjection:
		m, err := voice.Projection(participant, d)
		return m.Text(), err
	}
	return nil, nil
}

// voice speaks in one Coalition.
func (s *Service) voice(head *host.Head) (host.Voice, error) {
	if head == nil {
		return host.Voice{}, machine.Refuse(machine.CodeNotFound, "check the id", "there is no such Coalition")
	}
	key, err := s.key(head.HostKey)
	return host.NewVoice(key.Key, head.HostCardURL), err
}

// Refuse implements a2a.Host.
func (s *Service) Refuse(_ context.Context, from a2a.Caller, why coalition.Refusal) (a2a.Answer, error) {
	digest, err := canon.HexHash(why)
	if err != nil {
		return a2a.Answer{}, err
	}
	return s.refuse(from, digest, why)
}

func (s *Service) refuse(from a2a.Caller, digest string, why coalition.Refusal) (out a2a.Answer, err error) {
	var head *host.Head
	var now machine.Stamp
	err = s.cfg.Read(func(r host.Reader) error {
		now = r.Now
		head, err = r.Head(from.CoalitionID)
		return err
	})
	if err != nil {
		return out, err
	}
	voice, err := s.voice(head)
	if err != nil {
		return out, err
	}
	m, err := voice.Refusal(from.Participant, from.CoalitionID, digest, now, why)
	if given, ok := m.Body().(coalition.Refusal); ok && err == nil && from.Participant != coalition.HostParticipant {
		s.noteRefusal(from, given, now)
	}
	out.Error = m.Text()
	return out, err
}

// pageSize is how many events of the log one page looks at.
const pageSize = 200

// Events implements a2a.Host. A viewer's first page holds all that any node has
// acknowledged before.
func (s *Service) Events(ctx context.Context, viewer a2a.Caller, after uint64, wait bool) (a2a.Page, error) {
	if after == 0 && !wait {
		if err := s.cfg.CatchUp(ctx); err != nil {
			return a2a.Page{}, err
		}
	}
	for {
		grown := s.growth()
		page, err := s.page(ctx, viewer, after, pageSize)
		if ended := token.Recheck(ctx); ended != nil { // the key behind a hosted member's token
			return a2a.Page{}, ended
		}
		if err != nil || !wait || page.Through > after {
			return page, err
		}
		select {
		case <-ctx.Done():
			return page, ctx.Err()
		case <-grown:
		}
	}
}

func (s *Service) page(ctx context.Context, viewer a2a.Caller, after, most uint64) (page a2a.Page, err error) {
	var head *host.Head
	var seen []host.Delivery
	feed := surface.FeedOf(ctx)
	live, err := s.newLive(viewer, feed)
	if err != nil {
		return page, err
	}
	page.Through, page.Live = after, live
	err = s.cfg.Read(func(r host.Reader) error {
		if head, err = r.Head(viewer.CoalitionID); err != nil || head == nil {
			return err
		}
		if page.Unreachable, err = unreachable(r, viewer); err != nil {
			return err
		}
		view, err := r.View(viewer.CoalitionID)
		if err != nil {
			return err
		}
		if m, err := view.Member(viewer.Participant); err != nil {
			return err
		} else if m != nil {
			page.View = m.Joined // roles are given for good
			if err := s.live(r, view, viewer, feed, live); err != nil {
				return err
			}
		}
		if after == 0 {
			if page.Pack, err = r.PackMetadata(viewer.CoalitionID, viewer.Participant); err != nil {
				return err
			}
		}
		return r.Log(viewer.CoalitionID, viewer.Participant, after, func(d host.Delivery) (bool, error) {
			page.Through = d.Message.Seq
			if d.Form != coalition.FormNone {
				seen = append(seen, d)
			}
			if feed != nil {
				line, err := lineOf(r, d)
				if live.Entries = append(live.Entries, line); err != nil {
					return false, err
				}
			}
			return page.Through < after+most, nil
		})
	})
	if err == nil && page.Through > after {
		err = s.cfg.Settled(ctx)
	}
	if err != nil {
		return page, err
	}
	voice, err := s.voice(head)
	if err != nil {
		return page, err
	}
	page.More = page.Through < head.Size
	for _, d := range seen {
		text, err := form(voice, viewer.Participant, d)
		if err != nil {
			return page, err
		}
		if page.Events = append(page.Events, text); feed != nil {
			live.Entries[d.Message.Seq-after-1].Event = text
		}
	}
	if feed != nil && after == 0 {
		key, err := s.key(head.HostKey)
		if err != nil {
			return page, err
		}
		live.Log = surface.LogHead{Genesis: head.Genesis, HostKey: key.Public().JWK()}
	}
	return page, nil
}

// unreachable reports whether a voter has given up on the viewer's agent.
func unreachable(r host.Reader, viewer a2a.Caller) (bool, error) {
	seat, err := r.Seat(viewer.CoalitionID, viewer.Participant)
	if err != nil || seat == nil {
		return false, err
	}
	for _, post := range seat.Posts {
		if post.Unreachable {
			return true, nil
		}
	}
	return false, nil
}
