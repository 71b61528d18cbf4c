package host

import (
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// Voice speaks as the host. All voters give the same bytes: ids are derived and
// Ed25519 is deterministic.
type Voice struct {
	key     coalition.Key
	cardURL string
}

// NewVoice speaks with a host key under the card of a Coalition.
func NewVoice(key coalition.Key, cardURL string) Voice { return Voice{key, cardURL} }

// Sign is the signature of what the host is to say.
func (v Voice) Sign(p Pending) (string, error) { return v.key.SignEnvelope(p.Envelope) }

func (v Voice) to(participant, id, event string, at machine.Stamp, body any) (coalition.Message, error) {
	return v.key.Sign(coalition.Envelope{
		CoalitionID: id, EventID: mint(at, event, id, participant), Sender: v.cardURL, OnBehalfOf: coalition.HostParticipant,
		Scope: coalition.Scope{Audience: coalition.Participants, Participants: []string{participant}},
	}, body)
}

// Receipt is what a participant gets for an accepted event.
func (v Voice) Receipt(participant string, m coalition.Message) (coalition.Message, error) {
	return v.to(participant, m.CoalitionID, "receipt of "+m.EventID, stampOf(m), coalition.Receipt{CoalitionID: m.CoalitionID, Seq: m.Seq, HeadHash: m.Hash()})
}

// Projection is an event as a participant may see it.
func (v Voice) Projection(participant string, d Delivery) (coalition.Message, error) {
	hash, err := canon.HexHash(d.Projection)
	if err != nil {
		return coalition.Message{}, err
	}
	return v.to(participant, d.Message.CoalitionID, "projection of "+d.Message.EventID+" "+hash, stampOf(d.Message), *d.Projection)
}

// Refusal is the answer to an envelope that does not count. An envelope without
// a proper id is answered under one made from its digest.
func (v Voice) Refusal(participant, id, digest string, at machine.Stamp, r coalition.Refusal) (coalition.Message, error) {
	if !schema.ID26.Match(r.Ref) {
		r.Ref = mint(at, "ref", id, digest)
	}
	return v.to(participant, id, "refusal of "+digest+" "+string(r.Code), at, r)
}

func stampOf(m coalition.Message) machine.Stamp {
	at, _ := coalition.ParseTime(m.TS) // the host wrote it
	return machine.Stamp(at.UnixMilli())
}
